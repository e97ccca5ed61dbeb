package eds

import (
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// The lists of a ClustersConfigDump and of an EndpointsConfigDump. Warming clusters come last, since an active cluster of
// the same name is the one that takes traffic.
var (
	dumpClusterLists  = []string{"static_clusters", "dynamic_active_clusters", "dynamic_warming_clusters"}
	dumpEndpointLists = []string{"static_endpoint_configs", "dynamic_endpoint_configs"}
)

// isDumpPart recognizes a section or an entry of a config dump that was cut out with jq or an editor.
func isDumpPart(n document.Node) bool {
	return envoyjson.Has(n, dumpEndpointLists...) || envoyjson.Has(n, "dynamic_active_clusters", "dynamic_warming_clusters") || envoyjson.Has(envoyjson.Child(n, "endpoint_config"), "cluster_name") ||
		envoyjson.Has(n, "last_updated") && hasKnownType(envoyjson.Child(n, "cluster"))
}

// isDumpedAssignment recognizes an endpoint_config on its own by the defaults that Envoy spells out in a dump. Elsewhere a
// locality weight of 0 is an error.
func isDumpedAssignment(n document.Node) bool {
	if !envoyjson.Has(envoyjson.Child(n, "policy"), "overprovisioning_factor") {
		return false
	}
	marked := false
	for _, group := range envoyjson.Items(envoyjson.Child(n, "endpoints")) {
		for _, e := range envoyjson.Items(envoyjson.Child(group, "lb_endpoints")) {
			if !envoyjson.Has(e, "health_status") || !envoyjson.Has(e, "load_balancing_weight") || !envoyjson.Has(envoyjson.Child(e, "endpoint"), "health_check_config") {
				return false
			}
			marked = marked || envoyjson.Has(n, "@type") || envoyjson.TextOf(group, "load_balancing_weight") == "0"
		}
	}
	return marked
}

// dumpEntries returns the entries of the given lists that hold a message under key. With ?resource=, the elements of the
// dump are such entries themselves.
func dumpEntries(elements []document.Node, key string, lists []string) []document.Node {
	entries := slices.DeleteFunc(slices.Clone(elements), func(e document.Node) bool { return !envoyjson.Has(e, "@type") && !isDumpPart(e) })
	for _, list := range lists {
		for _, e := range elements {
			entries = append(entries, envoyjson.Items(envoyjson.Child(e, list))...)
		}
	}
	return slices.DeleteFunc(entries, func(entry document.Node) bool {
		return !envoyjson.Has(envoyjson.Child(entry, key), "name", "cluster_name")
	})
}

// dumpedCluster is a cluster of a config dump.
type dumpedCluster struct {
	placement
	loadAssignment document.Node // invalid if it has none, or uses EDS
	warming        bool          // this version is not in use yet
	hasEndpoints   bool          // the dump has an endpoint_config for it
}

// configDump reads all or part of a config dump. Each assignment is checked alone, with its cluster as context.
func (r *reader) configDump(root document.Node) {
	elements := envoyjson.Items(envoyjson.Child(root, "configs"))
	if len(elements) == 0 {
		elements = []document.Node{root}
	}
	r.running = true
	boot := r.dumpedBootstrap(elements)
	clusters := r.dumpedClusters(elements, boot)
	for _, c := range clusters {
		if c.loadAssignment.IsValid() && policy.ClusterType(c.cluster.Message) == policy.TypeEDS {
			r.addSuperseded(c, boot)
		}
	}
	before := len(r.file.Resources)
	r.dumpedEndpoints(elements, clusters)
	for _, c := range clusters {
		switch m := c.cluster.Message; {
		case c.hasEndpoints:
			// The endpoints of a DNS cluster are addresses, so only its load_assignment has the names.
			if kind := policy.ClusterType(m); c.loadAssignment.IsValid() && (kind == policy.TypeStrictDNS || kind == policy.TypeLogicalDNS) {
				m.LoadAssignment = r.assignment(c.loadAssignment, c.placement).Assignment
			}
		case c.warming:
			if c.loadAssignment.IsValid() {
				m.LoadAssignment = r.assignment(c.loadAssignment, c.placement).Assignment
			}
			r.clusterAlone(c.cluster, c.placement)
		case c.loadAssignment.IsValid():
			c.where = r.assignmentWire(0, "")
			res := r.assignment(c.loadAssignment, c.placement)
			m.LoadAssignment = res.Assignment
			r.add(res)
		default:
			r.clusterAlone(c.cluster, c.placement) // its endpoints may be in another file, or be found at run time
		}
	}
	r.addDump(root, r.file.Resources[before:])
	if boot == nil && len(clusters) == 0 && len(r.file.Resources) == before {
		r.searchBelow(root)
	}
	if envoyjson.Has(root, "configs") && !slices.ContainsFunc(elements, showsEndpoints) && slices.ContainsFunc(elements, isClustersSection) {
		markWithoutEndpoints(r.file.Resources[before:])
	}
	boot.surround(r.file.Resources[before:])
}

// addSuperseded adds the load_assignment of an EDS cluster to be checked, and takes it from the cluster, which has no hosts from it.
func (r *reader) addSuperseded(c *dumpedCluster, boot *Bootstrap) {
	res := r.assignment(c.loadAssignment, c.placement)
	res.Superseded = true
	res.Source = FromCDS
	res.Dumped = boot
	c.cluster.Message.LoadAssignment = res.Assignment
	c.loadAssignment = document.Node{}
	r.add(res)
}

// isAsServed reports whether an entry of a dump holds a resource as a server sent it. Envoy never sets client_status.
func isAsServed(entry document.Node) bool { return envoyjson.Has(entry, "client_status") }

// isFetched reports whether fetch saved an entry from a server. Older CSDS responses have such entries too, but not in a dump.
func isFetched(entry document.Node) bool {
	return isAsServed(entry) && envoyjson.Has(entry.Document().Root, "configs")
}

func isClustersSection(n document.Node) bool { return envoyjson.Has(n, dumpClusterLists...) }

// showsEndpoints recognizes the section that include_eds adds, which is empty while every cluster is warming.
func showsEndpoints(n document.Node) bool {
	return strings.HasSuffix(envoyjson.TextOf(n, "@type"), ".EndpointsConfigDump") || envoyjson.Has(n, dumpEndpointLists...) || envoyjson.Has(n, "endpoint_config")
}

// dumpedClusters decodes one cluster per name, including those that only the dumped bootstrap lists.
func (r *reader) dumpedClusters(elements []document.Node, boot *Bootstrap) []*dumpedCluster {
	var nodes []document.Node
	served := map[document.Node]bool{}
	for _, entry := range dumpEntries(elements, "cluster", dumpClusterLists) {
		served[envoyjson.Child(entry, "cluster")] = isFetched(entry)
		nodes = append(nodes, envoyjson.Child(entry, "cluster"))
	}
	static, warming := map[string]bool{}, map[document.Node]bool{}
	for _, e := range elements {
		for _, entry := range envoyjson.Items(envoyjson.Child(e, "dynamic_warming_clusters")) {
			warming[envoyjson.Child(entry, "cluster")] = true
		}
		for _, entry := range envoyjson.Items(envoyjson.Child(e, "static_clusters")) {
			static[envoyjson.TextOf(envoyjson.Child(entry, "cluster"), "name")] = true
		}
		for _, n := range envoyjson.Items(envoyjson.Descend(e, "bootstrap", "static_resources", "clusters")) {
			nodes, static[envoyjson.TextOf(n, "name")] = append(nodes, n), true
		}
	}
	var clusters []*dumpedCluster
	seen := map[string]*dumpedCluster{}
	for _, n := range nodes {
		name := envoyjson.TextOf(n, "name")
		if seen[name] != nil {
			continue
		}
		c := &dumpedCluster{placement: r.clusterPlace(ShapeConfigDump, len(clusters)), loadAssignment: envoyjson.Child(n, "load_assignment")}
		seen[name], c.warming = c, warming[n]
		if served[n] {
			c.shape = ShapeCluster
		}
		c.cluster, _ = r.decodeCluster(n, c.placement)
		if !served[n] {
			c.cluster.Problems = nil // Envoy's own output
		}
		if boot != nil && static[name] {
			boot.Clusters = append(boot.Clusters, c.cluster)
		}
		clusters = append(clusters, c)
	}
	return clusters
}

// dumpedEndpoints reads the endpoint_config entries. Envoy writes one per cluster, even if clusters share a service name.
func (r *reader) dumpedEndpoints(elements []document.Node, clusters []*dumpedCluster) {
	waiting := map[string][]*dumpedCluster{}
	for _, c := range clusters {
		if name := envoyapi.EDSName(c.cluster.Message); !c.warming {
			waiting[name] = append(waiting[name], c)
		}
	}
	for _, entry := range dumpEntries(elements, "endpoint_config", dumpEndpointLists) {
		n := envoyjson.Child(entry, "endpoint_config")
		c, name := &dumpedCluster{}, envoyjson.TextOf(n, "cluster_name")
		if queue := waiting[name]; len(queue) > 0 {
			c, waiting[name] = queue[0], queue[1:]
		}
		c.hasEndpoints = true
		var res *Resource
		if isAsServed(entry) {
			res = r.assignment(n, placement{shape: ShapeAny, version: r.dumpVersion(n), where: r.assignmentWire(0, "")})
			res.Cluster = c.cluster
			if c.shape == ShapeCluster {
				res.Origin = r.origin(c.shape)
			}
			if !envoyjson.Has(entry, "version_info") && spellsOutDefaults(res.Assignment) { // or as fetch --admin read it from an Envoy
				res.Shape = ShapeConfigDump
			}
		} else {
			res = r.dumpedAssignment(n, c.cluster)
		}
		if envoyjson.TextOf(envoyjson.Child(c.loadAssignment, "policy"), "weighted_priority_health") == "true" {
			keepWeightedHealth(res.Assignment)
		}
		r.add(res)
	}
}

// dumpedAssignment reads an assignment that Envoy rebuilt from the hosts of a cluster.
func (r *reader) dumpedAssignment(n document.Node, cluster *Cluster) *Resource {
	res := r.assignment(n, placement{shape: ShapeConfigDump, version: r.dumpVersion(n), where: r.assignmentWire(0, ""), cluster: cluster})
	res.CoarseHealth = true
	return res
}

// dumpedBootstrap is the bootstrap in a dump, without what is wrong with its text; nil when there is none.
func (r *reader) dumpedBootstrap(elements []document.Node) *Bootstrap {
	for _, e := range elements {
		if n := envoyjson.Child(e, "bootstrap"); envoyjson.IsMapping(n) {
			around := r.around
			b := r.surroundings(n)
			r.around = around
			return b
		}
	}
	return nil
}

// surround makes a dumped bootstrap that of the resources in the same dump.
func (b *Bootstrap) surround(resources []*Resource) {
	if b == nil {
		return
	}
	b.named, b.aggregates = make(map[string][]*Cluster, len(b.Clusters)), aggregatesOf(b.Clusters)
	for _, c := range b.Clusters {
		b.named[c.Message.GetName()] = append(b.named[c.Message.GetName()], c)
	}
	b.Assignments = map[string]*Resource{}
	for _, res := range resources {
		res.Dumped = b
		if res.Cluster != nil && !res.Absent {
			b.Assignments[res.Cluster.Message.GetName()] = res
		}
	}
}

func keepWeightedHealth(cla *endpointv3.ClusterLoadAssignment) {
	if cla.Policy == nil {
		cla.Policy = &endpointv3.ClusterLoadAssignment_Policy{}
	}
	cla.Policy.WeightedPriorityHealth = true
}

// dumpVersion is the API version of an assignment in a dump.
func (r *reader) dumpVersion(n document.Node) envoyapi.APIVersion {
	if url, _, ok := envoyjson.TypeURL(n); ok {
		if v, known := envoyapi.VersionOfURL(url); known {
			return v
		}
	}
	return r.opts.APIVersion
}

// searchBelow looks for assignments in the values of a mapping.
func (r *reader) searchBelow(n document.Node) {
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		if key, _ := envoyjson.KeyText(k); !strings.HasPrefix(key, "@") {
			r.search(k.Next(), 1)
		}
	}
}
