package istio

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Running is a sidecar that is known by its configuration, as from a config dump. Its services are inferred from the names
// that istiod gave to virtual hosts, route configurations and clusters.
type Running struct {
	listeners  []eds.Listener
	intercepts bool   // the input has outboundListener
	domain     string // of the pod; empty if the input lacks the node
	services   []meshService
	spare      controlplane.SpareHosts
	// anonymous has the listeners, by port, that are on the address of a service but do not say of which.
	anonymous map[string][]string
}

// RunningSidecar returns nil if a proxy is not one of Istio's sidecars.
func RunningSidecar(d *deployment.Deployment) *Running {
	r := &Running{listeners: d.Listeners(), spare: d.SpareHosts(), anonymous: map[string][]string{}}
	r.intercepts = slices.ContainsFunc(r.listeners, func(l eds.Listener) bool { return l.Message.GetName() == outboundListener })
	if d.Bootstrap != nil {
		// The form is sidecar~IP~POD.NAMESPACE~DOMAIN.
		if parts := strings.Split(d.Bootstrap.NodeID, "~"); len(parts) == 4 && parts[0] == "sidecar" {
			r.domain = parts[3]
		}
	}
	if !r.intercepts && r.domain == "" {
		return nil
	}

	r.findServices(d)
	return r
}

// findServices derives the hosts, ports and addresses of the services from the sidecar's listeners and virtual hosts.
func (r *Running) findServices(d *deployment.Deployment) {
	byHost := map[string]*meshService{}
	add := func(authority string, addresses ...string) {
		host, port, err := net.SplitHostPort(authority)
		if err != nil {
			return
		}
		if byHost[host] == nil {
			byHost[host] = &meshService{Host: host}
		}
		byHost[host].Ports = append(byHost[host].Ports, port)
		byHost[host].Addresses = append(byHost[host].Addresses, addresses...)
	}

	for _, c := range d.Chains() {
		for _, host := range c.UsedHosts() {
			add(host.GetName(), slices.DeleteFunc(slices.Clone(host.GetDomains()), isName)...)
		}
		socket := c.Listener.GetAddress().GetSocketAddress()
		switch authority := serviceOf(c); {
		case socket == nil:
		case slices.Contains(wildcardAddresses, socket.GetAddress()):
			add(authority)
		case authority != "":
			add(authority, socket.GetAddress())
		case isRerouted(c):
			port := strconv.Itoa(int(socket.GetPortValue()))
			r.anonymous[port] = append(r.anonymous[port], c.ListenerName())
		}
	}

	for _, svc := range byHost {
		r.services = append(r.services, *svc)
	}
}

func isName(domain string) bool {
	_, err := netip.ParseAddr(domain)
	return err != nil
}

// serviceOf returns the HOST:PORT of the one service that a filter chain is for, or "".
func serviceOf(c *deployment.Chain) string {
	if name := cmp.Or(c.Config.GetName(), c.HTTP.GetRds().GetRouteConfigName()); strings.Contains(name, ":") {
		return name
	}
	parts := strings.Split(c.TCP.GetCluster(), "|") // outbound|PORT|SUBSET|HOST
	if len(parts) != 4 || parts[0] != "outbound" || isRerouted(c) {
		return ""
	}
	return net.JoinHostPort(parts[3], parts[1])
}

// isRerouted reports whether a TCP proxy comes from a route, so that its cluster may be that of another service.
func isRerouted(c *deployment.Chain) bool {
	return c.TCP != nil && c.Filters.GetMetadata().GetFilterMetadata()["istio"].GetFields()["config"] != nil
}

// Listener is Sidecar.Listener for a running sidecar. It returns "" if the input lacks the pod's namespace or the listener,
// and an error if the choice depends on an address that the configuration does not reveal.
func (r *Running) Listener(authority string, tls bool) (string, error) {
	host, port := splitAuthority(authority, tls)
	domain := r.domain
	if domain == "" {
		if isName(host) && !strings.Contains(host, ".") {
			return "", nil
		}
		domain = serviceSuffix
	}
	svc := lookUpService(r.services, host, domain)
	addresses := addressesOf(host, svc)
	name := listenerFor(r.listeners, addresses, port)
	if others := r.anonymous[port]; len(others) > 0 && len(addresses) == 0 && !slices.Contains(svc.Ports, port) {
		const format = "several listeners could receive the request, because the address of %s is unknown: %s"
		names := append(slices.Compact(slices.Clone(others)), name)
		return "", fmt.Errorf(format, host, phrase.List(names, phrase.Many))
	}
	if name == outboundListener && !r.intercepts {
		return "", nil
	}
	return name, nil
}

// ExplainCatchAll says why a request for HOST[:PORT] belongs to no service.
func (r *Running) ExplainCatchAll(authority string, tls bool) string {
	host, port := splitAuthority(authority, tls)
	if r.spare[net.JoinHostPort(host, port)] {
		return fmt.Sprintf("%s has no port %s, although istiod repeats its routes there", host, port)
	}
	if svc := lookUpService(r.services, host, r.domain); svc.Host != "" && !slices.Contains(svc.Ports, port) {
		ports := slices.Compact(slices.Sorted(slices.Values(svc.Ports)))
		return fmt.Sprintf("the sidecar has no route for port %s of %s, only for %s", port, svc.Host, strings.Join(ports, ", "))
	}
	return fmt.Sprintf("the sidecar has no route for %s, so the request belongs to no service", net.JoinHostPort(host, port))
}
