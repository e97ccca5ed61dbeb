package deployment

import (
	"cmp"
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
			for name := range d.clusters {
				x.byCluster[name] = append(x.byCluster[name], d)
			}
		}
	}
	return x
}

// KeepRoutes names the project as it is without the borrowed clusters. Its routes count for a cluster to which no lender has any.
func (s *Set) KeepRoutes(of func() *Set) { s.kept = sync.OnceValue(of) }

// Routing is the way by which requests reach an assignment.
type Routing struct {
	Users []*Deployment // whose routes lead to it, or may do so
	uses  []*use
}

// Has reports whether a chain of one of the users is deployed together with the assignment.
func (routing Routing) Has(c *Chain) bool { return routing.has(c.Routes()) }

// SendersIn returns those Senders of a user that it Has.
func (routing Routing) SendersIn(user *Deployment, cluster string) []Sender {
	return slices.DeleteFunc(slices.Clone(user.Senders(cluster)), func(s Sender) bool { return !routing.Has(s.Chain) })
}

func (routing Routing) has(part proto.Message) bool {
	return len(routing.uses) == 0 || slices.ContainsFunc(routing.uses, func(u *use) bool {
		_, reaches := u.first.reaches[part]
		return reaches
	})
}

// UsersOf returns the Users of RoutingOf for the assignment of a cluster.
func (d *Deployment) UsersOf(cluster string) []*Deployment { return d.RoutingTo(cluster).Users }

// RoutingTo is RoutingOf for the assignment of a cluster.
func (d *Deployment) RoutingTo(cluster string) Routing {
	if own := d.Assignment(cluster); own != nil {
		return d.RoutingOf(own)
	}
	return Routing{Users: []*Deployment{cmp.Or(d.whole, d)}}
}

// RoutingOf returns d with all its routes, and the other deployments whose routes were paired with an assignment. If there are
// none, it returns those that supplied the cluster.
func (d *Deployment) RoutingOf(r *eds.Resource) Routing {
	d = cmp.Or(d.whole, d)
	own := d.linkedRouting(r)
	if len(own.Users)+len(d.Listeners()) > 0 {
		return Routing{grouping.Distinct(append([]*Deployment{d}, own.Users...)), own.uses}
	}

	lenders := d.set.LendersOf(r)
	lent := routingAmong(lenders, r)
	if d.set.kept != nil && r.Cluster.FromFlag && !lent.leadsTo(r.ClusterName()) {
		if kept := routingAmong(d.set.kept().clustersOf(r), r); kept.leadsTo(r.ClusterName()) {
			return kept
		}
	}
	switch {
	case len(lent.Users) > 0:
		return lent
	case len(lenders) > 0:
		return Routing{Users: lenders}
	}
	return Routing{Users: []*Deployment{d}}
}

// routingAmong joins the routing that some deployments of another set have for an assignment.
func routingAmong(lenders []*Deployment, r *eds.Resource) (all Routing) {
	for _, lender := range lenders {
		lent := new(*r)
		if own := lender.Assignment(r.ClusterName()); own != nil {
			lent.Cluster = own.Cluster
		}
		routing := lender.linkedRouting(lent)
		if len(routing.Users) == 0 {
			continue
		}
		if len(routing.uses) == 0 {
			routing.uses = []*use{lender.useOfAllRoutes()}
		}
		all.Users = slices.Concat(all.Users, []*Deployment{lender}, routing.Users)
		all.uses = append(all.uses, routing.uses...)
	}
	all.Users = grouping.Distinct(all.Users)
	return all
}

// useOfAllRoutes stands for a cluster that needed no plan, because its proxy has everything itself.
func (d *Deployment) useOfAllRoutes() *use {
	u := newUse(Use{Routes: grouping.Map(d.Chains(), func(c *Chain) Reach { return Reach{Part: c.Parts[len(c.Parts)-1]} })})
	u.join(u)
	return u
}

func (routing Routing) leadsTo(cluster string) bool {
	return slices.ContainsFunc(routing.Users, func(d *Deployment) bool { return len(d.Senders(cluster)) > 0 })
}

// clustersOf returns the deployments that give the file of an assignment a cluster of the name that it has.
func (s *Set) clustersOf(r *eds.Resource) []*Deployment {
	return slices.DeleteFunc(slices.Clone(s.Deployments), func(d *Deployment) bool {
		own := d.clusters[r.ClusterName()]
		if own == nil {
			return true
		}
		file := s.inputs.Identify(r.File)
		return s.byHosts[hostsKey{own.Cluster.Message, file}] == nil && s.inputs.Identify(own.File) != file
	})
}

// linkedRouting has the deployments of d's own set whose routes or mirrors lead to an assignment. Unknown routes may lead to any
// cluster of their proxy.
func (d *Deployment) linkedRouting(r *eds.Resource) Routing {
	cluster, uses := r.ClusterName(), d.usesOf(r)
	var owners, holders []*Deployment
	for _, u := range uses {
		for _, equal := range u.first.equals {
			owners = append(owners, equal.owner)
			for _, reach := range equal.Routes {
				holders = append(holders, d.set.holders[reach.Message]...)
			}
		}
	}
	if len(uses) == 0 && d.Assignment(cluster) != nil {
		owners, holders = []*Deployment{d}, []*Deployment{d}
	}

	holders = slices.DeleteFunc(holders, func(user *Deployment) bool { return len(user.Senders(cluster))+len(user.Mirrors(cluster)) == 0 })
	owners = slices.DeleteFunc(owners, func(owner *Deployment) bool { return !owner.HasUnknownRoutes() })
	return Routing{grouping.Distinct(append(holders, owners...)), uses}
}

// HasHTTPUser reports whether any proxy that was read with d sends HTTP requests to the cluster of an assignment. A proxy that
// gets that cluster's endpoints from another file does not count.
func (d *Deployment) HasHTTPUser(r *eds.Resource) bool {
	cluster := r.ClusterName()
	users := slices.Clip(d.UsersOf(cluster))
	for _, other := range d.set.Deployments {
		if own := other.Assignment(cluster); own != nil && d.set.inputs.Identify(own.File) == d.set.inputs.Identify(r.File) {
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
		return lent != nil && s.inputs.Identify(lent.Cluster.File) == s.inputs.Identify(r.Cluster.File)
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

	if loaders := byFile[s.inputs.Identify(r.File)]; len(loaders) > 0 {
		return loaders
	}
	return byFile[s.fileOfHosts(all[supplier].Assignment(cluster))]
}

// fileOfHosts returns "" for an EDS cluster whose assignment was not read.
func (s *Set) fileOfHosts(r *eds.Resource) string {
	if NeedsAssignment(r) {
		return ""
	}
	return s.inputs.Identify(r.File)
}

// IsLoadedByLender reports whether a proxy from BorrowRoutes loads the file of an assignment. d may be nil.
func (d *Deployment) IsLoadedByLender(r *eds.Resource) bool {
	if d == nil || d.set == nil || r.Cluster == nil || !r.Cluster.FromFlag {
		return false
	}
	return slices.ContainsFunc(d.set.LendersOf(r), func(lender *Deployment) bool {
		return d.set.inputs.Identify(lender.Assignment(r.ClusterName()).File) == d.set.inputs.Identify(r.File)
	})
}
