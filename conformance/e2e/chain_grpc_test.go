//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/admin"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	_ "google.golang.org/grpc/xds"
)

const (
	// csdsEnv makes the test binary a gRPC client, because grpc-go reads its bootstrap when the process starts.
	csdsEnv    = "EDSCTL_TEST_CSDS_ADDRESS"
	grpcTarget = "shop:50051"
)

func TestMain(m *testing.M) {
	address := os.Getenv(csdsEnv)
	if address == "" {
		os.Exit(m.Run())
	}
	if err := runGRPCClient(address); err != nil {
		log.Fatal(err)
	}
}

// runGRPCClient calls the target once, and then serves CSDS for a limited time.
func runGRPCClient(address string) error {
	lis, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	server := grpc.NewServer()
	cleanup, err := admin.Register(server)
	if err != nil {
		return err
	}
	defer cleanup()
	conn, err := grpc.NewClient("xds:///"+grpcTarget, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second) // grpc-go waits 15s for a resource
	defer cancel()
	_, err = healthpb.NewHealthClient(conn).Check(ctx, &healthpb.HealthCheckRequest{})
	fmt.Println("# call succeeded:", err == nil)
	time.AfterFunc(patience, server.Stop)
	return errors.Join(server.Serve(lis), conn.Close())
}

func apiListenerNamed(name string) string {
	_, manager, _ := strings.Cut(rigListener, "typed_config:")
	return "name: " + name + "\napi_listener:\n  api_listener:" + manager
}

func grpcAssignment() string {
	return replace(rigAssignment, "{lb_endpoints", "{locality: {zone: a}, load_balancing_weight: 1, lb_endpoints")
}

func newGRPCChain(t *testing.T) *chain {
	t.Helper()
	c := newChain(t)
	c.vars["BACKEND"] = strconv.Itoa(grpcBackend(t))
	return c.set(lds, apiListenerNamed(grpcTarget)).set(eds, grpcAssignment())
}

// runGRPC starts the server and a grpc-go client, and checks the outcome of its call.
func (c *chain) runGRPC(succeeds bool) *process {
	c.t.Helper()
	c.listen()
	address := loopback(freePort(c.t))
	c.client = "csds://" + address
	cmd := exec.Command(os.Args[0])
	cmd.Env = []string{
		csdsEnv + "=" + address, "GRPC_GO_LOG_SEVERITY_LEVEL=warning",
		c.expand(`GRPC_XDS_BOOTSTRAP_CONFIG={"xds_servers": [{"server_uri": "127.0.0.1:$XDS", "channel_creds": [{"type": "insecure"}]}], ` +
			`"node": {"id": "rig"}}`),
	}
	client := start(c.t, cmd)
	client.waitFor(c.t, fmt.Sprint("call succeeded: ", succeeds))
	return client
}

// wantFailingCalls checks that why names the cause without advice about Envoy. It returns a file with the client's log.
func (c *chain) wantFailingCalls(texts ...string) string {
	c.t.Helper()
	client := c.runGRPC(false)
	r := c.wantWhy(1, append(texts, "requests fail: ")...)
	for _, word := range []string{"Envoy", "ADMIN", "proxy"} {
		if strings.Contains(r.stdout, word) {
			c.t.Errorf("the answer for gRPC mentions %q", word)
		}
	}
	return writeFile(c.t, "client.log", client.output())
}

// wantRule checks that validate finds a mistake in the server alone.
func (c *chain) wantRule(rule string) {
	c.t.Helper()
	edsctl(c.t, "validate", c.url(), "--plaintext", "--node-id=rig", "--client=grpc", "--cluster-wait=10s").want(c.t, 1, "["+rule+"]")
}

func TestChainMistakesUnderGRPC(t *testing.T) {
	const corsOverride = "typed_per_filter_config: {cors: {'@type': type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy}}"
	runChains(t, newGRPCChain, map[string]func(*chain){
		"listener name lacks the port": func(c *chain) {
			file := c.set(lds, apiListenerNamed("shop")).wantFailingCalls(`no listener named "shop:50051"`, `has "shop"`, "1 cause found")
			edsctl(c.t, "why", file).want(c.t, 1, `lacks "shop:50051"`, "1 cause found")
		},
		"socket listener": func(c *chain) {
			c.set(lds, replace(rigListener, "name: in", "name: "+grpcTarget))
			file := c.wantFailingCalls("api_listener", "1 cause found")
			edsctl(c.t, "why", file).want(c.t, 1, "api_listener", "1 cause found")
		},
		"domain lacks the port": func(c *chain) {
			file := c.set(rds, replace(rigRoutes, "'*'", "shop")).wantFailingCalls("no virtual host matches shop:50051", "1 cause found")
			edsctl(c.t, "why", file).want(c.t, 1, "no virtual host matches", "1 cause found")
			c.wantRule("grpc-target-unmatched")
		},
		"no router filter": func(c *chain) {
			c.set(lds, replace(apiListenerNamed(grpcTarget), "http_filters", "# http_filters"))
			file := c.wantFailingCalls("http filters list is empty", "1 cause found")
			edsctl(c.t, "why", file).want(c.t, 1, "http filters list is empty", "1 cause found")
			c.wantRule("grpc-listener-filters")
		},
		"filter that only Envoy has": func(c *chain) {
			cors := "http_filters: [{name: cors, " + extension("filters.http.cors.v3.Cors", "") + "}, "
			c.set(lds, replace(apiListenerNamed(grpcTarget), "http_filters: [", cors)).wantFailingCalls("no filter implementation found")
			c.wantRule("grpc-listener-filters")
		},
		"override for such a filter": func(c *chain) {
			c.set(rds, replace(rigRoutes, "route: {", corsOverride+", route: {")).wantFailingCalls("no filter implementation found")
			c.wantRule("grpc-routing-invalid")
		},
		"override in a weighted cluster": func(c *chain) {
			weighted := "weighted_clusters: {clusters: [{name: web, weight: 1, " + corsOverride + "}]}"
			c.set(rds, replace(rigRoutes, "cluster: web", weighted)).wantFailingCalls("no filter implementation found")
			c.wantRule("grpc-routing-invalid")
		},
		"zero retries": func(c *chain) {
			c.set(rds, replace(rigRoutes, "route: {", "route: {retry_policy: {num_retries: 0}, ")).wantFailingCalls("num_retries")
			c.wantRule("grpc-routing-invalid")
		},
		"ADS mode with two services": func(c *chain) {
			c.useSnapshots(true, cache.IDHash{}).set(lds, apiListenerNamed(grpcTarget), apiListenerNamed("cart:50051"))
			c.wantFailingCalls("ADS mode", "ads=false", "1 cause found")
			edsctl(c.t, "status", c.client, "--against", c.url(), "--plaintext").want(c.t, 1, "ADS mode")
		},
		"cluster is not served": func(c *chain) {
			c.set(rds, renamed(rigRoutes, "old")).wantFailingCalls(`no cluster named "old"`, "1 cause found")
		},
		"localities have no weight": func(c *chain) {
			c.set(eds, replace(grpcAssignment(), "load_balancing_weight: 1, ", "")).wantFailingCalls("load_balancing_weight")
		},
	})
}

func TestChainIsCorrectUnderGRPC(t *testing.T) {
	runChains(t, newGRPCChain, map[string]func(*chain){
		"one of three services is dialled": func(c *chain) {
			c.set(lds, apiListenerNamed(grpcTarget), apiListenerNamed("cart"), apiListenerNamed("pay")).runGRPC(true)
			c.wantWhy(0, "not checked: whether calls succeed")
			c.wantNoCause(func(step int) { c.set(eds, withEndpointWeight(grpcAssignment(), step)) })
		},
		"caches are shared with Envoys": func(c *chain) {
			c.set(lds, apiListenerNamed(grpcTarget), listenerWithRouteTo("dns")).set(rds, canaryRoutes(1))
			c.set(cds, rigCluster, renamed(rigCluster, "next"), "name: dns\ntype: STRICT_DNS")
			c.set(eds, grpcAssignment(), renamed(grpcAssignment(), "next")).useLinearCaches(lds, rds, cds, eds).runGRPC(true)
			c.wantNoCause(func(step int) { c.set(rds, canaryRoutes(step)) })
		},
	})
}
