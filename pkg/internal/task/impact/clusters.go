package impact

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// clusterID identifies a cluster of one side, also in copies of its resource.
type clusterID struct {
	bootstrap  *eds.Bootstrap
	file, name string
	line       int
}

func idOf(r *eds.Resource) clusterID {
	return clusterID{bootstrap: r.Bootstrap, file: r.Cluster.File, name: r.Cluster.Message.GetName(), line: r.Cluster.Node.Span().Start.Line}
}

func (s *side) clusterKey(r *eds.Resource) pairing.Key {
	file := s.pairedName(cmp.Or(r.Bootstrap, &eds.Bootstrap{File: r.Cluster.File}).File)
	if r.Embedded {
		file = s.pathOf(r)
	}
	return pairing.Key{Name: r.Cluster.Message.GetName(), File: file}
}

// compareClusters compares the clusters that were not compared with an assignment, such as those whose endpoints come from
// a management server.
func (c *clusterComparer) compareClusters() error {
	if c.was.Live.Scheme != "" || c.now.Live.Scheme != "" {
		return nil
	}
	bothHaveClusters := len(c.was.clusters) > 0 && len(c.now.clusters) > 0
	if !c.whole() && !bothHaveClusters {
		return nil
	}

	oldKey := func(r *eds.Resource) pairing.Key { return c.was.clusterKey(r) }
	newKey := func(r *eds.Resource) pairing.Key { return c.now.clusterKey(r) }
	for _, p := range matchSides(c.was.clusters, c.now.clusters, oldKey, newKey) {
		either := cmp.Or(p.New, p.Old)
		oldIsCovered := p.Old == nil || c.was.seenClusters[idOf(p.Old)]
		newIsCovered := p.New == nil || c.now.seenClusters[idOf(p.New)]
		changesKind := p.Old != nil && p.New != nil && p.Old.Kind() != p.New.Kind()
		if oldIsCovered && newIsCovered && !changesKind {
			continue
		}

		c.compared[clusterOf(p.Old)] = true
		c.compared[clusterOf(p.New)] = true
		was, now := clusterPlace(p.Old), clusterPlace(p.New)
		r := newResult(either.Cluster.Message.GetName(), was.file, now.file)
		switch {
		case p.Old != nil && p.New != nil:
			source.AlignClusters(p.Old, p.New)
			r.Changes = c.clusterChanges(diff.Pair(p), false)
			r.checkAffinity(diff.Pair(p), c.was.deploymentOf(p.Old), c.now.deploymentOf(p.New))
			c.checkServiceName(r, diff.Pair(p))
			c.checkHostSource(r, diff.Pair(p))
		case !c.whole() && c.was.hasDump() != c.now.hasDump(): // a dump also has the clusters from a management server
			continue
		case p.Old == nil:
			r.Changes = []diff.Change{c.located(diff.Change{Kind: kindClusterAdded, New: r.Name, Effect: diff.Computed}, was, now)}
		case c.clusterOutlivesProxy(p.Old):
			continue
		default:
			r.Changes = []diff.Change{c.located(diff.Change{Kind: kindClusterRemoved, Old: r.Name, Effect: diff.Computed}, was, now)}
			c.checkUnused(r, p.Old)
		}

		c.clustersChanged = c.clustersChanged || !r.Same()
		c.add(r)
	}
	return nil
}

// clusterChanges compares the clusters of a pair. The effect of load balancing settings is computed only with endpoints.
func (c *clusterComparer) clusterChanges(p diff.Pair, hasEndpoints bool) (changes []diff.Change) {
	for _, d := range clusterDifferences(p.Old.Cluster.Message, p.New.Cluster.Message) {
		if c.meshes.Translated() && isSideEffect(&d, p.Old.Cluster.Message, p.New.Cluster.Message) {
			continue
		}

		change := c.changeOf(diff.Cluster, &d, clusterPlace(p.Old), clusterPlace(p.New))
		if len(d.Fields) > 0 {
			change.Field = string(d.Fields[0].Name())
		}
		canCompute := hasEndpoints && change.Effect == diff.NotComputed
		if canCompute && (balances(&d) || renamesEDSFile(&d, p)) {
			change.Effect = diff.Computed
		}
		changes = append(changes, change)
	}
	return changes
}

// clusterDifferences compares the settings of two clusters.
func clusterDifferences(was, now *clusterv3.Cluster) []protodiff.Difference {
	return protodiff.Compare(withThresholds(was), withThresholds(now), "Cluster.load_assignment")
}

// withThresholds returns a shallow copy of a cluster with circuit breakers for each routing priority. Missing ones equal
// empty ones, and this way their limits are compared one by one.
func withThresholds(cluster *clusterv3.Cluster) proto.Message {
	breakers := cmp.Or(proto.CloneOf(cluster.GetCircuitBreakers()), &clusterv3.CircuitBreakers{})
	for _, priority := range []corev3.RoutingPriority{corev3.RoutingPriority_DEFAULT, corev3.RoutingPriority_HIGH} {
		if !slices.ContainsFunc(breakers.Thresholds, func(t *clusterv3.CircuitBreakers_Thresholds) bool { return t.GetPriority() == priority }) {
			breakers.Thresholds = append(breakers.Thresholds, &clusterv3.CircuitBreakers_Thresholds{Priority: priority})
		}
	}
	cluster = withContainers(cluster).(*clusterv3.Cluster)
	cluster.CircuitBreakers = breakers
	return cluster
}

// renamesEDSFile reports whether a difference only gives the EDS file another name in the same directory, and both files
// were read. Another directory may not exist in the proxy, even if the file was found by the end of its path.
func renamesEDSFile(d *protodiff.Difference, p diff.Pair) bool {
	directory := func(r *eds.Resource) string {
		config := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
		return path.Dir(envoyapi.SourceFile(config))
	}

	changesPath := d.Through("eds_config") && d.Through("path") && !d.Through("watched_directory")
	bothRead := p.Old.Followed && p.New.Followed
	return changesPath && bothRead && directory(p.Old) == directory(p.New)
}

// deploymentOf returns the deployment of one of the side's clusters, or nil.
func (s *side) deploymentOf(cluster *eds.Resource) *deployment.Deployment {
	for _, p := range s.proxies {
		if slices.Contains(p.clusters, cluster) {
			return p.Deployment
		}
	}
	return nil
}

// proxiesOf returns the proxy that had the cluster of an old resource, and its successor. Either may be nil.
func (c *comparison) proxiesOf(old *eds.Resource) proxyPair {
	if old.Cluster == nil {
		return proxyPair{}
	}

	id := idOf(old)
	for _, p := range c.proxies {
		if p.Old != nil && slices.ContainsFunc(p.Old.clusters, func(own *eds.Resource) bool { return idOf(own) == id }) {
			return p
		}
	}
	return proxyPair{}
}

// checkUnused fails the gate for a removed cluster or assignment that the new side uses, and asks for a review unless it
// shows that nothing does.
func (c *clusterComparer) checkUnused(r *Result, removed *eds.Resource) {
	proxies := c.proxiesOf(removed)
	if c.bootstrapRemoved(proxies) || c.unlinked.ledTo(removed.File, removed.Start().Line) {
		return
	}
	if cluster := removed.Cluster; cluster != nil && c.unlinked.ledTo(cluster.File, cluster.Node.Span().Start.Line) {
		return
	}

	successor := proxies.New
	if awaiting := c.now.proxyAwaiting(removed, c.was); awaiting != nil || c.was.hasFolderCluster(removed) {
		successor = awaiting // a cluster that the user did not name never shows a removal to be safe
	}

	switch name := clusterOf(removed).GetName(); {
	case c.wasRival(removed):
		message := theSubject + " is removed from one ConfigMap, and now comes from another with the same key"
		r.addReason(newReason(reasonRemoved, r.Name, r.Changes[0], message).forReview("the remaining version is the right one"))
	case successor != nil && successor.uses(name):
		message := theSubject + " is removed, but it is still in use"
		r.addReason(newReason(reasonRemoved, r.Name, r.Changes[0], message).causedBy(successor.removalOf(name)))
	case successor.mayUse(name):
		message := theSubject + " is removed, but requests may still be sent to it"
		r.addReason(newReason(reasonRemoved, r.Name, r.Changes[0], message).forReview("nothing outside the input uses it"))
	}
	c.reviewOpenConnections(r, r.Changes[0], removed, proxies)
}

// checkServiceName fails the gate if a cluster asks for another assignment than before, while the input still has the old
// assignment and lacks the new one.
func (c *clusterComparer) checkServiceName(r *Result, p diff.Pair) {
	wanted := func(r *eds.Resource) string {
		return envoyapi.EDSName(clusterOf(r))
	}
	has := func(name string) bool {
		return slices.ContainsFunc(c.now.Assignments, func(a workspace.Assignment) bool {
			return a.Kind() == eds.KindAssignment && a.Name == name && !a.Source.InLoadAssignment()
		})
	}

	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.NewPath == "eds_cluster_config.service_name" })
	if i < 0 || lacksEDS(p.Old) || lacksEDS(p.New) {
		return
	}

	was, now := wanted(p.Old), wanted(p.New)
	hadAssignment := p.Old.Kind() == eds.KindAssignment && has(was)
	if !hadAssignment || has(now) {
		return
	}

	r.Changes[i].Effect = diff.Computed
	r.fail(reasonFailures, r.Changes[i], "%s loses its endpoints, because the input has an assignment named %q and none named %q", theSubject, was, now)
}

// checkRename judges the new name of a cluster by the use that its proxy, which may be nil, has for the old one.
func (c *clusterComparer) checkRename(r *Result, p diff.Pair, proxies proxyPair) {
	successor := proxies.New
	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Cluster && c.Field == "name" })
	if i < 0 {
		return
	}

	c.reviewOpenConnections(r, r.Changes[i], p.Old, proxies)
	switch name := clusterOf(p.Old).GetName(); {
	case !successor.mayUse(name):
		r.Changes[i].Effect = diff.Computed
	case successor != nil && successor.Lacks(name) && successor.uses(name):
		r.Changes[i].Effect = diff.Computed
		message := fmt.Sprintf("%s is renamed to %s, but the old name is still in use", name, clusterOf(p.New).GetName())
		r.addReason(newReason(reasonRemoved, r.Name, r.Changes[i], message).causedBy(successor.removalOf(name)))
	}
}
