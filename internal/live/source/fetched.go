package source

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// Fetched is what a server has for one client.
type Fetched struct {
	*Snapshot
	// Tracker followed the last request for all clusters or for assignments.
	Tracker *xds.Tracker
	// Clusters are those of a request for all clusters.
	Clusters []xds.Cluster
	// Versions has the types that were answered, apart from assignments.
	Versions map[served.Type]string
	// Refusals has the error with which the server ended the stream of a type.
	Refusals map[served.Type]*xds.StreamError
	// Absent explains, by name, the assignments that this server was asked for in vain.
	Absent map[string]served.Missing
	// Inline are those of the assignments that came inside their clusters.
	Inline []xds.Resource
	// HasTargets is set if the resources are those that gRPC targets lead to.
	HasTargets bool
	// NotTargets explains the names that were tried as gRPC targets in vain, and then requested as assignments.
	NotTargets []served.Missing
	// UnreadSiblings are the assignments that were not requested, although an error in them can keep Envoy from applying the named ones.
	UnreadSiblings []string

	// Unconnected is set if the time ran out before any request could be sent.
	Unconnected *xds.StreamError

	// serviceNames has the assignment of each EDS cluster whose name the user has given in its place.
	serviceNames map[string]string
	// likeness says how the Others of each absent name relate to it.
	likeness map[string]suggest.Likeness
	// knownCauses has the cause of each silence that further requests have settled.
	knownCauses map[string]delivery.Cause

	isNamed        bool // the user chose the assignments
	lacksListeners bool // the client waits for them, and the time ran out
	endedEarly     bool // the server evidently lacks the names that were still awaited
}

func newFetched() Fetched {
	return Fetched{
		Snapshot: &Snapshot{Unread: map[served.Type]string{}}, Tracker: xds.NewTracker(nil), Versions: map[served.Type]string{},
		Refusals: map[served.Type]*xds.StreamError{}, Absent: map[string]served.Missing{}, serviceNames: map[string]string{},
		knownCauses: map[string]delivery.Cause{}, likeness: map[string]suggest.Likeness{},
	}
}

// HasNoListeners reports whether the server has answered the request for all listeners with none.
func (f *Fetched) HasNoListeners() bool {
	_, isAnswered := f.Versions[served.Listeners]
	return isAnswered && f.Served != nil && len(f.Served.Listeners) == 0
}

// IsOwedClusters reports whether the proxy's bootstrap asks this server for clusters, and none have come.
func (f *Fetched) IsOwedClusters() bool {
	return f.Served != nil && slices.ContainsFunc(f.Served.Missing, func(m served.Missing) bool { return m.Type == served.Clusters })
}
