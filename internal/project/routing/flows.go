package routing

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file finds the flows of a proxy, with the listeners and catch-all routes of a mesh in mind.

// Find returns the flow of a request, or nil if there is no such listener. If none is named for a sidecar, the request takes the one
// for the address of its host.
func (p *Proxy) Find(r route.Request, listener string) (flow *route.Flow, err error) {
	if listener == "" && r.Host != "" {
		if listener, err = p.sidecarListener(r); err != nil {
			return nil, err
		}
	}
	flow, err = p.Routes().Find(r, listener)
	if s := p.sidecar(); s != nil && flow != nil {
		flow.OtherRoutes = s.OtherRoutes(flow.Host())
	}
	return flow, err
}

// sidecarListener returns the name of the listener that receives a request, or "" if the proxy is not Istio's.
func (p *Proxy) sidecarListener(r route.Request) (string, error) {
	if s := p.sidecar(); s != nil {
		return s.Listener(p.Listeners(), r.Host, r.Scheme == "https")
	}
	if running := istio.RunningSidecar(p.Deployment); running != nil {
		return running.Listener(r.Host, r.Scheme == "https")
	}
	return "", nil
}

// Flows returns a flow for every route and TCP proxy of a listener, or of all. Monitoring routes and a mesh's catch-all
// routes need a named listener.
func (p *Proxy) Flows(listener string) []*route.Flow {
	if p.sidecar() == nil && coverage.OnlyGRPC(p.Validation.Clients) {
		return p.Routes().GRPCFlows(listener, p.Validation.Libraries)
	}

	flows := p.Routes().Flows(listener)
	if listener != "" {
		return flows
	}

	return slices.DeleteFunc(flows, func(flow *route.Flow) bool { return flow.IsMonitoring() || p.isCatchAll(flow) })
}

// ExplainCatchAll returns a note if the proxy is a sidecar to which a request belongs to no service.
func (p *Proxy) ExplainCatchAll(r route.Request, flow *route.Flow) diag.Notes {
	var explain func(authority string, tls bool) string
	if s := p.sidecar(); s != nil && !s.IsGateway() {
		explain = s.ExplainCatchAll
	} else if running := istio.RunningSidecar(p.Deployment); running != nil {
		explain = running.ExplainCatchAll
	}
	if explain == nil || !p.isCatchAll(flow) {
		return nil
	}
	return diag.Notes{{Code: "catch-all", Text: explain(r.Host, r.Scheme == "https")}}
}

// isCatchAll reports whether a mesh treats a flow as traffic that belongs to no service.
func (p *Proxy) isCatchAll(flow *route.Flow) bool {
	host := flow.VirtualHost(diag.Envoy)
	isSpare := p.SpareHosts().Has(flow.Chain().Config.GetName(), host.GetName())
	if isSpare || controlplane.BlocksUnknownHosts(host) {
		return true
	}

	// A patch can send a service's own route or TCP proxy to a built-in cluster.
	cluster, chain := flow.OnlyCluster(), flow.Chain()
	isForAnyHost := slices.Contains(host.GetDomains(), "*")
	if host == nil {
		isForAnyHost = !controlplane.IsBlockedService(cluster, chain.Listener, chain.Filters)
	}
	return isForAnyHost && p.HasBuiltIn(cluster)
}

// IsTranslation reports whether istiod generated the proxy's configuration.
func (p *Proxy) IsTranslation() bool { return p.sidecar() != nil }

// explainUntraced adds to the split of a request why a translation lacks its clusters or their endpoints.
func (p *Proxy) explainUntraced(split *simulate.Split) {
	s := p.sidecar()
	if s == nil || split.Route.Request == "" {
		return
	}
	for _, t := range split.Targets {
		r := p.Assignment(t.Cluster)
		if text := s.ExplainUntraced(t.Cluster, r != nil); text != "" && (r == nil || r.Kind() == eds.KindCluster) {
			split.Notes.Add(diag.Note{Code: "istio-translation", Text: text})
		}
	}
}

func (p *Proxy) sidecar() *istio.Sidecar {
	if f := p.fileOf(p.File); f != nil {
		return f.Sidecar
	}
	return nil
}

// Serves reports whether the proxy has routes for the host of a request.
func (p *Proxy) Serves(r route.Request, listener string) bool {
	flow, err := p.Find(r, listener)
	if err != nil || flow == nil || p.isCatchAll(flow) {
		return false
	}
	split := flow.Split(diag.Envoy, nil, &simulate.Options{})
	hasVirtualHost := split.Route.VirtualHost != "" && !controlplane.IsEmptyGatewayHost(flow.VirtualHost(diag.Envoy))
	return len(split.Targets) > 0 || hasVirtualHost
}
