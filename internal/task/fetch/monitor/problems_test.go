package monitor

import (
	"reflect"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestUnknownNameIsOverOnceItArrives(t *testing.T) {
	t.Parallel()
	s := newSession(t)
	s.w.Names = []string{"web"}
	var p Problems
	s.w.Emit = p.Add
	countOver := func() int { return p.End(s.w, &validate.Report{}).Warnings }

	s.cds().wait(time.Minute)
	if n := countOver(); n != 0 {
		t.Errorf("%d warnings are over while the name is missing, want 0", n)
	}
	s.cds(plainCluster).eds(oneHost)
	if n := countOver(); n != 1 {
		t.Errorf("%d warnings are over after it has arrived, want 1", n)
	}
}

func TestFaultsOfTheServerLastUntilTheyEnd(t *testing.T) {
	t.Parallel()
	loop := func(s *session) { s.repeat(10, 0) }
	wrongType := func(s *session) { s.ignore(xds.AssignmentURL(xds.V2)).wait(time.Minute) }
	for name, c := range map[string]struct {
		fault func(*session)
		want  outcome.Ending
	}{
		"loop":       {loop, outcome.Ending{IsLooping: true}},
		"wrong type": {wrongType, outcome.Ending{Stalled: []string{"web"}}},
	} {
		s := newSession(t)
		var p Problems
		s.w.Emit = p.Add

		c.fault(s.cds(plainCluster))
		s.w.Finish()
		if got := p.End(s.w, &validate.Report{}); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		s.reconnect().eds(oneHost)
		if got := p.End(s.w, &validate.Report{}); !reflect.DeepEqual(got, outcome.Ending{Warnings: 1}) {
			t.Errorf("%s: got %+v after the repair, want one warning that is over", name, got)
		}
	}
}
