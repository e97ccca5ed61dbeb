package controlplane

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// routesOfPort80 is the name of a sidecar's route configuration for that port. A gateway's is "http.80".
const routesOfPort80 = "80"

// VirtualHost is a virtual host, reduced to its names and destinations.
type VirtualHost struct {
	RouteConfig string
	Name        string
	Domains     []string
	Clusters    func() []string // it is called only if some host may be spare
}

// VirtualHosts returns those of some route configurations, which may be nil.
func VirtualHosts(configs ...*routev3.RouteConfiguration) (hosts []VirtualHost) {
	for _, config := range configs {
		for _, host := range config.GetVirtualHosts() {
			clusters := func() []string { return clustersOf(host) }
			hosts = append(hosts, VirtualHost{config.GetName(), host.GetName(), host.GetDomains(), clusters})
		}
	}
	return hosts
}

func clustersOf(host *routev3.VirtualHost) (clusters []string) {
	for _, r := range host.GetRoutes() {
		clusters = append(clusters, envoyapi.ClustersOf(r.GetRoute())...)
	}
	return clusters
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

	spare := SpareHosts{}
	ports := servicePorts(hosts, clusters)
	isOnlyFor80 := onlyFor80(hosts)
	for _, h := range hosts {
		service := strings.TrimSuffix(h.Name, ":80")
		if !h.mayBeSpare() || !ports[service].lack80(service, registry) {
			continue
		}
		hasOwnRoute := ports[service].hasOtherCluster && slices.ContainsFunc(h.Clusters(), isOnlyFor80)
		if !hasOwnRoute {
			spare[h.Name] = true
		}
	}
	return spare
}

// onlyFor80 returns a test for a destination that is no mere repeat, as with "match: [{port: 80}]". It is a cluster for another
// port, to which no virtual host leads that is certainly in use.
func onlyFor80(hosts []VirtualHost) func(cluster string) bool {
	isRouted := map[string]bool{}
	for _, h := range hosts {
		if h.mayBeSpare() {
			continue
		}
		for _, name := range h.Clusters() {
			isRouted[name] = true
		}
	}

	return func(cluster string) bool {
		port, _, ok := parseOutbound(cluster)
		return ok && port != "80" && !isRouted[cluster]
	}
}

// parseOutbound reads the name outbound|PORT|SUBSET|SERVICE.
func parseOutbound(cluster string) (port, service string, ok bool) {
	parts := strings.Split(cluster, "|")
	if len(parts) != 4 || !IsOutbound(cluster) {
		return "", "", false
	}
	return parts[1], parts[3], true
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
		port, service, ok := parseOutbound(name)
		if !ok {
			continue
		}
		ports := all[service]
		if port == "80" {
			ports.hasClusterFor80 = true
		} else {
			ports.hasOtherCluster = true
		}
		all[service] = ports
	}
	return all
}

// isInKubernetes recognizes NAME.NAMESPACE.svc.DOMAIN. Each Kubernetes cluster can choose its domain.
func isInKubernetes(host string) bool {
	labels := strings.Split(host, ".")
	return len(labels) > 3 && labels[2] == "svc"
}
