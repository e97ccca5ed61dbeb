// Package grpclib has the differences between gRPC's libraries. The rules and the simulation describe grpc-go, and ask for a
// [Trait] wherever another library departs from it. Package librarycase has a case of each, which the real clients confirm.
package grpclib

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/grpcenv"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Versions are the releases that the traits describe, by library.
func Versions() map[diag.Library]string {
	return map[diag.Library]string{diag.GRPCGo: "1.86", diag.GRPCJava: "1.86", diag.GRPCCore: "1.86"}
}

// OfUserAgent returns the library of a running client, by the user_agent_name of its node. Any other, such as grpc-js, is taken
// for grpc-go, so that it is not blamed for what only grpc-java or C-core rejects.
func OfUserAgent(name string) diag.Libraries {
	switch {
	case strings.HasPrefix(name, "gRPC Java"):
		return diag.LibrariesOf(diag.GRPCJava)
	case strings.HasPrefix(name, "gRPC C-core"):
		return diag.LibrariesOf(diag.GRPCCore)
	}
	return diag.LibrariesOf(diag.GRPCGo)
}

// Trait is a departure from grpc-go. Its value is the set of the libraries that have it.
type Trait diag.Libraries

const (
	java Trait = 1 << diag.GRPCJava
	core Trait = 1 << diag.GRPCCore
)

// The table of differences.
const (
	// Addresses.
	ParsesAddresses          = java | core // and rejects what is no IP address and port, or is a duplicate in another spelling
	StripsBrackets           = core        // as in "[::1]"
	UnmapsIPv4               = java        // ::ffff:192.0.2.1 is 192.0.2.1
	SkipsAdditionalAddresses = java        // unless its environment enables them
	SkipsUnhealthyEndpoints  = core        // before it checks them
	ChecksProxyAddresses     = java        // in metadata, whatever its environment says, but not that they have a port

	// Localities, weights and drops.
	AllowsMissingLocality     = java
	SkipsUnweightedLocalities = java | core // before it checks that they have a locality
	KeepsLastOfLocality       = java        // that several priorities list
	SignsLocalityWeights      = java        // so that one of 2^31 or more counts as absent
	FailsOnLocalityWeightSum  = java        // that overflows, in place of rejecting it
	AllowsZeroWeight          = java        // of an endpoint
	AllowsEndpointWeightSum   = java | core // that overflows
	RequiresCompleteDrops     = core        // with a category and a percentage
	WrapsDropRates            = java | core // at 32 bits

	// Policies.
	LacksLeastRequest        = core
	WeighsLeastRequest       = java        // lb_policy: LEAST_REQUEST follows the weights of localities
	SkipsReplacedLBPolicy    = java | core // beside load_balancing_policy
	AllowsNegativePenalty    = java
	SortsLocalities          = core        // by name, which decides what pick_first tries first
	AllowsDefaultHash        = core        // in the ring_hash extension
	RejectsZeroRingSize      = java | core // in place of using a default
	RejectsBadRingSizes      = java | core // in lb_policy, where grpc-go accepts them and fails calls
	FailsBelowDefaultMinimum = core        // an exception to that: a maximum of its own that is too small
	AllowsHugeRings          = java
	MultipliesRingWeights    = core        // of locality and endpoint, so that a locality with more endpoints gets more
	WeighsOnlyUsable         = java        // the usable endpoints of a locality share all its weight in a ring
	HasOwnRing               = java | core // so that keys may go to other endpoints

	// Clusters.
	UsesMemberPolicies        = java | core // in an aggregate cluster
	SkipsAggregatePolicy      = core        // without checking it
	FindsTypesByMessage       = core        // whatever the name of the cluster_type or transport_socket is
	SkipsSocketMatches        = core
	HasSystemRoots            = java | core // whatever its environment says
	LacksOldestCAField        = java | core // validation_context_certificate_provider_instance outside a combined context
	ChecksValidationContext   = java | core // also beside deprecated fields, for which grpc-go ignores its faults
	SkipsUnenforcedThreshold  = core        // failure_percentage_threshold
	FailsWithoutSweepInterval = java        // of outlier detection
	FailsOnIPv6InDNS          = java

	// Listeners and routes.
	HasSessionFilter      = core
	RequiresRouterLast    = java // even after optional filters that it lacks
	RejectsLocalReplies   = java // routes with redirect or direct_response
	RequiresSplitWeights  = core
	SkipsHostRetries      = java // the retry_policy of a virtual host
	FailsWithoutRetries   = java // in place of rejecting num_retries: 0, if retry_on has a status that it retries
	RequiresOrderedDelays = java // in retry_back_off
	RejectsBadDomains     = core // empty ones, those with an inner wildcard, and an empty list
	IncludesRangeEnd      = java // in the range_match of a header
	ScansDomains          = java // in order: the longest match wins, and it fails on one that is empty or has a dot at either end
)

// Client is one library in its environment. The zero value is grpc-go without variables.
type Client struct {
	Library diag.Library
	Env     grpcenv.Env
}

// Has reports whether the client's library has a trait.
func (c Client) Has(t Trait) bool { return diag.Libraries(t).Has(c.Library) }
