package measure

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// DoubtSubsets asks for a review instead of failing if Envoy's new failures are due to an empty subset that requests may
// not select. isSubsetsFault reports whether they are, and check is what the reviewer has to find out.
func DoubtSubsets(r *result.Result, check string, isSubsetsFault func(*diff.Traffic) bool) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		if t.Client != diag.Envoy.String() || !result.IsAccepted(t) {
			continue
		}

		if OnlyLacksHosts(t.Before, t.After) && isSubsetsFault(t) {
			r.FailureChecks[diag.Envoy] = check
		}
	}
}

// OnlyLacksHosts reports whether more requests find no host, while no more are dropped.
func OnlyLacksHosts(before, after *simulate.Result) bool {
	return after.Unavailable > before.Unavailable+result.Negligible && after.Dropped <= before.Dropped+result.Negligible
}

// LacksOnlySubset reports whether a cluster, which may be nil, has hosts that could serve if requests selected them.
func LacksOnlySubset(r *eds.Resource) bool {
	return r != nil && r.HasSubsets() && len(hostload.UsablePriorities(r)) > 0
}

// HasOpenLabels reports whether placeholders decide which usable hosts of a cluster, which may be nil, some routes select.
func HasOpenLabels(r *eds.Resource, matches ...map[string]any) bool {
	return LacksOnlySubset(r) && len(hostload.OpenLabels(r, matches...)) > 0
}

// OmitsHost reports whether a result leaves out a host of its own version that the other result lists. A host that is only
// relabelled would then look added or removed. assignmentOf returns the result's version of a cluster, or nil.
func OmitsHost(r, other *simulate.Result, assignmentOf func(cluster string) *eds.Resource, labels *labelindex.Cache) bool {
	listed := SharesByAddress(r)
	return slices.ContainsFunc(other.Endpoints, func(e simulate.Endpoint) bool {
		if _, isListed := listed[e.Address]; isListed {
			return false
		}
		own := assignmentOf(e.Cluster)
		return own != nil && labels.Of(own.Assignment).HasAddress(e.Address)
	})
}
