package lint

import (
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const rulePanicUnknown = "panic-threshold-unknown"

var trafficRules = []string{
	"draining-excluded", "endpoint-weight-ignored", "host-weight-sum-overflow", "locality-weight-sum-overflow", "no-usable-endpoint", "panic-ignores-health", rulePanicUnknown, "priority-without-health-source",
}

// traffic counts endpoints during the walk, for the rules about where requests go with the health in the file.
type traffic struct {
	counts   []lbenvoy.Counts // by priority, without the copies that Envoy drops
	draining []uint64         // by priority
	total    int
	weights  map[uint32]uint32 // of the first endpoint of each priority
	differs  diag.Path         // of the first endpoint whose weight differs from another of its priority
}

func (t *traffic) add(w *walk, priority uint32, dropped bool) {
	t.total++
	health := w.end.GetHealthStatus()
	weight := uint32(1)
	if w.end.GetLoadBalancingWeight() != nil {
		weight = w.end.GetLoadBalancingWeight().GetValue()
	}
	if first, ok := t.weights[priority]; !ok {
		t.weights[priority] = weight
	} else if first != weight && t.differs == nil {
		t.differs = w.at("load_balancing_weight")
	}
	if dropped || priority > lbenvoy.MaxPriority {
		return
	}
	for uint32(len(t.counts)) <= priority {
		t.counts, t.draining = append(t.counts, lbenvoy.Counts{}), append(t.draining, 0)
	}
	t.count(&t.counts[priority], health, uint64(max(weight, 1)))
	if health == corev3.HealthStatus_DRAINING {
		t.draining[priority]++
	}
}

// count adds an endpoint to its priority (host_utility.cc and HostImplBase::setEdsHealthFlag).
func (t *traffic) count(c *lbenvoy.Counts, health corev3.HealthStatus, weight uint64) {
	c.Hosts++
	c.TotalWeight += weight
	switch health {
	case corev3.HealthStatus_DRAINING:
		c.Excluded++
		c.ExcludedWeight += weight
	case corev3.HealthStatus_UNHEALTHY, corev3.HealthStatus_TIMEOUT:
	case corev3.HealthStatus_DEGRADED:
		c.Degraded++
		c.DegradedWeight += weight
	default:
		c.Healthy++
		c.HealthyWeight += weight
	}
}

// PanicThreshold is the healthy_panic_threshold in whole percent, as Envoy truncates it. A static runtime key wins over the field,
// unless a disk or RTDS layer follows.
func (c *Context) PanicThreshold() uint64 {
	var cluster *clusterv3.Cluster
	if c.Cluster != nil {
		cluster = c.Cluster.Message
	}
	percent, _ := hostload.PanicThreshold(cluster, deployment.FixedRuntime(zoneBootstrap(c)))
	return percent
}

// trafficChecks reports what the health in the file does to the traffic (load_balancer_impl.cc, through internal/traffic/lb/envoy).
func (w *walk) trafficChecks() {
	t := &w.traffic
	if t.total == 0 {
		return
	}
	percent, byWeight := oldapi.Overprovisioning(w.c.Resource)
	cfg := lbenvoy.LoadConfig{
		OverprovisioningFactor: percent, WeightedPriorityHealth: byWeight,
		PanicThreshold: w.c.PanicThreshold(), LevelByLevel: w.c.EnvoyVersion < 40,
	}
	loads := lbenvoy.PriorityLoads(t.counts, cfg)

	selections := w.subsetsAtRisk()
	if !selections.AlwaysSelect() {
		w.panics(loads, cfg)
	}
	if !w.noneUsableByEnvoy(cfg) {
		w.subsetHealth(selections)
	}

	w.unusable(cfg)
	w.draining(loads, cfg)
	w.onlyHealthy()
	if t.differs != nil && !w.weightedInLocality() {
		w.report(diag.Problem{Rule: "endpoint-weight-ignored", Path: t.differs, Message: w.weightIgnored()})
	}
}

// weightedInLocality: load_aware_locality chooses a locality without the weights of endpoints, and the policy inside uses
// them (measured: 1 and 3 of 4 in a locality). gRPC has no such policy.
func (w *walk) weightedInLocality() bool {
	p := w.c.Policy(diag.Envoy)
	return p.Has("load_aware_locality") && !p.Has("random", "client_side_weighted_round_robin")
}

func (w *walk) weightIgnored() string {
	if w.c.Policy(diag.Envoy).Has("random", "client_side_weighted_round_robin") {
		return fmt.Sprintf("the policy %s ignores endpoint weights", w.c.Policy(diag.Envoy).Picker().Name)
	}
	return "endpoint weights differ: Envoy uses them, but gRPC does so only with ring_hash"
}

// panics reports priorities that are in panic and get traffic, which then fails or reaches their unhealthy endpoints.
func (w *walk) panics(loads lbenvoy.Loads, cfg lbenvoy.LoadConfig) {
	for p, c := range w.traffic.counts {
		bad := c.Hosts - c.Healthy - c.Degraded
		if p >= len(loads.Panic) || !loads.Panic[p] || bad == 0 || loads.Healthy[p]+loads.Degraded[p] == 0 {
			continue
		}
		usable, of := c.Healthy+c.Degraded, c.Hosts-c.Excluded
		percent := uint64(0)
		if of > 0 {
			percent = 100 * usable / of
		}
		if w.c.Cluster == nil && !w.c.Resource.Shows().Has(eds.ShowsPolicy) {
			w.report(problemf(rulePanicUnknown, nil, "only %d of the %d hosts of priority %d are usable, and /clusters does not show the panic threshold that decides whether the others get traffic", usable, c.Hosts, p))
			continue
		}

		problem := diag.Problem{Rule: "panic-ignores-health", Path: groupPath(firstOf(w.c.Resource.Assignment, uint32(p), unhealthy))}
		effect := fmt.Sprintf("its %d UNHEALTHY or DRAINING endpoints get traffic too", bad)
		if w.failsOnPanic() {
			effect = "its requests fail because of fail_traffic_on_panic"
			problem.Envoy.Effect, problem.FailsRequests = new(diag.Drop), w.c.showsHosts(w.c.Resource) && w.panicMeetsRequests()
		}
		problem.Message = fmt.Sprintf("priority %d is in panic: %d%% of its endpoints are usable, the threshold is %d%%, so %s",
			p, percent, cfg.PanicThreshold, effect)
		w.report(problem)
	}
}

// panicMeetsRequests reports whether a panic of the whole cluster applies to its requests. A subset counts only its own hosts, so
// it may be sound while any host is usable.
func (w *walk) panicMeetsRequests() bool {
	subsets := w.c.Policy(diag.Envoy).Find("subset")
	if subsets == nil || subsets.Subset.Fallback == string(lbenvoy.AnyEndpoint) {
		return true
	}
	return !slices.ContainsFunc(w.traffic.counts, func(c lbenvoy.Counts) bool { return c.Healthy+c.Degraded > 0 })
}

// failsOnPanic reports whether fail_traffic_on_panic is set for a policy that reads it.
func (w *walk) failsOnPanic() bool {
	p := w.c.Policy(diag.Envoy)
	return p.Picker().ZoneAware.FailTrafficOnPanic && !p.Has("ring_hash", "maglev", "load_aware_locality")
}

func unhealthy(h corev3.HealthStatus) bool {
	return h == corev3.HealthStatus_UNHEALTHY || h == corev3.HealthStatus_TIMEOUT || h == corev3.HealthStatus_DRAINING
}

// firstOf is the first entry of a priority that has an endpoint of such health; else the first of the priority.
func firstOf(a *endpointv3.ClusterLoadAssignment, priority uint32, is func(corev3.HealthStatus) bool) int {
	first := -1
	for i, g := range a.GetEndpoints() {
		if g.GetPriority() != priority {
			continue
		}
		if first < 0 {
			first = i
		}
		if slices.ContainsFunc(g.GetLbEndpoints(), func(e *endpointv3.LbEndpoint) bool { return is(e.GetHealthStatus()) }) {
			return i
		}
	}
	return max(first, 0)
}

func (w *walk) noneUsableByEnvoy(cfg lbenvoy.LoadConfig) bool {
	usable := uint64(0)
	for _, c := range w.traffic.counts {
		usable += c.Healthy + c.Degraded
	}
	return usable == 0 && cfg.PanicThreshold == 0 || w.hashWithoutWeights()
}

// unusable reports an assignment with endpoints of which a client would pick none.
func (w *walk) unusable(cfg lbenvoy.LoadConfig) {
	envoy, servesGRPC := w.noneUsableByEnvoy(cfg), w.c.grpc().CanServe(w.c.Resource.Assignment)
	if !envoy && (servesGRPC || !w.c.Resource.Shows().Has(eds.ShowsPolicy)) {
		return
	}
	p := diag.Problem{Rule: "no-usable-endpoint", Path: diag.Path{}.Field("endpoints"), FailsRequests: w.c.showsHosts(w.c.Resource)}
	if envoy {
		p.Message = "no endpoint is usable: every request fails with 503 \"no healthy upstream\""
		p.Envoy = EnvoySays("no healthy upstream")
	} else {
		p.Message = "no endpoint is usable for gRPC: none is HEALTHY or UNKNOWN in a locality with a weight, so every RPC fails with UNAVAILABLE"
		looksUsable := func(g *endpointv3.LocalityLbEndpoints) bool {
			return !lacksWeight(g) && slices.ContainsFunc(g.GetLbEndpoints(), grpclib.IsUsable)
		}
		if slices.ContainsFunc(w.c.Resource.Assignment.GetEndpoints(), looksUsable) {
			p.Message = "no endpoint is usable for gRPC: it skips the healthy ones or cannot connect to their addresses, so every RPC fails with UNAVAILABLE"
		}
		p.Envoy.Effect = new(diag.None)
	}
	if servesGRPC {
		p.GRPC.Effect = new(diag.None)
	}
	w.report(p)
}

// showsHosts reports whether an assignment has the hosts of its cluster. It is false if every environment replaces it, and if a
// locality gets its hosts from LEDS.
func (c *Context) showsHosts(r *eds.Resource) bool {
	return !c.Deployment.IsReplaced(r.Assignment) && !slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return g.GetLedsClusterLocalityConfig() != nil
	})
}

// hashWithoutWeights tells whether a hash policy weights localities of which none has a weight (thread_aware_lb_impl.cc).
func (w *walk) hashWithoutWeights() bool {
	policy := w.c.Policy(diag.Envoy)
	hash := policy.Find("ring_hash", "maglev")
	if hash == nil || !hash.LocalityWeighted || !policy.FollowsLocalityWeights() || !w.c.Resource.Shows().Has(eds.ShowsPolicy) {
		return false
	}
	for _, g := range w.c.Resource.Assignment.GetEndpoints() {
		if g.GetLocality() != nil && g.GetLoadBalancingWeight().GetValue() > 0 && len(g.GetLbEndpoints()) > 0 {
			return false
		}
	}
	return true
}

// draining reports that DRAINING endpoints leave the denominator of the health percentage, where that shows in the loads.
func (w *walk) draining(loads lbenvoy.Loads, cfg lbenvoy.LoadConfig) {
	priority := slices.IndexFunc(w.traffic.draining, func(n uint64) bool { return n > 0 })
	if priority < 0 {
		return
	}
	counts := slices.Clone(w.traffic.counts)
	for i := range counts {
		counts[i].Excluded, counts[i].ExcludedWeight = 0, 0
	}
	other := lbenvoy.PriorityLoads(counts, cfg)
	if slices.Equal(loads.Healthy, other.Healthy) && slices.Equal(loads.Degraded, other.Degraded) && slices.Equal(loads.Panic, other.Panic) {
		return
	}
	isDraining := func(h corev3.HealthStatus) bool { return h == corev3.HealthStatus_DRAINING }
	w.report(diag.Problem{
		Rule: "draining-excluded", Path: groupPath(firstOf(w.c.Resource.Assignment, uint32(priority), isDraining)),
		Message: "DRAINING endpoints do not count in the health percentage of their priority, so the loads would differ if they were UNHEALTHY",
	})
}

// onlyHealthy reports priorities that never get traffic because nothing marks an endpoint unhealthy.
func (w *walk) onlyHealthy() {
	priorities := 0
	for _, c := range w.traffic.counts {
		if c.Hosts == 0 {
			continue
		}
		priorities++
		if c.Healthy != c.Hosts {
			return
		}
	}
	// gRPC fails over when it cannot connect.
	if priorities < 2 || w.c.onlyGRPC() || w.c.retriesOtherPriorities() {
		return
	}
	if c := w.c.Cluster; c != nil && (len(c.Message.GetHealthChecks()) > 0 || c.Message.GetOutlierDetection() != nil) {
		return
	}
	first := slices.IndexFunc(w.traffic.counts, func(c lbenvoy.Counts) bool { return c.Hosts > 0 })
	lower := slices.IndexFunc(w.c.Resource.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return g.GetPriority() > uint32(first) && len(g.GetLbEndpoints()) > 0
	})
	message := fmt.Sprintf("lower priorities get no traffic until an endpoint of priority %d is unhealthy, but none is marked unhealthy and there are no health checks", first)
	if w.c.Cluster == nil {
		message += " (unless the cluster defines them)"
	}
	w.report(diag.Problem{Rule: "priority-without-health-source", Path: groupPath(max(lower, 0)).Field("priority"), Message: message})
}
