package eds

import "github.com/edsctl/edsctl/internal/admin/admindump"

// Kind is what a Resource represents.
type Kind uint8

// The kinds of resources.
const (
	// KindAssignment is an assignment. If Resource.Unreadable is set, it holds only what could be decoded.
	KindAssignment Kind = iota
	// KindCluster is a cluster whose endpoints are not in the input. The resource has the cluster's EDS name.
	KindCluster
	// KindUnreadable is input from which no assignment could be decoded. The resource's problems give the reason.
	KindUnreadable
	// KindEmpty is a readable file or response with neither an assignment nor a cluster.
	KindEmpty
	// KindWarming is a cluster that a running proxy does not use yet, so it has no hosts.
	KindWarming
)

// Kind returns what the resource represents.
func (r *Resource) Kind() Kind {
	switch {
	case !r.Absent:
		return KindAssignment
	case hasRule(r.Problems, admindump.ClusterWarming):
		return KindWarming
	case r.Unreadable:
		return KindUnreadable
	case r.Cluster != nil:
		return KindCluster
	}
	return KindEmpty
}

// Detail is the set of properties that an input shows besides addresses. Two inputs can be compared on what both show.
type Detail uint8

// The properties that an input can show.
const (
	ShowsHealth    Detail = 1 << iota // health as EDS sent it, separate from the proxy's own checks
	ShowsDraining                     // DRAINING as distinct from UNHEALTHY
	ShowsUnready                      // endpoints that are not healthy are listed rather than omitted
	ShowsPlacement                    // weight, priority and locality
	ShowsPolicy                       // metadata, locality weights, drops and overprovisioning

	ShowsAll = ShowsHealth | ShowsDraining | ShowsUnready | ShowsPlacement | ShowsPolicy
)

// Has reports whether d includes all of other.
func (d Detail) Has(other Detail) bool { return d&other == other }

// Shows returns the properties that the resource's input shows. The others have default values in the Assignment.
func (r *Resource) Shows() Detail {
	switch {
	case r.Shape == ShapeHostHealth:
		return ShowsDraining | ShowsUnready
	case r.Shape == ShapeHostStatus:
		return ShowsDraining | ShowsUnready | ShowsPlacement
	case r.CoarseHealth:
		return ShowsAll &^ (ShowsHealth | ShowsDraining)
	case r.HealthMayBeLocal():
		return ShowsAll &^ ShowsHealth
	}
	return ShowsAll
}
