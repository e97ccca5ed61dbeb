package deployment

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// BorrowRoutes names the proxies whose clusters the set uses although their files were not linked. Call it before any
// concurrent use.
func (s *Set) BorrowRoutes(from func() []*Deployment) {
	s.lenders = sync.OnceValue(func() lenderIndex { return indexLenders(from()) })
}

// lenderIndex keeps a lookup from visiting every file of clusters, of which there can be thousands.
type lenderIndex struct {
	proxies   []*Deployment            // those with a bootstrap, listeners or routes
	byCluster map[string][]*Deployment // the others
}

func indexLenders(all []*Deployment) lenderIndex {
	x := lenderIndex{byCluster: map[string][]*Deployment{}}
	for _, d := range all {
		switch {
		case d == nil:
		case d.Bootstrap != nil, len(d.listeners)+len(d.routes) > 0:
			x.proxies = append(x.proxies, d)
		default:
			for _, name := range cmp.Or(d.whole, d).looseClusters {
				x.byCluster[name] = append(x.byCluster[name], d)
			}
		}
	}
	return x
}

// UsersOf returns d with all its routes, and the other deployments whose routes lead to one of its clusters: those of nearby
// files and of proxies that share its assignment, or else of the files that supplied the cluster.
func (d *Deployment) UsersOf(cluster string) []*Deployment {
	d = cmp.Or(d.whole, d)
	own := d.Assignment(cluster)
	if own == nil {
		return []*Deployment{d}
	}

	users := d.set.usersOf(own)
	if len(users)+len(d.Listeners()) > 0 {
		return grouping.Distinct(append([]*Deployment{d}, users...))
	}

	lenders := d.set.LendersOf(own)
	if len(lenders) == 0 {
		return []*Deployment{d}
	}
	for _, lender := range lenders {
		if isRouted := len(lender.set.usersOf(lender.Assignment(cluster))) > 0; isRouted {
			users = append(users, lender.UsersOf(cluster)...)
		}
	}
	if len(users) == 0 {
		return lenders
	}
	return grouping.Distinct(users)
}

// HasHTTPUser reports whether any proxy that was read with d sends HTTP requests to the cluster of an assignment. A proxy that
// gets that cluster's endpoints from another file does not count.
func (d *Deployment) HasHTTPUser(r *eds.Resource) bool {
	cluster := r.ClusterName()
	users := slices.Clip(d.UsersOf(cluster))
	for _, other := range d.set.Deployments {
		if own := other.Assignment(cluster); own != nil && d.set.absolute(own.File) == d.set.absolute(r.File) {
			users = append(users, other)
		}
	}
	return slices.ContainsFunc(users, func(user *Deployment) bool { return user.Usage(cluster).HTTP })
}

// LendersOf returns the proxies from BorrowRoutes that have the cluster of an assignment. Those that load different files may be
// different environments, so then only the ones that load the assignment's own file count, or else the one that supplied the cluster
// and those with the same hosts. Proxies without hosts count together.
func (s *Set) LendersOf(r *eds.Resource) []*Deployment {
	if s.lenders == nil {
		return nil
	}

	lenders, cluster := s.lenders(), r.ClusterName()
	all := slices.Concat(lenders.proxies, lenders.byCluster[cluster])
	supplier := slices.IndexFunc(all, func(d *Deployment) bool {
		lent := d.Assignment(cluster)
		return lent != nil && s.absolute(lent.Cluster.File) == s.absolute(r.Cluster.File)
	})
	if supplier < 0 {
		return nil
	}

	settings := all[supplier].Assignment(cluster).Cluster.Message
	byFile := map[string][]*Deployment{}
	for _, d := range all {
		if lent := d.Assignment(cluster); lent != nil && proto.Equal(lent.Cluster.Message, settings) {
			file := s.fileOfHosts(lent)
			byFile[file] = append(byFile[file], d)
		}
	}

	if loaders := byFile[s.absolute(r.File)]; len(loaders) > 0 {
		return loaders
	}
	return byFile[s.fileOfHosts(all[supplier].Assignment(cluster))]
}

// fileOfHosts returns "" for an EDS cluster whose assignment was not read.
func (s *Set) fileOfHosts(r *eds.Resource) string {
	if needsAssignment(r) {
		return ""
	}
	return s.absolute(r.File)
}

// IsLoadedByLender reports whether a proxy from BorrowRoutes loads the file of an assignment. d may be nil.
func (d *Deployment) IsLoadedByLender(r *eds.Resource) bool {
	if d == nil || d.set == nil || r.Cluster == nil || !r.Cluster.FromFlag {
		return false
	}
	return slices.ContainsFunc(d.set.LendersOf(r), func(lender *Deployment) bool {
		return d.set.absolute(lender.Assignment(r.ClusterName()).File) == d.set.absolute(r.File)
	})
}

func (s *Set) absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(s.cwd, name)
}

func (s *Set) usersOf(r *eds.Resource) []*Deployment { return s.users()[s.originalOf(r)] }

// findUsers returns the deployments whose routes or mirrors lead to each cluster. Unknown routes may lead to any cluster of
// their proxy.
func (s *Set) findUsers() map[*eds.Resource][]*Deployment {
	users := map[*eds.Resource][]*Deployment{}
	for _, d := range s.Deployments {
		used := slices.Collect(maps.Keys(d.allSenders()))
		used = slices.AppendSeq(used, maps.Keys(d.allMirrors()))
		if d.HasUnknownRoutes() {
			used = slices.AppendSeq(used, maps.Keys(d.clusters))
		}

		for _, cluster := range used {
			if r := s.originalOf(d.Assignment(cluster)); r != nil {
				users[r] = append(users[r], d)
			}
		}
	}
	return users
}
