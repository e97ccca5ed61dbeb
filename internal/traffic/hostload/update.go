package hostload

import (
	"cmp"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Update is what a running Envoy makes of a new version of an assignment, if the cluster itself does not change.
type Update struct {
	// Kept has the addresses of the removed hosts that get requests for as long as they pass their health checks.
	Kept []string
	// Doubled has the addresses of the listed hosts of which Envoy keeps a copy. Running does not include the copies.
	Doubled []string
	// Unchecked has the addresses of the new hosts that await their first health check. A host that only moves to another
	// locality keeps the result of its checks.
	Unchecked map[string]bool
	// Running is the new version with the kept hosts. They come last, so that the other endpoints keep their positions.
	Running *eds.Resource

	slowStarting map[string]bool
}

// NewUpdate compares two versions of an assignment. envoyVersion is as in simulate.Options.
func NewUpdate(before, after *eds.Resource, envoyVersion int) *Update {
	u := &Update{Running: after, Unchecked: map[string]bool{}, slowStarting: map[string]bool{}}
	if !WarmsUp(after, envoyVersion) {
		return u
	}
	startsSlowly := hasSlowStart(after.Cluster.Message, envoyVersion)
	existed := addressesIn(before)
	for _, group := range after.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			address := addressOf(e)
			if existed[address] || outage.IsDown(e.GetHealthStatus().String()) {
				continue
			}
			if isChecked(after.Cluster.Message, e) {
				u.Unchecked[address] = true
			}
			if startsSlowly {
				u.slowStarting[address] = true
			}
		}
	}

	u.keep(Leftovers(after.Cluster.Message, before, after, envoyVersion))
	return u
}

// keep records the hosts that Envoy keeps in service, and adds the removed ones in their former localities.
func (u *Update) keep(leftovers []Leftover) {
	var groups []*endpointv3.LocalityLbEndpoints
	for _, host := range leftovers {
		if host.Cause != Removed {
			u.Doubled = append(u.Doubled, host.Address)
			continue
		}

		u.Kept = append(u.Kept, host.Address)
		group := host.was.group
		groups = append(groups, &endpointv3.LocalityLbEndpoints{
			Priority: group.GetPriority(), Locality: group.GetLocality(), LbEndpoints: []*endpointv3.LbEndpoint{host.was.LbEndpoint},
		})
	}

	if len(groups) > 0 {
		u.Running = new(*u.Running)
		u.Running.Assignment = proto.CloneOf(u.Running.Assignment)
		u.Running.Assignment.Endpoints = append(u.Running.Assignment.Endpoints, groups...)
	}
}

// WarmsUp reports whether the cluster of an assignment is known to hold back new hosts, by health checks or slow start.
// A cluster with its own load_assignment does not: it is replaced as a whole, once its hosts have been checked.
func WarmsUp(r *eds.Resource, envoyVersion int) bool {
	if r.Cluster == nil || policy.ClusterType(r.Cluster.Message) != policy.TypeEDS {
		return false
	}
	return len(r.Cluster.Message.GetHealthChecks()) > 0 || hasSlowStart(r.Cluster.Message, envoyVersion)
}

// KeepsRemoved reports whether an endpoint stays in an EDS cluster after its removal, until it fails its health checks.
func KeepsRemoved(cluster *clusterv3.Cluster, e *endpointv3.LbEndpoint) bool {
	hasFailed := e.GetHealthStatus() == corev3.HealthStatus_UNHEALTHY || e.GetHealthStatus() == corev3.HealthStatus_TIMEOUT
	return isChecked(cluster, e) && !cluster.GetIgnoreHealthOnHostRemoval() && !hasFailed
}

func isChecked(cluster *clusterv3.Cluster, e *endpointv3.LbEndpoint) bool {
	return len(cluster.GetHealthChecks()) > 0 && !e.GetEndpoint().GetHealthCheckConfig().GetDisableActiveHealthCheck()
}

func hasSlowStart(cluster *clusterv3.Cluster, envoyVersion int) bool {
	config := policy.ForEnvoy(cluster, cmp.Or(envoyVersion, envoyapi.NewestEnvoy))
	return config.Picker().SlowStart != nil
}

func addressOf(e *endpointv3.LbEndpoint) string {
	return simulate.EnvoyAddress(e.GetEndpoint().GetAddress())
}

func addressesIn(r *eds.Resource) map[string]bool {
	addresses := map[string]bool{}
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			addresses[addressOf(e)] = true
		}
	}
	return addresses
}

// WithoutValidation returns options for an assignment that no file holds, and whose original the client has accepted.
func WithoutValidation(o *simulate.Options) *simulate.Options {
	o = new(*o)
	o.AssumeAccepted = true
	return o
}
