package monitor

import (
	"testing"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestUnknownNameIsOverOnceItArrives(t *testing.T) {
	t.Parallel()
	s := newSession(t)
	s.w.Names = []string{"web"}
	var p Problems
	s.w.Emit = p.Add
	countOver := func() int { return p.Over(diag.Warning, &validate.Report{}, p.StillStalled(s.w)) }

	s.cds().wait(time.Minute)
	if n := countOver(); n != 0 {
		t.Errorf("%d warnings are over while the name is missing, want 0", n)
	}
	s.cds(plainCluster).eds(oneHost)
	if n := countOver(); n != 1 {
		t.Errorf("%d warnings are over after it has arrived, want 1", n)
	}
}
