package lint_test

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/controlplane"
)

type virtualHosts = []controlplane.VirtualHost

func leadsTo(clusters ...string) func() []string {
	return func() []string { return clusters }
}

func virtualHost(routeConfig, name string, domains []string, clusters func() []string) controlplane.VirtualHost {
	return controlplane.VirtualHost{RouteConfig: routeConfig, Name: name, Domains: domains, Clusters: clusters}
}

func TestFindSpareHosts(t *testing.T) {
	const cart, ownDomain, outside = "cart.shop.svc.cluster.local", "cart.shop.svc.corp", "pay.example.net"
	on80 := func(service string, domains ...string) controlplane.VirtualHost {
		return virtualHost("80", service+":80", append(domains, service), leadsTo())
	}
	on8080 := func(service string) controlplane.VirtualHost {
		return virtualHost("8080", service+":8080", []string{service}, leadsTo("outbound|8080|v1|"+service))
	}
	cartTo := func(clusters ...string) virtualHosts {
		return virtualHosts{virtualHost("80", cart+":80", []string{cart}, leadsTo(clusters...)), on8080(cart)}
	}
	cartClusters := []string{"outbound|8080||" + cart}
	other := "outbound|80||other.shop.svc.cluster.local"

	for _, tt := range []struct {
		name     string
		hosts    virtualHosts // the first is asked about
		clusters []string
		want     bool
	}{
		{"a Service on another port", virtualHosts{on80(cart), on8080(cart)}, []string{"outbound|8080||" + cart}, true},
		{"a domain with the port", virtualHosts{on80(cart, cart+":80")}, []string{"outbound|8080||" + cart}, true},
		{"a TCP Service in another cluster domain", virtualHosts{on80(ownDomain)}, []string{"outbound|5432||" + ownDomain}, true},
		{"routes without clusters", virtualHosts{on80(cart), on8080(cart), virtualHost("80", "allow_any", []string{"*"}, leadsTo())}, nil, true},
		{"an outside host with routes elsewhere", virtualHosts{on80(outside), on8080(outside)}, []string{other}, true},
		{"a repeat without a port", cartTo("outbound|80|v1|" + cart), cartClusters, true},
		{"a repeat with a port", cartTo("outbound|8080|v1|" + cart), cartClusters, true},
		{"a route that only port 80 has", cartTo("outbound|8080|v2|" + cart), cartClusters, false},
		{"a wrong port in such a route", cartTo("outbound|8081||" + cart), cartClusters, false},
		{"a Service that the proxy cannot see", cartTo("outbound|8080|v2|" + cart), []string{other}, true},
		{"TLS origination", virtualHosts{on80(outside)}, []string{"outbound|443||" + outside}, false},
		{"an outside host with both ports", virtualHosts{on80(outside), on8080(outside)}, []string{"outbound|80||" + outside}, false},
		{"a host that is no service", virtualHosts{on80(cart)}, []string{other}, false},
		{"a Service whose cluster is lost", virtualHosts{on80(cart, "cart"), on8080(cart)}, []string{"outbound|8080||" + cart}, false},
		{"a gateway", virtualHosts{virtualHost("http.80", cart+":80", []string{cart}, leadsTo())}, []string{"outbound|8080||" + cart}, false},
		{"another control plane", virtualHosts{on80(cart), on8080(cart)}, []string{"cart"}, false},
	} {
		spare := controlplane.FindSpareHosts(tt.hosts, func() []string { return tt.clusters }, nil)
		if got := spare.Has(tt.hosts[0].RouteConfig, tt.hosts[0].Name); got != tt.want {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestRegistryKnowsServicesWithoutClusters(t *testing.T) {
	services := map[string][]string{"cart.shop.svc.corp": {"8080"}, "site.shop.svc.corp": {"8080", "80"}, "pay.example.net": {"443"}}
	registry := func(host string) ([]string, bool) { return services[host], services[host] != nil }

	for host, want := range map[string]bool{"cart.shop.svc.corp": true, "site.shop.svc.corp": false, "pay.example.net": false, "old.shop.svc.corp": false} {
		hosts := virtualHosts{virtualHost("80", host+":80", []string{host}, leadsTo()), virtualHost("80", "allow_any", []string{"*"}, leadsTo())}
		if got := controlplane.FindSpareHosts(hosts, func() []string { return nil }, registry).Has("80", host+":80"); got != want {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
}

func TestRemoveFromKeepsTheOriginal(t *testing.T) {
	spare := controlplane.SpareHosts{"a:80": true}
	for name, want := range map[string]int{"80": 1, "http.80": 2} {
		config := &routev3.RouteConfiguration{Name: name, VirtualHosts: []*routev3.VirtualHost{{Name: "a:80"}, {Name: "b:80"}}}
		if got := spare.RemoveFrom(config).GetVirtualHosts(); len(got) != want || got[want-1].GetName() != "b:80" {
			t.Errorf("%s: got %v, want %d hosts", name, got, want)
		}
		if config.GetVirtualHosts()[0].GetName() != "a:80" {
			t.Errorf("%s: the original became %v", name, config)
		}
	}
}
