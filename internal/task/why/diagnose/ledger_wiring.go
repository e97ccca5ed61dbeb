package diagnose

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/eds"
)

// wiring is what the configuration of a running proxy adds to its counters. All of it may be unknown.
type wiring struct {
	chains   []*deployment.Chain
	uses     map[string]use      // by cluster
	members  map[string][]string // of aggregate clusters
	isMember map[string]bool
	retried  map[string]bool // the clusters of routes with a retry policy

	usages    map[string]deployment.Usage // by cluster; set by addRoutes
	byCluster map[string]*eds.Resource    // set by resource
}

func newWiring() wiring {
	return wiring{uses: map[string]use{}, members: map[string][]string{}, isMember: map[string]bool{}, retried: map[string]bool{}}
}

// use is what the failure of a cluster means for clients.
type use struct {
	effect Effect
	known  bool // a route or a filter leads to the cluster
	called bool // by a filter
}

// join prefers a known use, and then the more severe.
func (u use) join(other use) use {
	switch {
	case u.known && !other.known:
		return u
	case other.known && !u.known, other.effect.atLeast(cmp.Or(u.effect, Warning)):
		return other
	}
	return u
}

// recordUse notes that the walk has come to a cluster.
func (w *wiring) recordUse(p *part) {
	u := use{effect: p.failure(), known: p.flow != nil || p.call != nil, called: p.call != nil}
	w.uses[p.Name] = w.uses[p.Name].join(u)
	if p.Aggregate != "" && !slices.Contains(w.members[p.Aggregate], p.Name) {
		w.uses[p.Aggregate] = w.uses[p.Aggregate].join(u)
		w.members[p.Aggregate] = append(w.members[p.Aggregate], p.Name)
		w.isMember[p.Name] = true
	}
}

// useOf returns the most severe use of some clusters. One that the walk has not seen may serve clients.
func (w *wiring) useOf(clusters []string) use {
	var u use
	for _, name := range clusters {
		if other, seen := w.uses[name]; seen {
			u = u.join(other)
		}
	}
	u.effect = cmp.Or(u.effect, Failing)
	return u
}

// addRoutes takes in the filter chains of the proxy, and their retry policies.
func (w *wiring) addRoutes(d *deployment.Deployment) {
	w.chains = append(w.chains, d.Chains()...)
	maps.Copy(w.retried, d.RetriedClusters())

	w.usages = deployment.Usages(w.chains, nil)
	for name, usage := range w.usages {
		if usage.OnlyOtherProxy() { // the walk does not follow its routes
			w.uses[name] = w.uses[name].join(use{effect: Failing, known: true})
		}
	}
}

// entrance is the configuration behind the statistics of a listener or a connection manager.
type entrance struct {
	listener string          // empty if it is not known, or several share the statistics
	clusters map[string]bool // nil or with "" if they are not known
	filters  []string        // the stat_prefix of each filter
}

func (e entrance) breadth() int {
	if e.clusters == nil || e.clusters[""] {
		return math.MaxInt
	}
	return len(e.clusters)
}

func (e entrance) reaches(clusters []string) bool {
	return e.breadth() == math.MaxInt || len(clusters) == 0 ||
		slices.ContainsFunc(clusters, func(name string) bool { return e.clusters[name] })
}

// entrances returns those of listeners or of connection managers, by the names of their scopes.
func (w *wiring) entrances(stats admindump.Stats, kind admindump.ScopeKind) map[string]entrance {
	all := map[string]entrance{}
	for _, chain := range w.chains {
		prefix := chain.HTTP.GetStatPrefix()
		if kind == ofListener {
			prefix = cmp.Or(chain.Listener.GetStatPrefix(), chain.Address())
		}
		scope := stats.ScopeName(kind, prefix)
		e, known := all[scope]
		if !known {
			e = entrance{listener: chain.ListenerName(), clusters: map[string]bool{}}
		} else if e.listener != chain.ListenerName() {
			e.listener = ""
		}
		e.add(chain)
		all[scope] = e
	}
	return all
}

func (e *entrance) add(chain *deployment.Chain) {
	if chain.Config == nil {
		e.clusters[""] = true
	}
	for _, host := range chain.Config.GetVirtualHosts() {
		for _, r := range host.GetRoutes() {
			for _, name := range envoyapi.ClustersOf(r.GetRoute()) {
				e.clusters[name] = true
			}
		}
	}
	for _, f := range chain.Filters.GetFilters() {
		e.addFilter(f.GetTypedConfig())
	}
	for _, f := range chain.HTTP.GetHttpFilters() {
		e.addFilter(f.GetTypedConfig())
	}
}

func (e *entrance) addFilter(packed *anypb.Any) {
	if name := packed.GetTypeUrl(); strings.HasSuffix(name, ".HttpConnectionManager") || strings.HasSuffix(name, ".TcpProxy") {
		return // their statistics are of another kind
	}
	config, _ := envoyapi.Unpack(packed) // one of an unknown type has no prefix that matters
	if prefixed, ok := config.(interface{ GetStatPrefix() string }); ok {
		e.filters = append(e.filters, prefixed.GetStatPrefix())
	}
}

// clusterNames returns the clusters of the proxy, with those that only a reading shows.
func (p *proxy) clusterNames(r reading) []string {
	names, scopes := map[string]bool{}, map[string]bool{}
	add := func(name string) {
		names[name] = true
		scopes[r.stats.ScopeName(ofCluster, p.StatName(name))] = true
	}
	for _, resource := range p.Resources {
		add(resource.ClusterName())
	}
	if !p.narrowed {
		for name := range r.hosts {
			add(name)
		}
		for scope := range r.stats[ofCluster] {
			if !scopes[scope] {
				names[scope] = true
			}
		}
	}
	delete(names, "")
	return slices.Sorted(maps.Keys(names))
}

func (p *proxy) resource(cluster string) *eds.Resource {
	if p.byCluster == nil {
		p.byCluster = map[string]*eds.Resource{}
		for _, r := range p.Resources {
			p.byCluster[r.ClusterName()] = r
		}
	}
	return p.byCluster[cluster]
}

func (p *proxy) knowsSettings(cluster string) bool {
	r := p.resource(cluster)
	return r != nil && r.Cluster != nil
}

// findsHostsLate reports whether a cluster makes a host for each destination, so that the number of its hosts says nothing.
func (p *proxy) findsHostsLate(cluster string) bool {
	return p.knowsSettings(cluster) && policy.ClusterType(p.resource(cluster).Cluster.Message) == policy.TypeOriginalDst
}

// hasStaticCluster reports whether the proxy's dump shows a cluster in its bootstrap.
func (p *proxy) hasStaticCluster(name string) bool {
	r := p.resource(name)
	if r == nil || r.Surroundings() == nil {
		return false
	}
	static := envoyjson.Child(envoyjson.Child(r.Surroundings().Node, "static_resources"), "clusters")
	return slices.ContainsFunc(envoyjson.Items(static), func(c document.Node) bool { return envoyjson.TextOf(c, "name") == name })
}
