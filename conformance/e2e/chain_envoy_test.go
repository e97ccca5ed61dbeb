//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	clusterservice "github.com/envoyproxy/go-control-plane/envoy/service/cluster/v3"
	endpointservice "github.com/envoyproxy/go-control-plane/envoy/service/endpoint/v3"
	listenerservice "github.com/envoyproxy/go-control-plane/envoy/service/listener/v3"
	routeservice "github.com/envoyproxy/go-control-plane/envoy/service/route/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
)

var chainMistakes = map[string]func(*chain){
	"route keeps the old name of a cluster": func(c *chain) {
		c.runEnvoy().setClusters("next").awaitCount("cluster_manager.cluster_removed")
		c.wantWhy(1, `a route leads to cluster "web"`, "1 cause found")
	},
	"route configuration has another name": func(c *chain) {
		c.set(rds, replace(rigRoutes, "name: main", "name: local")).runEnvoy()
		c.wantWhy(1, `no route configuration named "main"`, "1 cause found")
	},
	"filter follows the router": func(c *chain) {
		late := "Router}}, {name: late, " + extension("filters.http.router.v3.Router", "suppress_envoy_headers: true") + "}"
		c.runEnvoy().set(lds, replace(rigListener, "Router}}", late)).await("/config_dump", "error_state")
		c.wantWhy(1, `rejected listener "in"`, "must be the last filter", "1 cause found")
	},
	"domain is in two virtual hosts": func(c *chain) {
		c.runEnvoy().set(rds, replace(rigRoutes, "[{name: all", "[{name: first, domains: ['*']}, {name: all"))
		c.awaitCount("rds.main.update_rejected")
		c.wantWhy(1, `rejected route configuration "main": domain "*" is already listed`, "1 cause found")
	},
	"secret has another name": func(c *chain) {
		certificate, key := c.keyPair()
		c.set(sds, secretNamed("other", certificate, key)).set(lds, listenerWithSDS()).runEnvoy()
		c.wantWhy(1, `never received secret "site"`)
	},
	"new certificate has the old key": func(c *chain) {
		certificate, key := c.keyPair()
		c.set(sds, secretNamed("site", certificate, key)).set(lds, listenerWithSDS()).runEnvoy()
		certificate, _ = c.keyPair()
		c.set(sds, secretNamed("site", certificate, key)).awaitCount("sds.site.update_rejected")
		c.wantWhy(1, `rejected an update of secret "site"`, "pass the proxy's log") // only the log has the reason
	},
	"no cache for routes": func(c *chain) {
		c.useLinearCaches(lds, cds, eds).runEnvoy()
		c.wantWhy(1, `route configuration "main"`, "does not serve RDS")
	},
	"cache key is not the cluster_name": func(c *chain) {
		c.set(eds, renamed(rigAssignment, "shop/web")).useLinearCaches(lds, rds, cds, eds)
		c.must(c.linear[eds].SetResources(map[string]types.Resource{"web": c.snapshot.GetResources(eds)["shop/web"]}))
		c.runEnvoy().wantWhy(1, `no assignment named "web" to this node, but has "shop/web"`, "1 cause found")
	},
	"node gets the empty default snapshot": func(c *chain) {
		c.useSnapshots(false, hashFunc(func(n *corev3.Node) string { return n.GetMetadata().GetFields()["role"].GetStringValue() }))
		empty, err := cache.NewSnapshot("1", map[string][]types.Resource{lds: nil, cds: nil})
		c.must(err)
		c.must(c.rig.cache.SetSnapshot(c.t.Context(), "", empty))
		c.runEnvoy().wantWhy(1, `no listeners or clusters for node "rig"`, "1 cause found")
	},
	"snapshot has only clusters and endpoints": func(c *chain) {
		c.runEnvoy().set(lds).awaitCount("listener_manager.listener_removed")
		c.wantWhy(1, "LDS has left the proxy without any listener", "1 cause found")
	},
	"listener changes under its old version": func(c *chain) {
		c.setClusters("web", "next").set(lds, listenerWithRouteTo("web")).runEnvoy()
		c.version--
		c.set(lds, listenerWithRouteTo("next"))
		c.wantWhy(1, `in listener "in", the proxy has cluster web`, "has cluster next", "reused its version", "1 cause found")
		c.status().want(c.t, 1, "differs in listener in")
	},
	"eds_config names an unknown cluster": func(c *chain) {
		c.set(cds, replace(rigCluster, "ads: {}", replace(ownStream, "xds-grpc", "xds_cluster"))).runEnvoy()
		c.wantWhy(1, "the proxy rejected its clusters", `"xds_cluster"`)
	},
	"only ADS is registered": func(c *chain) {
		c.set(cds, replace(rigCluster, "ads: {}", ownStream)).runEnvoy()
		c.wantWhy(1, "does not implement the EDS service", "ads: {}")
	},
	"proxy has no client certificate": func(c *chain) {
		c.requireClientCertificate(false).runEnvoy()
		c.wantWhy(1, "TLS handshake")
	},
	"cluster is deleted before its route moves": func(c *chain) {
		c.useLinearCaches(lds, rds, cds, eds).runEnvoy().sendTraffic()
		c.repeat(func(step int) {
			const period = 30
			switch name := fmt.Sprint("v", step/period); step % period {
			case 1:
				c.setClusters(name)
			case 16:
				c.set(rds, renamed(rigRoutes, name))
			}
		})
		c.flags = append(c.flags, "--observe", "6s") // it shows only over time
		c.wantWhy(1, "[cluster-missing]")
	},
}

var correctChains = map[string]func(*chain){
	"endpoints, weights and the listener change": func(c *chain) {
		c.setClusters("web", "next").runEnvoy().sendTraffic()
		c.wantNoCause(func(step int) {
			c.set(eds, withEndpointWeight(rigAssignment, step), renamed(rigAssignment, "next")).set(rds, canaryRoutes(step))
			c.set(lds, replace(rigListener, "stat_prefix: in", fmt.Sprint("stat_prefix: in\n      server_name: v", step/10)))
		})
	},
	"delta, and make before break": func(c *chain) {
		c.delta()
		c.setClusters("v0").set(rds, renamed(rigRoutes, "v0")).useLinearCaches(lds, rds, cds, eds).runEnvoy().sendTraffic()
		c.wantNoCause(func(step int) {
			const period = 15
			switch next := fmt.Sprint("v", step/period+1); step % period {
			case 1:
				c.setClusters(fmt.Sprint("v", step/period), next)
			case 6:
				c.set(rds, renamed(rigRoutes, next))
			case 11:
				c.setClusters(next)
			}
		})
	},
	"mutual TLS and rotating secrets": func(c *chain) {
		rotate := func(int) {
			certificate, key := c.keyPair()
			c.set(sds, secretNamed("site", certificate, key))
		}
		rotate(0)
		c.useSnapshots(false, hashFunc((*corev3.Node).GetCluster)).configure("", "id: rig", "id: pod-1")
		c.requireClientCertificate(true).set(lds, listenerWithSDS()).runEnvoy().wantNoCause(rotate)
	},
	"one stream for each type": func(c *chain) {
		c.register = func(s *grpc.Server, services server.Server) {
			listenerservice.RegisterListenerDiscoveryServiceServer(s, services)
			routeservice.RegisterRouteDiscoveryServiceServer(s, services)
			clusterservice.RegisterClusterDiscoveryServiceServer(s, services)
			endpointservice.RegisterEndpointDiscoveryServiceServer(s, services)
		}
		c.configure("", "ads: {}", ownStream, "ads_config:", "# ads_config:")
		c.set(lds, replace(rigListener, "ads: {}", ownStream)).set(cds, replace(rigCluster, "ads: {}", ownStream)).runEnvoy().sendTraffic()
		c.wantNoCause(func(step int) { c.set(eds, withEndpointWeight(rigAssignment, step)) })
	},
}

func runChains(t *testing.T, create func(*testing.T) *chain, cases map[string]func(*chain)) {
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(create(t))
		})
	}
}

func TestChainMistakesUnderEnvoy(t *testing.T) { runChains(t, newChain, chainMistakes) }

func TestChainIsCorrectUnderEnvoy(t *testing.T) { runChains(t, newChain, correctChains) }
