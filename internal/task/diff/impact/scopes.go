package impact

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// scopePair is the two versions of a scope: a declared environment, a build, a rendering, a caller in a mesh, or the remaining files.
type scopePair struct {
	compare      func() (*result.Report, error)
	environments []string // in the settings, of the old side first
	caller       *caller  // nil outside a mesh
	// isGenerated is set for the scopes of a mesh, whose files are no user's.
	isGenerated bool
}

// division divides two sides into pairs of scopes.
type division struct {
	sides   [2]side.Side
	options match.Options
	// plain has the inputs of each side outside its builds and renderings, and isScoped the names of those that a scope has taken.
	plain    [2]*workspace.Inventory
	isScoped [2]map[string]bool
	// hasPlain has the names of the plain files with configuration, and renames pairs the files of the whole sides.
	hasPlain [2]func() map[string]bool
	renames  func() match.FileTable
	owners   workspace.HostOwners // among the old plain files

	// The pairs record here what they have compared, so that the remaining files need not account for it.
	compared   []*workspace.File
	referenced []string        // the changed files, such as scripts, that have a result
	isCounted  map[string]bool // the changed files of configuration
}

func divide(before, after side.Side, o match.Options) *division {
	d := &division{sides: [2]side.Side{before, after}, options: o, isScoped: [2]map[string]bool{{}, {}}, isCounted: map[string]bool{}}
	d.options.Meshes = compareMeshes(before, after)
	d.options.Templates = d.templates()
	d.renames = sync.OnceValue(func() match.FileTable {
		return match.PairFiles(before, after, cmp.Or(o.Checkout, &match.Checkout{}).Origins)
	})

	for i, s := range d.sides {
		d.plain[i] = s.Inventory
		if d.areWhole() {
			d.plain[i] = s.OtherInputs()
		}
		if d.hasRenderings() {
			d.plain[i] = d.plain[i].Parts[""]
		}
		d.hasPlain[i] = sync.OnceValue(d.plain[i].ConfigurationNames)
	}

	read := workspace.OwnersAmong(func() []workspace.Assignment { return d.plain[0].Assignments })
	unread := after.Workspace.UnreadOwners(context.Background()) // those files are equal, and quicker to read from the disk
	d.owners = func(address string) []string { return slices.Concat(read(address), unread(address)) }
	return d
}

// pairs ends with the remaining files, because they account for all that the others have not read.
func (d *division) pairs() []scopePair {
	return slices.Concat(d.callerPairs(), d.renderingPairs(), d.deployedPairs(), []scopePair{{compare: d.compareRemaining}})
}

// areWhole is false if a side may lack what belongs to a scope. Its files are then compared together.
func (d *division) areWhole() bool { return d.sides[0].Whole && d.sides[1].Whole }

// compareRemaining compares the files that are in no other scope. If they are deployed with some that are, those are their neighbours.
func (d *division) compareRemaining() (*result.Report, error) {
	isLinkedAcross := func(i int) bool { return len(d.isScoped[i]) > 0 && d.plain[i].IsLinkedAcross(d.isScoped[i]) }
	needsNeighbours := isLinkedAcross(0) || isLinkedAcross(1)

	sides := d.sides
	for i := range sides {
		switch sides[i].Inventory = d.plain[i]; {
		case needsNeighbours:
			sides[i].Inventory = sides[i].WithNeighbours(d.isScoped[i])
		case len(d.isScoped[i]) > 0:
			sides[i].Inventory = sides[i].WithoutFiles(d.isScoped[i])
		}
	}

	o := d.options
	o.Departures, o.Owners = d.plain[1].Departures(), d.owners
	if o.Checkout != nil {
		o.Checkout = new(*o.Checkout)
		o.Checkout.Built, o.Checkout.Reported = d.compared, d.referenced
	}

	before, after := d.withoutCallers(sides[0], sides[1])
	return compareSides(before, after, o)
}

// samePath returns the other side's name for the place of a file, whatever is there.
func (d *division) samePath(from int, name string) string {
	relative, err := filepath.Rel(d.sides[from].Path, name)
	if d.options.Checkout != nil || err != nil {
		return name
	}
	return filepath.ToSlash(filepath.Join(d.sides[1-from].Path, relative))
}

// templates returns the files of the new side that were not evaluated.
func (d *division) templates() []match.Template {
	return grouping.Map(d.sides[1].Templates, func(f *workspace.File) match.Template {
		return match.Template{File: f, OldText: sync.OnceValue(func() []byte { return d.sides[0].Text(d.samePath(1, f.Name)) })}
	})
}
