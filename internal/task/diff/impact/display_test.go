package impact

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestFindingsOfARejectedFileAreNotRepeated(t *testing.T) {
	t.Parallel()
	noteIn := func(file string) diag.Note {
		return diag.Note{Code: "endpoint-not-ip", Text: file, At: diag.Position{Line: 1, Column: 1}, File: file}
	}
	report := result.Report{
		Results: []*result.Result{
			result.New("", "", "", diff.Change{Kind: result.KindFile, Field: result.ReasonRejected, File: "rejected.yaml"}),
			result.New("", "", "", diff.Change{Kind: result.KindFile, Field: result.ReasonUnrendered, File: "template.yaml"}),
		},
		Notes: diag.Notes{noteIn("rejected.yaml"), noteIn("template.yaml"), noteIn("refused.yaml"), noteIn("shifted.yaml")},
	}
	verdict := &gate.Verdict{Reasons: []result.Reason{{Kind: result.ReasonRejected, File: "refused.yaml"}, {Kind: result.ReasonShift, File: "shifted.yaml"}}}
	var got []string
	for _, note := range RelevantNotes(&report, verdict, false) {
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
	verdict := gate.Judge(compareFiles(t, apiAndWeb(api, web), apiAndWeb(api, web[:1])), gate.Policy{Mode: gate.Harm, MaxLoad: new(2.0)})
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
	reasons := gate.Judge(compareFiles(t, before, before.edited("90", "91")), gate.Policy{Mode: gate.Harm}).Reasons
	if len(reasons) != 2 || reasons[0].Display.Template != reasons[1].Display.Template {
		t.Fatalf("got %+v, want two reasons with one template", reasons)
	}
	if r, want := reasons[0], "every endpoint of port gets another port"; r.Message != want || r.Display.Text != want {
		t.Errorf("got %q and %q, want %q", r.Message, r.Display.Text, want)
	}
}
