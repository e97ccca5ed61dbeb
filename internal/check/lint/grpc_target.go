package lint

import (
	"fmt"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	ruleGRPCTargetUnmatched = "grpc-target-unmatched"
	ruleGRPCNoUsableRoute   = "grpc-no-usable-route"
)

// grpcTarget checks that the routes of an API listener have a usable virtual host for the clients that dial it.
func (k configCheck) grpcTarget(l *listenerv3.Listener, at diag.Path) {
	if k.static || l.GetApiListener() == nil || k.c.Deployment == nil {
		return
	}
	if l.GetName() == "" {
		k.report(problemf(ruleGRPCRouting, at.Field("name"), "an API listener needs a name for gRPC"))
		return
	}

	for _, chain := range k.c.Deployment.ChainsCheckedWith(l) {
		k.targetHost(chain, at.Field("name"))
	}
}

// grpcTargetsOf is grpcTarget for the listeners that request some routes, and will not have the finding themselves.
func (k configCheck) grpcTargetsOf(config *routev3.RouteConfiguration, at diag.Path) {
	for _, chain := range k.c.Deployment.ChainsCheckedAt(config) {
		if chain.Listener.GetApiListener() != nil {
			k.targetHost(chain, at.Field("virtual_hosts"))
		}
	}
}

func (k configCheck) targetHost(chain *deployment.Chain, at diag.Path) {
	target := chain.Listener.GetName()
	host, known := route.TargetHost(chain, k.c.library)
	if !known {
		return
	}
	if host != nil {
		if reason := route.UnusableByGRPC(host); reason != "" {
			p := problemf(ruleGRPCNoUsableRoute, at, "every call to %q fails: %s", target, reason)
			p.FailsRequests = true
			k.report(k.c.withRoutePairing(p, chain))
		}
		return
	}

	var domains []string
	for _, host := range chain.Config.GetVirtualHosts() {
		domains = append(domains, host.GetDomains()...)
	}
	if eds.HasPlaceholder(target) || slices.ContainsFunc(domains, eds.HasPlaceholder) {
		return
	}

	p := problemf(ruleGRPCTargetUnmatched, at, "no virtual host matches the target %q (domains: %s)", target, phrase.List(domains, phrase.Few))
	if domain, found := route.InvalidGRPCDomain(chain.Config, k.c.grpc()); found {
		p.Hint = fmt.Sprintf("remove the domain %q, which keeps gRPC from matching any other", domain)
	}
	p.GRPC.Message = fmt.Sprintf("could not find VirtualHost for %q", target)
	k.report(k.c.withRoutePairing(p, chain))
}
