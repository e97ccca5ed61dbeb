package subscription

import (
	"fmt"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Entry is one subscription. The zero value subscribes to nothing.
type Entry struct {
	Name    string // empty for all resources of the type
	Source  *corev3.ConfigSource
	Cluster *clusterv3.Cluster // that uses the assignment, if known
	// Assumed is set if edsctl asks without knowing that the client does, so that the server owes no answer.
	Assumed bool
}

// Assume returns a subscription to the server that edsctl asks.
func Assume(name string) Entry { return Entry{Name: name, Assumed: true} }

// OfCluster returns the subscription to a cluster's assignment, and whether the cluster uses EDS.
func OfCluster(c *clusterv3.Cluster) (Entry, bool) {
	if c == nil || policy.ClusterType(c) != policy.TypeEDS {
		return Entry{}, false
	}
	config := c.GetEdsClusterConfig()
	return Entry{Name: envoyapi.EDSName(c), Source: config.GetEdsConfig(), Cluster: c}, true
}

// HasInlineHosts reports whether a cluster, which may be nil, takes its hosts from its load_assignment.
func HasInlineHosts(c *clusterv3.Cluster) bool {
	return c.GetLoadAssignment() != nil && policy.ClusterType(c) != policy.TypeEDS
}

// Shadowed describes a served cluster that Envoy ignores for a static one, and reports whether their endpoints differ.
func Shadowed(static, served *clusterv3.Cluster) (_ diag.Problem, differs bool) {
	return diag.Problem{
		Rule:    "cluster-shadowed",
		Message: fmt.Sprintf("Envoy ignores cluster %q from CDS, because the bootstrap has a static cluster of that name with other endpoints", served.GetName()),
		Hint:    "remove it from the bootstrap and restart Envoy, or rename one of the two",
	}, !sameEndpoints(static, served)
}

// sameEndpoints reports whether two clusters subscribe to the same assignment, or list the same endpoints.
func sameEndpoints(a, b *clusterv3.Cluster) bool {
	first, firstUsesEDS := OfCluster(a)
	second, secondUsesEDS := OfCluster(b)
	if firstUsesEDS || secondUsesEDS {
		return first.Name == second.Name && first.File() == second.File()
	}
	return slices.Equal(hostsOf(a), hostsOf(b))
}

// OfListener returns the subscriptions to a listener's route configurations.
func OfListener(l *listenerv3.Listener) (entries []Entry) {
	noRoutes := func(string) *eds.RouteConfig { return nil }
	for _, c := range deployment.Chains([]eds.Listener{{Message: l}}, nil, noRoutes) {
		if rds := c.HTTP.GetRds(); rds != nil {
			entries = append(entries, Entry{Name: rds.GetRouteConfigName(), Source: rds.GetConfigSource()})
		}
	}
	return entries
}

// API returns the settings of a subscription that does not use ADS, or nil.
func (e Entry) API() *corev3.ApiConfigSource { return e.Source.GetApiConfigSource() }

// File returns the file that the resources come from, or "".
func (e Entry) File() string {
	return envoyapi.SourceFile(e.Source)
}

// IsRemote reports whether the resources come from a server, under a name that edsctl can request.
func (e Entry) IsRemote() bool {
	hasServer := e.Assumed || e.Source.GetAds() != nil || e.Source.GetSelf() != nil || e.API() != nil
	return hasServer && !IsXDSTP(e.Name)
}

// IsXDSTP reports whether a name belongs to xDS federation, which edsctl does not support.
func IsXDSTP(name string) bool { return strings.HasPrefix(name, "xdstp:") }
