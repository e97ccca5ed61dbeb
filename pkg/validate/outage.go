package validate

import (
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isOutage reports whether one of the selected clients accepts a problem, and certainly fails requests for it.
func (r *ruled) isOutage(o *Options, grpcApplies bool) bool {
	isForGRPC := grpcApplies && !o.MayNotBeForGRPC
	return r.FailsRequests && slices.ContainsFunc(selected(o.Clients), func(client diag.Client) bool {
		return r.outcomes[client].Effect == diag.Drop && (client != diag.GRPC || isForGRPC)
	})
}

// withMissingClusters returns the parts of a file. Where one says that a running proxy lacks a cluster to which it certainly sends
// requests, that is an outage.
func withMissingClusters(f *eds.File, o Options) []*eds.Config {
	proxies := sync.OnceValue(func() []*deployment.Deployment {
		return grouping.Distinct(grouping.Map(f.Configs, o.Deployments.OfConfig))
	})
	return grouping.Map(f.Configs, func(config *eds.Config) *eds.Config {
		fact := config.Fact
		if fact == nil || fact.Code != admindump.ClusterMissing || fact.Name == controlplane.NoRouteCluster {
			return config
		}
		if !slices.ContainsFunc(proxies(), func(d *deployment.Deployment) bool { return outage.IsCertainTarget(d, fact.Name) }) {
			return config
		}

		failing := *config
		failing.Entry = new(*config.Entry)
		failing.Entry.Problems = grouping.Map(config.Entry.Problems, func(p diag.Problem) diag.Problem {
			p.Envoy.Effect, p.FailsRequests = new(diag.Drop), true
			return p
		})
		return &failing
	})
}

// faultOf returns the fault that a finding of a rule shows in a cluster.
func faultOf(c *lint.Context, rule string) outage.Fault {
	if c.EndpointsUsed() && outage.IsEmptyOrDrained(c.Resource) {
		return outage.FaultOf(c.Resource)
	}

	isAboutSubset := c.Resource.HasSubsets() && outage.MayHaveHostInService(c.Resource.Assignment)
	if isAboutSubset && (rule == "no-usable-endpoint" || rule == "destination-without-hosts") {
		return outage.Refusing
	}

	switch rule {
	case "circuit-breaker-zero":
		return outage.Refusing
	case "port-zero", "internal-address-needs-extension", "aggregate-member-missing":
		return outage.NoRealHost
	case "eds-no-endpoints", "no-usable-endpoint", "panic-ignores-health", "destination-without-hosts":
		return outage.BadHealth
	}
	return outage.BadSetting
}

// outagesByRule remembers which rules show an outage in one cluster, because it can have a finding for each host.
type outagesByRule map[string]bool

func (known outagesByRule) has(c *lint.Context, rule string) bool {
	if _, ok := known[rule]; !ok {
		facts := outage.Of(outage.Cluster{Proxy: c.Deployment, Hosts: c.Resource, Fault: faultOf(c, rule), Clients: c.Clients})
		known[rule] = outage.Validate.Counts(facts)
	}
	return known[rule]
}
