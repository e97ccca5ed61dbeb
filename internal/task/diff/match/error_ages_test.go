package match

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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
		want          Age // of the last error
	}{
		{"unchanged", findings{regex}, findings{regex}, AgeOld},
		{"another one is fixed", findings{typo, regex}, findings{regex}, AgeOld},
		{"replaced in another field", findings{typo}, findings{at(side.RuleUnknownField, "web", "mode")}, AgeNew},
		{"its resource is renamed", findings{regex}, findings{at("regex-invalid", "api", "regex")}, AgeDoubtful},
		{"unknown name used again", findings{typo}, findings{typo, at(side.RuleUnknownField, "api", "vendor")}, AgeDoubtful},
		{"repeated in its resource", findings{regex}, findings{regex, regex}, AgeNew},
		{"copied to another resource", findings{regex}, findings{regex, at("regex-invalid", "api", "regex")}, AgeNew},
		{"replaced under another rule", findings{typo}, findings{regex}, AgeNew},
		{"the first", nil, findings{regex}, AgeNew},
	} {
		got := withAges(diag.Envoy, c.before, c.after, noText, noText)[len(c.after)-1]
		if got.Age != c.want {
			t.Errorf("%s: got age %d, want %d", c.name, got.Age, c.want)
		}
	}
}

func TestFilesAreLabelledOnDemand(t *testing.T) {
	t.Parallel()
	table := ErrorTable{{File: &eds.File{Name: "other.yaml"}}: func() FileErrors {
		t.Error("a file was labelled for an error in another one")
		return FileErrors{}
	}}
	if got := table.AgeOf(diag.Envoy, &diag.Finding{File: "e.yaml"}); got != AgeUnknown {
		t.Errorf("got age %d for an unchanged file", got)
	}
}
