package hostload_test

import (
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestCompareFailures(t *testing.T) {
	t.Parallel()
	type hosts = []simulate.Endpoint
	result := func(endpoints hosts) *simulate.Result {
		r := &simulate.Result{Unavailable: 1, Endpoints: endpoints}
		for _, e := range endpoints {
			r.Unavailable -= e.Share
		}
		return r
	}

	for name, c := range map[string]struct {
		before, after hosts
		want          bool
	}{
		"one is drained":    {hosts{{Share: .5}, {Share: .5}}, hosts{{Share: 1}, {Health: "DRAINING"}}, false},
		"panic":             {hosts{{Share: .5}, {Share: .5}}, hosts{{Share: .5}, {Share: .5, Health: "UNHEALTHY"}}, true},
		"panic is disabled": {hosts{{Share: 1, Health: "UNHEALTHY"}}, hosts{{Health: "UNHEALTHY"}}, true},
		"recovery":          {hosts{{Share: .5}}, hosts{{Share: 1}}, false},
	} {
		if got := outage.CompareFailures(result(c.before), result(c.after)); got.Rise() != c.want {
			t.Errorf("%s: got %+v, want a rise: %v", name, got, c.want)
		}
	}
}
