package route

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/eds"
)

// grpcIgnores returns the field that makes grpc-go skip a route, or "".
func grpcIgnores(r *routev3.Route) string {
	switch {
	case len(r.GetMatch().GetQueryParameters()) > 0:
		return "query_parameters"
	case r.GetRoute().GetClusterHeader() != "":
		return "cluster_header"
	case r.GetRoute().GetInlineClusterSpecifierPlugin() != nil:
		return "inline_cluster_specifier_plugin"
	case r.GetRoute() != nil && r.GetRoute().GetClusterSpecifier() == nil:
		return "no cluster"
	}
	return ""
}

// forwardsGRPC reports whether a gRPC client sends the calls that match a route to a cluster.
func forwardsGRPC(r *routev3.Route) bool { return r.GetRoute() != nil && grpcIgnores(r) == "" }

// localMatch returns the match of the flow's route if that route does not forward, and otherwise nil.
func (f *Flow) localMatch() *routev3.RouteMatch {
	if f == nil || f.host == nil || f.index < 0 {
		return nil
	}

	r := f.host.GetRoutes()[f.index]
	if r.GetRoute() != nil {
		return nil
	}
	return r.GetMatch()
}

// IsHTTPOnly reports whether the flow is a local reply for a path, such as /healthz, that cannot be a gRPC /SERVICE/METHOD.
func (f *Flow) IsHTTPOnly() bool {
	path := f.localMatch().GetPath()
	return path != "" && strings.Count(path, "/") != 2
}

// MayBeHTTPOnly reports whether the flow is a local reply for a path or prefix that has no PACKAGE.SERVICE. Whether any gRPC
// call matches it depends on the names of the services.
func (f *Flow) MayBeHTTPOnly() bool {
	path := cmp.Or(f.localMatch().GetPath(), f.localMatch().GetPrefix())
	service, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return service != "" && strings.Index(service, ".") <= 0
}

func lacksLeadingSlash(r *routev3.Route) bool {
	path := cmp.Or(r.GetMatch().GetPath(), r.GetMatch().GetPrefix(), "/")
	return !strings.HasPrefix(path, "/") && !eds.HasPlaceholder(path)
}

// UnusableByGRPC says why a virtual host forwards no call of a gRPC client, or returns "" if it may forward some.
func UnusableByGRPC(host *routev3.VirtualHost) string {
	if slices.ContainsFunc(host.GetRoutes(), func(r *routev3.Route) bool { return forwardsGRPC(r) && !lacksLeadingSlash(r) }) {
		return ""
	}
	reason := fmt.Sprintf("virtual host %s has no route that gRPC can use", host.GetName())
	for _, r := range host.GetRoutes() {
		if field := grpcIgnores(r); field != "" {
			return reason + ", because it skips routes with " + field
		}
		if lacksLeadingSlash(r) {
			return reason + `, because the path of every call begins with "/"`
		}
	}
	return reason
}

// isMalformedDomain reports whether a domain is empty or has a wildcard only in its middle.
func isMalformedDomain(domain string) bool {
	hasInnerWildcard := strings.Index(domain, "*") > 0 && !strings.HasSuffix(domain, "*")
	return domain == "" || hasInnerWildcard
}

// stopsScan reports whether a client that scans domains fails when it comes to one.
func stopsScan(domain string) bool { return domain == "" || strings.Trim(domain, ".") != domain }

// InvalidGRPCDomain returns the first domain that can keep a client from finding a virtual host for any target.
func InvalidGRPCDomain(config *routev3.RouteConfiguration, client grpclib.Client) (domain string, found bool) {
	isInvalid := isMalformedDomain
	if client.Has(grpclib.ScansDomains) {
		isInvalid = stopsScan
	}
	for _, host := range config.GetVirtualHosts() {
		if i := slices.IndexFunc(host.GetDomains(), isInvalid); i >= 0 {
			return host.GetDomains()[i], true
		}
	}
	return "", false
}

// scanDomains is findHost for a client that scans domains: an exact domain wins at once, and otherwise the longest one that
// matches. Of equally long ones, that is the last with a leading wildcard.
func scanDomains(config *routev3.RouteConfiguration, name string) (best *routev3.VirtualHost) {
	name, bestLength := strings.ToLower(name), 0
	for _, host := range config.GetVirtualHosts() {
		for _, domain := range host.GetDomains() {
			prefix, suffix, hasWildcard := strings.Cut(strings.ToLower(domain), "*")
			isAtEnd := hasWildcard && (prefix == "" || suffix == "")
			matches := isAtEnd && len(name) >= len(domain) && strings.HasPrefix(name, prefix) && strings.HasSuffix(name, suffix)
			switch {
			case stopsScan(domain):
				return nil
			case !hasWildcard && prefix == name:
				return host
			case matches && (len(domain) > bestLength || len(domain) == bestLength && prefix == ""):
				best, bestLength = host, len(domain)
			}
		}
	}
	return best
}
