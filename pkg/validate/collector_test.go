package validate

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestMaxFindingsKeepsVerdictsAndTotals(t *testing.T) {
	const head = "cluster_name: a\nendpoints:\n"
	localities := strings.Repeat("- {lb_endpoints: [{}], typo: 1}\n", 20)
	for name, text := range map[string]string{
		"late rejection":   head + localities + "- {priority: 200}\n",
		"late ignore":      head + localities + "- {typo: 1} # edsctl:ignore unknown-field\n",
		"both spellings":   "clusterName: b\n" + head + localities,
		"many resources":   strings.Repeat("---\n"+head+localities, 70),
		"shared bootstrap": "a: 1\nb: 1\nc: 1\nd: 1\nstatic_resources:\n  clusters:\n" + strings.Repeat("  - {name: a, load_assignment: {}}\n", 70),
	} {
		t.Run(name, func(t *testing.T) {
			file := eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true)
			run := func(o Options) Report {
				report := Run(file.Resources, o)
				report.Suppress(file.Name, file.Docs, o)
				return report
			}
			all, limited := run(Options{}), run(Options{MaxFindings: 2})
			if len(all.Omitted) > 0 || len(limited.Omitted) == 0 {
				t.Fatalf("omitted %v without a limit and %v with one", all.Omitted, limited.Omitted)
			}
			totals := func(r Report) [4]int {
				return [4]int{r.Count(diag.Error), r.Count(diag.Warning), r.Count(diag.Info), r.Ignored}
			}
			if got, want := totals(limited), totals(all); got != want {
				t.Errorf("errors, warnings, infos and ignored = %v, want %v", got, want)
			}
			if !slices.EqualFunc(all.Resources, limited.Resources, func(a, b Resource) bool { return a.Verdicts == b.Verdicts }) {
				t.Error("the limit changed a verdict")
			}
			kept := map[category]int{}
			for _, f := range limited.Findings {
				kept[category{f.Rule, f.Severity}]++
			}
			for _, f := range all.Findings {
				if n := kept[category{f.Rule, f.Severity}]; n < 1 || n > 2 {
					t.Fatalf("kept %d findings of %s, want 1 or 2", n, f.Rule)
				}
			}
		})
	}
}
