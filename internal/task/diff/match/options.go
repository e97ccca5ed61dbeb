package match

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/revision"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Options apply to both sides of a comparison.
type Options struct {
	// Subject limits what is compared, for sides that may hold different things.
	Subject
	// Kept limits what is reported of a comparison of everything.
	Kept    Subject
	Profile workspace.Profile
	// Simulation returns the options for an assignment, which may be nil, and Routing those for routes.
	Simulation func(*workspace.Assignment) *simulate.Options
	Routing    *simulate.Options
	Progress   func(fraction float64)
	// Shared reports whether a name is the same file for both sides, as it is unless one of them is a revision.
	Shared func(name string) bool
	// OnlyRelatedNotes leaves out the notes about files that did not change.
	OnlyRelatedNotes bool
	// ListsAllHosts keeps the hosts of other subsets in the traffic of each route, for a report that draws them.
	ListsAllHosts bool
	// Submodules are git submodules that changed. Their files are not compared.
	Submodules []string
	// Checkout is set if the sides are a revision and the working tree.
	Checkout *Checkout

	// Package impact sets these for each scope.
	Templates  []Template       // that may belong to its new side
	Departures []plan.Departure // the resources whose new place is unclear
	Separated  []string         // the old files that were only inferred to belong to it, and that new settings deploy elsewhere
	// Owners is set for plain files, and covers those of all scopes on the old side, because a host may come from another environment.
	Owners workspace.HostOwners
	// FilesArePositions is set if each side is deployed together, so that it does not matter which file has a resource.
	FilesArePositions bool
	// Former has, for a scope that is new, the old versions of the files that it shares with others.
	Former map[*workspace.File]*workspace.File
	Meshes istio.Comparisons // of the whole input, of which the sides may be one part
	// Caller is set if the sides are what istiod sends to one proxy. It tells the steps what the objects say about a difference.
	Caller   *istio.Pair
	Untraced []Untraced // of that proxy
}

// Untraced says why the requests to a cluster that is newly outside the input are not traced.
type Untraced struct{ Cluster, Text string }

// Subject is the part of a configuration that the user asks about. The zero value stands for all of it.
type Subject struct {
	Name string // if set, only the assignments and clusters with this name, and the routes to them
	// AssignmentsOnly limits it to assignments, their clusters and what routes choose between clusters.
	AssignmentsOnly bool
}

// ComparesAll reports whether no option limits the comparison.
func (o Options) ComparesAll() bool { return o.Subject == Subject{} }

// IsGenerated reports whether the sides are what istiod sends to one proxy.
func (o Options) IsGenerated() bool { return o.Caller != nil }

// Asked returns the subject, whether it limits the comparison or the report.
func (o Options) Asked() Subject { return cmp.Or(o.Subject, o.Kept) }

// Checkout is what git knows about a change, and how to report the files of it that need rendering.
type Checkout struct {
	revision.Checkout
	// Gated says that a verdict will be given. Otherwise a chart that needs rendering gets a note.
	Gated bool
	// LentClusters is a glob of --cluster that could not be applied to the revision, whose assignments get the new clusters.
	LentClusters string
	// Built has the files of both sides that were compared in their environments and builds, and Reported those that these refer to and
	// that have a result.
	Built    []*workspace.File
	Reported []string

	whole *Checkout // set for a part
}

// Touches reports whether a file may have changed.
func (c *Checkout) Touches(name string) bool {
	return slices.Contains(cmp.Or(c.whole, c).Changed, name)
}

// WithoutChanges returns the checkout for a comparison of a part, which need not account for the changed files.
func (c *Checkout) WithoutChanges() *Checkout {
	return &Checkout{Gated: c.Gated, whole: c, Checkout: revision.Checkout{Origins: c.Origins, InScope: c.InScope, IsSetting: c.IsSetting}}
}
