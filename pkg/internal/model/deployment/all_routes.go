package deployment

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// BorrowRoutes names the proxies whose clusters the set uses although their files were not linked. Call it before any
// concurrent use.
func (s *Set) BorrowRoutes(from func() []*Deployment) { s.lenders = from }

// UsersOf returns d with all its routes, and the other deployments whose routes lead to one of its clusters: those of nearby
// files, or else of the files that supplied the cluster.
func (d *Deployment) UsersOf(cluster string) []*Deployment {
	d = cmp.Or(d.whole, d)
	own := d.Assignment(cluster)
	if own == nil {
		return []*Deployment{d}
	}

	users := d.set.users()[own]
	if len(users)+len(d.Listeners()) == 0 && d.set.lenders != nil {
		for _, lender := range d.set.lenders() {
			if lent := lender.Assignment(cluster); lent != nil && d.set.absolute(lent.Cluster.File) == d.set.absolute(own.Cluster.File) {
				return lender.UsersOf(cluster)
			}
		}
	}
	return grouping.Distinct(append([]*Deployment{d}, users...))
}

func (s *Set) absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(s.cwd, name)
}

// findUsers returns the deployments whose routes or mirrors lead to each cluster.
func (s *Set) findUsers() map[*eds.Resource][]*Deployment {
	users := map[*eds.Resource][]*Deployment{}
	for _, d := range s.Deployments {
		routed := slices.Collect(maps.Keys(d.allSenders()))
		for _, cluster := range slices.AppendSeq(routed, maps.Keys(d.allMirrors())) {
			if r := d.Assignment(cluster); r != nil {
				users[r] = append(users[r], d)
			}
		}
	}
	return users
}
