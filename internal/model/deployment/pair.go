package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// use is a Use with the assignment as its cluster receives it.
type use struct {
	Use
	resource *eds.Resource
	owner    *Deployment // of the cluster
	// first is the use that is reported for all equal clusters with this assignment. Only that one has equals, itself included.
	first  *use
	equals []*use
	// reaches has the Routes of all equals, by their messages.
	reaches map[proto.Message]Reach
}

func newUse(planned Use) *use {
	u := &use{Use: planned, resource: cmp.Or(planned.Hosts, planned.Cluster)}
	u.first = u
	return u
}

// join makes a use one of the equals of another, which may be itself.
func (u *use) join(first *use) {
	u.first = first
	first.equals = append(first.equals, u)
	if first.reaches == nil {
		first.reaches = map[proto.Message]Reach{}
	}
	for _, reach := range u.Routes {
		first.reaches[reach.Message] = reach
	}
}

// hostsKey identifies a use by its cluster and the file of its assignment, which copies of the resource keep.
type hostsKey struct {
	cluster proto.Message
	file    string
}

// addUses gives the assignments their clusters.
func (s *Set) addUses(planned []Use) {
	distinct, equality := map[*eds.Resource][]*use{}, clusterEquality{}
	for _, p := range planned {
		u, cluster := newUse(p), p.Cluster.Cluster.Message
		s.byCluster[cluster] = append(s.byCluster[cluster], u)
		s.byHosts[hostsKey{cluster, s.inputs.Identify(u.resource.File)}] = u
		s.uses = append(s.uses, u)
		if p.Hosts == nil || p.Hosts.Cluster != nil && p.Hosts.Cluster.Message == cluster {
			u.join(u)
			continue
		}

		u.resource = attachCluster(p.Hosts, p.Cluster)
		hasEqualCluster := func(other *use) bool { return equality.holds(p.Cluster, other.Cluster) }
		if i := slices.IndexFunc(distinct[p.Hosts], hasEqualCluster); i >= 0 {
			u.join(distinct[p.Hosts][i])
			continue
		}
		u.join(u)
		distinct[p.Hosts] = append(distinct[p.Hosts], u)
		s.replaced[p.Cluster] = nil
	}

	for hosts, uses := range distinct {
		reportAmbiguity(uses)
		s.replaced[hosts] = grouping.Map(uses, func(u *use) *eds.Resource { return u.resource })
		if hosts.Cluster != nil {
			s.replaced[hosts] = append(s.replaced[hosts], hosts)
		}
	}
}

// reportAmbiguity marks the uses of an assignment for which one file without a bootstrap has different clusters of one name. No
// environment can tell those apart.
func reportAmbiguity(uses []*use) {
	served := slices.DeleteFunc(slices.Clone(uses), func(u *use) bool { return u.Cluster.Bootstrap != nil || u.Cluster.Embedded })
	for _, rivals := range grouping.By(served, func(u *use) [2]string { return [2]string{u.Cluster.File, u.Cluster.ClusterName()} }) {
		if r := rivals[0].resource; len(rivals) > 1 {
			r.Problems = append(slices.Clip(r.Problems), diag.Problem{
				Rule: "cluster-ambiguous", Path: diag.Path{}.Field("cluster_name"), Hint: "remove all but one, or choose it with --cluster FILE",
				Message: fmt.Sprintf("ambiguous cluster: the clusters that ask for %q in %s have one name, but differ", r.Name, r.Cluster.File),
			})
		}
	}
}

// clusterEquality compares two clusters only once, however many assignments they share.
type clusterEquality map[[2]*eds.Resource]bool

func (known clusterEquality) holds(a, b *eds.Resource) bool {
	areEqual, isKnown := known[[2]*eds.Resource{a, b}]
	if !isKnown {
		areEqual = proto.Equal(a.Cluster.Message, b.Cluster.Message) && balanceAlike(a.Surroundings(), b.Surroundings())
		known[[2]*eds.Resource{a, b}] = areEqual
	}
	return areEqual
}

// balanceAlike reports whether the same cluster is certain to get the same traffic under both bootstraps, which may be nil.
func balanceAlike(a, b *eds.Bootstrap) bool {
	if a == b {
		return true
	}
	zoneAware := func(b *eds.Bootstrap) bool { return b != nil && b.LocalClusterName != "" }
	if zoneAware(a) || zoneAware(b) {
		return false
	}
	return maps.EqualFunc(a.Runtime(), b.Runtime(), func(x, y *structpb.Value) bool { return proto.Equal(x, y) })
}

// candidate is a use that the name of a cluster may mean in one deployment.
type candidate struct {
	*use
	evidence Evidence
	// isForOther is set if the cluster belongs to another proxy with the same routes.
	isForOther bool
}

// compare puts the better candidate first. What a reference leads to comes before what the user has selected.
func (s *Set) compare(a, b candidate) int {
	drawbacks := func(c candidate) []bool {
		isUnselected := s.inputs.Unselected
		return []bool{
			s.links.Replaced[c.resource.Assignment], c.isForOther, c.evidence.Origin > Reference,
			isUnselected[c.resource.File], isUnselected[c.Cluster.Cluster.File],
			c.evidence.Origin > Declared, c.evidence.Origin > Nearest, c.evidence.IsNew,
		}
	}
	return slices.CompareFunc(drawbacks(a), drawbacks(b), func(x, y bool) int {
		switch {
		case x == y:
			return 0
		case x:
			return 1
		}
		return -1
	})
}

// choose returns the resource of the best candidate, or one for each cluster if several are equally good. A cluster with several
// such assignments stands there without hosts.
func (s *Set) choose(candidates []candidate) []*eds.Resource {
	best := slices.MinFunc(candidates, s.compare)
	candidates = grouping.Where(candidates, func(c candidate) bool { return s.compare(c, best) == 0 })

	areOneUse := func(some []candidate) bool {
		return grouping.Every(some, func(c candidate) bool { return c.first == some[0].first })
	}
	if areOneUse(candidates) {
		return []*eds.Resource{candidates[0].resource}
	}

	byCluster := grouping.By(candidates, func(c candidate) *eds.Resource { return c.Cluster })
	return grouping.Map(byCluster, func(own []candidate) *eds.Resource {
		if areOneUse(own) {
			return own[0].resource
		}
		return own[0].Cluster
	})
}

// withHosts returns the resource that stands for a cluster in its own deployment.
func (s *Set) withHosts(r *eds.Resource) *eds.Resource {
	uses := s.byCluster[r.Cluster.Message]
	if len(uses) == 0 {
		return r
	}
	if chosen := s.choose(grouping.Map(uses, func(u *use) candidate { return candidate{use: u, evidence: u.Evidence} })); len(chosen) == 1 {
		return chosen[0]
	}
	return r
}

// addReaches tells each deployment which clusters of other files its routes lead to, and with which hosts.
func (s *Set) addReaches() {
	type target struct {
		from    *Deployment
		cluster string
	}
	var targets []target
	candidates := map[target][]candidate{}
	for _, u := range s.uses {
		u.owner = s.Of(u.resource)
		for _, reach := range u.Routes {
			holders := s.holders[reach.Message]
			isOfHolder := u.Cluster.Bootstrap != nil && slices.Contains(holders, u.owner)
			for i, d := range holders {
				if i > 0 && !d.canReceive(u, reach) {
					continue
				}
				t := target{d, u.resource.ClusterName()}
				targets = append(targets, t)
				candidates[t] = append(candidates[t], candidate{u, reach.Evidence, isOfHolder && d != u.owner})
			}
		}
	}

	for _, t := range grouping.Distinct(targets) {
		t.from.reach(t.cluster, s.choose(candidates[t]))
		t.from.isLastResort[t.cluster] = grouping.Every(candidates[t], func(c candidate) bool { return c.evidence.Origin == LastResort })
	}
}

// canReceive reports whether a proxy that requests some routes can get a cluster to which they were led.
func (d *Deployment) canReceive(u *use, reach Reach) bool {
	own := d.clusters[u.resource.ClusterName()]
	switch {
	case u.owner == d:
		return true
	case own != nil && own.Bootstrap != nil:
		return !reach.IsInferred() // an environment can replace a file that the bootstrap loads
	}
	return !ShowsAllClusters(d.Bootstrap)
}

// reach records the clusters that a name may mean.
func (d *Deployment) reach(name string, clusters []*eds.Resource) {
	if len(clusters) > 1 {
		d.reached[name], d.tied[name] = nil, clusters
		return
	}

	r := clusters[0]
	d.reached[name] = r
	if r.IsAggregate() && !slices.Contains(d.aggregates, r.Cluster) {
		d.aggregates = append(d.aggregates, r.Cluster)
	}
}

// SharesAssignment reports whether a cluster has an assignment, which Resources returns with an equal cluster.
func (s *Set) SharesAssignment(cluster *eds.Resource) bool {
	if cluster.Cluster == nil {
		return false
	}
	return slices.ContainsFunc(s.byCluster[cluster.Cluster.Message], func(u *use) bool { return u.Cluster == cluster && u.first != u })
}

// IsSpare reports whether an assignment was paired with its cluster only for want of another, and the cluster has better hosts.
func (s *Set) IsSpare(r *eds.Resource) bool {
	if r.Cluster == nil {
		return false
	}
	own := s.byHosts[hostsKey{r.Cluster.Message, s.inputs.Identify(r.File)}]
	return own != nil && own.Origin == LastResort && s.hasOwnHosts(r)
}

// HostsOf returns the assignments that a cluster was paired with.
func (d *Deployment) HostsOf(cluster *eds.Resource) (hosts []*eds.Resource) {
	for _, u := range d.usesOf(cluster) {
		if u.Hosts != nil {
			hosts = append(hosts, u.resource)
		}
	}
	return hosts
}

// WaitsForHosts reports whether a cluster has no assignment of its own, or none in an environment that routes to it.
func (s *Set) WaitsForHosts(cluster *eds.Resource) bool {
	return !s.hasOwnHosts(cluster) || s.links.WithoutHosts[cluster.Cluster.Message]
}

// hasOwnHosts reports whether a cluster has an assignment that is more than its last resort.
func (s *Set) hasOwnHosts(cluster *eds.Resource) bool {
	return slices.ContainsFunc(s.byCluster[cluster.Cluster.Message], func(u *use) bool { return u.Hosts != nil && u.Origin < LastResort })
}

// NeedsAssignment reports whether r is an EDS cluster whose endpoints may be in another input.
func NeedsAssignment(r *eds.Resource) bool {
	if r.Cluster == nil || r.NamedBy != nil {
		return false
	}
	stateIsKnown := r.Kind() == eds.KindAssignment || r.Kind() == eds.KindWarming
	return !stateIsKnown && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS
}

// attachCluster returns a copy of an assignment as the cluster of an entry receives it.
func attachCluster(a, entry *eds.Resource) *eds.Resource {
	if a.Reported() && len(entry.ProxyState()) > 0 { // the assignment supplies what a dump without include_eds lacks
		entry = new(*entry)
		entry.Around = slices.DeleteFunc(slices.Clone(entry.Around), func(p diag.Problem) bool { return p.Rule == admindump.DumpWithoutEndpoints })
	}
	out := *a
	out.NamedBy, out.Cluster, out.Origin = entry, entry.Cluster, entry.Origin
	out.Bootstrap, out.Dumped = entry.Bootstrap, cmp.Or(entry.Dumped, a.Dumped)
	out.Source = SourceOf(&out)
	if a.Alternative != nil {
		out.Alternative = attachCluster(a.Alternative, entry)
	}
	return &out
}

// SourceOf returns how an assignment reaches its cluster. A file may only stand for what a control plane sends.
func SourceOf(a *eds.Resource) eds.Source {
	isAssumedFile := a.Source == eds.FromFile && !a.SourceGiven
	if !isAssumedFile || a.Unreadable || a.Cluster == nil {
		return a.Source
	}

	config := a.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	api, b := config.GetApiConfigSource().GetApiType(), a.Surroundings()
	switch {
	case api == corev3.ApiConfigSource_REST:
		return eds.FromREST
	case api == corev3.ApiConfigSource_DELTA_GRPC, config.GetAds() != nil && b != nil && b.ADSIsDelta:
		return eds.FromDelta
	case api == corev3.ApiConfigSource_GRPC, config.GetAds() != nil:
		return eds.FromSotW
	}
	return eds.FromFile
}
