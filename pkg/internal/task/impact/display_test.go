package impact

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
)

func TestChangeIsHiddenOnlyIfAReasonDescribesIt(t *testing.T) {
	t.Parallel()
	added := diff.Change{Kind: diff.Added, Address: "b.example:80"}
	removed := diff.Change{Kind: diff.Removed, Address: "a.example:80"}
	health := diff.Change{Kind: diff.Health, Address: "c.example:80"}
	file := diff.Change{Kind: kindFile}
	rerouted := diff.Change{Kind: diff.Route, Field: "rerouted"}
	clusterRemoved := diff.Change{Kind: kindClusterRemoved}
	for _, c := range []struct {
		name    string
		reason  string
		changes []diff.Change // the test asks about the first
		want    bool
	}{
		{"new DNS name", reasonDNSName, []diff.Change{added, removed}, true},
		{"old DNS name", reasonDNSName, []diff.Change{removed, added}, true},
		{"DNS name among other changes", reasonDNSName, []diff.Change{added, removed, health}, false},
		{"health beside a DNS name", reasonDNSName, []diff.Change{health, added}, false},
		{"whole file", reasonRejected, []diff.Change{file}, true},
		{"file with other changes", reasonRejected, []diff.Change{file, added}, false},
		{"rerouting with a shift", reasonShift, []diff.Change{rerouted}, true},
		{"rerouting of a blocked path", reasonUnblocked, []diff.Change{rerouted}, true},
		{"rerouting with an unrelated reason", reasonLoad, []diff.Change{rerouted}, false},
		{"removed cluster", reasonRemoved, []diff.Change{clusterRemoved}, true},
		{"removed host", reasonRemoved, []diff.Change{removed}, false},
		{"removal with an unrelated reason", reasonShift, []diff.Change{clusterRemoved}, false},
	} {
		got := newResult("", "", "", c.changes...).describes(&Reason{Kind: c.reason}, &c.changes[0])
		if got != c.want {
			t.Errorf("%s: described is %t, want %t", c.name, got, c.want)
		}
	}
}

func TestFindingsOfARejectedFileAreNotRepeated(t *testing.T) {
	t.Parallel()
	noteIn := func(file string) diag.Note {
		return diag.Note{Code: "endpoint-not-ip", Text: file, At: diag.Position{Line: 1, Column: 1}, File: file}
	}
	report := Report{
		Results: []*Result{
			newResult("", "", "", diff.Change{Kind: kindFile, Field: reasonRejected, File: "rejected.yaml"}),
			newResult("", "", "", diff.Change{Kind: kindFile, Field: reasonUnrendered, File: "template.yaml"}),
		},
		Notes: diag.Notes{noteIn("rejected.yaml"), noteIn("template.yaml"), noteIn("refused.yaml"), noteIn("shifted.yaml")},
	}
	verdict := &Verdict{Reasons: []Reason{{Kind: reasonRejected, File: "refused.yaml"}, {Kind: reasonShift, File: "shifted.yaml"}}}
	var got []string
	for _, note := range report.RelevantNotes(verdict, false) {
		got = append(got, note.File)
	}
	if want := []string{"template.yaml", "shifted.yaml"}; !slices.Equal(got, want) {
		t.Errorf("got notes in %q, want %q", got, want)
	}
}

func TestSubjectsSayWhetherTheyHaveAReason(t *testing.T) {
	t.Parallel()
	api := []string{"8", "9"}
	web := []string{"1", "2", "3"}
	verdict := compareFiles(t, apiAndWeb(api, web), apiAndWeb(api, web[:1])).Gate(Policy{Mode: Harm, MaxLoad: new(2.0)})
	var got []string
	for _, subject := range verdict.Subjects {
		if subject.HasReason {
			got = append(got, subject.Label)
		}
	}
	if want := []string{"web"}; !slices.Equal(got, want) {
		t.Errorf("subjects with a reason are %q, want %q", got, want)
	}
}

func TestSameEditHasOneTemplateWhateverItsSubject(t *testing.T) {
	t.Parallel()
	before := proxyWith("", cluster("port", "", group("", "1:90")), cluster("web", "", group("", "2:90")))
	reasons := compareFiles(t, before, before.edited("90", "91")).Gate(Policy{Mode: Harm}).Reasons
	if len(reasons) != 2 || reasons[0].Display.Template != reasons[1].Display.Template {
		t.Fatalf("got %+v, want two reasons with one template", reasons)
	}
	if r, want := reasons[0], "every endpoint of port gets another port"; r.Message != want || r.Display.Text != want {
		t.Errorf("got %q and %q, want %q", r.Message, r.Display.Text, want)
	}
}
