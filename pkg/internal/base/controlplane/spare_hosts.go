package controlplane

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
)

// routesOfPort80 is the name of a sidecar's route configuration for that port. A gateway's is "http.80".
const routesOfPort80 = "80"

// VirtualHost is a virtual host without its routes.
type VirtualHost struct {
	RouteConfig string
	Name        string
	Domains     []string
}

// VirtualHosts returns those of some route configurations, which may be nil.
func VirtualHosts(configs ...*routev3.RouteConfiguration) (hosts []VirtualHost) {
	for _, config := range configs {
		for _, host := range config.GetVirtualHosts() {
			hosts = append(hosts, VirtualHost{config.GetName(), host.GetName(), host.GetDomains()})
		}
	}
	return hosts
}

// SpareHosts has the names of the virtual hosts on a sidecar's port 80 that are for a service without that port.
//
// istiod repeats each VirtualService on port 80, in case its host is no service. A VirtualService for cart:8080 thus also gives
// the virtual host cart.shop.svc.cluster.local:80, whose routes lead to clusters for port 80, which do not exist. Nobody calls it.
type SpareHosts map[string]bool

// Registry looks up a service by its full name. It also knows those for which a proxy has no cluster, because they are hidden from
// it or have only an ExternalName. It is nil if the input has only what istiod sent.
type Registry func(host string) (ports []string, isService bool)

func (r Registry) hasOnlyOtherPorts(host string) bool {
	if r == nil {
		return false
	}
	ports, isService := r(host)
	return isService && !slices.Contains(ports, "80")
}

// FindSpareHosts takes all virtual hosts of a proxy. It asks for the names of the clusters only if some host may be spare.
func FindSpareHosts(hosts []VirtualHost, clusterNames func() []string, registry Registry) SpareHosts {
	if !slices.ContainsFunc(hosts, VirtualHost.mayBeSpare) {
		return nil
	}
	clusters := clusterNames()
	isIstio := slices.ContainsFunc(clusters, IsOutbound) || slices.ContainsFunc(hosts, VirtualHost.isCatchAll)
	if !isIstio {
		return nil
	}

	spare, ports := SpareHosts{}, servicePorts(hosts, clusters)
	for _, h := range hosts {
		if service := strings.TrimSuffix(h.Name, ":80"); h.mayBeSpare() && ports[service].lack80(service, registry) {
			spare[h.Name] = true
		}
	}
	return spare
}

// Has reports whether a virtual host of a route configuration is spare.
func (s SpareHosts) Has(routeConfig, host string) bool {
	return routeConfig == routesOfPort80 && s[host]
}

// RemoveFrom returns a route configuration without its spare hosts, which may be the same message. config is not changed, and may
// be nil. The indexes in the result do not lead to places in a file.
func (s SpareHosts) RemoveFrom(config *routev3.RouteConfiguration) *routev3.RouteConfiguration {
	if len(s) == 0 || config.GetName() != routesOfPort80 {
		return config
	}
	used := envoyapi.ShallowCopy(config)
	used.VirtualHosts = slices.DeleteFunc(slices.Clone(used.VirtualHosts), func(host *routev3.VirtualHost) bool { return s[host.GetName()] })
	return used
}

// mayBeSpare reports whether a virtual host is on port 80, and has only its full name as a domain. That of a service's own port
// also has short names and addresses, so it still counts if the proxy has lost its clusters.
func (h VirtualHost) mayBeSpare() bool {
	service, isFor80 := strings.CutSuffix(h.Name, ":80")
	isOtherName := func(domain string) bool { return domain != service && domain != h.Name }
	return h.RouteConfig == routesOfPort80 && isFor80 && !slices.ContainsFunc(h.Domains, isOtherName)
}

func (h VirtualHost) isCatchAll() bool { return h.Name == allowAnyHost || h.Name == blockAllHost }

// knownPorts is what a proxy's configuration shows of the ports of one service.
type knownPorts struct {
	hasClusterFor80 bool
	hasOtherCluster bool
	hasOtherRoutes  bool
}

// lack80 reports whether a service has only other ports. An outside host with only a TLS port has no routes there, and is
// called on port 80 on purpose, so that the sidecar originates TLS.
func (p knownPorts) lack80(service string, registry Registry) bool {
	if p.hasClusterFor80 {
		return false
	}
	if p.hasOtherRoutes {
		return true
	}
	return isInKubernetes(service) && (p.hasOtherCluster || registry.hasOnlyOtherPorts(service))
}

func servicePorts(hosts []VirtualHost, clusters []string) map[string]knownPorts {
	all := map[string]knownPorts{}
	for _, h := range hosts {
		if service, port, _ := strings.Cut(h.Name, ":"); port != "" && port != "80" {
			all[service] = knownPorts{hasOtherRoutes: true}
		}
	}

	for _, name := range clusters {
		parts := strings.Split(name, "|") // outbound|PORT|SUBSET|HOST
		if len(parts) != 4 || !IsOutbound(name) {
			continue
		}
		ports := all[parts[3]]
		if parts[1] == "80" {
			ports.hasClusterFor80 = true
		} else {
			ports.hasOtherCluster = true
		}
		all[parts[3]] = ports
	}
	return all
}

// isInKubernetes recognizes NAME.NAMESPACE.svc.DOMAIN. Each Kubernetes cluster can choose its domain.
func isInKubernetes(host string) bool {
	labels := strings.Split(host, ".")
	return len(labels) > 3 && labels[2] == "svc"
}
