package match

import (
	"github.com/edsctl/edsctl/internal/load/istio"
	"github.com/edsctl/edsctl/internal/load/revision"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Options apply to both sides of a comparison.
type Options struct {
	Name string // if set, only the assignments and clusters with this name, and the routes to them, are compared
	// AssignmentsOnly limits the comparison to assignments, their clusters and what routes choose between clusters.
	AssignmentsOnly bool
	Profile         workspace.Profile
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
	// HasStalePaths is set if an environment lists a path that is gone. What it lacks then only follows from that mistake.
	HasStalePaths bool

	// Package impact sets these for each part of the input.
	Meshes    istio.Comparisons // of the whole input, of which the sides may be one part
	Generated bool              // the sides are what istiod sends to one proxy
}

// ComparesAll reports whether no option limits the comparison.
func (o Options) ComparesAll() bool { return o.Name == "" && !o.AssignmentsOnly }

// Checkout is what git knows about a change, and how to report the files of it that need rendering.
type Checkout struct {
	revision.Checkout
	// Gated says that a verdict will be given. Otherwise a chart that needs rendering gets a note.
	Gated bool
	// LentClusters is a glob of --cluster that could not be applied to the revision, whose assignments get the new clusters.
	LentClusters string
	// Built has the files of both sides that were compared in their Kustomize builds, and Reported those that these refer to and
	// that have a result.
	Built    []*workspace.File
	Reported []string
}

// WithoutChanges returns the checkout for a comparison of a part, which need not account for the changed files.
func (c *Checkout) WithoutChanges() *Checkout {
	return &Checkout{Gated: c.Gated, Checkout: revision.Checkout{Origins: c.Origins, InScope: c.InScope, IsSetting: c.IsSetting}}
}
