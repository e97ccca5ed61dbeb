package diagnose

import (
	"cmp"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

type statScope struct {
	kind admindump.ScopeKind
	name string // as in the configuration
}

// dropMonitoring removes the counters of probes, scrapes and edsctl's own reads, which say nothing about what clients receive.
func (p *proxy) dropMonitoring(in *period) {
	for scope, isMonitoring := range p.monitoringScopes(in.to) {
		if !isMonitoring {
			continue
		}
		for _, r := range []reading{in.from, in.to} {
			name := scope.name
			if scope.kind == ofCluster {
				delete(r.hosts, name)
				name = p.StatName(name)
			}
			delete(r.stats[scope.kind], r.stats.ScopeName(scope.kind, name))
		}
	}
}

// monitoringScopes maps a scope to true if it counts nothing but monitoring. Without the listeners, only the names that the
// control plane is known to use can tell.
func (p *proxy) monitoringScopes(r reading) map[statScope]bool {
	scopes := map[statScope]bool{}
	if plane := controlplane.Identify(func(name string) bool { return r.hosts[name] != nil || r.stats[ofManager][name] != nil }); plane != nil {
		for cluster := range plane.MonitoringClusters {
			scopes[statScope{ofCluster, cluster}] = true
		}
		for _, prefix := range plane.MonitoringStats {
			scopes[statScope{ofManager, prefix}] = true
		}
	}
	routes := map[string]*eds.RouteConfig{}
	for _, config := range p.RouteConfigs() {
		routes[config.Message.GetName()] = &config
	}
	for _, chain := range deployment.Chains(p.Listeners(), nil, func(name string) *eds.RouteConfig { return routes[name] }) {
		own := []statScope{{ofManager, chain.HTTP.GetStatPrefix()}, {ofListener, cmp.Or(chain.Listener.GetStatPrefix(), chain.Address())}}
		for cluster := range deployment.Usages([]*deployment.Chain{chain}, nil) {
			own = append(own, statScope{ofCluster, cluster})
		}
		isMonitoring := deployment.IsMonitoring(chain.HTTP)
		for _, scope := range own {
			soFar, seen := scopes[scope]
			scopes[scope] = isMonitoring && (soFar || !seen)
		}
	}
	return scopes
}
