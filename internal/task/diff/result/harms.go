package result

import (
	"github.com/edsctl/edsctl/internal/traffic/outage"
)

// SubsetHarm is what a change does to the requests that select a subset, before it is worded.
type SubsetHarm struct {
	Kind          SubsetHarmKind // decides the wording and the level
	Route, Subset string         // either is "" if the harm is not limited to one
	Failures      outage.Failures
	Check         string // what would spare the requests, for RouteMayFail
}

// SubsetHarmKind tells such harms apart. The most serious comes first.
type SubsetHarmKind uint8

// The kinds of harm to a subset.
const (
	RouteFails    SubsetHarmKind = iota // more requests of a known route fail
	PoolFails                           // more requests fail, whichever subset they select
	RouteMayFail                        // like RouteFails, unless a filter or a placeholder chooses other hosts
	MemberEmptied                       // no host is left, but routes reach the cluster only through an aggregate with other members
	SubsetEmptied                       // a subset loses its last host, and no known route selects it
)

// MemberFailover says that Envoy reaches a failing cluster only through aggregate clusters, and that these lose no request.
type MemberFailover struct {
	Aggregates []string // through which the requests come
	Successors []string // the later members that get requests
}
