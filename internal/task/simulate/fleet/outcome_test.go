package fleet

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestOutcomeIsSummedOverViews(t *testing.T) {
	t.Parallel()
	view := func(own, other string) View {
		text := cluster("web", "", group(own, "", int(own[1])), group(other, "priority: 1", int(other[1])))
		return View{ParseLocality(own), []scenario.Subject{subject(text, simulate.Options{})}}
	}
	fleets, err := FromViews([]View{view("/a", "/b"), view("/b", "/a")}, callers(t, "/a=3 /b=1"))
	if err != nil {
		t.Fatal(err)
	}
	dead, err := simulate.ParseUnreachable("zone=b")
	if err != nil {
		t.Fatal(err)
	}
	for want, o := range map[float64]*simulate.Options{0.75: {Changes: []simulate.Change{dead}}, 1: {Outcome: true}} {
		r, err := fleets[0].Simulate(o)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Outcome; got == nil || got.Success != want || got.Failed != 1-want || got.AttemptsPerRequest != 1 {
			t.Errorf("got the outcome %+v, want a success of %v", got, want)
		}
	}
}
