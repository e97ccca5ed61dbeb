package lint

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// zoneAware reports the condition for which zone-aware routing is not active although the bootstrap names a local
// cluster, or the cluster has a zone_aware_lb_config (load_balancer_impl.cc, earlyExitNonLocalityRouting).
func zoneAware(c *Context, report func(diag.Problem)) {
	if c.Cluster == nil || c.Cluster.Message == nil || c.Resource.Kind() != eds.KindAssignment || !c.EndpointsUsed() || len(c.Resource.Assignment.GetEndpoints()) == 0 {
		return
	}
	config, b := zoneConfig(c), zoneBootstrap(c)
	local := b != nil && b.LocalClusterName != ""
	if !local && (config == nil || b == nil) || local && b.LocalClusterName == c.ClusterName() {
		return
	}
	reason, hint := zoneReason(c, config, local)
	if reason == "" {
		return
	}
	at := diag.Path{}.Field("bootstrap.cluster_manager.local_cluster_name")
	switch {
	case config != nil:
		at = config.ZoneAware.Path
	case c.Bootstrap == nil:
		at = inCluster("name")
	}
	report(diag.Problem{Rule: "zone-aware-inactive", Path: at, Hint: hint,
		Message: fmt.Sprintf("zone-aware routing is inactive in cluster %q: %s", c.ClusterName(), reason)})
}

// zoneBootstrap returns the bootstrap around the cluster, also in a config dump, or nil.
func zoneBootstrap(c *Context) *eds.Bootstrap { return cmp.Or(c.Bootstrap, c.Resource.Dumped) }

// zoneConfig is the policy with a zone_aware_lb_config; nil when there is none.
func zoneConfig(c *Context) *policy.Config {
	for p := c.Policy(diag.Envoy); p != nil; p = p.Child {
		if p.ZoneAware.Path != nil {
			return p
		}
	}
	return nil
}

func zoneReason(c *Context, config *policy.Config, local bool) (reason, hint string) {
	policy, b := c.Policy(diag.Envoy), zoneBootstrap(c)
	switch name := policy.Picker().Name; name {
	case "round_robin", "least_request", "random":
	default:
		if config == nil {
			return "", "" // a policy that never routes by zone
		}
		return name + " does not route by zone", ""
	}
	switch {
	case !local:
		return "the bootstrap does not set local_cluster_name", ""
	case policy.LocalityWeights():
		return "locality-weighted load balancing is on", ""
	case b.NodeLocality == nil:
		return "node.locality is not set", "set node.locality, unless Envoy is started with --service-zone"
	case b.Assignments[b.LocalClusterName] == nil:
		return "", "" // the endpoints of the local cluster are not known
	}
	model, err := simulate.EnvoyModel(c.placed(), c.EnvoyVersion)
	if err != nil {
		return "", ""
	}
	result := model.Compute().ZoneAware
	switch {
	case result.Mode == lbenvoy.ZoneNone && result.Reason == "cluster too small":
		return tooSmallForZones(c)
	case result.Mode == lbenvoy.ZoneNone:
		return zoneWords(b, result.Reason), ""
	case (result.Mode == lbenvoy.ZoneDirect || result.Mode == lbenvoy.ZoneResidual) && result.EnabledPercent == 0:
		return "routing_enabled is 0%", ""
	}
	return "", ""
}

// zoneWords explains what the model names in short.
func zoneWords(b *eds.Bootstrap, reason string) string {
	switch reason {
	case "one upstream locality":
		return "priority 0 has fewer than 2 localities"
	case "one local locality":
		return fmt.Sprintf("the local cluster %q has fewer than 2 localities", b.LocalClusterName)
	case "no local host in own locality":
		return fmt.Sprintf("the local cluster %q has no endpoint in the node's locality", b.LocalClusterName)
	}
	return reason
}

func tooSmallForZones(c *Context) (reason, hint string) {
	const key = "upstream.zone_routing.min_cluster_size"
	policy := c.Policy(diag.Envoy)
	least := uint64(lbenvoy.DefaultMinClusterSize)
	if own := policy.Picker().ZoneAware.MinClusterSize; own != nil {
		least = *own
	}
	if override, ok := eds.RuntimeInteger(zoneBootstrap(c).Runtime()[key]); ok {
		least = override
	}

	setting := remedy.Effective(c.placed(), remedy.ZoneField(policy, "min_cluster_size"), key)
	return fmt.Sprintf("priority 0 has fewer healthy endpoints than min_cluster_size, %d", least), "to route by zone, add endpoints or lower " + setting
}
