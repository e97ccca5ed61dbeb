package deployment

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file answers the questions about how an assignment came by its cluster and its routes.

// usesOf returns the use of an assignment or of a copy of it. For a cluster without hosts, or with other hosts than those that it
// was linked with, it returns all uses of the cluster. d may be nil.
func (d *Deployment) usesOf(r *eds.Resource) []*use {
	if d == nil || d.set == nil || r.Cluster == nil {
		return nil
	}
	if aside := d.set.asides[r.NamedBy]; aside != nil {
		return []*use{aside}
	}

	file := d.set.inputs.Identify(r.File)
	cluster := d.clusterFor(r, file)
	if u := d.set.byHosts[hostsKey{cluster, file}]; u != nil && r.Kind() == eds.KindAssignment {
		return []*use{u}
	}
	return d.set.byCluster[cluster]
}

// clusterFor returns the cluster through which d uses an assignment in a file. The one that the assignment carries can stand for the
// equal clusters of several proxies, each of which has its own routes.
func (d *Deployment) clusterFor(r *eds.Resource, file string) proto.Message {
	carried, own := r.Cluster.Message, d.Assignment(r.ClusterName())
	switch {
	case own == nil || own.Cluster.Message == carried:
		return carried
	case d.set.byCluster[carried] == nil:
		return own.Cluster.Message
	case d.set.byHosts[hostsKey{own.Cluster.Message, file}] != nil && proto.Equal(own.Cluster.Message, carried):
		return own.Cluster.Message
	}
	return carried
}

// HasRoutesElsewhere reports whether routes may lead to an assignment without being followed to it, because their cluster has other
// hosts too, or they are in other files or in one that is not selected. d may be nil.
func (d *Deployment) HasRoutesElsewhere(r *eds.Resource) bool {
	if d != nil && d.set != nil && len(d.set.inputs.Unselected) > 0 {
		return true
	}
	return slices.ContainsFunc(d.usesOf(r), func(u *use) bool {
		return u.Origin != Reference || slices.ContainsFunc(u.Routes, func(reach Reach) bool { return reach.Origin != Reference })
	})
}

// IsHiddenFromRoutes reports whether some routes lead to an assignment, but are followed to other hosts or to none, because their
// cluster has several assignments. d may be nil.
func (d *Deployment) IsHiddenFromRoutes(r *eds.Resource) bool {
	for _, u := range d.usesOf(r) {
		for part := range u.first.reaches {
			if slices.ContainsFunc(d.set.holders[part], func(holder *Deployment) bool { return !holder.follows(r) }) {
				return true
			}
		}
	}
	return false
}

// follows reports whether the name of an assignment's cluster means that assignment in this deployment.
func (d *Deployment) follows(r *eds.Resource) bool {
	return haveSameHosts(d.Assignment(r.ClusterName()), r)
}

// ChecksAtRoute reports whether the routes of a chain are validated against the hosts of an assignment. That takes a listener, a
// file that is reported, and a view in which the cluster has only this assignment.
func (d *Deployment) ChecksAtRoute(c *Chain, r *eds.Resource) bool {
	routes := c.Parts[len(c.Parts)-1]
	holders := d.set.holders[routes.Message]
	hasListener := c.Listener != nil || len(d.ChainsOf(c.Config)) > 0
	if !hasListener || len(holders) == 0 || d.set.inputs.Unselected[routes.File] {
		return false
	}
	return slices.ContainsFunc(holders[0].ViewsOf(routes.Message), func(view *Deployment) bool {
		return view.follows(r) && view.Meets(routes.Message, view.Assignment(r.ClusterName()))
	})
}

// Meets reports whether a listener or route configuration of this deployment is deployed together with an assignment. d may be nil.
func (d *Deployment) Meets(routes proto.Message, r *eds.Resource) bool {
	return Routing{uses: d.usesOf(r)}.has(routes)
}

// IsReplaced reports whether every environment that lists an assignment, a listener or a route configuration replaces it. d may be nil.
func (d *Deployment) IsReplaced(m proto.Message) bool {
	return d != nil && d.set != nil && d.set.links.Replaced[m]
}

// InferenceOf says whether an assignment was paired with its cluster, or with some routes, by inference. routes and d may be nil.
func (d *Deployment) InferenceOf(r *eds.Resource, routes proto.Message) (_ Inference, isInferred bool) {
	uses := d.usesOf(r)
	if len(uses) != 1 {
		return Inference{}, false
	}

	reach, spell := uses[0].first.reaches[routes], d.set.inputs.InSettings
	cluster := r.Cluster.File
	for _, u := range uses[0].first.equals {
		if slices.Contains(u.Routes, reach) {
			cluster = u.Cluster.Cluster.File
		}
	}

	found := Inference{Answer: spell(r.File), Cluster: spell(cluster), Asker: spell(cmp.Or(reach.File, cluster))}
	isInferred = reach.IsInferred() || reach.Message == nil && uses[0].IsInferred()
	return found, isInferred && found.canBeSeparated()
}

// InferenceOfRoutes says whether the listener of a chain was paired with its routes by inference.
func (d *Deployment) InferenceOfRoutes(c *Chain) (_ Inference, isInferred bool) {
	i := slices.IndexFunc(d.set.links.Requests, func(r Request) bool { return r.Listener == c.Parts[0] && r.Routes.Message == c.Routes() })
	if i < 0 {
		return Inference{}, false
	}

	request, spell := d.set.links.Requests[i], d.set.inputs.InSettings
	listener := spell(request.Listener.File)
	found := Inference{Answer: spell(request.Routes.File), Asker: listener, Cluster: listener}
	return found, request.IsInferred() && found.canBeSeparated()
}

// PartnersOf returns the files with the cluster of an assignment and with its equals, and those with the routes to them. d may be nil.
func (d *Deployment) PartnersOf(r *eds.Resource) (clusters, routes []string) {
	uses := d.usesOf(r)
	if len(uses) != 1 {
		return []string{r.Cluster.File}, grouping.Map(d.Senders(r.ClusterName()), func(s Sender) string { return s.Chain.Parts[len(s.Chain.Parts)-1].File })
	}
	for _, u := range uses[0].first.equals {
		clusters = append(clusters, u.Cluster.Cluster.File)
		routes = append(routes, grouping.Map(u.Routes, func(reach Reach) string { return reach.File })...)
	}
	return clusters, routes
}

// Links returns what the set was made from.
func (s *Set) Links() Links { return s.links }

// Aside is an assignment that is not reported as it stands here, but whose failing requests concern a file that is.
type Aside struct {
	*eds.Resource
	IsDoubtful bool
}

// AsidesOf returns the doubtful pairs of a file, and its pairs with assignments that are not selected. s may be nil.
func (s *Set) AsidesOf(file string) []Aside {
	if s == nil {
		return nil
	}
	return s.asidesByFile[file]
}

func (s *Set) addAsides() {
	for _, doubt := range s.links.Doubts {
		s.addAside(doubt, true)
	}
	for _, u := range s.links.Uses {
		if u.Hosts != nil && s.inputs.Unselected[u.Hosts.File] {
			s.addAside(u, false)
		}
	}
}

// addAside gives a use to the first selected file among those of its hosts, its cluster and its routes.
func (s *Set) addAside(planned Use, isDoubtful bool) {
	isUnselected := s.inputs.Unselected
	files := []string{planned.Hosts.File, planned.Cluster.Cluster.File}
	if isUnselected[files[0]] && isUnselected[files[1]] {
		planned.Routes = slices.DeleteFunc(slices.Clone(planned.Routes), func(reach Reach) bool { return isUnselected[reach.File] })
		files = grouping.Map(planned.Routes, func(reach Reach) string { return reach.File })
	}
	i := slices.IndexFunc(files, func(file string) bool { return !isUnselected[file] })
	if i < 0 {
		return
	}

	u := newUse(planned)
	u.resource = attachCluster(planned.Hosts, new(*planned.Cluster)) // the copy tells its resource from that of a certain use
	u.owner = s.Of(u.resource)
	u.join(u)
	s.asides[u.resource.NamedBy] = u
	s.asidesByFile[files[i]] = append(s.asidesByFile[files[i]], Aside{u.resource, isDoubtful})
}
