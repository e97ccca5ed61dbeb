package eds

import (
	"bytes"
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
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
	d.AllowTypeKey = p.shape != ShapeBootstrap // whose clusters are no Any
	d.Skip = "load_assignment"
	d.Decode(n, c.Message)
	r.inheritName(n, c.Message, "name")
	for _, problem := range d.Problems {
		if p.version != envoyapi.V3 && problem.Rule == "unknown-field" {
			continue // a field of the older API, which Envoy refuses as a whole
		}
		c.Problems = append(c.Problems, problem)
	}
	c.Unreadable = d.Unreadable
	if d.NumberAsText && c.Message.GetLoadBalancingPolicy() != nil {
		c.grpcPolicy = r.policyWithNumbers(n, p)
	}
	return c, d.Skipped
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
		r.setAsideForEDS(res, p)
		return
	}
	r.clusterAlone(c, p)
}

// setAsideForEDS gives an EDS cluster an entry of its own, because Envoy takes no hosts from its load_assignment. That stays a
// resource, since its constraints and drops can get the cluster rejected. The user may have said that it comes by EDS after all.
func (r *reader) setAsideForEDS(inline *Resource, p placement) {
	if policy.ClusterType(p.cluster.Message) == policy.TypeEDS && (!inline.SourceGiven || inline.Source.InLoadAssignment()) {
		inline.Superseded = true
		r.clusterAlone(p.cluster, p)
	}
}

// clusterAlone adds the entry of a cluster that does not list its own hosts.
func (r *reader) clusterAlone(c *Cluster, p placement) {
	res := r.newResource(p.shape)
	res.Absent = true
	res.Name = envoyapi.EDSName(c.Message)
	res.APIVersion, res.Node, res.text = p.version, c.Node, c.text
	res.Response, res.Cluster, res.Bootstrap = p.response, c, p.bootstrap
	res.Problems = append(res.Problems, p.problems...)
	res.Unreadable = c.Unreadable || decode.HasFatal(p.problems) || decode.HasFatal(r.around)
	r.add(res)
}

// staticClusters reads static_resources.clusters. All of them are decoded before the first resource is made, since
// each may look at the others.
func (r *reader) staticClusters(b *Bootstrap, root document.Node) {
	static := envoyjson.CopyWith(root, "static_resources", "clusters")
	prefix := writtenKey(root, "static_resources") + "." + writtenKey(static, "clusters")
	var inner [][]document.Node
	var places []placement
	for _, list := range envoyjson.Copies(static, "clusters") {
		for i, n := range envoyjson.Items(list) {
			p := placement{shape: ShapeBootstrap, version: r.opts.APIVersion, index: len(b.Clusters), bootstrap: b}
			p.where = decode.Location{Root: envoyapi.BootstrapMessage, Path: fmt.Sprintf("%s[%d]", prefix, i), Message: envoyapi.ClusterMessage, Depth: 3}
			if !envoyjson.IsSequence(list) { // a single message where a list belongs
				p.where.Path = prefix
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
	if r.opts.Shape == ShapeBootstrap || (r.named || lost) && slices.ContainsFunc(r.around, decode.RefusesBootstrap) || lost && hasRule(r.around, "duplicate-key") {
		res := r.newResource(ShapeBootstrap)
		res.Absent, res.Bootstrap, res.Unreadable = true, b, decode.HasFatal(r.around)
		r.add(res)
	}
}

// index notes the assignments of the bootstrap's clusters by the cluster's name.
func (b *Bootstrap) index(resources []*Resource) {
	b.Assignments = map[string]*Resource{}
	for _, res := range resources {
		if res.Bootstrap == b && res.Cluster != nil && !res.Absent && !res.Superseded {
			b.Assignments[res.Cluster.Message.GetName()] = res
		}
	}
}

// writtenKey is a field's key as written in a mapping.
func writtenKey(n document.Node, key string) string {
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		if text, ok := envoyjson.KeyText(k); ok && envoyjson.SameField(text, key) {
			return text
		}
	}
	return key
}
