package drift

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// askInVain returns how to ask a server that is silent until a timeout. It needs a fake clock.
func askInVain(t *testing.T) (context.Context, xds.Options) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx, startADS(t, &fixedADS{silent: true})
}

func TestSilenceDoesNotConfirmAnEmptyCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, o := askInVain(t)
		withoutCDS := healthyPages.edit(`"cds_config": {"ads": {}},`, "")
		s := withoutCDS.snapshot(t)
		err := (&ControlPlane{Options: o}).expect(ctx, s)
		if want := "the control plane sent no assignment for web"; fmt.Sprint(err) != want {
			t.Errorf("got %v, want %q", err, want)
		}
		if got := s.verdict(nil, true).Unanswered; !slices.Equal(got, []string{"web"}) {
			t.Errorf("got %q as the clusters that were not compared, want web", got)
		}
	})
}
