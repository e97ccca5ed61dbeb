package workspace

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ReplacedErrors returns the errors of the resources that later paths replace in all their environments. No scope has those, but a
// client that is sent their file rejects it.
func (inv *Inventory) ReplacedErrors() (errors []diag.Finding) {
	if inv.planned == nil {
		return nil
	}

	type resource struct{ file, name string }
	replaced := inv.planned.Links().Replaced
	for _, f := range grouping.Where(inv.Files, func(f *File) bool { return !f.Referenced }) {
		isReplaced := map[resource]bool{}
		for _, r := range f.entries() {
			if replaced[r.Assignment] {
				isReplaced[resource{r.File, r.Name}] = true
			}
			if r.Cluster != nil && !r.Cluster.FromFlag && replaced[r.Cluster.Message] {
				isReplaced[resource{r.Cluster.File, r.ClusterName()}] = true
			}
		}
		for _, c := range f.Configs {
			if replaced[c.Message] {
				isReplaced[resource{c.Entry.File, c.Entry.Name}] = true
			}
		}

		if len(isReplaced) > 0 {
			isWanted := func(e diag.Finding) bool { return e.IsInvalid() && isReplaced[resource{e.File, e.Resource}] }
			errors = append(errors, grouping.Where(inv.workspace.Findings(f), isWanted)...)
		}
	}
	return errors
}

// MayReplace reports whether some files would replace a part of another if they were in a later path: they have its base name, or
// the name of one of its resources.
func (inv *Inventory) MayReplace(later []string, name string) bool {
	if slices.ContainsFunc(later, func(other string) bool { return path.Base(other) == path.Base(name) }) {
		return true
	}

	type identity struct {
		kind eds.Kind
		name string
	}
	isLater := grouping.Set(later, func(other string) string { return other })
	isInLater := map[identity]bool{}
	var own []identity
	for _, f := range inv.Files {
		for _, r := range slices.Concat(f.Resources, grouping.Map(f.Configs, func(c *eds.Config) *eds.Resource { return c.Entry })) {
			if r.File == name {
				own = append(own, identity{r.Kind(), r.Name})
			} else if isLater[r.File] {
				isInLater[identity{r.Kind(), r.Name}] = true
			}
		}
	}
	return slices.ContainsFunc(own, func(id identity) bool { return isInLater[id] })
}
