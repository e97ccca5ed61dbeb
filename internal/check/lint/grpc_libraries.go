package lint

import (
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	ruleGRPCClusterUnusable = "grpc-cluster-unusable"
	ruleGRPCDropIncomplete  = "grpc-drop-incomplete"
	ruleGRPCLocalityLost    = "grpc-locality-lost"

	grpcStageAddress diag.Stage = "06f-address"
)

// ForLibrary returns a copy of the context in which gRPC means another library.
func (c *Context) ForLibrary(library diag.Library) *Context {
	own := *c
	own.library, own.policies[diag.GRPC] = library, nil
	return &own
}

// grpc returns the gRPC client that the checks describe.
func (c *Context) grpc() grpclib.Client { return grpclib.Client{Library: c.library, Env: c.Getenv} }

// grpcClusterFailure reports a cluster that the library accepts and cannot use.
func grpcClusterFailure(c *Context, report func(diag.Problem)) {
	if failure, found := c.grpc().FailureOf(c.cluster()); found {
		report(diag.Problem{
			Rule: ruleGRPCClusterUnusable, Path: inCluster(failure.Field), Message: failure.Reason + ", so every call fails", Hint: failure.Hint,
			FailsRequests: true,
		})
	}
}

// grpcLibraryChecks reports what a library finds in an EDS assignment and grpc-go does not.
func grpcLibraryChecks(c *Context, report func(diag.Problem)) {
	if !c.isEDSForGRPC() {
		return
	}

	if c.grpc().Has(grpclib.RequiresCompleteDrops) {
		for i, drop := range c.Resource.Assignment.GetPolicy().GetDropOverloads() {
			if drop.GetCategory() == "" || drop.GetDropPercentage() == nil {
				at := diag.Path{}.Field("policy.drop_overloads").Index(i)
				report(problemf(ruleGRPCDropIncomplete, at, "the drop_overloads entry lacks a category or a drop_percentage"))
			}
		}
	}
	lostLocalities(c, report)
	if c.grpc().Has(grpclib.ParsesAddresses) {
		unparsedAddresses(c, report)
	}
}

// isEDSForGRPC reports whether gRPC would get the assignment as an EDS resource. That of a STATIC cluster stands for one.
func (c *Context) isEDSForGRPC() bool {
	return c.ClusterType() == TypeEDS || c.ClusterType() == TypeStatic
}

// lostLocalities reports the entries with a weight and hosts that the library does not use.
func lostLocalities(c *Context, report func(diag.Problem)) {
	groups := c.Resource.Assignment.GetEndpoints()
	replaced := c.grpc().ReplacedLocalities(groups)
	for i, group := range groups {
		later, isReplaced := replaced[i]
		weight := group.GetLoadBalancingWeight().GetValue()
		switch {
		case len(group.GetLbEndpoints()) == 0:
		case isReplaced && groups[later].GetPriority() != group.GetPriority():
			p := problemf(ruleGRPCLocalityLost, groupPath(i).Field("locality"), "%s uses only the last entry of locality %q, which has priority %d",
				c.library, canonical.Place(group.GetLocality()), groups[later].GetPriority())
			p.Hint = "give the locality another sub_zone in each priority"
			report(p)
		case weight != 0 && !c.grpc().ReadsLocality(group):
			report(problemf(ruleGRPCLocalityLost, groupPath(i).Field("load_balancing_weight"), "%s skips a locality whose weight exceeds %d", c.library, math.MaxInt32))
		}
	}
}

// unusableAddressRules report an address to which grpc-go cannot connect, although it accepts the assignment.
var unusableAddressRules = []string{
	"additional-address-missing", "additional-address-not-ip", "address-not-socket", "address-oneof-unset", "endpoint-address-missing",
	"endpoint-name-not-implemented", "endpoint-not-ip", "internal-address-unset", "pipe-path-empty", "socket-address-empty", "socket-address-port-range",
}

// AdaptToLibrary removes grpc-go's effect from a problem about an address, if unparsedAddresses judges it for the library.
func (c *Context) AdaptToLibrary(p *diag.Problem) {
	isJudgedApart := c.grpc().Has(grpclib.ParsesAddresses) && c.isEDSForGRPC() && slices.Contains(unusableAddressRules, p.Rule)
	if isJudgedApart && p.GRPC.Stage != grpcStageAddress {
		p.GRPC = diag.Override{Effect: new(diag.None)}
	}
}

// unparsedAddresses reports the addresses for which the library rejects the assignment. Each has the rule and the path that
// it has for Envoy or grpc-go, so that one finding speaks for all clients.
func unparsedAddresses(c *Context, report func(diag.Problem)) {
	client := c.grpc()
	reject := func(p diag.Problem) {
		p.Envoy.Effect, p.GRPC = new(diag.None), grpcStageAddress.With(diag.Reject)
		report(p)
	}
	check := func(a *corev3.Address, at func() diag.Path) {
		if p, found := unparsedAddress(client, a); found {
			p.Path = at().Join(p.Path)
			reject(p)
		}
	}

	for i, group := range c.Resource.Assignment.GetEndpoints() {
		for j, e := range group.GetLbEndpoints() {
			if !client.ReadsLocality(group) || !client.ReadsEndpoint(e) {
				continue
			}
			if e.GetEndpoint().GetAddress() == nil {
				reject(missingAddress(e, endpointPath(i, j)))
				continue
			}

			check(e.GetEndpoint().GetAddress(), func() diag.Path { return endpointPath(i, j).Field("endpoint.address") })
			for k, additional := range client.AdditionalAddresses(e) {
				at := endpointPath(i, j).Field("endpoint.additional_addresses").Index(k)
				if additional.GetAddress() == nil {
					reject(missingAdditionalAddress(at))
				} else {
					check(additional.GetAddress(), func() diag.Path { return at.Field("address") })
				}
			}
		}
	}
}

// unparsedAddress returns the problem of an address that is no IP address with a port. Its path begins at the address.
func unparsedAddress(client grpclib.Client, a *corev3.Address) (_ diag.Problem, found bool) {
	socket, at := a.GetSocketAddress(), diag.Path{}
	_, isIP := client.IP(a)
	switch {
	case notSocket(a) != "":
		return problemf("address-not-socket", at, "%s", notSocketWords(notSocket(a))), true
	case socket == nil:
		return problemf("address-oneof-unset", at, "the address has no socket_address"), true
	case socket.GetAddress() == "":
		return problemf("socket-address-empty", at.Field("socket_address.address"), "the address is empty"), true
	case !isIP && !grpclib.IsPlaceholder(socket.GetAddress()):
		return problemf("endpoint-not-ip", at.Field("socket_address.address"), "%s", notIP(socket.GetAddress())), true
	case socket.GetPortValue() > math.MaxUint16:
		return problemf("socket-address-port-range", at.Field("socket_address.port_value"), "the port exceeds %d", math.MaxUint16), true
	}
	return diag.Problem{}, false
}
