package diff

import (
	"fmt"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// structure returns the part of what an input shows that does not concern health. Policy implies placement, so the results are ordered.
func structure(r *eds.Resource) eds.Detail { return r.Shows() & (eds.ShowsPlacement | eds.ShowsPolicy) }

// unreported is what none of Envoy's admin pages shows.
const unreported = "locality metadata, proximity, protocols, health check addresses, disable_active_health_check, " +
	"endpoint_stale_after, weighted_priority_health and the drop rate in effect"

// notCompared names what the less detailed side of a pair cannot tell.
func notCompared(p Pair) diag.Notes {
	const code = "fields-not-shown"
	skipped := func(reason, fields string) diag.Notes {
		return diag.Notes{{Code: code, Text: "not compared, because " + reason + ": " + fields, Skipped: fields}}
	}

	switch both := p.Old.Shows() & p.New.Shows(); {
	case !both.Has(eds.ShowsPlacement):
		return diag.Notes{{Code: code, Text: "only addresses and health are compared: the host list lacks weights, localities, priorities, metadata and policy"}}
	case !both.Has(eds.ShowsPolicy):
		return skipped("/clusters lacks them", "locality weights, metadata, additional addresses, health check settings and policy")
	case !both.Has(eds.ShowsDraining):
		return skipped("a config dump lacks them", "DRAINING versus UNHEALTHY, "+unreported)
	case p.Old.Reported() != p.New.Reported():
		return skipped("Envoy does not report them", unreported)
	}
	return nil
}

// sameMetadata compares the metadata of endpoints or localities. If one side is a saved copy without its credentials, it
// compares the rest.
func sameMetadata(was, now *corev3.Metadata) bool {
	if eds.SameMetadata(was, now) {
		return true
	}
	redacted := func(m *corev3.Metadata) *corev3.Metadata {
		return redact.Message(&endpointv3.LbEndpoint{Metadata: m}).GetMetadata()
	}
	return redact.Applied(was) != redact.Applied(now) && eds.SameMetadata(redacted(was), redacted(now))
}

// fillUnknowns takes what one side cannot tell from the other side, so that it neither counts as a change nor moves traffic.
func fillUnknowns(p Pair) Pair {
	switch {
	case structure(p.Old) < structure(p.New):
		p.Old = completeHosts(p.Old, p.New)
	case structure(p.New) < structure(p.Old):
		p.New = completeHosts(p.New, p.Old)
	case isRebuiltFrom(p.Old, p.New):
		p.Old = failover.AsSent(p.Old, p.New)
	case isRebuiltFrom(p.New, p.Old):
		p.New = failover.AsSent(p.New, p.Old)
	}
	return p
}

// isRebuiltFrom reports whether r is in Envoy's spelling, and the other side in that of its author.
func isRebuiltFrom(r, other *eds.Resource) bool {
	if !other.Reported() {
		return r.Reported()
	}
	return r.Reported() && asConfigured(other) && !asConfigured(r)
}

// mergedAddresses returns the addresses that a proxy lists exactly once, if the other side is its configuration. Envoy keeps
// only the first copy of an address that comes by EDS, so further copies are not missing from the proxy.
func (c *comparison) mergedAddresses(p Pair) map[string]bool {
	hosts, config := c.was, p.New
	if p.New.Reported() {
		hosts, config = c.now, p.Old
	}
	if p.Old.Reported() == p.New.Reported() || config.Source.InLoadAssignment() {
		return nil
	}
	merged := map[string]bool{}
	for _, host := range hosts {
		_, repeated := merged[host.address]
		merged[host.address] = host.match >= 0 && !repeated
	}
	return merged
}

// completeHosts returns a copy of a host list, completed from a more detailed reference.
func completeHosts(hosts, reference *eds.Resource) *eds.Resource {
	cla := proto.CloneOf(reference.Assignment)
	known := newEndpointPool(cla)
	groups := map[place]*endpointv3.LocalityLbEndpoints{}
	for _, g := range cla.GetEndpoints() {
		g.LbEndpoints = nil
		groups[placeOf(g)] = g
	}

	healthOnly := !hosts.Shows().Has(eds.ShowsPlacement)
	for _, host := range locate(hosts.Assignment) {
		match, repeated := known.take(&host)
		switch {
		case repeated:
			continue
		case match != nil:
			match.HealthStatus = host.GetHealthStatus()
			if healthOnly {
				host.place = match.place
			} else {
				match.LoadBalancingWeight = host.GetLoadBalancingWeight()
			}
			host.LbEndpoint = match.LbEndpoint
		case healthOnly && len(groups) == 1:
			host.place = placeOf(cla.GetEndpoints()[0])
		}

		g := groups[host.place]
		if g == nil {
			g = &endpointv3.LocalityLbEndpoints{Priority: host.place.priority, Locality: hosts.Assignment.GetEndpoints()[host.group].GetLocality()}
			groups[host.place] = g
			cla.Endpoints = append(cla.Endpoints, g)
		}
		g.LbEndpoints = append(g.LbEndpoints, host.LbEndpoint)
	}

	out := *hosts
	out.Assignment, out.Original = cla, cla
	return &out
}

// endpointPool holds the endpoints that no host has been matched with yet, by address.
type endpointPool map[string][]*located

func newEndpointPool(cla *endpointv3.ClusterLoadAssignment) endpointPool {
	pool := endpointPool{}
	for _, e := range locate(cla) {
		pool[e.address] = append(pool[e.address], &e)
	}
	return pool
}

// take removes and returns the endpoint that a host came from. A host of a DNS cluster matches the name that it was
// resolved from; repeated is true for further addresses of that name.
func (p endpointPool) take(host *located) (match *located, repeated bool) {
	key, e := host.address, host.GetEndpoint()
	if _, ok := p[key]; !ok {
		key = fmt.Sprintf("%s:%d", e.GetHostname(), e.GetAddress().GetSocketAddress().GetPortValue())
	}
	candidates, ok := p[key]
	if len(candidates) == 0 {
		return nil, ok && key != host.address
	}
	p[key] = candidates[1:]
	if key == host.address && e.GetHostname() != "" && candidates[0].GetEndpoint() != nil {
		candidates[0].GetEndpoint().Hostname = e.GetHostname()
	}
	return candidates[0], false
}
