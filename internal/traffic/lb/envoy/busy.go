package envoy

import (
	"math"
	"slices"
)

// Busy returns the model for equally fast hosts that each have many requests in flight. It returns nil if the load makes
// no difference, which is the case unless least_request picks between different weights.
// Each subset is computed by itself, although in Envoy the requests of all its subsets keep a host busy.
func (m *Model) Busy() *Model {
	policy := &m.in.Policy
	if policy.EndpointPolicy() != LeastRequest || policy.LeastRequest.bias() == 0 {
		return nil
	}
	differs := func(h host) bool { return h.weight != m.hosts[0].weight || h.HealthyMillis != nil }
	if !slices.ContainsFunc(m.hosts, differs) {
		return nil
	}
	return m.withBusyHosts()
}

func (m *Model) withBusyHosts() *Model {
	busy := new(*m)
	busy.busy = true
	busy.balancers = make([]*balancer, len(m.balancers))
	for i, idle := range m.balancers {
		b := new(*idle)
		b.m = busy
		b.inside = make(map[listKey]*insideModel, len(idle.inside))
		for key, local := range idle.inside {
			b.inside[key] = &insideModel{local.model.withBusyHosts(), local.hosts}
		}
		busy.balancers[i] = b
	}
	return busy
}

// busyWeight returns what a weight is worth under load. A host's share is proportional to weight / active^bias, and among
// equally fast hosts its active requests are proportional to its share. So share^(1+bias) is proportional to the weight.
func (c LeastChoices) busyWeight(weight float64) float64 {
	return math.Pow(weight, 1/(1+c.bias()))
}

// bias returns active_request_bias. Envoy uses 1 in place of a negative value or NaN.
func (c LeastChoices) bias() float64 {
	if c.ActiveRequestBias != nil && *c.ActiveRequestBias >= 0 {
		return *c.ActiveRequestBias
	}
	return 1
}
