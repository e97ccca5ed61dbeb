package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// reviewOpenConnections reports a CDS cluster that goes away together with a route to it inside an LDS listener. Envoy removes
// the cluster at once, but open connections keep the listener's old routes until they have drained. RDS updates them in place.
func (c *clusterComparer) reviewOpenConnections(r *Result, at diff.Change, removed *eds.Resource, p proxyPair) {
	judgesEnvoy := c.comparesAll() && !c.generated && includesEnvoy(clientsOfProxies(p))
	if !judgesEnvoy || p.Old == nil || p.New == nil {
		return
	}

	name := clusterOf(removed).GetName()
	isStatic := p.Old.Bootstrap != nil && len(p.Old.Bootstrap.Named(name)) > 0
	leavesLDS := !slices.ContainsFunc(p.New.Chains(), p.New.isFromLDS) // which takes a restart
	bothAreGone := p.New.Assignment(name) == nil && !p.New.uses(name)
	if isStatic || leavesLDS || !bothAreGone {
		return
	}

	for _, ch := range p.Old.Chains() {
		if p.Old.isFromLDS(ch) && routesInline(ch, name) {
			message := fmt.Sprintf("open connections of listener %s keep their route to %s, and get 503 once that cluster is gone", ch.ListenerName(), name)
			reason := newReason(reasonOpenConnections, r.Name, at, message).asAdvice("the proxies restart for this change")
			reason.Display.Advice = "add any new cluster first, then switch the routes, and remove " + name + " in a later change"
			r.addReason(reason)
			return
		}
	}
}

// isFromLDS reports whether a chain is a filter chain of a listener that is not in the proxy's bootstrap.
func (p *proxy) isFromLDS(ch *deployment.Chain) bool {
	isStatic := p.Bootstrap != nil && slices.Contains(p.Bootstrap.Message.GetStaticResources().GetListeners(), ch.Listener)
	return ch.Filters != nil && !isStatic
}

// routesInline reports whether a route that is written inside a chain's listener leads to a cluster.
func routesInline(ch *deployment.Chain, cluster string) bool {
	return ch.HTTP.GetRouteConfig() != nil && deployment.Usages([]*deployment.Chain{ch}, nil)[cluster].HTTP
}
