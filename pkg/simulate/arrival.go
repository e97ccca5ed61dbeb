package simulate

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
)

// arrival is a share of the requests that reach a cluster in the same way. The zero value stands for HTTP requests that
// are sent straight to the cluster.
type arrival struct {
	Target
	aggregate *clusterv3.Cluster // through which they come, if any
	// choice is what Envoy's aggregate cluster picked, and loads are its loads for the member's priorities.
	choice *envoy.Choice
	loads  map[int]Percents
	// retriedByAggregate is set if the aggregate cluster accounts for all attempts.
	retriedByAggregate bool

	requests int64 // its part of Options.Requests
	seed     uint64
	result   *Result
}

// applyArrival adapts Envoy's input to the way in which requests reach the cluster.
func (s *run) applyArrival(in *envoy.Input) {
	in.Choice = s.arrival.choice
	if len(in.Drops) == 0 && in.MaintenancePercent == 0 {
		return
	}

	skipsRouter := s.arrival.skipsRouter(s.cluster().GetName(), s.o.Clusters)
	if skipsRouter || s.arrival.aggregate != nil { // only the router checks it, and only for the cluster that the route names
		in.MaintenancePercent = 0
	}
	switch {
	case len(in.Drops) == 0:
	case skipsRouter:
		in.Drops = nil
		s.result.note("drops-skipped", "drop_overloads does not apply to a TCP proxy")
	case s.arrival.aggregate != nil:
		in.Drops = nil
		s.result.note("drops-skipped", "drop_overloads does not apply to requests that come through an aggregate cluster")
	}
}

// showAggregateLoads replaces the loads of a member with those that the aggregate cluster gives to its priorities.
func (s *run) showAggregateLoads(in *envoy.Input, e *envoy.Result) {
	if s.arrival.aggregate == nil || hashes(in) {
		return
	}
	for i := range e.Priorities {
		load := s.arrival.loads[i]
		e.Priorities[i].HealthyLoad, e.Priorities[i].DegradedLoad = load.Healthy, load.Degraded
	}
}

// grpcPolicySource is the cluster whose policy gRPC uses. For a member of an aggregate cluster, that depends on the library.
func (s *run) grpcPolicySource() *clusterv3.Cluster {
	if s.arrival.aggregate != nil && s.o.Policy == "" && !s.o.grpc().Has(grpclib.UsesMemberPolicies) {
		return s.arrival.aggregate
	}
	return s.cluster()
}

func (s *run) grpcPolicy() grpc.Policy {
	client := s.o.grpc()
	policy := grpcPolicy(s.grpcPolicySource(), client)
	policy.MaxRequests = maxRequests(s.cluster())
	if failure, found := client.FailureOf(s.cluster()); found {
		policy.Failure = failure.Reason
	}
	return policy
}

// applyRequestHash sends all requests that are not dropped to the endpoint that their common hash selects.
func (s *run) applyRequestHash() {
	r, hash := s.result, s.arrival.Hash
	if r.pick == nil {
		return
	}
	if hash == nil {
		if s.arrival.HashNote != "" && !s.lacksHashPolicy() {
			r.note("request-hash", "%s", s.arrival.HashNote)
		}
		return
	}

	picked, pass := r.pick(*hash), 1-r.Dropped
	r.Unavailable = pass
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Share > 0 {
			e.Share, e.Why = 0, "not selected by the request hash"
		}
	}
	for i := range r.Priorities {
		r.Priorities[i].scale(0)
	}

	outcome := "no endpoint"
	if picked >= 0 {
		e := &r.Endpoints[picked]
		e.Share, e.Why = pass, "selected by the request hash"
		r.Unavailable = 0
		outcome = e.Address
		p := findOrAppend(&r.Priorities, Priority{Priority: e.Priority}, func(p Priority) bool { return p.Priority == e.Priority })
		l := findOrAppend(&p.Localities, Locality{LocalityID: e.Locality}, func(l Locality) bool { return l.LocalityID == e.Locality })
		p.Share, l.Share = pass, pass
	}

	if s.o.Explain {
		r.Steps = append(r.Steps, Step{"hash", fmt.Sprintf("the request hash %d selects %s", *hash, outcome)})
	}
	if r.Sample != nil {
		r.sampleOnly(picked)
	}
}

// sampleOnly gives the sampled requests that are not dropped to one endpoint. They find none if picked is negative.
func (r *Result) sampleOnly(picked int) {
	counts := make([]int64, len(r.Endpoints))
	passed := r.Sample.Requests - r.Sample.Dropped
	if picked >= 0 {
		counts[picked] = passed
		r.Sample.Unavailable = 0
	} else {
		r.Sample.Unavailable = passed
	}
	r.addSamples(counts)
}
