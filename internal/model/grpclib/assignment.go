package grpclib

import (
	"math"
	"net/netip"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// ReadsLocality reports whether the client looks into an entry of endpoints. It skips those without a weight.
func (c Client) ReadsLocality(group *endpointv3.LocalityLbEndpoints) bool {
	weight := group.GetLoadBalancingWeight().GetValue()
	return weight != 0 && (weight <= math.MaxInt32 || !c.Has(SignsLocalityWeights))
}

// ReplacedLocalities maps the index of each entry that the client reads but forgets to that of the entry that it uses instead.
func (c Client) ReplacedLocalities(groups []*endpointv3.LocalityLbEndpoints) map[int]int {
	if !c.Has(KeepsLastOfLocality) {
		return nil
	}

	last, replaced := map[[3]string]int{}, map[int]int{}
	for i := len(groups) - 1; i >= 0; i-- {
		if !c.ReadsLocality(groups[i]) {
			continue
		}
		l := groups[i].GetLocality()
		place := [3]string{l.GetRegion(), l.GetZone(), l.GetSubZone()}
		if later, isKnown := last[place]; isKnown {
			replaced[i] = later
		} else {
			last[place] = i
		}
	}
	return replaced
}

// IsUsable reports whether an endpoint's health lets it get new calls.
func IsUsable(e *endpointv3.LbEndpoint) bool {
	return e.GetHealthStatus() == corev3.HealthStatus_HEALTHY || e.GetHealthStatus() == corev3.HealthStatus_UNKNOWN
}

// ReadsEndpoint reports whether the client checks an endpoint of a locality that it reads.
func (c Client) ReadsEndpoint(e *endpointv3.LbEndpoint) bool {
	return !c.Has(SkipsUnhealthyEndpoints) || IsUsable(e) || e.GetHealthStatus() == corev3.HealthStatus_DRAINING
}

// AdditionalAddresses returns those of an endpoint, if the client reads them.
func (c Client) AdditionalAddresses(e *endpointv3.LbEndpoint) []*endpointv3.Endpoint_AdditionalAddress {
	const variable = "GRPC_EXPERIMENTAL_XDS_DUALSTACK_ENDPOINTS"
	more := e.GetEndpoint().GetAdditionalAddresses()
	if len(more) == 0 || c.Env.Disables(variable) || c.Has(SkipsAdditionalAddresses) && !c.Env.Enables(variable) {
		return nil
	}
	return more
}

// Host returns the host of an address as the client reads it. It is empty for anything but a socket address.
func (c Client) Host(a *corev3.Address) string {
	host := a.GetSocketAddress().GetAddress()
	isBracketed := strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]") && strings.Contains(host, ":")
	if isBracketed && c.Has(StripsBrackets) {
		return host[1 : len(host)-1]
	}
	return host
}

// IP returns the IP address of an address, in the form in which a client that parses addresses compares them.
func (c Client) IP(a *corev3.Address) (_ netip.Addr, isIP bool) {
	ip, err := netip.ParseAddr(c.Host(a))
	if c.Has(UnmapsIPv4) {
		ip = ip.Unmap()
	}
	return ip, err == nil
}

// IsPlaceholder reports whether a host has a variable of a template, so that the client will get another text.
func IsPlaceholder(host string) bool { return len(placeholder.FindInTemplate([]byte(host))) > 0 }

// CanDial reports whether a connection to an address can succeed. Names under .invalid never resolve (RFC 6761).
func (c Client) CanDial(a *corev3.Address) bool {
	host, port := c.Host(a), a.GetSocketAddress().GetPortValue()
	mayBeHost := canonical.IsHost(host) || IsPlaceholder(host)
	return mayBeHost && port > 0 && port <= math.MaxUint16 && !strings.HasSuffix(host, ".invalid")
}

// CanServe reports whether an assignment has an endpoint to which the client would send calls.
func (c Client) CanServe(cla *endpointv3.ClusterLoadAssignment) bool {
	canDial := func(more *endpointv3.Endpoint_AdditionalAddress) bool { return c.CanDial(more.GetAddress()) }
	serves := func(e *endpointv3.LbEndpoint) bool {
		return IsUsable(e) && (c.CanDial(e.GetEndpoint().GetAddress()) || slices.ContainsFunc(c.AdditionalAddresses(e), canDial))
	}

	replaced := c.ReplacedLocalities(cla.GetEndpoints())
	for i, group := range cla.GetEndpoints() {
		if _, isReplaced := replaced[i]; !isReplaced && c.ReadsLocality(group) && slices.ContainsFunc(group.GetLbEndpoints(), serves) {
			return true
		}
	}
	return false
}
