//go:build e2e

package e2e

import (
	"crypto/tls"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

const (
	sds       = resource.SecretType
	ownStream = "api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds-grpc}}]}"
)

// chain is a control plane that serves all the resources of its rig.
type chain struct {
	*plane
	linear map[string]*cache.LinearCache // by type
	client string                        // the source that why reads
	flags  []string                      // to reach the server
}

func newChain(t *testing.T) *chain {
	t.Helper()
	p := newPlane(t)
	p.source = p.rig.cache
	p.callbacks.StreamRequestFunc = brake(func(req *discoveryv3.DiscoveryRequest) bool { return req.GetErrorDetail() != nil })
	return &chain{plane: p, linear: map[string]*cache.LinearCache{}, client: p.admin(), flags: []string{"--plaintext"}}
}

// set replaces the resources of one type in whichever cache is in use.
func (c *chain) set(typeURL string, resources ...string) *chain {
	c.serve(typeURL, resources...)
	if linear := c.linear[typeURL]; linear != nil {
		c.must(linear.SetResources(c.snapshot.GetResources(typeURL)))
	}
	return c
}

// store saves the snapshot after a test has changed it directly.
func (c *chain) store() {
	c.must(c.rig.cache.SetSnapshot(c.t.Context(), "rig", &cache.Snapshot{Resources: c.snapshot.Resources}))
}

func (c *chain) useSnapshots(ads bool, hash cache.NodeHash) *chain {
	c.rig.cache = cache.NewSnapshotCache(ads, hash, nil)
	c.source = c.rig.cache
	c.store()
	return c
}

func (c *chain) useLinearCaches(typeURLs ...string) *chain {
	caches := map[string]cache.Cache{}
	for _, url := range typeURLs {
		c.linear[url] = cache.NewLinearCache(url, cache.WithInitialResources(c.snapshot.GetResources(url)))
		caches[url] = c.linear[url]
	}
	c.source = &cache.MuxCache{Classify: (*cache.Request).GetTypeUrl, ClassifyDelta: (*cache.DeltaRequest).GetTypeUrl, Caches: caches}
	return c
}

type hashFunc func(*corev3.Node) string

func (f hashFunc) ID(node *corev3.Node) string { return f(node) }

// keyPair returns a new certificate and its key as PEM.
func (c *chain) keyPair() (certificate, key string) {
	c.withCertificate(time.Now().Add(time.Hour))
	read := func(name string) string {
		data, err := os.ReadFile(c.expand(name))
		c.must(err)
		return string(data)
	}
	return read("$DIR/cert.pem"), read("$DIR/key.pem")
}

func inlineKeyPair(certificate, key string) string {
	return fmt.Sprintf("{certificate_chain: {inline_string: %q}, private_key: {inline_string: %q}}", certificate, key)
}

func secretNamed(name, certificate, key string) string {
	return "name: " + name + "\ntls_certificate: " + inlineKeyPair(certificate, key)
}

func listenerWithSDS() string {
	const config = "common_tls_context: {tls_certificate_sds_secret_configs: [{name: site, sds_config: {ads: {}, initial_fetch_timeout: 2s}}]}"
	return rigListener + "  transport_socket: {name: tls, " + extension("transport_sockets.tls.v3.DownstreamTlsContext", config) + "}\n"
}

// requireClientCertificate turns on mutual TLS. edsctl always has a certificate.
func (c *chain) requireClientCertificate(proxyHasOne bool) *chain {
	certificate, key := c.keyPair()
	pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
	c.must(err)
	config := &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert}
	c.options = []grpc.ServerOption{grpc.Creds(credentials.NewTLS(config))}
	file := writeFile(c.t, "cert.pem", certificate)
	c.flags = []string{"--cacert", file, "--cert", file, "--key", writeFile(c.t, "key.pem", key)}
	settings := "alpn_protocols: [h2]"
	if proxyHasOne {
		settings += ", tls_certificates: [" + inlineKeyPair(certificate, key) + "]"
	}
	socket := extension("transport_sockets.tls.v3.UpstreamTlsContext", "common_tls_context: {"+settings+"}")
	c.configure("    transport_socket: {name: tls, " + socket + "}\n")
	return c
}

func (c *chain) runEnvoy() *chain {
	c.listen().start()
	return c
}

// wantWhy checks the answer of why about the client and its server.
func (c *chain) wantWhy(code int, texts ...string) result {
	c.t.Helper()
	r := edsctl(c.t, slices.Concat([]string{"why", c.client, c.url()}, c.flags)...)
	c.t.Log(r.stdout + r.stderr)
	r.want(c.t, code, texts...)
	return r
}

// wantNoCause checks why and status before and during a change that is made ten times a second.
func (c *chain) wantNoCause(change func(step int)) {
	c.t.Helper()
	c.wantWhy(0, "no cause found", "agrees with", "routes, listeners")
	c.repeat(change)
	c.wantWhy(0, "no cause found")
	edsctl(c.t, slices.Concat([]string{"status", c.client, "--against", c.url()}, c.flags)...).want(c.t, 0, "1 in sync")
}

// renamed replaces the name of the cluster web.
func renamed(text, name string) string { return strings.ReplaceAll(text, "web", name) }

func withEndpointWeight(assignment string, weight int) string {
	return replace(assignment, "{endpoint:", fmt.Sprintf("{load_balancing_weight: %d, endpoint:", weight))
}

func canaryRoutes(weight int) string {
	return replace(rigRoutes, "cluster: web", fmt.Sprintf("weighted_clusters: {clusters: [{name: web, weight: 100}, {name: next, weight: %d}]}", weight))
}

func listenerWithRouteTo(cluster string) string {
	routes := "route_config: {" + strings.ReplaceAll(strings.TrimSpace(renamed(rigRoutes, cluster)), "\n", ", ") + "}"
	return replace(rigListener, "rds: {route_config_name: main, config_source: {ads: {}, initial_fetch_timeout: 2s}}", routes)
}

// setClusters serves clusters with these names, and their assignments.
func (c *chain) setClusters(names ...string) *chain {
	var clusters, assignments []string
	for _, name := range names {
		clusters = append(clusters, renamed(rigCluster, name))
		assignments = append(assignments, renamed(rigAssignment, name))
	}
	return c.set(eds, assignments...).set(cds, clusters...)
}
