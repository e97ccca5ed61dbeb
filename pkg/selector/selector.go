// Package selector picks endpoints of an assignment by a short expression: all, cluster=c, priority=0, region=r, zone=z,
// sub_zone=s, locality=r/z, address=10.0.0.0/24, hostname=h, health=DEGRADED, metadata.envoy.lb.version=v1, combined with
// "," (and). An address or a locality needs no key, any other key is an envoy.lb label, and KEY!=VALUE picks the other
// endpoints. Several terms of one kind, such as zone=a,zone=b, are a list, which matches any of its members.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package selector

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/internal/engine/hostselect"
)

// Selector is a parsed expression. The zero Selector matches every endpoint. Its method Select lists the endpoints of an
// assignment that match, and Match and MatchAddress test a single one.
type Selector = hostselect.Selector

// Ref is the place of an endpoint: endpoints[Group].lb_endpoints[Index].
type Ref = hostselect.Ref

// NoMatchError tells that a selector matches no endpoint of an assignment.
type NoMatchError = hostselect.NoMatchError

// Parse reads an expression. Errors say which part is wrong and what is allowed.
func Parse(text string) (Selector, error) { return hostselect.Parse(text) }

// ParseHealth reads the name of a health status in any case.
func ParseHealth(value string) (corev3.HealthStatus, error) { return hostselect.ParseHealth(value) }

// Func returns a selector that matches the endpoints for which match returns true. The name appears in messages.
func Func(name string, match func(*endpointv3.LocalityLbEndpoints, *endpointv3.LbEndpoint) bool) Selector {
	return hostselect.Func(name, match)
}

// InCluster returns a view of an assignment in which cluster=NAME matches the given name instead of cluster_name. The
// groups of several views can form one assignment. Endpoints are shared with the original.
func InCluster(cla *endpointv3.ClusterLoadAssignment, name string) *endpointv3.ClusterLoadAssignment {
	return hostselect.InCluster(cla, name)
}

// Complete returns the ways to finish the last term of a selector with what the assignments contain, in sorted order.
// Each begins with prefix, and one that ends in "=" still needs its value.
func Complete(prefix string, assignments ...*endpointv3.ClusterLoadAssignment) []string {
	return hostselect.Complete(prefix, assignments...)
}
