package match

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// useGroup is one version of an assignment, once for each cluster and proxy that uses it. The first use stands for the
// group while the sides are paired.
type useGroup []*workspace.Assignment

// endpointSource is equal for the uses that get the same endpoints.
type endpointSource struct {
	name, file   string
	start        diag.Position // in a written file
	path, server string        // from which a running proxy gets them
	hosts        string        // in place of the file; see replicas
	fit          pairing.Fit   // of its path to that of a lone file
	only         *eds.Resource // set for a use that stays apart
}

func endpointSourceOf(s *side.Index, r *eds.Resource) endpointSource {
	source := endpointSource{name: r.Name, file: r.File}
	entry, _ := subscription.OfCluster(side.ClusterOf(r))
	switch {
	case s.IsServed(), r.Shape.ListsHosts():
	case r.Shape != eds.ShapeConfigDump:
		source.start = r.Start()
	case entry.File() != "":
		source.path = path.Clean(entry.File())
	default:
		ads := cmp.Or(r.Dumped, &eds.Bootstrap{}).Message.GetDynamicResources().GetAdsConfig()
		source.server = subscription.ServerName(cmp.Or(entry.API(), ads))
	}
	return source
}

// replicas maps the source in one dump to the source that it shares with others. Staging and production may have the same path or
// server name, so their hosts must be equal too.
type replicas map[endpointSource]endpointSource

// join returns the shared source of a use. The first use in a dump decides, because health checks can make its twins keep other hosts.
func (known replicas) join(own endpointSource, r *eds.Resource) endpointSource {
	if shared, isKnown := known[own]; isKnown {
		return shared
	}

	known[own] = endpointSource{name: own.name, path: own.path, server: own.server, hosts: hostsKey(r)}
	return known[own]
}

// hostsKey is equal for assignments with the same addresses.
func hostsKey(r *eds.Resource) string {
	addresses := grouping.Map(hostload.HostsOf(r), hostload.Host.Address)
	slices.Sort(addresses)
	return strings.Join(addresses, " ")
}

// groupUses groups the assignments of a side by their source. Clusters that both sides define stay apart, so that the loss of one
// is a removal.
func (c *Comparison) groupUses(s, other *side.Index, own, others []workspace.Assignment) []useGroup {
	isNamed := c.Name != "" || len(s.Live.Names)+len(other.Live.Names) > 0
	defined, definedByOther := namesWithOwnCluster(own), namesWithOwnCluster(others)
	namesakes := map[string][]*eds.Resource{}
	for _, a := range others {
		namesakes[a.Name] = append(namesakes[a.Name], a.Resource)
	}

	fleet := replicas{}
	keyOf := func(a *workspace.Assignment) endpointSource {
		mayBeRenamed := len(namesakes[a.Name]) == 0 && len(definedByOther) > 0
		bothDefine := defined[a.Name] && (definedByOther[a.Name] || mayBeRenamed)
		hasEDSCluster := workspace.ShowsCluster(a.Resource) && !side.LacksEDS(a.Resource)
		switch {
		case isNamed && hasEDSCluster && isLoneFile(other, namesakes[a.Name]): // the name says that the file is for all of them
			return endpointSource{name: a.Name}
		case hasEDSCluster && (looksUpClusters(s.Side) || looksUpClusters(other.Side)): // and so does the name in an address
			return endpointSource{name: a.Name}
		case a.ContextFile() != "": // the clusters of neighbours are not compared
		case bothDefine, side.LacksEDS(a.Resource), c.BothWhole() && !isNamed:
			return endpointSource{only: a.Resource}
		case a.Shape == eds.ShapeConfigDump && hasOneSource(other, namesakes[a.Name]):
			return fleet.join(endpointSourceOf(s, a.Resource), a.Resource)
		case hasEDSCluster && isLoneFile(other, namesakes[a.Name]): // nothing else says which source the file replaces
			lone := pairing.Key{Name: a.Name, File: other.PathOf(namesakes[a.Name][0])}
			fit := pairing.FitOf(pairing.Key{File: s.PathOf(a.Resource)}, lone)
			return endpointSource{name: a.Name, hosts: hostsKey(a.Resource), fit: fit}
		}
		return endpointSourceOf(s, a.Resource)
	}

	uses := grouping.Map(own, func(a workspace.Assignment) *workspace.Assignment { return &a })
	return grouping.Map(grouping.By(uses, keyOf), func(same []*workspace.Assignment) useGroup { return same })
}

func namesWithOwnCluster(assignments []workspace.Assignment) map[string]bool {
	names := map[string]bool{}
	for _, a := range assignments {
		if a.HasOwnCluster() {
			names[a.Name] = true
		}
	}
	return names
}

// isLoneFile reports whether some resources are one assignment without a cluster.
func isLoneFile(s *side.Index, resources []*eds.Resource) bool {
	return !slices.ContainsFunc(resources, workspace.ShowsCluster) && hasOneSource(s, resources)
}

func hasOneSource(s *side.Index, resources []*eds.Resource) bool {
	return len(grouping.Set(resources, func(r *eds.Resource) endpointSource { return endpointSourceOf(s, r) })) == 1
}

// pairUses returns an update for each cluster and proxy that uses either version of an assignment. One group may be empty.
// The neighbours of the old version count only if the new one has no cluster.
func (c *Comparison) pairUses(was, now useGroup) (updates []*Update) {
	isAddedOrRemoved := len(was) == 0 || len(now) == 0
	newLacksCluster := slices.ContainsFunc(now, func(a *workspace.Assignment) bool { return a.Cluster == nil })

	pairs := pairing.Match(was, now, useKey)
	sharesCluster := slices.ContainsFunc(pairs, func(p pairing.Pair[workspace.Assignment]) bool { return p.Old != nil && p.New != nil })
	for i, p := range pairs {
		use := cmp.Or(p.New, p.Old)
		switch {
		case p.Old != nil && p.New != nil:
		case isAddedOrRemoved && (i == 0 || use.HasOwnCluster()):
		case isAddedOrRemoved, !workspace.ShowsCluster(use.Resource):
			continue
		case sharesCluster && (was.lacksClusterOf(use) || now.lacksClusterOf(use)): // a twin is added or removed
		case p.New != nil:
			p.Old = was.closestTo(use).CopyFor(use, c.Profile)
		case use.HasOwnCluster(), newLacksCluster, looksUpClusters(c.New.Side):
			p.New = now.closestTo(use).CopyFor(use, c.Profile)
		default:
			continue
		}
		updates = append(updates, newUpdate(p.Old, p.New))
	}
	return updates
}

func useKey(a *workspace.Assignment) pairing.Key {
	var key pairing.Key
	if workspace.ShowsCluster(a.Resource) {
		key.Name = a.ClusterName()
	}
	if a.Deployment != nil {
		key.File = a.Deployment.File
	}
	return key
}

// lacksClusterOf reports whether the group has clusters of its own, but not that of a use. A static cluster does not count,
// because no server sends it.
func (g useGroup) lacksClusterOf(use *workspace.Assignment) bool {
	if !use.HasOwnCluster() || isStaticIn(use.Surroundings(), *use) {
		return false
	}
	closest := g.closestTo(use)
	return closest.HasOwnCluster() && closest.ClusterName() != use.ClusterName()
}

// closestTo prefers a use by a cluster of the same name, whose routes apply.
func (g useGroup) closestTo(use *workspace.Assignment) *workspace.Assignment {
	i := slices.IndexFunc(g, func(a *workspace.Assignment) bool { return a.ClusterName() == use.ClusterName() })
	return g[max(i, 0)]
}
