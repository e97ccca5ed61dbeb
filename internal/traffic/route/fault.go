package route

import (
	"cmp"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	faultv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/fault/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// abortRate returns the fraction of the requests to a cluster that a fault filter aborts, or 0 if that is not known.
func (s *splitter) abortRate(fault *faultv3.HTTPFault, cluster string) (rate float64, known bool) {
	abort := fault.GetAbort()
	if abort == nil {
		return 0, true
	}
	if s.client == diag.GRPC {
		return grpcAbortRate(fault)
	}

	matches, decided := s.matchHeaders(fault.GetHeaders())
	if !matches || cmp.Or(fault.GetUpstreamCluster(), cluster) != cluster {
		return 0, true
	}

	key := abortKey(fault)
	switch r, nodes := s.request, fault.GetDownstreamNodes(); {
	case r == nil:
		decided = decided && len(nodes) == 0
	case r.isUnknown(callerClusterHeader) || r.isUnknown(callerNodeHeader):
		decided = false
	case escapesAbort(r, fault):
		return 0, true
	case len(r.values(callerClusterHeader)) > 0:
		key = "fault.http." + r.values(callerClusterHeader)[0] + ".abort.abort_percent"
	}

	s.path = append(s.path, fault)
	if !decided || abort.GetHeaderAbort() != nil {
		return 0, false
	}
	if len(fieldclass.Unmodelled(fault)) > 0 || s.runtime["fault.http.max_active_faults"] != nil {
		s.abortsUncertain = true
		return 0, false
	}

	if fault.GetAbortPercentRuntime() != "" && s.runtime[key] == nil {
		s.abortsUncertain = true
	}
	return readFraction(&corev3.RuntimeFractionalPercent{DefaultValue: abort.GetPercentage(), RuntimeKey: key}, s.runtime).value(), true
}

// grpcAbortRate is abortRate for gRPC, which has no runtime, and ignores headers, upstream_cluster and downstream_nodes.
func grpcAbortRate(fault *faultv3.HTTPFault) (rate float64, known bool) {
	abort := fault.GetAbort()
	if abort.GetHeaderAbort() != nil || fault.GetMaxActiveFaults() != nil {
		return 0, false
	}
	return readFraction(&corev3.RuntimeFractionalPercent{DefaultValue: abort.GetPercentage()}, nil).value(), true
}

// escapesAbort reports whether a request is from a node that a fault does not list, or lacks the header that triggers it.
func escapesAbort(r *received, fault *faultv3.HTTPFault) bool {
	nodes := fault.GetDownstreamNodes()
	isListed := func(node string) bool { return slices.Contains(nodes, node) }
	if len(nodes) > 0 && !slices.ContainsFunc(r.values(callerNodeHeader), isListed) {
		return true
	}

	triggers := len(r.values("x-envoy-fault-abort-request")) + len(r.values("x-envoy-fault-abort-grpc-request"))
	return fault.GetAbort().GetHeaderAbort() != nil && triggers == 0
}

// abortKey returns the runtime key that overrides the percentage of aborts.
func abortKey(fault *faultv3.HTTPFault) string {
	return cmp.Or(fault.GetAbortPercentRuntime(), "fault.http.abort.abort_percent")
}

// drop records that a fraction of a share is dropped, and returns how much of all requests that is.
func (s *splitter) drop(filter string, rate, share float64) float64 {
	if rate > 0 {
		category := "by filter " + filter
		s.step("%s of %s of the requests are aborted %s", phrase.ExactPercent(rate), phrase.ExactPercent(share), category)
		s.Drops = append(s.Drops, simulate.Drop{Category: category, Filter: filter, Configured: rate, Share: rate * share})
	}
	return rate * share
}
