package diagnose_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func logTime(second int) time.Time { return time.Date(2026, 1, 5, 10, 0, second, 0, time.UTC) }

// logged returns n lines of an access log in one second. outcome is "STATUS FLAGS [DETAILS [CLUSTER]]".
func logged(second, n int, outcome string) string {
	f := strings.Fields(outcome)
	f = append(f, []string{"-", "web"}[len(f)-2:]...)
	const format = `{"start_time":%q,"method":"GET","response_code":%s,"response_flags":%q,"response_code_details":%q,"upstream_cluster":%q}`
	return strings.Repeat(fmt.Sprintf(format+"\n", logTime(second).Format(time.RFC3339), f[0], f[1], f[2], f[3]), n)
}

func entry(second int, text string) string {
	return "[" + logTime(second).Format(time.DateTime) + ".000][1][warning][config] " + text + "\n"
}

func grpcEntry(second int, text string) string {
	return logTime(second).Format("2006/01/02 15:04:05") + " WARNING: [xds] " + text + "\n"
}

func logOf(lines ...string) files { return files{"a.log": strings.Join(lines, "")} }

func TestAccessLogFailures(t *testing.T) {
	const ok, fails, warns = "200 -", "requests_fail response-flag web", "warning response-flag web"
	one := func(outcome string, causes ...string) scenario {
		return scenario{name: outcome, files: logOf(logged(0, 1, outcome)), causes: causes}
	}
	runScenarios(t, []scenario{
		one("404 - via_upstream"), one("404 - direct_response"), one("404 -"), one("200 DI"), one("200 DC"), one("101 UC"),
		one("200 UF via_upstream"), one("409 URX via_upstream"),
		one("500 - via_upstream", "requests_fail backend-error web | the host answered with a 5xx"),
		one("500 DI", "requests_fail backend-error web | a filter or a direct response"),
		one("403 - rbac_access_denied", "requests_fail request-refused web | an RBAC filter denied | rbac_access_denied"),
		one("401 - jwt_authn_access_denied{Jwks_remote_fetch_is_failed}", "requests_fail request-refused web | could not fetch the keys"),
		one("401 - jwt_authn_access_denied{Jwt_is_missing}", "requests_fail request-refused web | missing or not accepted"),
		one("0 DR http2.unexpected_underscore", fails+" | had an underscore"),
		one("426 DPE low_version", fails+" | HTTP/1.0 | accept_http_10"),
		one("500 - direct_response", "requests_fail backend-error web | a route answered | !own log"),
		one("200 UT", fails+" | did not end | timeout: 0s"), one("401 -"), one("0 - http2.remote_reset", fails+" | gave up"),
		one("400 - missing_host_header", "requests_fail request-refused web | Envoy refused them"),
		one("200 UH", fails+" | no healthy host"), one("200 UC", fails+" | closed the connection"), one("0 DC", fails+" | gave up"),
		one("429 RL", fails+" | rate limit"), one("503 URX,UF", fails+" | the flag UF"), one("503 URX", fails+" | every retry"),
		one("503 UF TLS_error", fails+" | TLS handshake"), one("503 NR", fails+" | did not have"), one("404 NR", fails+" | no route matched"),
		one("503 UpstreamRetryLimitExceeded,UpstreamConnectionFailure", fails+" | the flag UF"),
		one("504 UT", fails+" | the host did not respond | per_try_timeout"), one("503 XY", fails+" | no advice"),
		{name: "TCP", files: logOf(`{"response_flags":"-","upstream_cluster":"web"}`)},
		{name: "TCP fails", files: logOf(`{"response_flags":"UF","upstream_cluster":"web"}`), causes: []string{fails + " | UF: no connection"}},
		{name: "5%", files: logOf(logged(0, 95, ok), logged(0, 5, "503 UF")), causes: []string{fails + " | 5 of 100 | at 2026-01-05 10:00:00"}},
		{name: "4%", files: logOf(logged(0, 96, ok), logged(0, 4, "503 UF")), causes: []string{warns}},
		{
			name: "5% together", files: logOf(logged(0, 95, ok), logged(0, 2, "503 UC"), logged(0, 3, "503 UF")),
			causes: []string{fails + " | flag UF", warns + " | flag UC"},
		},
		{
			name: "after many good requests", files: logOf(logged(0, 3000, ok), logged(3, 1, ok), logged(4, 50, "503 UF"), logged(5, 50, "503 UF")),
			causes: []string{fails + " | 100 of the last 101 requests | 100 of 3101 | from 2026-01-05 10:00:04 to 10:00:05"},
		},
		{
			name: "the end has 100 requests", files: logOf(logged(0, 500, ok), logged(9, 90, ok), logged(20, 9, ok), logged(20, 1, "503 UF")),
			causes: []string{warns + " | 1 of the last 100"},
		},
		{
			name: "an outage that is over", files: logOf(logged(0, 40, "503 UF"), logged(1, 30, ok)),
			causes: []string{warns + " | 40 of 70 | none of the last 30"},
		},
		{name: "too few since", files: logOf(logged(0, 3, "503 UF"), logged(1, 5, ok)), causes: []string{fails + " | !none"}},
		{
			name: "an hour earlier", files: logOf(logged(0, 1, "503 UF"), logged(3600, 1, ok)),
			causes: []string{warns + " | none of the last 1"},
		},
		{
			name: "no request since", files: logOf(logged(0, 1, "503 UF"), logged(3600, 1, "200 - - api")),
			causes: []string{warns + " | the last 5 minutes of the log have no request"},
		},
		{
			name: "a stranger's host", files: logOf(logged(0, 50, ok), logged(0, 1, "404 NR - -")),
			causes: []string{"warning response-flag | 1 of 51"},
		},
		{
			name: "unread lines", files: logOf(logged(0, 2, ok), "GET / 503\n", entry(0, "odd")),
			gaps: []string{"1 message at warning level or above that edsctl does not know, the first at a.log:4", "1 line in a format"},
		},
	})
}

func TestLoggedEvents(t *testing.T) {
	const (
		closed   = "gRPC config stream closed: 14, no healthy upstream"
		accepted = "cds: added/updated 1 cluster(s)"
		rejected = "gRPC config for type.googleapis.com/envoy.config.cluster.v3.Cluster rejected: bad"
		nack     = `Sending NACK for resource type: "envoy.config.listener.v3.Listener", version: "", reason: resource "greeter": bad`
		lacks    = `Received resource error for Listener resource "greeter": `
	)
	stream := func(status, fix string) scenario {
		return scenario{name: status, files: logOf(entry(0, "gRPC config stream closed: "+status)), causes: []string{"not_applied disconnected | " + fix}}
	}
	runScenarios(t, []scenario{
		stream("12, x", "API version"), stream("7, x", "token"), stream("16, x", "token"), stream("8, x", "raise the limit"),
		stream("14, x509", "certificates"), stream("14, protocol error", "HTTP/2 and TLS"), stream("2, x", "control plane's log"),
		stream("13, x", "status 13: x; the log shows no update"),
		{name: "routine", files: logOf(entry(0, "gRPC config stream closed: 13,"), entry(0, "gRPC config stream closed: 0,")), notes: []string{"a.log:2"}},
		{
			name: "repeated", files: logOf(entry(0, closed), entry(30, closed)),
			causes: []string{"not_applied disconnected | the last of 2 such messages from 2026-01-05 10:00:00 to 10:00:30 | name resolves"},
		},
		{name: "closed long ago", files: logOf(entry(0, closed), entry(301, "Deprecated")), causes: []string{"warning disconnected | goes on"}},
		{name: "rejected long ago", files: logOf(entry(0, rejected), entry(301, "Deprecated")), causes: []string{"not_applied rejected CDS | bad"}},
		{
			name: "accepted later", files: logOf(entry(0, rejected), entry(7, accepted)),
			causes: []string{"warning rejected CDS | accepted a later update | a.log:2: =it was over at 2026-01-05 10:00:07"},
		},
		{name: "crash", files: logOf(entry(0, "Caught Abort")), causes: []string{"requests_fail crashed"}},
		{name: "restart", files: logOf(entry(0, "Caught Abort"), entry(1, "starting main dispatch loop")), causes: []string{"warning crashed | started later"}},
		{
			name: "timeouts", files: logOf(entry(0, "initial fetch timed out for Cluster"), entry(0, "initial fetch timed out for Secret")),
			causes: []string{"not_applied not-received CDS | went on", "not_applied not-received SDS | does not say which"},
		},
		{name: "gRPC keeps a version", files: logOf(grpcEntry(0, nack)), causes: []string{"not_applied rejected LDS | the gRPC client rejected"}},
		{
			name: "gRPC has none", files: logOf(grpcEntry(0, nack), grpcEntry(0, lacks+"bad")),
			causes: []string{"requests_fail rejected LDS | bad; it has no earlier version"},
		},
		{
			name: "gRPC says so before it rejects", files: logOf(grpcEntry(0, lacks+"bad"), grpcEntry(0, nack)),
			causes: []string{"requests_fail rejected LDS | bad; it has no earlier version"},
		},
		{
			name: "gRPC gets none", files: logOf(grpcEntry(0, lacks+"xds: it has been removed")),
			causes: []string{`requests_fail not-received LDS | lacks "greeter" | has not sent it`},
		},
		{
			name: "gRPC closes its stream", notes: []string{"ended without an error"},
			files: logOf(grpcEntry(0, "ADS stream closed: rpc error: code = Canceled desc = context canceled")),
		},
		{
			name: "gRPC loses its stream", causes: []string{"not_applied disconnected | status 14"},
			files: logOf(grpcEntry(0, "ADS stream closed: rpc error: code = Unavailable desc = connection refused")),
		},
		{
			name: "gRPC long ago", files: logOf(grpcEntry(0, lacks+"refused"), grpcEntry(301, "ADS stream closed: EOF")),
			causes: []string{"possible not-received LDS | : refused"}, gaps: []string{"csds://"},
		},
	})
}

func TestHostEvents(t *testing.T) {
	check := func(host int, event string) string {
		const format = `{"health_checker_type":"HTTP","cluster_name":"web","host":{"socket_address":{"address":"192.0.2.%d","port_value":80}},%s}`
		return fmt.Sprintf(format+"\n", host, event)
	}
	failure := func(fields, want string) scenario {
		log := logOf(check(1, `"eject_unhealthy_event":{`+fields+`}`))
		return scenario{name: fields, files: log, causes: []string{"warning health-check-failed web | 192.0.2.1:80 | " + want}}
	}
	const (
		passes, fails = `"add_healthy_event":{"first_check":true}`, `"health_check_failure_event":{"first_check":true}`
		ejected       = "host 192.0.2.1:80 in cluster web was ejected by the outlier detector"
		lookup        = `dns resolution for a.test failed with c-ares status 0x000c: "Timeout"`
	)
	noHost := entry(0, "cluster 'web' match for URL '/'") + entry(0, "no healthy host")
	runScenarios(t, []scenario{
		failure(`"failure_type":"NETWORK"`, "the connection failed"), failure(`"failure_type":"NETWORK_TIMEOUT"`, "within the timeout"),
		failure(`"failure_type":"PASSIVE"`, "draining"), failure(`"http_status_code":404`, "status 404"), failure("", "unexpected answer"),
		{name: "one of two", files: logOf(check(1, fails), check(2, passes)), causes: []string{"warning health-check-failed web"}},
		{name: "all", files: logOf(check(1, fails)), causes: []string{"possible health-check-failed web | no host"}, gaps: []string{"panic"}},
		{name: "passed", files: logOf(check(1, fails), check(1, passes)), causes: []string{"warning health-check-failed web | it passed later"}},
		{
			name: "symptom and cause", files: logOf(entry(0, ejected), noHost),
			causes: []string{"requests_fail no-usable-host web | shows that outlier detection ejected | a.log:1", "warning ejected web"},
		},
		{
			name: "cause of a flag", files: logOf(entry(0, lookup), logged(0, 1, "503 UH")), gaps: []string{"earlier answer"},
			causes: []string{"requests_fail response-flag web | may be that the DNS query", "possible dns-failed a.test | Timeout"},
		},
		{name: "long ago", files: logOf(noHost, entry(301, "Deprecated")), causes: []string{"warning no-usable-host web"}},
		{
			name: "still ejected", files: logOf(entry(0, ejected)),
			causes: []string{`warning ejected web | in cluster "web"` + "\n | !was returned"},
		},
		{
			name: "a file does not show the present", files: toWeb(clusterOf("web", host(1))).withLog(noHost),
			causes: []string{"requests_fail no-usable-host web"},
		},
		rig{}.lifetime("the pages of a proxy do", good, "warning no-usable-host web").withLog(noHost),
		{name: "unnamed", files: logOf(entry(0, "no healthy host")), causes: []string{"possible no-usable-host"}, gaps: []string{"which cluster"}},
		{name: "another cluster", files: logOf(noHost), cluster: "api"},
		{name: "no records", files: logOf(entry(0, "dns resolution without records for a.test")), causes: []string{"warning dns-failed a.test | family"}},
	})
}
