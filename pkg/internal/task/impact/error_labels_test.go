package impact

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestLabels(t *testing.T) {
	t.Parallel()
	at := func(rule, resource, field string) diag.Finding {
		return diag.Finding{Rule: rule, Resource: resource, Path: diag.Path{}.Field(field)}
	}
	regex, typo := at("regex-invalid", "web", "regex"), at(ruleUnknownField, "web", "vendor")
	type findings = []diag.Finding
	for _, c := range []struct {
		name          string
		before, after findings
		want          label // of the last error
		stopsTraffic  bool
	}{
		{"unchanged", findings{regex}, findings{regex}, oldError, false},
		{"another one is fixed", findings{typo, regex}, findings{regex}, oldError, false},
		{"replaced under its rule", findings{typo}, findings{at(ruleUnknownField, "web", "mode")}, doubtfulError, false},
		{"unknown name used again", findings{typo}, findings{typo, at(ruleUnknownField, "api", "vendor")}, doubtfulError, false},
		{"repeated in its resource", findings{regex}, findings{regex, regex}, newError, false},
		{"copied to another resource", findings{regex}, findings{regex, at("regex-invalid", "api", "regex")}, newError, true},
		{"replaced under another rule", findings{typo}, findings{regex}, newError, true},
		{"the first", nil, findings{regex}, newError, true},
	} {
		got := labelErrors(c.before, c.after, noText, noText)[len(c.after)-1]
		if got.label != c.want || got.stopsTraffic() != c.stopsTraffic {
			t.Errorf("%s: got label %d and %v, want %d and %v", c.name, got.label, got.stopsTraffic(), c.want, c.stopsTraffic)
		}
	}
}

// An error that replaces one at the same path is about another value, and so is not set aside in any scope.
func TestReplacedObstacleIsNotSetAside(t *testing.T) {
	t.Parallel()
	with := func(interval string, hosts ...string) files {
		f := proxyWith(to("/", "cluster: web"), cluster("web", "", group("", hosts...)))
		f["e.yaml"] += "stats_flush_interval: " + interval + "\n"
		return f
	}
	for _, assignmentsOnly := range []bool{false, true} {
		scope := func(in *invocation) { in.AssignmentsOnly = assignmentsOnly }
		for interval, want := range map[string]bool{"OLD": true, "OTHER": false} {
			report := compareFiles(t, with("OLD", "1"), with(interval, "1", "2"), scope)
			if got := slices.ContainsFunc(report.setAside, func(e SharedError) bool { return e.Rule == "value-type" }); got != want {
				t.Errorf("%s, only assignments: %v: set aside: %v, want %v", interval, assignmentsOnly, got, want)
			}
		}
	}
}
