package source

import (
	"cmp"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Proxy is what a client knows without its control plane and needs for load balancing: its locality, runtime, local
// cluster and static EDS clusters.
type Proxy struct {
	Subscriptions *subscription.List
	// IsKuma is set if a server is asked as a Kuma proxy, which flags alone may show.
	IsKuma bool

	bootstrap *eds.Bootstrap                // nil if nothing is known
	config    *eds.Config                   // the entry of bootstrap; nil if only the node is known
	static    map[string]*clusterv3.Cluster // by the name of the assignment
}

// NewProxy describes the client with the given node. envoyBootstrap is the text of its bootstrap, or nil.
func NewProxy(node *corev3.Node, envoyBootstrap []byte) *Proxy {
	p := &Proxy{Subscriptions: subscription.WithoutBootstrap(), static: map[string]*clusterv3.Cluster{}}
	var withoutHosts map[string]*eds.Resource
	if envoyBootstrap != nil {
		withoutHosts = p.loadBootstrap(envoyBootstrap)
	}

	if p.bootstrap == nil && node.GetLocality() != nil {
		p.bootstrap = &eds.Bootstrap{HasCDS: true}
	}
	if b := p.bootstrap; b != nil {
		b.NodeID, b.NodeCluster, b.NodeLocality = node.GetId(), node.GetCluster(), node.GetLocality()
		if b.Assignments == nil {
			b.Assignments = map[string]*eds.Resource{}
		}
		maps.Copy(b.Assignments, withoutHosts)
	}
	return p
}

// loadBootstrap takes the subscriptions and static clusters of a bootstrap. It returns the clusters that list no hosts, such as
// ORIGINAL_DST or EDS, which a served route may name too.
func (p *Proxy) loadBootstrap(envoyBootstrap []byte) map[string]*eds.Resource {
	f := eds.NewLoader(eds.Options{Shape: eds.ShapeBootstrap}).Load("bootstrap.yaml", envoyBootstrap, true) // YAML includes JSON
	if len(f.Bootstraps()) > 0 {
		p.config = f.Configs[0]
		p.bootstrap = p.config.Entry.Bootstrap
		var clusters []*clusterv3.Cluster
		for _, c := range p.bootstrap.Clusters {
			clusters = append(clusters, c.Message)
		}
		p.Subscriptions = subscription.FromBootstrap(p.bootstrap.Message, clusters)
	}

	localCluster := cmp.Or(p.bootstrap, &eds.Bootstrap{}).LocalClusterName
	withoutHosts := map[string]*eds.Resource{}
	for _, r := range f.Resources {
		if r.Cluster == nil {
			continue
		}
		if policy.ClusterType(r.Cluster.Message) == policy.TypeEDS {
			p.static[r.Name] = r.Cluster.Message
		}
		if name := r.Cluster.Message.GetName(); r.Absent && name != localCluster {
			withoutHosts[name] = r
		}
	}
	return withoutHosts
}

// undefinedClusters returns the clusters to which the static listeners of a bootstrap without CDS lead, and which it lacks.
func (p *Proxy) undefinedClusters() (names []string) {
	if p.config == nil || p.bootstrap.HasCDS {
		return nil
	}
	for _, l := range p.bootstrap.Message.GetStaticResources().GetListeners() {
		for _, ref := range clusterref.Within(l) {
			if ref.Use == clusterref.Route && !p.Subscriptions.IsStatic(ref.Cluster) && !slices.Contains(names, ref.Cluster) {
				names = append(names, ref.Cluster)
			}
		}
	}
	return names
}

// hasStaticADSCluster reports whether a cluster of the bootstrap requests an assignment over ADS.
func (p *Proxy) hasStaticADSCluster(assignment string) bool {
	return envoyapi.UsesADS(p.static[assignment])
}

// Attach gives the assignments of a response the proxy's context.
func (p *Proxy) Attach(ev *xds.Event) {
	for i := range ev.Resources {
		if r := &ev.Resources[i]; r.Assignment != nil && !r.Passed {
			p.attach(r.Assignment)
		}
	}
}

// file links served resources with the proxy's bootstrap. The bootstrap itself is context, and is not validated.
func (p *Proxy) file(loader *eds.Loader, name string, set *served.Set, assignments []*eds.Resource) *eds.File {
	if p.bootstrap != nil {
		p.bootstrap.File = name
	}
	if p.config == nil {
		f := set.File(loader, name, nil, assignments)
		for _, r := range f.Resources {
			r.Dumped = cmp.Or(r.Dumped, p.bootstrap)
		}
		for _, c := range f.Configs {
			c.Entry.Dumped = p.bootstrap
		}
		return f
	}
	p.bootstrap.Node = document.Node{}
	if set.AllClusters { // even if there are none
		p.bootstrap.CDSFile = name
	}
	for cluster, r := range p.bootstrap.Assignments {
		p.bootstrap.Assignments[cluster] = inSource(name, *r)
	}
	entry := eds.AbsentResource(name)
	entry.Shape, entry.Bootstrap = eds.ShapeBootstrap, p.bootstrap
	f := set.File(loader, name, p.bootstrap, assignments)
	f.Configs = slices.Insert(f.Configs, 0, &eds.Config{Entry: entry, Message: p.config.Message, Unchecked: true})
	return f
}

func (p *Proxy) attach(r *eds.Resource) {
	r.Dumped = p.bootstrap
	if c := p.static[r.Name]; c != nil {
		r.Cluster, r.Origin = &eds.Cluster{Message: c}, eds.OriginBootstrap
		p.bootstrap.Assignments[c.GetName()] = r
	}
}
