package workspace

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/plan"
)

// This file gives a comparison what remains of an inventory beside its scopes.

// Empty returns an inventory without files. It still has the texts of this one.
func (inv *Inventory) Empty() *Inventory { return &Inventory{elsewhere: inv} }

// IsLinkedAcross reports whether any of some files is deployed with one that is not among them.
func (inv *Inventory) IsLinkedAcross(isScoped map[string]bool) bool {
	isMixed := func(files ...string) bool {
		return len(grouping.Set(files, func(name string) bool { return isScoped[name] })) > 1
	}

	links := inv.planned.Links()
	for _, u := range slices.Concat(links.Uses, links.Doubts) {
		files := append(grouping.Map(u.Routes, func(r deployment.Reach) string { return r.File }), u.Cluster.Cluster.File)
		if u.Hosts != nil && isMixed(append(files, u.Hosts.File)...) || isMixed(files...) {
			return true
		}
	}
	if slices.ContainsFunc(links.Requests, func(r deployment.Request) bool { return isMixed(r.Listener.File, r.Routes.File) }) {
		return true
	}

	first := map[*deployment.Deployment]string{}
	for _, f := range grouping.Where(inv.Files, func(f *File) bool { return !f.Referenced }) {
		if !isScoped[f.Name] && slices.ContainsFunc(f.Followed, func(name string) bool { return isScoped[name] }) {
			return true
		}
		for _, d := range f.ownDeployments() {
			if first[d] = cmp.Or(first[d], f.Name); d != nil && isMixed(first[d], f.Name) {
				return true
			}
		}
	}
	return false
}

// WithNeighbours returns the inventory in which some files only show the effects of changes in the others.
func (inv *Inventory) WithNeighbours(names map[string]bool) *Inventory {
	rest := new(*inv)
	rest.Unnamed = map[string]bool{}
	maps.Copy(rest.Unnamed, inv.Unnamed)
	maps.Copy(rest.Unnamed, names)
	return rest
}

// WithoutFiles returns the inventory without some files, which must not be linked with the others.
func (inv *Inventory) WithoutFiles(isScoped map[string]bool) *Inventory {
	isOwnedByScope := map[*deployment.Deployment]bool{}
	for _, f := range inv.Files {
		if isScoped[f.Name] && !f.Referenced {
			maps.Copy(isOwnedByScope, grouping.Set(f.ownDeployments(), func(d *deployment.Deployment) *deployment.Deployment { return d }))
		}
	}

	rest := new(*inv)
	rest.Files = grouping.Where(inv.Files, func(f *File) bool { return !isScoped[f.Name] })
	rest.Assignments = grouping.Where(inv.Assignments, func(a Assignment) bool { return !isScoped[a.File] })
	rest.Deployments = grouping.Where(inv.Deployments, func(d *deployment.Deployment) bool { return !isOwnedByScope[d] })
	return rest
}

// Departures returns those of the new side of a comparison.
func (inv *Inventory) Departures() []plan.Departure {
	if inv.planned == nil {
		return nil
	}
	return inv.planned.Departures
}

// ConfigurationNames returns those of the inputs with configuration, and of the files that they reference.
func (inv *Inventory) ConfigurationNames() map[string]bool {
	return grouping.Set(withFollowed(grouping.Where(inv.Files, (*File).IsConfiguration)), func(name string) string { return name })
}
