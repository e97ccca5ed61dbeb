package eds

import (
	"bytes"
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

// cluster reads a Cluster and the assignment in it. A cluster without one still makes an entry, so that it is judged.
func (r *reader) cluster(n document.Node, p placement) {
	c, inner := r.decodeCluster(n, p)
	r.clusterResources(c, inner, p)
}

// decodeCluster decodes a Cluster; its load_assignment is returned as a node, or several in JSON.
func (r *reader) decodeCluster(n document.Node, p placement) (*Cluster, []document.Node) {
	r.budget.countEntry()
	c := &Cluster{File: r.name, Message: &clusterv3.Cluster{}, Index: p.index, Node: n}
	d := r.newDecoder(p.where)
	d.typed = p.shape != ShapeBootstrap // whose clusters are no Any
	d.skip = "load_assignment"
	d.message(n, c.Message)
	for _, problem := range d.problems {
		if p.version != V3 && problem.Rule == "unknown-field" {
			continue // a field of the older API, which Envoy refuses as a whole
		}
		c.Problems = append(c.Problems, problem)
	}
	c.Unreadable = d.hard
	if d.numberAsText && c.Message.GetLoadBalancingPolicy() != nil {
		c.grpcPolicy = r.policyWithNumbers(n, p)
	}
	return c, d.skipped
}

// clusterResources adds the resources of a cluster that was decoded.
func (r *reader) clusterResources(c *Cluster, inner []document.Node, p placement) {
	p.cluster = c
	if len(inner) > 0 {
		p.where = r.loadAssignmentWire(p)
		last := len(inner) - 1
		p.before = inner[:last]
		res := r.assignment(inner[last], p)
		res.Unreadable = res.Unreadable || c.Unreadable
		c.Message.LoadAssignment = res.Assignment
		r.add(res)
		return
	}
	r.clusterAlone(c, p)
}

// clusterAlone adds the entry of a cluster without a load_assignment.
func (r *reader) clusterAlone(c *Cluster, p placement) {
	res := r.newResource(p.shape)
	res.Absent = true
	res.Name = edsName(c.Message)
	res.APIVersion, res.Node, res.text = p.version, c.Node, c.text
	res.Response, res.Cluster, res.Bootstrap = p.response, c, p.bootstrap
	res.Problems = append(res.Problems, p.problems...)
	res.Unreadable = c.Unreadable || hasHard(p.problems) || hasHard(r.around)
	r.add(res)
}

// edsName is the name under which the assignment of a cluster is asked for.
func edsName(c *clusterv3.Cluster) string {
	if name := c.GetEdsClusterConfig().GetServiceName(); name != "" {
		return name
	}
	return c.GetName()
}

// staticClusters reads static_resources.clusters. All of them are decoded before the first resource is made, since
// each may look at the others.
func (r *reader) staticClusters(b *Bootstrap, root document.Node) {
	static := copyWith(root, "static_resources", "clusters")
	prefix := writtenKey(root, "static_resources") + "." + writtenKey(static, "clusters")
	var inner [][]document.Node
	var places []placement
	for _, list := range copies(static, "clusters") {
		for i, n := range items(list) {
			p := placement{shape: ShapeBootstrap, version: r.opts.APIVersion, index: len(b.Clusters), bootstrap: b}
			p.where = wire{root: bootstrapMessage, at: fmt.Sprintf("%s[%d]", prefix, i), message: clusterMessage, depth: 3}
			if !isSequence(list) { // a single message where a list belongs
				p.where.at = prefix
			}
			c, la := r.decodeCluster(n, p)
			b.Clusters = append(b.Clusters, c)
			inner, places = append(inner, la), append(places, p)
		}
	}
	r.eachCluster(b, func(i int, c *Cluster) { r.clusterResources(c, inner[i], places[i]) })
	lost := bytes.Contains(r.src, []byte("load_assignment")) || bytes.Contains(r.src, []byte("loadAssignment")) || nearlyBootstrap(root)
	r.noCluster(b, lost)
}

// eachCluster makes the resources of the clusters of a bootstrap, which may look at each other.
func (r *reader) eachCluster(b *Bootstrap, resources func(i int, c *Cluster)) {
	b.named, b.aggregates = make(map[string][]*Cluster, len(b.Clusters)), aggregatesOf(b.Clusters)
	before := len(r.file.Resources)
	for i, c := range b.Clusters {
		b.named[c.Message.GetName()] = append(b.named[c.Message.GetName()], c)
		resources(i, c)
	}
	b.index(r.file.Resources[before:])
}

// noCluster adds an entry for a bootstrap without a static cluster: what was found around nothing still counts where
// somebody asks, or where it is why there is nothing.
func (r *reader) noCluster(b *Bootstrap, lost bool) {
	if len(b.Clusters) > 0 {
		return
	}
	if r.opts.Shape == ShapeBootstrap || (r.named || lost) && slices.ContainsFunc(r.around, refusesBootstrap) || lost && hasRule(r.around, "duplicate-key") {
		res := r.newResource(ShapeBootstrap)
		res.Absent, res.Bootstrap, res.Unreadable = true, b, hasHard(r.around)
		r.add(res)
	}
}

// refusesBootstrap tells of a problem in the text of a bootstrap that Envoy does not start with.
func refusesBootstrap(p diag.Problem) bool {
	return isHard(p.Rule) || p.Rule == "unknown-field" || p.Rule == "merge-key" || p.Rule == "enum-name-unknown"
}

// index notes the assignments of the bootstrap's clusters by the cluster's name.
func (b *Bootstrap) index(resources []*Resource) {
	b.Assignments = map[string]*Resource{}
	for _, res := range resources {
		if res.Bootstrap == b && res.Cluster != nil && !res.Absent {
			b.Assignments[res.Cluster.Message.GetName()] = res
		}
	}
}

// writtenKey is a field's key as written in a mapping.
func writtenKey(n document.Node, key string) string {
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		if text, ok := keyText(k); ok && sameField(text, key) {
			return text
		}
	}
	return key
}
