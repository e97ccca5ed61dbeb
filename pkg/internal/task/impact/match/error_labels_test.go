package match

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/side"
)

func TestLabels(t *testing.T) {
	t.Parallel()
	at := func(rule, resource, field string) diag.Finding {
		return diag.Finding{Rule: rule, Resource: resource, Path: diag.Path{}.Field(field)}
	}
	regex, typo := at("regex-invalid", "web", "regex"), at(side.RuleUnknownField, "web", "vendor")
	type findings = []diag.Finding
	for _, c := range []struct {
		name          string
		before, after findings
		want          Label // of the last error
	}{
		{"unchanged", findings{regex}, findings{regex}, LabelOld},
		{"another one is fixed", findings{typo, regex}, findings{regex}, LabelOld},
		{"replaced in another field", findings{typo}, findings{at(side.RuleUnknownField, "web", "mode")}, LabelNew},
		{"its resource is renamed", findings{regex}, findings{at("regex-invalid", "api", "regex")}, LabelDoubtful},
		{"unknown name used again", findings{typo}, findings{typo, at(side.RuleUnknownField, "api", "vendor")}, LabelDoubtful},
		{"repeated in its resource", findings{regex}, findings{regex, regex}, LabelNew},
		{"copied to another resource", findings{regex}, findings{regex, at("regex-invalid", "api", "regex")}, LabelNew},
		{"replaced under another rule", findings{typo}, findings{regex}, LabelNew},
		{"the first", nil, findings{regex}, LabelNew},
	} {
		got := labelErrors(diag.Envoy, c.before, c.after, noText, noText)[len(c.after)-1]
		if got.Label != c.want {
			t.Errorf("%s: got label %d, want %d", c.name, got.Label, c.want)
		}
	}
}

func TestFilesAreLabelledOnDemand(t *testing.T) {
	t.Parallel()
	table := ErrorTable{{File: &eds.File{Name: "other.yaml"}}: func() LabelledFile {
		t.Error("a file was labelled for an error in another one")
		return LabelledFile{}
	}}
	if got := table.LabelOf(diag.Envoy, &diag.Finding{File: "e.yaml"}); got != NoLabel {
		t.Errorf("got label %d for an unchanged file", got)
	}
}
