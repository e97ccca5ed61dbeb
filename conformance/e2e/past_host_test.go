//go:build e2e

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/access_loggers/file/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/api_key_auth/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/basic_auth/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ratelimit/v3"
)

// whyReport is the part of why's JSON that these tests read.
type whyReport struct {
	Causes []whyCause
	Notes  []string
	result
}

type whyCause struct{ Code, Effect, Message, Fix string }

func askWhy(t *testing.T, args ...string) whyReport {
	t.Helper()
	report := whyReport{result: edsctl(t, append([]string{"why", "-o", "json"}, args...)...)}
	if err := json.Unmarshal([]byte(report.stdout), &report); err != nil {
		t.Fatalf("want a report: %v\n%s%s", err, report.stdout, report.stderr)
	}
	return report
}

// whyUnder asks about the proxy while its clients send requests.
func (r *rig) whyUnder(c *clients, args ...string) whyReport {
	r.t.Helper()
	stop := c.run(r.t.Context())
	defer stop()
	eventually(r.t, "traffic", func() bool { return c.sent.Load() > clientCount })
	return askWhy(r.t, append(args, r.admin())...)
}

// first returns the first cause, and checks that it has an effect and that its message has a text.
func (r whyReport) first(t *testing.T, effect, text string) whyCause {
	t.Helper()
	if len(r.Causes) == 0 || r.Causes[0].Effect != effect || !strings.Contains(r.Causes[0].Message, text) {
		t.Fatalf("want a cause with the effect %s and %q first:\n%s", effect, text, r.stdout)
	}
	t.Logf("%s; fix: %s", r.Causes[0].Message, r.Causes[0].Fix)
	return r.Causes[0]
}

func taking(d time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		time.Sleep(d)
		healthy(w, req)
	}
}

// limitedHosts returns hosts that answer 503 while they have had more than six of the last ten requests to any of them.
func limitedHosts(n int) []http.HandlerFunc {
	var mu sync.Mutex
	recent := strings.Repeat("-", 10)
	var hosts []http.HandlerFunc
	for i := range n {
		hosts = append(hosts, func(w http.ResponseWriter, req *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			recent = recent[1:] + fmt.Sprint(i)
			if strings.Count(recent, fmt.Sprint(i)) > 6 {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			healthy(w, req)
		})
	}
	return hosts
}

func backendAt(port, more string) string {
	return "{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $" + port + "}}}" + more + "}"
}

// weigh gives the hosts $H0, $H1 and so on their weights.
func (r *rig) weigh(weights ...int) {
	var endpoints []string
	for i, weight := range weights {
		endpoints = append(endpoints, backendAt(fmt.Sprint("H", i), fmt.Sprint(", load_balancing_weight: ", weight)))
	}
	r.serve(eds, "cluster_name: web\nendpoints: [{lb_endpoints: ["+strings.Join(endpoints, ", ")+"]}]\n")
	r.await("/clusters", fmt.Sprint("$H0::weight::", weights[0]))
}

// resolver starts a DNS server that has only the IPv4 address 127.0.0.1 for every name, and returns a cluster that asks it.
func (r *rig) resolver(family string) (cluster string) {
	r.t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	r.must(err)
	r.t.Cleanup(func() { _ = conn.Close() })
	go func() {
		const header, typeA = 12, 1
		for query := make([]byte, 512); ; {
			n, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			end := header + strings.IndexByte(string(query[header:n]), 0) + 5 // the name, its type and its class
			reply := append(append([]byte{}, query[:2]...), "\x81\x80\x00\x01\x00\x00\x00\x00\x00\x00"...)
			reply = append(reply, query[header:end]...)
			if query[end-3] == typeA {
				reply[7] = 1
				reply = append(reply, "\xc0\x0c\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\x7f\x00\x00\x01"...)
			}
			_, _ = conn.WriteTo(reply, from) // Envoy asks again
		}
	}()
	server := "resolvers: [{socket_address: {address: 127.0.0.1, port_value: " + portOf(conn.LocalAddr()) + "}}]"
	return "name: web\ntype: STRICT_DNS\ndns_lookup_family: " + family + "\ntyped_dns_resolver_config: {name: envoy.network.dns_resolver.cares, " +
		extension("network.dns_resolver.cares.v3.CaresDnsResolverConfig", server) + "}\n" +
		"load_assignment: {cluster_name: web, endpoints: [{lb_endpoints: [" + replace(backendAt("H0", ""), "127.0.0.1", "web.test") + "]}]}\n"
}

// withCertificate returns a listener with TLS, and a client's settings that trust its certificate.
func (r *rig) withCertificate(expiry time.Time) (listener string, trust *tls.Config) {
	r.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	r.must(err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: expiry, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	r.must(err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	r.must(err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	r.write("cert.pem", string(certificate)).write("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})))
	trust = &tls.Config{RootCAs: x509.NewCertPool()}
	trust.RootCAs.AppendCertsFromPEM(certificate)
	const files = "common_tls_context: {tls_certificates: [{certificate_chain: {filename: $DIR/cert.pem}, private_key: {filename: $DIR/key.pem}}]}"
	return rigListener + "  transport_socket: {name: tls, " + extension("transport_sockets.tls.v3.DownstreamTlsContext", files) + "}\n", trust
}

// The tests of advice cover the other causes behind a host's failures.
func TestWhyLooksPastTheHost(t *testing.T) {
	const check = "health_checks: [{timeout: 600s, interval: 1s, no_traffic_interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, " +
		"http_health_check: {path: /health}}]\n"
	for name, test := range map[string]func(*testing.T, *rig){
		"a dead host with a small share": func(t *testing.T, r *rig) {
			c := (&incident{hosts: hostList(healthy, nil)}).start(r)
			r.weigh(29, 1)
			report := r.whyUnder(c)
			report.first(t, "requests_fail", r.expand("no connection to 127.0.0.1:$H1"))
			if strings.Contains(report.stdout, "no requests") {
				t.Errorf("the host is called idle:\n%s", report.stdout)
			}
		},
		"a host with health checks": func(t *testing.T, r *rig) {
			lying := func(w http.ResponseWriter, req *http.Request) {
				if req.URL.Path != "/health" {
					w.WriteHeader(http.StatusInternalServerError)
				}
			}
			c := (&incident{hosts: hostList(healthy, lying), cluster: check}).start(r)
			if cause := r.whyUnder(c).first(t, "requests_fail", "health check has not noticed"); strings.Contains(cause.Fix, "health_checks") {
				t.Errorf("the cluster has health checks, but the fix is: %s", cause.Fix)
			}
		},
		"the first health check": func(t *testing.T, r *rig) {
			c := (&incident{hosts: hostList(healthy), cluster: check}).start(r)
			r.backend("H1", hanging)
			r.weigh(2, 2)
			r.await("/clusters", "failed_active_hc")
			r.whyUnder(c).first(t, "warning", "first active health check has not finished")
		},
		"hosts of a TCP proxy send nothing": func(t *testing.T, r *rig) {
			tcp := rigListener[:strings.Index(rigListener, "  - name: http")] +
				"  - {name: tcp, " + extension("filters.network.tcp_proxy.v3.TcpProxy", "stat_prefix: in, cluster: web") + "}\n"
			r.whyUnder((&incident{hosts: hostList(closing), listener: tcp, reconnect: true}).start(r)).first(t, "possible", "without a byte")
		},
		"a quiet cluster fails": func(t *testing.T, r *rig) {
			c := (&incident{hosts: hostList(respond(http.StatusInternalServerError))}).start(r)
			c.burst(t.Context(), clientCount)
			next := time.AfterFunc(9*time.Second, func() { c.succeeds(t.Context()) })
			defer next.Stop()
			askWhy(t, r.admin()).first(t, "requests_fail", "1 of 1 request")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newRig(t))
		})
	}
}

// TestCountersAndLogsAgree asks about a proxy and about its access log, which has the long names of flags.
func TestCountersAndLogsAgree(t *testing.T) {
	const (
		format = "path: $DIR/access.log, log_format: {json_format: {start_time: '%START_TIME%', response_code: '%RESPONSE_CODE%', " +
			"protocol: '%PROTOCOL%', response_flags: '%RESPONSE_FLAGS_LONG%', response_code_details: '%RESPONSE_CODE_DETAILS%', " +
			"grpc_status: '%GRPC_STATUS%', upstream_cluster: '%UPSTREAM_CLUSTER%', upstream_host: '%UPSTREAM_HOST%'}}"
		limiter = "domain: d, failure_mode_deny: true, rate_limit_service: {grpc_service: {envoy_grpc: {cluster_name: other}}}"
		users   = "users: {inline_string: 'a:{SHA}tESsBmE/yNY3lb6a0L6vVQEZNqw='}"
		keys    = "credentials: [{key: k, client: c}], key_sources: [{header: x-key}]"
	)
	good := hostList(healthy)
	for _, in := range []incident{
		{name: "basic_auth", hosts: good, listener: withHTTPFilter("basic_auth.v3.BasicAuth", users), says: "user and password"},
		{name: "api_key_auth", hosts: good, listener: withHTTPFilter("api_key_auth.v3.ApiKeyAuth", keys), says: "API key"},
		{
			name: "rate limit service", hosts: good, other: hostList(nil), listener: withHTTPFilter("ratelimit.v3.RateLimit", limiter),
			route: "route: {cluster: web, rate_limits: [{actions: [{generic_key: {descriptor_value: a}}]}]}", says: "rate limit service failed",
		},
		{
			name: "max_stream_duration", hosts: hostList(hanging), listener: rigListener,
			cluster: "common_http_protocol_options: {max_stream_duration: 0.1s}\n", says: "longer than max_stream_duration",
		},
		{name: "dead host", hosts: hostList(nil), listener: rigListener, says: "no connection"},
	} {
		t.Run(in.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			logger := "access_log: [{name: log, " + extension("access_loggers.file.v3.FileAccessLog", format) + "}]\n      "
			in.listener = replace(in.listener, "stat_prefix: in\n      ", "stat_prefix: in\n      "+logger)
			r.whyUnder(in.start(r)).first(t, "requests_fail", in.says)
			log := r.expand("$DIR/access.log")
			eventually(t, "the access log", func() bool {
				data, _ := os.ReadFile(log) // it appears with the first flush
				return strings.Count(string(data), "\n") > 10
			})
			askWhy(t, log).first(t, "requests_fail", in.says)
		})
	}
}
