package monitor

import (
	"testing"
)

func TestNameIsForgottenWithItsLastCluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		names                   []string
		isReplayed              bool
		keepsHosts, keepsReport bool
	}{
		{},
		{isReplayed: true},
		{names: []string{"web"}, keepsHosts: true, keepsReport: true},
	} {
		s := newSession(t)
		s.w.Names, s.w.Replayed = c.names, c.isReplayed
		s.cds(plainCluster).eds(oneHost).cds()

		got := [...]bool{s.w.state("web").hasEndpoints(), s.w.hasAssignment("web"), s.w.Checker.latest("web") != nil}
		if want := [...]bool{c.keepsHosts, c.keepsHosts, c.keepsReport}; got != want {
			t.Errorf("%+v: hosts, response and report are kept: %v, want %v", c, got, want)
		}
	}
}
