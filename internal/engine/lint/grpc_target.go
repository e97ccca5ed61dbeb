package lint

import (
	"fmt"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/route"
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

	for _, chain := range k.c.Deployment.Chains() {
		if chain.Listener != l {
			continue
		}

		host, known := route.TargetHost(chain, k.c.library)
		if !known {
			return
		}
		if host != nil {
			if reason := route.UnusableByGRPC(host); reason != "" {
				p := problemf(ruleGRPCNoUsableRoute, at.Field("name"), "every call to %q fails: %s", l.GetName(), reason)
				p.FailsRequests = true
				k.report(p)
			}
			return
		}

		var domains []string
		for _, host := range chain.Config.GetVirtualHosts() {
			domains = append(domains, host.GetDomains()...)
		}
		if eds.HasPlaceholder(l.GetName()) || slices.ContainsFunc(domains, eds.HasPlaceholder) {
			return
		}

		p := problemf(ruleGRPCTargetUnmatched, at.Field("name"), "no virtual host matches the target %q (domains: %s)",
			l.GetName(), phrase.List(domains, phrase.Few))
		if domain, found := route.InvalidGRPCDomain(chain.Config, k.c.grpc()); found {
			p.Hint = fmt.Sprintf("remove the domain %q, which keeps gRPC from matching any other", domain)
		}
		p.GRPC.Message = fmt.Sprintf("could not find VirtualHost for %q", l.GetName())
		k.report(p)
	}
}
