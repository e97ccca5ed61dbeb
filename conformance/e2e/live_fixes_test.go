//go:build e2e

package e2e

import (
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// liveFix is a fault, with the fix that why must give for it and the change of the running proxy that follows the fix.
type liveFix struct {
	incident
	begin  func(r *rig) // completes the fault, if the incident does not
	advice string       // an expression that the fix of the first cause matches
	// apply gets the last submatch of advice.
	apply func(r *rig, value string)
	// harmless is set if no request fails yet, so that the fix only has to keep it so.
	harmless bool
}

// assign sends the cluster "web" the hosts on some ports.
func (r *rig) assign(ports ...string) {
	var endpoints []string
	for _, port := range ports {
		endpoints = append(endpoints, backendAt(port, ""))
	}
	r.serve(eds, "cluster_name: web\nendpoints: [{lb_endpoints: ["+strings.Join(endpoints, ", ")+"]}]\n")
}

// settingCluster returns the change of the settings of "web", which has the hosts on some ports. "$1" stands for the advised value.
func settingCluster(settings string, ports ...string) func(*rig, string) {
	return func(r *rig, value string) {
		r.serve(cds, replace(rigCluster, "2s", "0s")+"connect_timeout: 60s\n"+strings.ReplaceAll(settings, "$1", value))
		r.await("/stats", "cluster_manager.cluster_modified: 1")
		r.assign(ports...) // the new cluster waits for its assignment
	}
}

func settingRoute(action string) func(*rig, string) {
	return func(r *rig, _ string) { r.serve(rds, replace(rigRoutes, "route: {cluster: web}", action)) }
}

// liveFixes has the changes of configuration that why advises most often.
func liveFixes() []liveFix {
	const (
		check = "health_checks: [{timeout: 60s, interval: 0.2s, no_traffic_interval: 0.2s, healthy_threshold: 1, unhealthy_threshold: 1, " +
			"http_health_check: {path: /health}}]\n"
		noPanic = "common_lb_config: {healthy_panic_threshold: {value: 0}}\n"
		ejects  = "outlier_detection: {base_ejection_time: 600s, consecutive_5xx: 2, max_ejection_percent: "
		subsets = "lb_subset_config: {subset_selectors: [{keys: [version]}]"
		percent = `set max_ejection_percent to at least (\d+)`
		http2   = "http2_protocol_options: {}\n"
	)
	var (
		good   = hostList(healthy)
		slow   = hostList(taking(200 * time.Millisecond))
		tls    = "transport_socket: {name: tls, " + extension("transport_sockets.tls.v3.UpstreamTlsContext", "sni: web") + "}\n"
		three  = []string{"H0", "H1", "H2"}
		toHost = func(r *rig, _ string) { r.assign("H0") }
		lying  = func(w http.ResponseWriter, req *http.Request) {
			if req.URL.Path != "/health" {
				w.WriteHeader(http.StatusInternalServerError)
			}
		}
		toWrongPort = func(r *rig) {
			r.dead().assign("DEAD")
			r.await("/clusters", "$DEAD::health_flags")
		}
	)
	return []liveFix{
		{
			incident: incident{name: "panic threshold", hosts: hostList(healthy, nil, nil), cluster: check, await: "failed_active_hc"},
			advice:   "lower common_lb_config.healthy_panic_threshold", apply: settingCluster(check+noPanic, three...),
		},
		{incident: incident{name: "port", hosts: good}, begin: toWrongPort, advice: "^check the address, port", apply: toHost},
		{
			incident: incident{name: "outlier detection", hosts: hostList(healthy, healthy, nil)},
			advice:   "add outlier_detection, and " + percent, apply: settingCluster(ejects+"$1}\n", three...),
		},
		{
			incident: incident{name: "limit of ejections", hosts: hostList(healthy, healthy, nil), cluster: ejects + "10}\n"},
			advice:   percent, apply: settingCluster(ejects+"$1}\n", three...),
		},
		{
			incident: incident{name: "health checks end ejections", hosts: hostList(healthy, healthy, lying), cluster: check + replace(ejects, "5xx: 2", "5xx: 40") + "34}\n"},
			begin:    func(r *rig) { r.clients(patience, false).burst(r.t.Context(), 300) },
			advice:   "set successful_active_health_check_uneject_host: false",
			apply:    settingCluster(check+replace(ejects, "5xx: 2", "5xx: 40")+"34, successful_active_health_check_uneject_host: false}\n", three...),
		},
		{
			incident: incident{
				name: "subset", hosts: good, cluster: subsets + "}\n",
				route: "route: {cluster: web, metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}}, match: {prefix: /}",
			},
			advice: "set a fallback_policy", apply: settingCluster(subsets+", fallback_policy: ANY_ENDPOINT}\n", "H0"),
		},
		{
			incident: incident{name: "route", hosts: good, route: "route: {cluster: web}, match: {prefix: /api}"},
			advice:   "the path with the routes", apply: settingRoute("route: {cluster: web}"),
		},
		{
			incident: incident{name: "timeout", hosts: slow, route: "route: {cluster: web, timeout: 0.05s}"},
			advice:   "^raise the route's timeout", apply: settingRoute("route: {cluster: web, timeout: 60s}"),
		},
		{
			incident: incident{name: "HTTP version", hosts: good, cluster: http2},
			advice:   "uses the HTTP version", apply: settingCluster("", "H0"),
		},
		{
			incident: incident{name: "TLS", hosts: good, cluster: check + tls, await: "failed_active_hc"},
			advice:   "^check that both sides expect TLS", apply: settingCluster(check, "H0"),
		},
		{
			incident: incident{name: "endpoints", hosts: good}, advice: "^add endpoints", apply: toHost,
			begin: func(r *rig) {
				r.assign()
				r.await("/stats", "cluster.web.membership_total: 0")
			},
		},
		{
			incident: incident{name: "circuit breaker", hosts: slow, cluster: "circuit_breakers: {thresholds: [{max_requests: 1}]}\n"},
			advice:   "^raise max_requests", apply: settingCluster("circuit_breakers: {thresholds: [{max_requests: 100}]}\n", "H0"),
		},
		{
			incident: incident{name: "drop", hosts: good, policy: "policy: {drop_overloads: [{category: lb, drop_percentage: {numerator: 100}}]}\n"},
			advice:   "^remove policy.drop_overloads.*once an endpoint changes", apply: func(r *rig, _ string) { r.weigh(2) },
		},
		{
			incident: incident{name: "only removed hosts work", hosts: good, cluster: check}, begin: toWrongPort, harmless: true,
			advice: "^correct the addresses and ports", apply: toHost,
		},
		{
			incident: incident{name: "removed hosts are replaced", hosts: good, cluster: check}, harmless: true,
			begin: func(r *rig) {
				r.assign("BACKEND")
				r.await("/clusters", "$BACKEND::health_flags::healthy")
			},
			advice: "^set ignore_health_on_host_removal", apply: settingCluster(check+"ignore_health_on_host_removal: true\n", "BACKEND"),
		},
	}
}

const batchSize = 60

// failuresInBatch sends batchSize requests.
func (c *clients) failuresInBatch(t *testing.T) int64 {
	var failed atomic.Int64
	var all sync.WaitGroup
	for range clientCount {
		all.Go(func() {
			for range batchSize / clientCount {
				if !c.succeeds(t.Context()) {
					failed.Add(1)
				}
				time.Sleep(clientPause)
			}
		})
	}
	all.Wait()
	return failed.Load()
}

// TestFixesUnderTraffic applies the fix of the first cause to the proxy that has the fault, while its clients go on.
func TestFixesUnderTraffic(t *testing.T) {
	for _, f := range liveFixes() {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			c := f.start(r)
			if f.begin != nil {
				f.begin(r)
			}
			report := r.whyUnder(c)
			if len(report.Causes) == 0 {
				t.Fatalf("no cause was found:\n%s", report.stdout)
			}
			advice := regexp.MustCompile(f.advice).FindStringSubmatch(report.Causes[0].Fix)
			if advice == nil || (c.failed.Load() == 0) != f.harmless {
				t.Fatalf("%d requests failed, and the first fix should match %q:\n%s", c.failed.Load(), f.advice, report.stdout)
			}
			limit := batchSize * c.failed.Load() / c.sent.Load()
			if !f.harmless {
				limit += batchSize / 4 // for the sampling error of one batch
			}

			during := r.clients(patience, false)
			stop := during.run(t.Context())
			f.apply(r, advice[len(advice)-1])
			eventually(t, "a batch without failures", func() bool {
				failed := c.failuresInBatch(t)
				if failed > limit {
					t.Fatalf("after the fix, %d of %d requests failed; want at most %d", failed, batchSize, limit)
				}
				return failed == 0
			})
			stop()
			if f.harmless && during.failed.Load() > 0 {
				t.Errorf("the fix made %d requests fail", during.failed.Load())
			}
			after := r.clients(patience, false)
			if report := r.whyUnder(after); after.failed.Load() > 0 || report.code != 0 {
				t.Errorf("after the fix, %d of %d requests failed, and the exit code is %d:\n%s", after.failed.Load(), after.sent.Load(), report.code, report.stdout)
			}
		})
	}
}
