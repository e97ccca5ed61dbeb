package route

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// findByOnlyHost is Find for a request to the first domain of the only virtual host.
func (t *Table) findByOnlyHost(r Request, listener string) (*Flow, error) {
	chains := keep(t.chains, func(c *chain) bool { return c.calledBy(listener) })
	if len(chains) == 0 {
		return nil, nil
	}
	if listener == "" {
		chains = keep(chains, func(c *chain) bool { return !deployment.IsMonitoring(c.HTTP) })
	}
	host := onlyVirtualHost(chains)
	if len(host.GetDomains()) == 0 || host.GetDomains()[0] == "" {
		return nil, ErrNoHost
	}

	r.Host = host.GetDomains()[0]
	flow, err := t.Find(r, listener)
	if flow == nil {
		return nil, err
	}

	// A filter chain may ask for a server name that the domain does not give.
	missesHost := !slices.Contains(flow.chain.Config.GetVirtualHosts(), host)
	refusesWildcard := flow.entry.refusal != "" && strings.Contains(r.Host, "*")
	if missesHost || refusesWildcard {
		return nil, ErrNoHost
	}
	return flow, nil
}

// Host returns the host of the request that the flow follows, which Find may have supplied. It is empty without a request.
func (f *Flow) Host() string {
	if f.request == nil {
		return ""
	}
	return f.request.Host
}

// onlyVirtualHost returns nil unless the chains are known to have exactly one.
func onlyVirtualHost(chains []*chain) (only *routev3.VirtualHost) {
	for _, c := range chains {
		hasUnknownTarget := c.isAPIListener() // the target that a gRPC client dials chooses its virtual host
		if c.LacksVirtualHosts() || hasUnknownTarget {
			return nil
		}
		for _, host := range c.Config.GetVirtualHosts() {
			if only != nil && host != only {
				return nil
			}
			only = host
		}
	}
	return only
}
