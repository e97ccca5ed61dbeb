package drift

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/pkg/xds"
)

// askInVain returns how to ask a server that sends an empty response, or else none, until a timeout. It needs a fake clock.
func askInVain(t *testing.T, responds bool) (context.Context, xds.Options) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	if responds {
		return ctx, startADS(t, emptyADS{giveUp: cancel})
	}
	return ctx, startADS(t, &fixedADS{silent: true})
}

func TestWhyAnAssignmentDoesNotCome(t *testing.T) {
	t.Parallel()
	const notServed, unknownCause, withheld = "cluster_name equal", "an assignment for each EDS cluster", "remove or rename"
	for _, tt := range []struct {
		name     string
		responds bool
		listed   []string
		fix      string
	}{
		{"a response without it", true, nil, notServed},
		{"a list without it", false, []string{"wbe"}, notServed},
		{"a list with it and another", false, []string{"old", "web"}, withheld},
		{"a list with it alone", false, []string{"web"}, unknownCause},
		{"it is listed, but not in the response", true, []string{"old", "web"}, unknownCause},
		{"no response and no list", false, nil, unknownCause},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, o := askInVain(t, tt.responds)
			tracker, _ := xds.Fetch(ctx, o, []string{"web"}, func(*xds.Event) error { return nil })
			if got := new(ControlPlane).explainUnanswered(tracker, o, tt.listed)["web"]; got == nil || !strings.Contains(got.Fix, tt.fix) {
				t.Errorf("%s: got %+v, want the fix %q", tt.name, got, tt.fix)
			}
		})
	}
}

func TestSilenceDoesNotConfirmAnEmptyCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, o := askInVain(t, false)
		withoutCDS := healthyPages.edit(`"cds_config": {"ads": {}},`, "")
		err := (&ControlPlane{Options: o}).expect(ctx, withoutCDS.snapshot(t))
		if want := "the control plane sent no assignment for web"; fmt.Sprint(err) != want {
			t.Errorf("got %v, want %q", err, want)
		}
	})
}
