package simulate

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// closedBreakers returns the circuit breakers of zero that apply to the simulated traffic.
func (s *run) closedBreakers(runtime map[string]*structpb.Value) []failover.Breaker {
	a := &s.arrival
	priority, boot := a.routingPriority(), s.resource.Surroundings()
	if d, _ := s.o.Clusters.(*deployment.Deployment); a.Cluster == "" && s.client == diag.Envoy && d.Usage(s.resource.ClusterName()).OnlyHighPriority() {
		priority = corev3.RoutingPriority_HIGH
	}

	closed := failover.ClosedBreakers(s.cluster(), priority, boot, runtime)
	if a.aggregate != nil { // a TCP proxy checks max_connections of the cluster that it names
		closed = slices.DeleteFunc(closed, func(b failover.Breaker) bool { return !b.HTTP })
		closed = append(closed, failover.ClosedBreakers(a.aggregate, priority, boot, runtime)...)
	}

	switch {
	case a.TCP:
		return slices.DeleteFunc(closed, func(b failover.Breaker) bool { return !b.TCP })
	case a.Cluster != "":
		return slices.DeleteFunc(closed, func(b failover.Breaker) bool { return !b.HTTP })
	}
	return closed
}

// failoverNotes says where Envoy would not reach the simulated state: it cannot mark the failed hosts unhealthy, or a
// circuit breaker rejects the requests after load balancing.
func (s *run) failoverNotes() {
	r, runtime := s.result, s.runtime()
	for _, b := range s.closedBreakers(runtime) {
		r.note("circuit-breaker", "%s; the shares show where the traffic would go without it", b)
	}
	if len(s.failed) > 0 && s.knowsCluster() {
		s.noteUndetectedFailure(runtime)
	}
}

// noteUndetectedFailure says if the cluster's own checks would not mark the failed hosts unhealthy.
func (s *run) noteUndetectedFailure(runtime map[string]*structpb.Value) {
	r, c := s.result, s.cluster()
	unchecked, hosts := s.countUncheckedFailures()

	outcome := ", so the failover shown here will not happen: failed endpoints keep receiving requests"
	if s.kind == kindEDS {
		outcome = ", so the failover shown here happens only once the control plane reports the failed endpoints"
	}

	_, ejects := failover.OutlierTrigger(c, unchecked, hosts, runtime)
	switch limit := failover.MaxEjections(c, hosts, runtime); {
	case unchecked == 0:
	case s.arrival.aggregate != nil && failover.Unmonitored(c): // the aggregate cluster has its own note
	case !s.detectsOutliers():
		r.note("unmonitored", "%s%s", s.whyUnmonitored(), outcome)
	case !ejects:
		r.note("unmonitored", "%s%s", neverEjects, outcome)
	case unchecked > limit.Limit:
		r.note("ejection-limit", "%s%s", limit, outcome)
	}
}

// countUncheckedFailures counts the failed hosts that have no active health check, and all hosts.
func (s *run) countUncheckedFailures() (unchecked, hosts int) {
	for i := range s.result.Endpoints {
		e := &s.result.Endpoints[i]
		if e.Class == ClassDuplicate {
			continue
		}

		hosts++
		_, definition := s.result.Definition(e)
		if s.failed.has(selector.Ref{Group: e.Group, Index: e.Index}) && !failover.Checked(s.cluster(), definition.GetEndpoint()) {
			unchecked++
		}
	}
	return unchecked, hosts
}
