package istio

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// outboundListener is the listener to which iptables redirects a pod's own connections.
const outboundListener = "virtualOutbound"

// Listener returns the name of the listener that receives the caller's connections to HOST[:PORT].
func (s *Sidecar) Listener(listeners []eds.Listener, authority string, tls bool) (string, error) {
	if s.IsGateway() {
		return s.gatewayListener(listeners, authority, tls)
	}
	host, port := splitAuthority(authority, tls)
	svc := s.resolve(host)
	addresses := slices.Concat(s.translation.cluster.headlessAddresses(svc.Host), addressesOf(host, svc))
	return listenerFor(listeners, addresses, port), nil
}

// headlessAddresses returns the addresses of the ready Pods to which the name of a headless Service resolves.
func (c *cluster) headlessAddresses(host string) []string {
	name, namespace, _ := strings.Cut(strings.TrimSuffix(host, serviceSuffix), ".")
	if s, ok := c.byKey[objectKey{"Service", namespace, name}].(*service); !ok || s.Spec.ClusterIP != "None" {
		return nil
	}
	var addresses []string
	for _, slice := range all[*endpointSlice](c) {
		if slice.Metadata.Namespace != namespace || slice.Metadata.Labels[k8s.ServiceLabel] != name {
			continue
		}
		for _, e := range slice.Endpoints {
			if e.Conditions.Ready == nil || *e.Conditions.Ready {
				addresses = append(addresses, e.Addresses...)
			}
		}
	}
	return addresses
}

// addressesOf returns the addresses that a caller dials for a host, which resolves to a service unless it is an address.
func addressesOf(host string, svc meshService) []string {
	if _, err := netip.ParseAddr(host); err == nil {
		return []string{host}
	}
	return svc.Addresses
}

var wildcardAddresses = []string{"0.0.0.0", "::"}

// listenerFor returns the name of the listener that receives an intercepted connection. Like Envoy, it prefers one on
// the dialled address to one on all addresses, and falls back to the one that intercepted it.
func listenerFor(listeners []eds.Listener, addresses []string, port string) string {
	for _, address := range slices.Concat(addresses, wildcardAddresses) {
		for _, l := range listeners {
			if listensAt(l.Message, address, port) {
				return l.Message.GetName()
			}
		}
	}
	return outboundListener
}

func listensAt(l *listenerv3.Listener, address, port string) bool {
	for _, a := range envoyapi.Addresses(l) {
		if socket := a.GetSocketAddress(); socket.GetAddress() == address && strconv.Itoa(int(socket.GetPortValue())) == port {
			return true
		}
	}
	return false
}

// IsGateway reports whether the proxy is a gateway.
func (s *Sidecar) IsGateway() bool { return s.caller.gateway }

// ErrNoListener is returned for a request to a port that a gateway does not serve.
var ErrNoListener = errors.New("the gateway has no listener")

// gatewayListener returns the listener behind a port of a Gateway.
// A request without a port goes to 443 if the gateway has nothing on 80.
func (s *Sidecar) gatewayListener(listeners []eds.Listener, authority string, tls bool) (string, error) {
	_, port := splitAuthority(authority, tls)
	_, securePort := splitAuthority(authority, true)
	for _, port := range []string{port, securePort} {
		if target, ok := s.TargetPorts[port]; ok {
			port = fmt.Sprint(target)
		}
		for _, l := range listeners {
			if fmt.Sprint(l.Message.GetAddress().GetSocketAddress().GetPortValue()) == port {
				return l.Message.GetName(), nil
			}
		}
	}
	return "", fmt.Errorf("%w on port %s", ErrNoListener, port)
}

// ExplainCatchAll says why a request for HOST[:PORT] belongs to no service.
func (s *Sidecar) ExplainCatchAll(authority string, tls bool) string {
	host, port := splitAuthority(authority, tls)
	switch svc := s.resolve(host); {
	case svc.Host == "":
		return fmt.Sprintf("no Service or ServiceEntry in the input is called %s in namespace %s", host, s.caller.namespace)
	case !svc.Visible:
		return fmt.Sprintf("a Sidecar or an exportTo hides %s from the caller", svc.Host)
	case !slices.Contains(svc.Ports, port):
		return fmt.Sprintf("%s has no TCP port %s; its ports are %s", svc.Host, port, strings.Join(svc.Ports, ", "))
	default:
		return fmt.Sprintf("istiod generates no route for %s:%s, so the caller connects to the address that it resolves", svc.Host, port)
	}
}

func splitAuthority(authority string, tls bool) (host, port string) {
	host, port, err := net.SplitHostPort(strings.ToLower(authority))
	if err != nil {
		host = strings.Trim(strings.ToLower(authority), "[]")
		port = "80"
		if tls {
			port = "443"
		}
	}
	return host, port
}

// resolve returns the service that a name leads to in the caller's DNS search path, or the zero value.
func (s *Sidecar) resolve(host string) meshService {
	domain := s.caller.namespace + serviceSuffix
	if svc := lookUpService(s.Services, host, domain); svc.Host != "" {
		return svc
	}
	_, parent, _ := strings.Cut(host, ".") // the Pods of a headless Service have names below it
	if svc := lookUpService(s.Services, parent, domain); len(s.translation.cluster.headlessAddresses(svc.Host)) > 0 {
		return svc
	}
	return meshService{}
}

// ServicePorts is the controlplane.Registry of the translation.
func (s *Sidecar) ServicePorts(host string) (ports []string, isService bool) {
	i := slices.IndexFunc(s.Services, func(svc meshService) bool { return svc.Host == host })
	if i < 0 {
		return nil, false
	}
	return s.Services[i].Ports, true
}

// lookUpService searches as the resolver of a pod does whose domain is NAMESPACE.svc.CLUSTER_DOMAIN.
func lookUpService(services []meshService, host, domain string) meshService {
	_, serviceDomain, _ := strings.Cut(domain, ".")
	_, clusterDomain, _ := strings.Cut(serviceDomain, ".")
	for _, suffix := range []string{domain, serviceDomain, clusterDomain, ""} {
		name := strings.TrimRight(host+"."+suffix, ".")
		if i := slices.IndexFunc(services, func(svc meshService) bool { return svc.Host == name }); i >= 0 {
			return services[i]
		}
	}
	return meshService{}
}
