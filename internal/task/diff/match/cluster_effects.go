package match

import (
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ClusterEffects is what the comparison of assignments finds out for that of routes and files.
type ClusterEffects struct {
	// Changed has the proxies of both sides in which an assignment or its cluster differs.
	Changed map[*side.Proxy]bool
	// Regrouped has, for the changed clusters of the new side, the subsets whose requests start or stop reaching other hosts.
	Regrouped map[ProxyCluster]map[string]bool
	// Running has the new assignments from which Envoy keeps removed hosts, with those hosts.
	Running map[ProxyCluster]*eds.Resource
}

// ProxyCluster is one cluster of one proxy.
type ProxyCluster struct {
	Proxy *side.Proxy
	Name  string
}
