package diagnose_test

import (
	"strings"
	"testing"
)

func TestEnoughEvidence(t *testing.T) {
	var r rig
	none, busy := counters{}, good.times(500)
	quietCluster := func(failed, answered int) counters {
		return erring.times(failed).plus(goodAtSecond.times(answered)).ofOther()
	}
	const ok, fails = "200 - - api", "503 UF"
	runScenarios(t, []scenario{
		withOther.observed("one of eight", none, busy.plus(quietCluster(1, 7)), "warning host-errors other | 1 of 8 | too few"),
		withOther.observed("two of eight", none, busy.plus(quietCluster(2, 6)), "warning host-errors other | too few"),
		withOther.observed("three of eight", none, busy.plus(quietCluster(3, 5)), "requests_fail host-failing other | !too few"),
		withOther.observed("the only request", none, busy.plus(quietCluster(1, 0)), "warning host-errors other | 1 of 1"),
		withOther.observed("an outage goes on", quietCluster(12, 0), busy.plus(quietCluster(1, 0)), "requests_fail host-failing other | 1 of 1"),
		r.lifetime("saved pages", erring.plus(goodAtSecond.times(9)), "warning host-errors web | 1 of 10 | too few"),
		r.lifetime("one refusal is no sign of a dead host", among(1, refused), "warning host-errors web"),

		{name: "one logged", files: logOf(logged(0, 99, ok), logged(0, 1, fails)), causes: []string{"warning response-flag web | too few"}},
		{
			name: "a logged outage goes on", files: logOf(logged(0, 9, fails), logged(900, 99, ok), logged(900, 1, fails)),
			causes: []string{"requests_fail response-flag web | 1 of the last 1"},
		},
		{
			name: "a few of each destination", files: logOf(logged(0, 1, fails), logged(0, 1, fails+" - api")),
			causes: []string{"requests_fail response-flag api", "requests_fail response-flag web"},
		},
	})
}

func TestHostThatFailsNearlyAll(t *testing.T) {
	none, busy := counters{}, good.times(300)
	const dead = "192.0.2.2:80"
	second := func(n int, lines string) string {
		return strings.ReplaceAll(lines, ":00.000Z", ":0"+string(rune('0'+n))+".000Z")
	}
	var steady, removed string
	for n := range 9 {
		steady += second(n, sentTo(1, 200, "")+endedAt(dead, 1, "503 UF"))
		removed += second(n, sentTo(1, 200, ""))
	}
	const uneven = "warning uneven-load shop"
	runScenarios(t, []scenario{
		rig{}.observed("refuses", none, busy.plus(refused.times(4)), "requests_fail host-failing web | 4 of 304 | "+dead),
		rig{}.observed("hangs", none, busy.plus(givenUp.times(4)), "requests_fail no-response web | "+dead),
		rig{}.observed("twice", none, busy.plus(erring.times(2)), "warning host-errors web"),
		rig{}.observed("once, and always before", erring.times(6), busy.plus(erring), "requests_fail host-failing web | 1 of 301 | not ejected"),
		rig{}.observed("answers a fifth", none, busy.plus(erring.times(8), goodAtSecond.times(2)), "warning host-errors web"),
		rig{}.observed("retries hide most", none, busy.plus(retried.times(9), refused), "warning host-errors web | 1 of 310"),
		rig{flags: map[int]string{2: "/failed_outlier_check"}}.observed("it has been ejected", none, busy.plus(refused.times(5)),
			"warning host-errors web", "warning ejected web"),
		rig{}.lifetime("saved pages", busy.plus(erring.times(9)), "requests_fail host-failing web"),
		{name: "logged", files: logOf(steady), causes: []string{"requests_fail response-flag shop | " + dead, uneven}},
		{name: "logged before its removal", files: logOf(endedAt(dead, 4, "503 UF"), removed), causes: []string{"warning response-flag shop", uneven}},
	})
}

func TestDeliberateRefusals(t *testing.T) {
	var r rig
	none := counters{}
	unrouted := local4xx.plus(count("in: no_route=1"))
	const socket = "listener.127.0.0.1_80: "
	const ok, forbidden = "200 -", "403 UAEX ext_authz_denied"
	const series = `istio_requests_total{destination_service="%",response_code="404",response_flags="NR"} 100` + "\n" +
		`istio_requests_total{destination_service="web",response_code="200",response_flags="-"} 900` + "\n"
	runScenarios(t, []scenario{
		r.lifetime("under a quarter", among(24, denied), "warning access-denied in | 24 of 100"),
		r.lifetime("a quarter", among(25, denied), "requests_fail access-denied in"),
		r.observed("as before", among(12, unrouted).times(10), among(15, unrouted), "warning no-route in"),
		r.observed("above a quarter by chance", among(20, denied).times(10), among(26, denied), "warning access-denied in"),
		r.observed("just risen", good.times(1000), among(10, unrouted), "requests_fail no-route in"),
		r.observed("errors of the service", none, among(10, local4xx.plus(count("in: ext_authz.error=1"))), "requests_fail access-denied in"),
		r.observed("they do not add to faults", none, among(20, denied).plus(erring.times(3), sometimes),
			"warning host-errors web", "warning access-denied in"),
		r.lifetime("plaintext on a TLS port", count(socket+"d_cx_total=100 ssl.connection_error=15"), "warning request-refused 127.0.0.1_80"),
		{
			name: "Istio's metrics", files: files{"stats.txt": "envoy_server_live{} 1\n" + strings.Replace(series, "%", "unknown", 1)},
			causes: []string{"warning no-route unknown"}, gaps: []string{"statistics are missing", "config_dump", "ADMIN/clusters"},
		},

		{name: "logged", files: logOf(logged(0, 80, ok), logged(0, 20, forbidden)), causes: []string{"warning response-flag web"}},
		{name: "logged for a host of their own", files: logOf(logged(0, 90, ok), logged(0, 10, forbidden+" admin")), causes: []string{"warning response-flag admin"}},
		{
			name: "logged, just risen", files: logOf(logged(0, 900, ok), logged(9, 90, ok), logged(9, 10, forbidden)),
			causes: []string{"requests_fail response-flag web"},
		},
		{
			name: "logged errors of the service", files: logOf(logged(0, 90, ok), logged(0, 10, "403 UAEX ext_authz_error")),
			causes: []string{"requests_fail response-flag web | call to the authorization service failed"},
		},
	})
}

func TestClusterThatWasNeverUsed(t *testing.T) {
	withEmpty := func(name string) rig {
		return rig{clusters: []string{emptyCluster(`"` + name + `"`)}, routes: []string{routeTo("/a", `"`+name+`"`), routeTo("/", "web")}}
	}
	r, unused := withEmpty("api"), count("cluster.api: membership_total=0 u_cx_none_healthy=0")
	const meshed = "outbound|80||api.shop"
	sidecar := func(name, series, cause string) scenario {
		s := withEmpty(meshed).lifetime(name, good, cause).hiding("cluster.", "http.")
		const answered = "istiocustom.istio_requests_total.destination_service.web.shop.destination_x.a.response_code.200.response_flags.-: 9\n"
		return s.withFile("stats.txt", s.files["stats.txt"]+answered+series)
	}
	runScenarios(t, []scenario{
		r.lifetime("on a proxy that serves", good.plus(unused), "warning no-hosts api | never had a request"),
		r.lifetime("the question is about it", good.plus(unused), "requests_fail no-hosts api").about("", "api"),
		r.lifetime("or about its route", good.plus(unused), "requests_fail no-hosts api").about("shop/a", ""),
		r.lifetime("on a proxy that has served nothing", unused, "requests_fail no-hosts api"),
		r.observed("it had a request", good.plus(unused, count("cluster.api: u_cx_none_healthy=1")), good, "requests_fail no-hosts api"),
		r.lifetime("nothing counts its requests", good, "requests_fail no-hosts api"),
		sidecar("a sidecar", "", "warning no-hosts "+meshed),
		sidecar("a sidecar's connection", "istiocustom.istio_tcp_connections_closed_total.destination_service.api.shop.destination_x.a.response_flags.UH: 1\n",
			"requests_fail no-hosts "+meshed),
	})
}

func TestMergedLogs(t *testing.T) {
	const failed, started = "error initializing config 'a.yaml': bad", "starting main dispatch loop"
	in := func(pod, lines string) string {
		prefix := "[pod/" + pod + "/envoy] "
		return prefix + strings.ReplaceAll(strings.TrimSuffix(lines, "\n"), "\n", "\n"+prefix) + "\n"
	}
	runScenarios(t, []scenario{
		{name: "another starts", files: logOf(in("a", entry(0, failed)), in("b", entry(1, started))), causes: []string{"requests_fail start-failed | in a/envoy at"}},
		{
			name: "the same starts", files: logOf(in("a", entry(0, failed)), in("b", entry(1, started)), in("a", entry(2, started))),
			causes: []string{"warning start-failed | a.log:3"},
		},
		{name: "another goes on", files: logOf(in("a", entry(0, "Caught Abort")), in("b", entry(900, started))), causes: []string{"requests_fail crashed"}},
		{
			name: "another outweighs it", files: logOf(in("a", logged(0, 9, "503 UH")), in("b", logged(0, 500, "200 -"))),
			causes: []string{"requests_fail response-flag web | in a/envoy, 9 of 9"},
		},
		{
			name: "one of two fails", files: logOf(in("a", logged(0, 90, "503 UH")), in("b", logged(0, 90, "200 -"))),
			causes: []string{"requests_fail response-flag web | in a/envoy, 90 of 90"},
		},
		{name: "each has its own hosts", files: logOf(in("a", sentTo(1, 300, "")), in("b", sentTo(2, 100, ""))), notes: []string{"different hosts"}},
		{
			name: "all fail", files: logOf(in("a", logged(0, 9, "503 UH")), in("b", logged(0, 9, "503 UH"))),
			causes: []string{"requests_fail response-flag web | 18 of 18"},
		},
	})
}
