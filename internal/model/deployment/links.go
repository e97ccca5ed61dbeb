package deployment

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Origin says why two resources are taken to be deployed together.
type Origin int

// The origins, from the most certain to the least.
const (
	Reference  Origin = iota // one contains or loads the other
	Declared                 // an environment lists both
	Nearest                  // neither has a nearer partner of the same name
	LastResort               // one of them would have no partner otherwise
	Doubtful                 // they are not paired, but might be
)

// Evidence is the ground for a pair.
type Evidence struct {
	Origin      Origin
	Environment string // that declares it
	IsNew       bool   // an earlier version of the project lacked one of its resources
}

// IsInferred reports whether only names and places speak for a pair.
func (e Evidence) IsInferred() bool { return e.Origin >= Nearest }

// Use is a cluster with one of its assignments, and the routes whose requests reach that.
type Use struct {
	Cluster *eds.Resource
	Hosts   *eds.Resource // nil if the cluster has none
	Routes  []Reach
	Evidence
}

// Reach is a listener, a route configuration or an aggregate cluster that leads to a use.
type Reach struct {
	Part
	Evidence
}

// Request gives a listener a route configuration that it asks for.
type Request struct {
	Listener, Routes Part
	Evidence
}

// Group identifies a deployment: by its bootstrap or, without one, by a key.
type Group struct {
	Bootstrap *eds.Bootstrap
	Key       string
}

// Home places a cluster, a listener or a route configuration that no bootstrap contains or loads.
type Home struct {
	Group Group
	// Receiver is the bootstrap of a proxy that asks a server for the resource, or nil. It affects traffic, but never a verdict.
	Receiver *eds.Bootstrap
	// IsRequested is set for routes that are in the group only because its listener asks for them.
	IsRequested bool
}

// Links says which resources are deployed together. A cluster without a Use keeps the hosts that it was loaded with, and gets the
// routes of its own bootstrap.
type Links struct {
	Uses     []Use
	Doubts   []Use
	Requests []Request // a listener's first for each name gives it its routes
	Homes    map[proto.Message]Home
	// HomesOfEmpty places the files without any resource, such as an empty CDS response.
	HomesOfEmpty map[string]Group
	// Suppliers has, for a group, the others with served clusters that it could have had, if no other proxy had been there first.
	Suppliers map[Group][]Group
	// HasServedListeners has the proxies whose listeners from a server are in the input.
	HasServedListeners map[*eds.Bootstrap]bool
	// HasRival has the proxies whose served clusters or listeners may as well be meant for one with other static clusters.
	HasRival map[*eds.Bootstrap]bool
	// Replaced has the messages that every environment which lists them replaces.
	Replaced map[proto.Message]bool
	// WithoutHosts has the clusters that get no assignment in an environment which routes to them.
	WithoutHosts map[proto.Message]bool
}

// Inputs describes the linked files, by their names. The zero value suits files that are all reported.
type Inputs struct {
	Unselected map[string]bool // read only because they are linked with an argument
	// Identify returns a text that is equal for all spellings of a name.
	Identify func(file string) string
	// InSettings spells a name as the project's settings would, or returns "" if they cannot name it.
	InSettings func(file string) string

	Registries map[string]controlplane.Registry // of the files that are translations of Istio's objects
}
