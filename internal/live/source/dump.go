package source

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ConfigDump returns the assignments with their clusters and the proxy's locality, runtime and local cluster, in the form of
// Envoy's config dump. It copies only settings that affect load balancing, so that it cannot contain credentials.
func (s *Snapshot) ConfigDump() (*adminv3.ConfigDump, error) {
	var d dump
	out := d.build(s, nil)
	return out, d.err
}

type dump struct {
	clusters  adminv3.ClustersConfigDump
	endpoints adminv3.EndpointsConfigDump
	// status marks served resources. Envoy never sets it, so it tells the reader to validate them as a server's.
	status       adminv3.ClientResourceStatus
	isFull       bool
	added        map[string]bool // the names of the clusters
	unknownTypes map[string]bool
	err          error // the first failure of pack
}

// build returns the sections of the bootstrap, the clusters and the endpoints. needed are clusters of the bootstrap that the
// traffic depends on.
func (d *dump) build(s *Snapshot, needed []string) *adminv3.ConfigDump {
	var bootstrap *eds.Bootstrap
	d.added = map[string]bool{}
	versions := map[string]string{}
	for _, held := range s.Assignments {
		versions[held.Name] = held.Version
	}
	if s.Served != nil {
		d.status = adminv3.ClientResourceStatus_ACKED
	}

	for _, r := range s.File("").Used() {
		bootstrap = cmp.Or(bootstrap, r.Surroundings())
		switch {
		case r.Shape == eds.ShapeCDS: // a cluster that got no assignment by EDS
			if c := r.Cluster.Message; d.isFull || policy.ClusterType(c) != policy.TypeEDS {
				d.addCluster(c, c.GetLoadAssignment())
			}
		case r.Kind() == eds.KindAssignment:
			d.add(r, versions[r.Name])
		}
		if r.Cluster != nil {
			needed = append(needed, policy.AggregateMembers(r.Cluster.Message)...)
		}
	}

	out := &adminv3.ConfigDump{}
	if bootstrap != nil {
		d.addNeeded(bootstrap, append(needed, bootstrap.LocalClusterName))
		saved := d.savedBootstrap(bootstrap)
		if node := bootstrap.Message.GetNode(); IsKuma("", node) || s.proxy != nil && s.proxy.IsKuma {
			saved.Node.Metadata = kumaMark(node)
		}
		out.Configs = append(out.Configs, d.pack(&adminv3.BootstrapConfigDump{Bootstrap: saved}))
	}
	out.Configs = append(out.Configs, d.pack(&d.clusters), d.pack(&d.endpoints))
	return out
}

// addNeeded adds those of the named clusters of a bootstrap that the dump lacks.
func (d *dump) addNeeded(bootstrap *eds.Bootstrap, needed []string) {
	slices.Sort(needed)
	for _, name := range slices.Compact(needed) {
		switch r := bootstrap.Assignments[name]; {
		case r == nil || d.added[name]:
		case r.Shape == eds.ShapeBootstrap:
			d.addCluster(r.Cluster.Message, r.Cluster.Message.GetLoadAssignment())
		default:
			d.add(r, "")
		}
	}
}

// savedBootstrap returns the part of a bootstrap that belongs in the dump.
func (d *dump) savedBootstrap(bootstrap *eds.Bootstrap) *bootstrapv3.Bootstrap {
	saved := balancingBootstrap(bootstrap)
	for _, c := range bootstrap.Clusters { // this tells a reader which clusters did not come from the server
		if name := c.Message.GetName(); d.added[name] && policy.ClusterType(c.Message) != policy.TypeEDS {
			saved.StaticResources = cmp.Or(saved.StaticResources, &bootstrapv3.Bootstrap_StaticResources{})
			static := reduce(c.Message)
			static.LoadAssignment = redact.Dump(c.Message).GetLoadAssignment()
			saved.StaticResources.Clusters = append(saved.StaticResources.Clusters, static)
		}
	}
	return saved
}

func (d *dump) pack(m proto.Message) *anypb.Any {
	packed, err := anypb.New(m)
	d.err = cmp.Or(d.err, err)
	return packed
}

func (d *dump) add(r *eds.Resource, version string) {
	assignment := r.Assignment
	if r.Cluster != nil {
		c := r.Cluster.Message
		d.addCluster(c, nil)
		if policy.ClusterType(c) != policy.TypeEDS { // a dump pairs these by the cluster's name
			assignment = proto.CloneOf(assignment)
			assignment.ClusterName = c.GetName()
		}
	}
	// Envoy never sets client_status here. It tells the reader that DRAINING has not become UNHEALTHY.
	d.endpoints.DynamicEndpointConfigs = append(d.endpoints.DynamicEndpointConfigs, &adminv3.EndpointsConfigDump_DynamicEndpointConfig{
		VersionInfo: version, EndpointConfig: d.pack(redact.Message(assignment)), ClientStatus: adminv3.ClientResourceStatus_ACKED,
	})
}

// addCluster adds a cluster with its inline assignment, which may be nil, unless the dump has one of that name.
func (d *dump) addCluster(c *clusterv3.Cluster, inline *endpointv3.ClusterLoadAssignment) {
	if d.added[c.GetName()] {
		return
	}
	d.added[c.GetName()] = true
	entry := &adminv3.ClustersConfigDump_DynamicCluster{ClientStatus: d.status}
	if d.isFull {
		entry.Cluster = d.packRedacted(c)
	} else {
		reduced := reduce(c)
		reduced.LoadAssignment = redact.Message(inline)
		entry.Cluster = d.pack(reduced)
	}
	d.clusters.DynamicActiveClusters = append(d.clusters.DynamicActiveClusters, entry)
}

// reduce returns the settings of a cluster that ConfigDump keeps.
func reduce(c *clusterv3.Cluster) *clusterv3.Cluster {
	out := balancingSettings(c)
	out.Name, out.ClusterDiscoveryType = c.GetName(), c.GetClusterDiscoveryType()
	out.OutlierDetection, out.CircuitBreakers = c.GetOutlierDetection(), c.GetCircuitBreakers()
	if c.GetEdsClusterConfig() != nil {
		out.EdsClusterConfig = &clusterv3.Cluster_EdsClusterConfig{
			ServiceName: c.GetEdsClusterConfig().GetServiceName(),
			EdsConfig:   &corev3.ConfigSource{ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}},
		}
	}
	for _, h := range c.GetHealthChecks() { // it matters that there are checks; their paths and payloads may be secret
		out.HealthChecks = append(out.HealthChecks, &corev3.HealthCheck{
			Timeout: h.GetTimeout(), Interval: h.GetInterval(), HealthyThreshold: h.GetHealthyThreshold(), UnhealthyThreshold: h.GetUnhealthyThreshold(),
			HealthChecker: &corev3.HealthCheck_TcpHealthCheck_{TcpHealthCheck: &corev3.HealthCheck_TcpHealthCheck{}},
		})
	}
	return redact.Message(out)
}

// AlignClusters prepares two resources for comparison, so that what was left out of one cluster is not reported as a change.
// If one was written by ConfigDump, both clusters are reduced. If one was redacted, both are.
func AlignClusters(a, b *eds.Resource) {
	hasCluster := func(r *eds.Resource) bool { return r != nil && r.Cluster != nil }
	if !hasCluster(a) || !hasCluster(b) {
		return
	}

	both := []*eds.Resource{a, b}
	var trim func(*clusterv3.Cluster) *clusterv3.Cluster
	switch {
	case IsReduced(a):
		trim = reduceLike(b.Cluster.Message)
	case IsReduced(b):
		trim = reduceLike(a.Cluster.Message)
	case slices.ContainsFunc(both, IsInFullDump):
		trim = AsInFullDump
	case slices.ContainsFunc(both, isRedacted):
		trim = redact.Message
	default:
		return
	}

	for _, r := range both {
		cluster := *r.Cluster
		cluster.Message = trim(cluster.Message)
		cluster.Message.LoadAssignment = r.Cluster.Message.GetLoadAssignment()
		r.Cluster = &cluster
	}
}

// reduceLike is reduce with the source of endpoints that another cluster has. ConfigDump does not keep the source, and ADS
// in its place would be an error beside a bootstrap without ADS.
func reduceLike(other *clusterv3.Cluster) func(*clusterv3.Cluster) *clusterv3.Cluster {
	return func(c *clusterv3.Cluster) *clusterv3.Cluster {
		reduced := reduce(c)
		if config := other.GetEdsClusterConfig(); config != nil && reduced.EdsClusterConfig != nil {
			reduced.EdsClusterConfig.EdsConfig = config.GetEdsConfig()
		}
		return reduced
	}
}

// IsReduced recognizes the output of ConfigDump. Unlike those of Envoy's own dump, its assignments have exact health.
func IsReduced(r *eds.Resource) bool {
	if !r.Shows().Has(eds.ShowsDraining) || r.Kind() != eds.KindAssignment || len(dumpSections(r)) == 0 {
		return false
	}
	return !IsInFullDump(r) && proto.Equal(r.Cluster.Message, AsInConfigDump(r.Cluster.Message))
}

// AsInConfigDump returns a cluster without what ConfigDump leaves out, so that it can be compared with one that was saved.
func AsInConfigDump(c *clusterv3.Cluster) *clusterv3.Cluster {
	reduced := reduce(c)
	reduced.LoadAssignment = c.GetLoadAssignment()
	return reduced
}

func dumpSections(r *eds.Resource) []document.Node {
	if !r.Node.IsValid() {
		return nil
	}
	return envoyjson.Items(envoyjson.Child(r.Node.Document().Root, "configs"))
}

func isRedacted(r *eds.Resource) bool {
	mayBeRedacted := r.Shape == eds.ShapeConfigDump || !r.Node.IsValid()
	return mayBeRedacted && redact.Applied(r.Cluster.Message)
}

// balancingSettings returns the part of a cluster that configures its load balancer.
func balancingSettings(c *clusterv3.Cluster) *clusterv3.Cluster {
	return &clusterv3.Cluster{
		LbPolicy: c.GetLbPolicy(), LbConfig: c.GetLbConfig(), LoadBalancingPolicy: c.GetLoadBalancingPolicy(),
		CommonLbConfig: c.GetCommonLbConfig(), LbSubsetConfig: c.GetLbSubsetConfig(), IgnoreHealthOnHostRemoval: c.GetIgnoreHealthOnHostRemoval(),
	}
}

// BalanceAlike reports whether two clusters configure their load balancers in the same way.
func BalanceAlike(a, b *clusterv3.Cluster) bool {
	return proto.Equal(balancingSettings(a), balancingSettings(b))
}

func balancingBootstrap(b *eds.Bootstrap) *bootstrapv3.Bootstrap {
	out := &bootstrapv3.Bootstrap{Node: &corev3.Node{Id: b.NodeID, Cluster: b.NodeCluster, Locality: b.NodeLocality}}
	if b.LocalClusterName != "" {
		out.ClusterManager = &bootstrapv3.ClusterManager{LocalClusterName: b.LocalClusterName}
	}
	runtime := maps.Clone(b.Runtime())
	maps.DeleteFunc(runtime, func(key string, _ *structpb.Value) bool {
		return !slices.Contains(simulate.RuntimeKeys(), key) && !strings.HasPrefix(key, "envoy.reloadable_features.")
	})
	if len(runtime) > 0 {
		out.LayeredRuntime = &bootstrapv3.LayeredRuntime{Layers: []*bootstrapv3.RuntimeLayer{{
			Name: "static", LayerSpecifier: &bootstrapv3.RuntimeLayer_StaticLayer{StaticLayer: &structpb.Struct{Fields: runtime}},
		}}}
	}
	return out
}
