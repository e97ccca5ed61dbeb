//go:build e2e

package e2e

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/clusters/aggregate/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/local_ratelimit/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/rbac/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/connection_limit/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/rbac/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
)

// incident is a proxy under traffic. Whether requests fail is not stated: the clients find out.
type incident struct {
	name string

	hosts                      []http.HandlerFunc // $H0, $H1 and so on; nil is a dead host
	other                      []http.HandlerFunc // those of a second cluster, "other"
	bootstrap, listener, route string             // route is the action of the only route
	cluster, policy            string             // further settings of "web" and its assignment
	await                      string             // a text on /clusters that shows that the incident has begun

	// before is what all hosts do for some thousands of requests, before they behave as above.
	before http.HandlerFunc

	giveUp    time.Duration // the timeout of the clients, if it is short
	reconnect bool          // they use each connection once
	grpc      bool          // they make gRPC calls, over HTTP/1.1

	withFile bool // why also gets the assignment that was sent, since the dump shows only the drops that apply

	cause string // the code of the first cause; empty if there must be none
	says  string // a part of its message
}

func hostList(behaviours ...http.HandlerFunc) []http.HandlerFunc { return behaviours }

func extension(kind, fields string) string {
	return `typed_config: {"@type": type.googleapis.com/envoy.extensions.` + kind + ", " + fields + "}"
}

func withHTTPFilter(kind, fields string) string {
	return replace(rigListener, "http_filters: [", "http_filters: [{name: f, "+extension("filters.http."+kind, fields)+"}, ")
}

func withNetworkFilter(kind, fields string) string {
	return replace(rigListener, "- filters:\n", "- filters:\n  - {name: f, "+extension("filters.network."+kind, fields)+"}\n")
}

// The planted shares are far from 5%, so that a slow machine does not move them across it.
func incidents() []incident {
	const (
		retry   = "route: {cluster: web, retry_policy: {retry_on: '5xx', num_retries: 10, retry_back_off: {base_interval: 0.001s}}}"
		check   = "health_checks: [{timeout: 60s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, http_health_check: {path: /health}}]\n"
		noPanic = "common_lb_config: {healthy_panic_threshold: {value: 0}, update_merge_window: 0s}\n"
		eject   = "outlier_detection: {consecutive_5xx: 1, max_ejection_percent: 100, base_ejection_time: 600s}\n"
		always  = "{runtime_key: limit, default_value: {numerator: 100}}"
		service = "http_service: {server_uri: {uri: 'http://other', cluster: other, timeout: 60s}}"
		drop    = "policy: {drop_overloads: [{category: lb, drop_percentage: {numerator: 50}}]}\n"
	)
	var (
		broken = respond(http.StatusInternalServerError)
		good   = hostList(healthy)
		tls    = "transport_socket: {name: tls, " + extension("transport_sockets.tls.v3.UpstreamTlsContext", "sni: web") + "}\n"
		tcp    = rigListener[:strings.Index(rigListener, "  - name: http")] +
			"  - {name: tcp, " + extension("filters.network.tcp_proxy.v3.TcpProxy", "stat_prefix: in, cluster: web") + "}\n"
		slow = func(w http.ResponseWriter, req *http.Request) {
			time.Sleep(200 * time.Millisecond)
			healthy(w, req)
		}
		unready = func(w http.ResponseWriter, req *http.Request) {
			if req.URL.Path == "/health" {
				w.WriteHeader(http.StatusNotFound)
			}
		}
		cutOff = func(w http.ResponseWriter, _ *http.Request) {
			_ = http.NewResponseController(w).Flush() // the client notices if this fails
			time.Sleep(50 * time.Millisecond)
			panic(http.ErrAbortHandler)
		}
		authz = func(more string) string { return withHTTPFilter("ext_authz.v3.ExtAuthz", service+more) }
	)
	return []incident{
		{name: "healthy", hosts: hostList(healthy, healthy)},
		{name: "slow backend", hosts: hostList(slow)},
		{name: "backend's 404", hosts: hostList(respond(http.StatusNotFound))},
		{name: "backend's 429", hosts: hostList(respond(http.StatusTooManyRequests))},
		{name: "configured 410", hosts: good, route: "direct_response: {status: 410}, response_headers_to_add: [{header: {key: x-answered, value: a}}]"},
		{name: "healthy TCP proxy", hosts: good, listener: tcp, reconnect: true},
		{name: "healthy with Istio's stats_matcher", hosts: good, bootstrap: istioStatsMatcher},

		{name: "backend's 500", hosts: hostList(broken), cause: "host-failing", says: "$H0 answered with a 5xx"},
		{
			name: "backend's 503", hosts: hostList(respond(http.StatusServiceUnavailable)),
			cause: "host-failing", says: "$H0 answered with a 5xx",
		},
		{
			name: "one host of four errs", hosts: hostList(healthy, healthy, broken, healthy),
			cause: "host-failing", says: "because 127.0.0.1:$H2 answered",
		},
		{name: "one request in five", hosts: hostList(oneIn(5)), cause: "host-failing", says: "answered with a 5xx"},
		{
			name: "errors after thousands of good requests", before: healthy, hosts: hostList(broken),
			cause: "host-failing", says: "answered with a 5xx",
		},
		{
			name: "resets after thousands of good requests", before: healthy, hosts: hostList(closing),
			cause: "host-failing", says: "closed the connection",
		},
		{
			name: "one host errs after thousands of good requests", before: healthy, hosts: hostList(healthy, broken, healthy),
			cause: "host-failing", says: "$H1 answered",
		},
		{name: "errors are over", before: broken, hosts: good, cause: "host-errors", says: "failed earlier"},
		{name: "resets are over", before: closing, hosts: good, cause: "host-errors", says: "failed earlier"},
		{name: "rare errors", before: oneIn(2), hosts: hostList(oneIn(100)), cause: "host-errors", says: "answered with a 5xx"},

		{name: "gRPC's NOT_FOUND", hosts: hostList(grpcStatus("0"), grpcStatus("5")), grpc: true},
		{
			name: "gRPC's UNAVAILABLE", hosts: hostList(grpcStatus("0"), grpcStatus("14")), grpc: true,
			cause: "host-failing", says: "$H1 answered with an error",
		},
		{
			name: "gRPC's UNAVAILABLE after retries", hosts: hostList(grpcStatus("14")), grpc: true,
			route: replace(replace(retry, "5xx", "unavailable"), "10", "2"), cause: "host-failing", says: "$H0 answered with an error",
		},

		{name: "dead host", hosts: hostList(nil), cause: "host-failing", says: "no connection to 127.0.0.1:$H0"},
		{
			name: "one dead host of three", hosts: hostList(healthy, nil, healthy),
			cause: "host-failing", says: "no connection to 127.0.0.1:$H1 could",
		},
		{
			name: "dead host behind retries", hosts: hostList(healthy, healthy, nil), route: retry,
			cause: "host-errors", says: "on 127.0.0.1:$H2 in",
		},
		{
			name: "erring host behind retries", hosts: hostList(healthy, broken, healthy), route: retry,
			cause: "host-errors", says: "on 127.0.0.1:$H1 in",
		},
		{
			name: "retries do not help", hosts: hostList(nil), route: replace(retry, "10", "1"),
			cause: "host-failing", says: "no connection",
		},
		{
			name: "dead host of a TCP proxy", hosts: hostList(healthy, nil), listener: tcp, reconnect: true,
			cause: "host-failing", says: "no connection to 127.0.0.1:$H1",
		},
		{
			name: "host does not speak HTTP", hosts: hostList(raw("SSH-2.0-server\r\n")),
			cause: "host-failing", says: "violated the protocol",
		},
		{name: "host does not speak TLS", hosts: good, cluster: tls, cause: "host-failing", says: "TLS handshake"},
		{name: "responses are cut off", hosts: hostList(cutOff), cause: "host-failing", says: "closed the connection"},

		{
			name: "route timeout", hosts: hostList(hanging), route: "route: {cluster: web, timeout: 0.1s}",
			cause: "host-failing", says: "within the timeout",
		},
		{
			name: "idle timeout", hosts: hostList(hanging), route: "route: {cluster: web, idle_timeout: 0.1s}",
			cause: "no-response", says: "idle",
		},
		{
			name: "clients give up", hosts: hostList(hanging), giveUp: 300 * time.Millisecond,
			cause: "no-response", says: "gave up before 127.0.0.1:$H0",
		},
		{
			name: "one host of two hangs", before: healthy, hosts: hostList(healthy, hanging), giveUp: 500 * time.Millisecond,
			cause: "no-response", says: "127.0.0.1:$H1",
		},
		{
			name: "clients wait", hosts: hostList(hanging), route: "route: {cluster: web, timeout: 0s}",
			cause: "no-response", says: "still wait",
		},

		{
			name: "circuit breaker", hosts: hostList(slow, slow), cluster: "circuit_breakers: {thresholds: [{max_requests: 1}]}\n",
			cause: "overflow", says: "circuit breaker",
		},
		{name: "no hosts", cause: "no-hosts", says: "failed in the last"},
		{
			name: "all hosts ejected", hosts: hostList(broken, broken), cluster: eject + noPanic, await: "failed_outlier_check",
			cause: "no-usable-host", says: "outlier detection",
		},
		{
			name: "one host ejected", hosts: hostList(healthy, broken), cluster: eject + noPanic, await: "failed_outlier_check",
			cause: "ejected", says: "$H1",
		},
		{
			name: "wrong health check", hosts: hostList(unready), cluster: check + noPanic, await: "failed_active_hc",
			cause: "no-usable-host", says: "path /health, Host web, on port $H0) failed; the host answered",
		},
		{
			name: "panic with working hosts", hosts: hostList(unready), cluster: check, await: "failed_active_hc",
			cause: "panic", says: "but none of its",
		},
		{
			name: "panic with dead hosts", hosts: hostList(healthy, nil, nil, nil), cluster: check, await: "failed_active_hc",
			cause: "host-failing", says: "is in panic",
		},
		{name: "drops", hosts: good, policy: drop, cause: "dropped", says: "failed in the last"},
		{name: "drops that the runtime prevents", hosts: good, policy: drop, cause: "dropped", says: "but none of its", withFile: true,
			bootstrap: "layered_runtime: {layers: [{name: s, static_layer: {load_balancing_policy.drop_overload_limit: 0}}]}\n"},
		{name: "dead member of an aggregate cluster", other: hostList(nil), cause: "host-failing", says: "no connection",
			cluster: "lb_policy: CLUSTER_PROVIDED\ncluster_type: {name: envoy.clusters.aggregate, " + extension("clusters.aggregate.v3.ClusterConfig", "clusters: [other]") + "}\n"},
		{
			name: "failing mirror", hosts: good, other: hostList(broken), route: "route: {cluster: web, request_mirror_policies: [{cluster: other}]}",
			cause: "host-errors", says: `"other"`,
		},
		{name: "failing side of a split", hosts: good, other: hostList(broken), cause: "host-failing", says: `"other"`,
			route: "route: {weighted_clusters: {clusters: [{name: web, weight: 1}, {name: other, weight: 1}]}}"},

		{
			name: "no route", hosts: good, route: "route: {cluster: web}, match: {prefix: /api}",
			cause: "no-route", says: "no route matched",
		},
		{name: "missing cluster", hosts: good, route: "route: {cluster: other}", cause: "cluster-missing", says: `"other"`},
		{
			name: "route answers 503", hosts: good, route: "direct_response: {status: 503}",
			cause: "local-reply", says: "s: the proxy itself responds",
		},
		{name: "fault filter", hosts: good, cause: "dropped", says: "fault filter",
			listener: withHTTPFilter("fault.v3.HTTPFault", "abort: {http_status: 503, percentage: {numerator: 50}}")},
		{name: "rate limit", hosts: good, cause: "rate-limited", says: "rate limit", listener: withHTTPFilter("local_ratelimit.v3.LocalRateLimit",
			"stat_prefix: limit, token_bucket: {max_tokens: 1, fill_interval: 1s}, filter_enabled: "+always+", filter_enforced: "+always)},
		{
			name: "RBAC", hosts: good, listener: withHTTPFilter("rbac.v3.RBAC", "rules: {}, rules_stat_prefix: policy"),
			cause: "access-denied", says: "RBAC",
		},
		{
			name: "authorization denies", hosts: good, other: hostList(raw("HTTP/1.1 403 No\r\nconnection: close\r\ncontent-length: 0\r\n\r\n")), listener: authz(""),
			cause: "access-denied", says: "denied",
		},
		{
			name: "authorization is down", hosts: good, other: hostList(nil), listener: authz(""),
			cause: "host-failing", says: `"other"`,
		},
		{
			name: "authorization fails open", hosts: good, other: hostList(nil), listener: authz(", failure_mode_allow: true"),
			cause: "host-errors", says: `"other"`,
		},
		{
			name: "network RBAC", hosts: good, listener: withNetworkFilter("rbac.v3.RBAC", "stat_prefix: net, rules: {}"),
			cause: "access-denied", says: "RBAC",
		},
		{name: "connection limit", hosts: good, cause: "overloaded", says: "connection limit",
			listener: withNetworkFilter("connection_limit.v3.ConnectionLimit", "stat_prefix: limit, max_connections: 1")},
		{
			name: "no filter chain", hosts: good, listener: rigListener + "  filter_chain_match: {source_ports: [1]}\n",
			cause: "no-route", says: "filter chain",
		},

		{
			name: "errors with Istio's stats_matcher", before: healthy, hosts: hostList(healthy, broken), bootstrap: istioStatsMatcher,
			cause: "host-failing", says: "because 127.0.0.1:$H1",
		},
		{
			name: "dead host with Istio's stats_matcher", hosts: hostList(nil), bootstrap: istioStatsMatcher,
			cause: "host-failing", says: "no connection",
		},
		{name: "clients give up with Istio's stats_matcher", before: healthy, hosts: hostList(hanging), giveUp: 300 * time.Millisecond,
			bootstrap: istioStatsMatcher, cause: "no-response", says: "gave up"},
		{
			name: "outage is over with Istio's stats_matcher", before: broken, hosts: good, bootstrap: istioStatsMatcher,
			cause: "host-errors", says: "failed earlier",
		},
	}
}

// endpoints starts some backends, and returns their assignment and a function that ends their earlier behaviour.
func (in *incident) endpoints(r *rig, cluster, prefix string, behaviours []http.HandlerFunc) (assignment string, begin func()) {
	var endpoints []string
	var changes []func()
	for i, behaviour := range behaviours {
		name := prefix + string(rune('0'+i))
		switch {
		case behaviour == nil:
			r.vars[name] = r.dead().vars["DEAD"]
		case in.before != nil:
			change := r.backend(name, in.before)
			changes = append(changes, func() { change(behaviour) })
		default:
			r.backend(name, behaviour)
		}
		endpoints = append(endpoints, "{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $"+name+"}}}}")
	}
	return "cluster_name: " + cluster + "\nendpoints: [{lb_endpoints: [" + strings.Join(endpoints, ", ") + "]}]\n", func() {
		for _, change := range changes {
			change()
		}
	}
}

// start returns the clients of a proxy in which the incident has begun.
func (in *incident) start(r *rig) *clients {
	patient := func(text string) string { return replace(text, "2s", "0s") }
	web, begin := in.endpoints(r, "web", "H", in.hosts)
	clusters := []string{patient(rigCluster) + "connect_timeout: 60s\n" + in.cluster}
	assignments := []string{web + in.policy}
	if strings.Contains(in.cluster, "cluster_type") {
		clusters[0] = "name: web\n" + in.cluster
	}
	if in.other != nil {
		other, _ := in.endpoints(r, "other", "O", in.other)
		clusters = append(clusters, replace(patient(rigCluster), "web", "other"))
		assignments = append(assignments, other)
	}
	route := cmp.Or(in.route, "route: {cluster: web}")
	if !strings.Contains(route, "match: ") {
		route += ", match: {prefix: /}"
	}
	r.serve(rds, replace(rigRoutes, "match: {prefix: /}, route: {cluster: web}", route))
	r.serve(lds, patient(cmp.Or(in.listener, rigListener))).serve(cds, clusters...).serve(eds, assignments...)
	r.configure(in.bootstrap, "2s", "0s").start()
	r.write("eds.yaml", assignments[0])
	if in.before != nil {
		r.clients(patience, in.reconnect).burst(r.t.Context(), 2000)
		begin()
	}
	c := r.clients(cmp.Or(in.giveUp, patience), in.reconnect)
	c.grpc = in.grpc
	if in.await != "" {
		c.burst(r.t.Context(), 20)
		r.await("/clusters", in.await)
	}
	return c
}

// TestWhyUnderTraffic compares what why reports with what clients receive while it runs.
func TestWhyUnderTraffic(t *testing.T) {
	for _, in := range incidents() {
		t.Run(in.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			c := in.start(r)
			stop := c.run(t.Context())
			eventually(t, "traffic", func() bool { return c.sent.Load() > 0 || strings.Contains(r.page("/clusters"), "rq_active::4") })
			args := []string{"why", r.admin(), "-o", "json"}
			if in.withFile {
				args = append(args, r.expand("$DIR/eds.yaml"))
			}
			got := edsctl(t, args...)
			stop()

			var report struct {
				Causes []struct{ Code, Effect, Message string }
			}
			if err := json.Unmarshal([]byte(got.stdout), &report); err != nil {
				t.Fatalf("want a report: %v\n%s%s", err, got.stdout, got.stderr)
			}
			report.Causes = append(report.Causes, struct{ Code, Effect, Message string }{})
			first := report.Causes[0]
			sent, failed := c.sent.Load(), c.failed.Load()
			t.Logf("clients: %d of %d failed; why: %s", failed, sent, report.Causes[:len(report.Causes)-1])
			fails := failed > 0 && 100*failed >= 5*sent
			if fails != (first.Effect == "requests_fail") {
				t.Errorf("%d of %d requests failed, but the effect is %q:\n%s", failed, sent, first.Effect, got.stdout)
			}
			if first.Code != in.cause || !strings.Contains(first.Message, r.expand(in.says)) {
				t.Errorf("want the cause %q with %q first:\n%s", in.cause, r.expand(in.says), got.stdout)
			}
			if strings.Contains(got.stdout, "xds-grpc") {
				t.Errorf("the control plane is blamed:\n%s", got.stdout)
			}
			if wantCode := map[bool]int{true: 1}[fails || sent == 0]; got.code != wantCode {
				t.Errorf("exit code %d, want %d:\n%s%s", got.code, wantCode, got.stdout, got.stderr)
			}
		})
	}
}
