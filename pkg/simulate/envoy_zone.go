package simulate

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
)

// envoyZoneAware puts the state of zone-aware routing into words: what was counted, and what would be needed. The mode is
// the state that Envoy keeps for priority 0, the reason tells also whether a request gets there.
func envoyZoneAware(in *envoy.Input, e *envoy.Result) ZoneAware {
	z := &e.ZoneAware
	out := ZoneAware{Mode: string(z.Mode), Reason: z.Reason}
	switch z.Mode {
	case "":
		return ZoneAware{Mode: "off", Reason: "the policy does not route by zone"}
	case envoy.ZoneNone:
		out.Reason += zoneMissing(in, e)
		return out
	case envoy.ZoneDirect, envoy.ZoneResidual:
	default:
		return out
	}
	if why := notZoned(in, e); why != "" {
		out.Reason = "not used: " + why
		return out
	}
	switch {
	case z.LocalPanic:
		out.Reason = "zone-routed requests fail because the local cluster is in panic and fail_traffic_on_panic is set"
	case z.Forced:
		out.Reason = "force_local_zone keeps all requests in the local zone, regardless of its share of the endpoints"
	case z.Mode == envoy.ZoneDirect:
		out.Reason = "the local zone has enough endpoints, so all requests stay there"
	default:
		rest := "the rest go to zones with spare capacity"
		if last := len(z.ResidualCapacity) - 1; z.ResidualCapacity[last] == 0 {
			rest = "no zone has spare capacity, so the rest go to a random zone"
		}
		out.Reason = fmt.Sprintf("%s of the requests stay in the local zone, and %s", phrase.Share(float64(z.LocalPercent)/10000), rest)
	}
	if z.EnabledPercent < 100 {
		out.Reason += fmt.Sprintf("; routing_enabled applies this to %d%% of the requests", z.EnabledPercent)
	}
	return out
}

// zoneReason explains the share of the locality with an index in priority 0, if requests are routed by zone.
func zoneReason(in *envoy.Input, e *envoy.Result, index int) string {
	z, locality := &e.ZoneAware, e.Priorities[0].Localities[index].Locality
	hosts, callers := float64(z.Upstream[index])/10000, float64(z.LocalShare[index])/10000
	has := func(comparison string) string {
		return fmt.Sprintf("%s has %s part of the hosts (%s) than of the callers (%s)",
			phrase.Place(locality), comparison, phrase.Share(hosts), phrase.Share(callers))
	}

	switch {
	case z.Mode == envoy.ZoneDirect && z.EnabledPercent < 100:
		return fmt.Sprintf("zone-aware routing keeps %d%% of the requests in the proxy's own zone, and the rest go to all zones", z.EnabledPercent)
	case z.Mode == envoy.ZoneDirect:
		return "zone-aware routing keeps requests in the proxy's own zone"
	case in.NodeLocality != nil && locality == *in.NodeLocality:
		return "zone-aware routing prefers the proxy's own zone, but " + has("a smaller")
	case hosts > callers:
		return has("a larger") + ", so zone-aware routing sends it requests that the proxy's own zone cannot take"
	}
	return has("no larger a") + ", so zone-aware routing sees no spare capacity there"
}

// notZoned says why no request is routed by zone though the conditions are met; empty if some are.
func notZoned(in *envoy.Input, e *envoy.Result) string {
	p := &e.Priorities[0]
	if p.Panic {
		return "priority 0 is in panic"
	}
	for i := range p.Localities {
		if p.Localities[i].EffectiveWeight > 0 {
			return "locality weights take precedence"
		}
	}
	switch {
	case e.ZoneAware.EnabledPercent == 0:
		return "routing_enabled is 0%"
	case e.ZoneAware.LocalPanic && !in.Policy.ZoneAware.FailTrafficOnPanic:
		return "the local cluster is in panic"
	}
	return ""
}

// routedByZone is the percentage of the requests of priority 0 whose endpoint is chosen inside a locality.
func routedByZone(in *envoy.Input, e *envoy.Result) uint64 {
	z := &e.ZoneAware
	if z.Mode != envoy.ZoneDirect && z.Mode != envoy.ZoneResidual || z.LocalPanic || notZoned(in, e) != "" {
		return 0
	}
	return z.EnabledPercent
}

// zoneMissing adds numbers to the condition that is not met.
func zoneMissing(in *envoy.Input, e *envoy.Result) string {
	switch e.ZoneAware.Reason {
	case "cluster too small":
		return fmt.Sprintf(": the number of healthy endpoints in priority 0 is %d, but min_cluster_size is %d", e.ZoneAware.Healthy, minClusterSize(in))
	case "one upstream locality":
		return fmt.Sprintf(": priority 0 needs endpoints in at least 2 localities, but has them in %d", e.ZoneAware.Localities)
	case "one local locality":
		return fmt.Sprintf(": the local cluster needs endpoints in at least 2 localities, but has them in %d", e.ZoneAware.LocalLocalities)
	case "no local host in own locality":
		if in.NodeLocality == nil {
			return ": the node's locality is not set"
		}
		return fmt.Sprintf(": the local cluster has no endpoint in %s", phrase.Place(*in.NodeLocality))
	}
	return ""
}

func minClusterSize(in *envoy.Input) uint64 {
	switch {
	case in.Runtime.MinClusterSize != nil:
		return *in.Runtime.MinClusterSize
	case in.Policy.ZoneAware.MinClusterSize != nil:
		return *in.Policy.ZoneAware.MinClusterSize
	default:
		return envoy.DefaultMinClusterSize
	}
}
