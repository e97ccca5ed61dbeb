package simulate

import (
	"fmt"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ParseAge parses SELECTOR=DURATION.
func ParseAge(text string) (Change, error) {
	s, value, err := cutValue(text, "SELECTOR=DURATION")
	if err != nil {
		return Change{}, err
	}
	age, err := time.ParseDuration(value)
	if err != nil || age < 0 {
		return Change{}, hint.Errorf("%q is not a valid age; use a duration such as 10s or 2m", value)
	}
	return Change{Kind: SetAge, Selector: s, Age: age}, nil
}

func (o *Options) setsAge() bool {
	return slices.ContainsFunc(o.Changes, func(c Change) bool { return c.Kind == SetAge })
}

// applyAges sets the ages of the selected endpoints and notes what was assumed about slow start.
func (s *run) applyAges(in *envoy.Input, names resolved) {
	window := time.Duration(in.Policy.SlowStart.WindowMillis) * time.Millisecond
	aged := false
	for _, c := range s.o.Changes {
		if c.Kind == SetAge && s.applyAge(c, in, names) {
			aged = true
		}
	}
	switch {
	case window <= 0:
		if aged {
			s.result.note("no-effect", "--age has no effect: the load balancing policy has no slow start window")
		}
	case in.Policy.Name != envoy.RoundRobin && in.Policy.Name != envoy.LeastRequest:
		s.result.note("slow-start", "slow start is not modelled for %s: these shares apply once every endpoint has been healthy for %s", in.Policy.Name, window)
	case aged:
		s.result.note("slow-start", "slow start lasts %s; endpoints without --age are assumed to be older than that", window)
	case len(loneHosts(in)) < countHosts(in):
		s.result.ask(diag.NeedsAges, "slow-start", "slow start: these shares apply once every endpoint has been healthy for %s (slow_start_window); newer endpoints get less", window)
	}
}

// applyAge reports whether the change selected an endpoint.
func (s *run) applyAge(c Change, in *envoy.Input, names resolved) (selected bool) {
	millis := c.Age.Milliseconds()
	for i, group := range s.result.cla.GetEndpoints() {
		for j := range in.Groups[i].Endpoints {
			index := j
			if names.origin != nil { // selectors see host names, not the addresses they resolve to
				index = names.origin[i][j].Index
			}
			if c.Selector.Match(group, group.GetLbEndpoints()[index]) {
				in.Groups[i].Endpoints[j].HealthyMillis, selected = &millis, true
			}
		}
	}
	return selected
}

// loneHosts returns the groups whose only host has no other to leave requests to, so that slow start cannot lower its share.
func loneHosts(in *envoy.Input) map[int]bool {
	type list struct {
		priority uint32
		locality envoy.Locality
	}
	listOf := func(g *envoy.Group) list {
		if followsLocalityWeights(in) && g.Locality != nil {
			return list{g.Priority, *g.Locality}
		}
		return list{priority: g.Priority}
	}

	hosts := map[list]int{}
	for i := range in.Groups {
		hosts[listOf(&in.Groups[i])] += len(in.Groups[i].Endpoints)
	}
	lone := map[int]bool{}
	for i := range in.Groups {
		if g := &in.Groups[i]; len(g.Endpoints) == 1 && hosts[listOf(g)] == 1 {
			lone[i] = true
		}
	}
	return lone
}

func followsLocalityWeights(in *envoy.Input) bool {
	return in.Policy.LocalityWeighted && (in.Policy.Subset == nil || in.Policy.Subset.LocalityWeightAware)
}

func countHosts(in *envoy.Input) (n int) {
	for _, g := range in.Groups {
		n += len(g.Endpoints)
	}
	return n
}

// explainAges adds the slow start factor to the explanation of each endpoint that is still warming up.
func (s *run) explainAges(in *envoy.Input) {
	supportsSlowStart := in.Policy.Name == envoy.RoundRobin || in.Policy.Name == envoy.LeastRequest
	if !s.o.setsAge() || !supportsSlowStart {
		return
	}

	isAlone := loneHosts(in)
	for i := range s.result.Endpoints {
		e := &s.result.Endpoints[i]
		age := in.Groups[e.Group].Endpoints[e.Index].HealthyMillis
		if age == nil || e.Class != ClassHealthy || isAlone[e.Group] {
			continue
		}
		if factor := in.Policy.SlowStart.Factor(*age); factor < 1 {
			e.SlowStart = factor
			e.Why += fmt.Sprintf("; slow start multiplies its weight by %.3g", factor)
		}
	}
}
