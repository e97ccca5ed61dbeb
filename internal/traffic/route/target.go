package route

import (
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ErrNoHost is returned for a request without a host if there is no gRPC target or single virtual host to take it from.
var ErrNoHost = hint.Errorf("the host is missing; use HOST/PATH, such as example.com/api")

func (c *chain) isAPIListener() bool { return c.Listener.GetApiListener() != nil }

// target returns what a gRPC client dials to get the listener, or "" if that is unknown. A name with a slash usually comes from
// a template in the client's bootstrap.
func (c *chain) target() string {
	if !c.isAPIListener() || strings.Contains(c.Name, "/") {
		return ""
	}
	return c.Name
}

// TargetHost returns the virtual host that a gRPC client selects for an API listener, or nil if none matches its target.
// known is false if the input does not show the target or the routes.
func TargetHost(c *deployment.Chain, library diag.Library) (host *routev3.VirtualHost, known bool) {
	target := (&chain{Chain: c}).target()
	if target == "" || c.Config == nil {
		return nil, false
	}
	return findHost(c.Config, &received{host: target, library: library}, diag.GRPC), true
}

// GRPCFlows is Flows for a gRPC client. If there are API listeners, it returns only the routes that their targets select. A
// target without a virtual host or a usable route has one flow, which fails.
func (t *Table) GRPCFlows(listener string, libraries diag.Libraries) []*Flow {
	chains := keep(t.chains, func(c *chain) bool { return c.isAPIListener() && c.calledBy(listener) })
	if len(chains) == 0 {
		return t.Flows(listener)
	}
	var flows []*Flow
	for _, c := range chains {
		var followed []*routev3.VirtualHost // the libraries rarely select different ones
		for _, library := range libraries.Selected() {
			host, known := TargetHost(c.Chain, library)
			if !slices.Contains(followed, host) {
				followed = append(followed, host)
				flows = append(flows, c.targetFlows(host, known)...)
			}
		}
	}
	return flows
}

// targetFlows returns the flows of the virtual host that an API listener's target selects, or all if that is unknown.
func (c *chain) targetFlows(host *routev3.VirtualHost, known bool) (flows []*Flow) {
	switch {
	case !known:
		flows = c.flows()
	case UnusableByGRPC(host) == "":
		flows = c.hostFlows(host)
	}

	if flows = slices.DeleteFunc(flows, (*Flow).IsHTTPOnly); len(flows) == 0 {
		return []*Flow{{Name: c.Name, chain: c, request: &Request{Method: "POST", Host: c.Name, Path: "/"}}}
	}
	return flows
}

// findByTarget is Find for a request without a host.
func (t *Table) findByTarget(r Request, listener string) (*Flow, error) {
	var targets []string
	for _, c := range t.chains {
		if c.target() != "" && c.calledBy(listener) && !slices.Contains(targets, c.target()) {
			targets = append(targets, c.target())
		}
	}
	switch len(targets) {
	case 0:
		return t.findByOnlyHost(r, listener)
	case 1:
		r.Host = targets[0]
		return t.Find(r, r.Host)
	}
	return nil, severalListeners(targets)
}

func severalListeners(names []string) error {
	return fmt.Errorf("several listeners could receive the request: %s", phrase.List(names, phrase.Many))
}

// TargetHost is the function TargetHost for the chain, with the target in place of known. That is "" if it is unknown.
func (o *Outline) TargetHost(library diag.Library) (host *routev3.VirtualHost, target string) {
	if host, known := TargetHost(o.chain.Chain, library); known {
		return host, o.chain.target()
	}
	return nil, ""
}
