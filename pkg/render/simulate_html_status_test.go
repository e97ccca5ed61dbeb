package render

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestWorstFailureIncludesTheUnreportedCase(t *testing.T) {
	t.Parallel()
	for unreported, want := range map[float64]string{
		0.1: "if zone a fails, 10.00% of requests fail",
		0.5: "if zone a fails, 10.00% of requests fail, or 50.00% if its hosts are not marked down",
	} {
		if got := worstFailure([]simulate.Failure{{Name: "zone a", ToDead: 0.1, FailUnreported: unreported}}).details; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
