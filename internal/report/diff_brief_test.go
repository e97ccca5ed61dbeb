package report_test

import (
	"html"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/diffview"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// diffWithEverySection has a harmful edit, one to review in two clusters, an approved one and a harmless one.
func diffWithEverySection() *diffview.Diff {
	v := &gate.Verdict{Level: result.Fail}
	for i, name := range []string{"web", "api", "cart", "auth", "logs"} {
		v.Subjects = append(v.Subjects, gate.Subject{Label: name, Edit: i, Result: &diff.Result{Name: name}})
	}
	v.Subjects[0].Changes = []diff.Change{{Kind: diff.Removed, Address: "192.0.2.1:80", File: "e.yaml", Line: 2}}
	v.Subjects[4].Changes = []diff.Change{{Kind: diff.Added, Address: "192.0.2.2:80", File: "e.yaml", Line: 9}}
	review := func(subject int) result.Reason {
		return result.Reason{
			Level: result.Review, Kind: "type", Accept: "type:" + v.Subjects[subject].Label, Check: "the names resolve",
			Change:  &diff.Change{Kind: diff.Cluster, Field: "type", Old: "STATIC", New: "STRICT_DNS", File: "e.yaml", Line: 3 + subject},
			Display: result.Display{Subject: subject, Unjudged: true},
		}
	}
	harm := result.Reason{
		Level: result.Fail, Blocking: true, Kind: "failures", Accept: "failures:web", File: "e.yaml", Line: 1,
		Display: result.Display{Text: "more requests of web fail", About: "web"},
	}
	v.Reasons = []result.Reason{harm, review(1), review(2)}
	v.Accepted = []result.Reason{review(3)}
	return &diffview.Diff{Gate: v}
}

func TestFormatsOfTheGateAgree(t *testing.T) {
	t.Parallel()
	lines := []string{
		"FAIL: 1 harmful edit, and 1 to review, 1 approved",
		"more requests of web fail (e.yaml:1)",
		"192.0.2.1:80 removed (e.yaml:2)",
		"to approve it: --accept failures:web",
		"api, cart: type: STATIC -> STRICT_DNS (e.yaml:4, 5)",
		"auth: type: STATIC -> STRICT_DNS (e.yaml:6)",
		"logs: 192.0.2.2:80 added (e.yaml:9)",
	}
	wanted := map[bool][]string{
		false: lines,
		true:  slices.Concat(lines[:5], []string{"check that the names resolve", "to approve it: --accept type"}, lines[5:]),
	}
	withoutMarkup := strings.NewReplacer(`\`, "", "`", "", "  ", " ")
	for _, format := range []string{"text", "markdown", "html", "github"} {
		for verbose, want := range wanted {
			var out strings.Builder
			if err := diffWithEverySection().Write(&out, format, layout.Options{Verbose: verbose}); err != nil {
				t.Fatal(err)
			}
			rest := withoutMarkup.Replace(html.UnescapeString(out.String()))
			if strings.Contains(rest, "check that") != verbose {
				t.Errorf("%s, verbose %t: only -v should say what to check", format, verbose)
			}
			for _, line := range want {
				_, after, found := strings.Cut(rest, line)
				if !found {
					t.Fatalf("%s, verbose %t: %q is missing from:\n%s", format, verbose, line, rest)
				}
				rest = after
			}
		}
	}
}
