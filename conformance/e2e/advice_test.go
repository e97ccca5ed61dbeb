//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// remedy is a broken proxy, with the advice that why must give and the change that follows it.
type remedy struct {
	name   string
	says   string // a part of the first cause
	advice string // an expression that its fix matches
	// start runs the proxy. fix is nil for the broken one, and then has the submatches of advice.
	start func(r *rig, fix []string) *clients
}

// changing returns the start of a proxy in which a setting of the incident is replaced by the advice. "$1" stands for a submatch.
func changing(in incident, setting func(*incident) *string, advised string) func(*rig, []string) *clients {
	return func(r *rig, fix []string) *clients {
		changed := in
		if fix != nil {
			*setting(&changed) = strings.ReplaceAll(advised, "$1", fix[len(fix)-1])
		}
		return changed.start(r)
	}
}

func remedies() []remedy {
	const (
		percent  = `set max_ejection_percent to at least (\d+)`
		gateways = "max_ejection_percent: 50, enforcing_consecutive_gateway_failure: 100, enforcing_consecutive_5xx: "
		split    = "max_ejection_percent: 50, split_external_local_origin_errors: true, enforcing_consecutive_local_origin_failure: "
	)
	var (
		broken    = respond(http.StatusInternalServerError)
		slow      = hostList(taking(500 * time.Millisecond))
		cluster   = func(in *incident) *string { return &in.cluster }
		route     = func(in *incident) *string { return &in.route }
		detection = func(fields string) string {
			return "outlier_detection: {base_ejection_time: 600s, consecutive_5xx: 2, " + fields + "}\n"
		}
		breaker = func(threshold string) string { return "circuit_breakers: {thresholds: [{" + threshold + "}]}\n" }
	)
	return []remedy{
		{
			"no outlier detection", "has no outlier_detection", "add outlier_detection, and " + percent,
			changing(incident{hosts: hostList(healthy, healthy, nil)}, cluster, detection("max_ejection_percent: $1")),
		},
		{
			"most hosts are dead", "has no outlier_detection", percent + ", and set common_lb_config.healthy_panic_threshold.value to 0",
			changing(incident{hosts: hostList(healthy, nil, nil, nil)}, cluster,
				detection("max_ejection_percent: $1")+"common_lb_config: {healthy_panic_threshold: {value: 0}}\n"),
		},
		{
			"the limit of ejections", "can eject at most 1 of the 5 hosts", percent,
			changing(incident{
				hosts: hostList(healthy, broken, healthy, broken, healthy), cluster: detection("max_ejection_percent: 20"),
				await: "failed_outlier_check",
			}, cluster, detection("max_ejection_percent: $1")),
		},
		{
			"ejection is not enforced", "is not enforced", `set enforcing_consecutive_5xx: (\d+)`,
			changing(incident{hosts: hostList(healthy, broken), cluster: detection("max_ejection_percent: 50, enforcing_consecutive_5xx: 0")},
				cluster, detection("max_ejection_percent: 50, enforcing_consecutive_5xx: $1")),
		},
		{
			"only gateway errors count", "counts only 502, 503 and 504", `set enforcing_consecutive_5xx: (\d+)`,
			changing(incident{hosts: hostList(healthy, broken), cluster: detection(gateways + "0")}, cluster, detection(gateways+"$1")),
		},
		{
			"local errors do not count", "does not count this error", `set enforcing_consecutive_local_origin_failure: (\d+)`,
			changing(incident{hosts: hostList(healthy, nil), cluster: detection(split + "0")}, cluster, detection(split+"$1")),
		},
		{
			"the queue for connections", "queue behind max_connections", "^raise max_connections",
			changing(incident{hosts: slow, cluster: breaker("max_connections: 1"), route: "route: {cluster: web, timeout: 1.2s}"},
				cluster, breaker("max_connections: 100")),
		},
		{
			"the limit of requests", "circuit breaker", "^raise max_requests",
			changing(incident{hosts: slow, cluster: breaker("max_requests: 1")}, cluster, breaker("max_requests: 100")),
		},
		{
			"the route's timeout", "within the timeout", "^raise the route's timeout",
			changing(incident{hosts: slow, route: "route: {cluster: web, timeout: 0.1s}"}, route, "route: {cluster: web, timeout: 60s}"),
		},
		{
			"a missing cluster", "does not have", "correct its name in the route",
			changing(incident{hosts: hostList(healthy), route: "route: {cluster: wbe}"}, route, "route: {cluster: web}"),
		},
		{
			"a fault filter", "fault filter", "^remove the abort",
			changing(incident{hosts: hostList(healthy), listener: withHTTPFilter("fault.v3.HTTPFault", "abort: {http_status: 503, percentage: {numerator: 50}}")},
				func(in *incident) *string { return &in.listener }, withHTTPFilter("fault.v3.HTTPFault", "max_active_faults: 1")),
		},
		{"an overloaded host", "may be overloaded", "^spread the load: change the endpoint's load_balancing_weight", startOverloaded},
		{"the lookup family", `"web.test" with dns_lookup_family V6_ONLY`, `set dns_lookup_family: (\w+)`, startWithDNS},
		{"an expired certificate", "certificate expired on", "^renew the certificate", startWithTLS},
	}
}

func startOverloaded(r *rig, fix []string) *clients {
	c := (&incident{hosts: limitedHosts(3)}).start(r)
	if fix == nil {
		r.weigh(10, 1, 1)
	}
	return c
}

func startWithDNS(r *rig, fix []string) *clients {
	family := "V6_ONLY"
	if fix != nil {
		family = fix[1]
	}
	r.backend("H0", healthy)
	r.serve(cds, r.resolver(family)).configure("", "2s", "0s").start()
	return r.clients(patience, false)
}

func startWithTLS(r *rig, fix []string) *clients {
	expiry := time.Now().Add(-time.Hour)
	if fix != nil {
		expiry = time.Now().Add(time.Hour)
	}
	listener, trust := r.withCertificate(expiry)
	c := (&incident{hosts: hostList(healthy), listener: listener}).start(r)
	c.url = replace(c.url, "http:", "https:")
	c.http.Transport = &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}
	return c
}

// TestAdviceWorks follows the fix of the first cause, and sees the requests succeed.
func TestAdviceWorks(t *testing.T) {
	for _, m := range remedies() {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			before := m.start(r, nil)
			cause := r.whyUnder(before).first(t, "requests_fail", m.says)
			fix := regexp.MustCompile(m.advice).FindStringSubmatch(cause.Fix)
			if fix == nil || before.failed.Load() == 0 {
				t.Fatalf("%d requests failed, and the fix is %q; want failures and %q", before.failed.Load(), cause.Fix, m.advice)
			}

			r = newRig(t)
			after := m.start(r, fix)
			eventually(t, "a run of successes", func() bool { // an ejection takes some errors, and up to a second more
				for range 10 {
					if !after.succeeds(t.Context()) {
						return false
					}
				}
				return true
			})
			report := r.whyUnder(after)
			if after.failed.Load() > 0 || report.code != 0 {
				t.Errorf("after the fix, %d of %d requests failed, and the exit code is %d:\n%s", after.failed.Load(), after.sent.Load(), report.code, report.stdout)
			}
		})
	}
}

// TestAdviceForWeightsWorks follows the one fix for weights of 30 and 70 that Envoy ignores.
func TestAdviceForWeightsWorks(t *testing.T) {
	t.Parallel()
	share := func(settings, firstLocality, secondLocality string) (float64, whyReport) {
		r := newRig(t)
		var toSecond atomic.Int64
		r.backend("H0", healthy)
		r.backend("H1", func(http.ResponseWriter, *http.Request) { toSecond.Add(1) })
		const entry = "{%sload_balancing_weight: %d, lb_endpoints: [%s]}"
		cluster := "name: web\n" + settings + "load_assignment: {cluster_name: web, endpoints: [" +
			fmt.Sprintf(entry+", "+entry, firstLocality, 30, backendAt("H0", ""), secondLocality, 70, backendAt("H1", "")) + "]}\n"
		r.serve(cds, cluster).configure("", "2s", "0s").start().write("cluster.yaml", cluster)
		served := r.served(200)
		return float64(toSecond.Load()) / float64(served), askWhy(t, r.expand("$DIR/cluster.yaml"))
	}
	got, report := share("", "", "")
	fix := report.first(t, "warning", "weight is ignored").Fix
	const want = "give each entry of endpoints a locality with a different zone, and set common_lb_config.locality_weighted_lb_config: {}"
	if got > 0.55 || fix != want {
		t.Fatalf("the second host gets %.2f, and the fix is %q", got, fix)
	}
	got, report = share("common_lb_config: {locality_weighted_lb_config: {}}\n", "locality: {zone: a}, ", "locality: {zone: b}, ")
	if got < 0.65 || got > 0.75 || len(report.Causes) > 0 {
		t.Errorf("after the fix, the second host gets %.2f:\n%s", got, report.stdout)
	}
}
