package diagnose_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestSourcesAgree gives each outcome to 40 of 100 requests, as an access log, Istio's metrics and Envoy's counters record it.
func TestSourcesAgree(t *testing.T) {
	const answer, byHost = "", "web: u_rq_total=1; 2: rq_total=1"
	grpcError := count("in: d_rq_total=1 d_rq_completed=1; web: u_rq_completed=1 u_cx_http2_total=1;" + reached)
	for _, tt := range []struct {
		status, grpc   int
		flags, details string
		counted        counters // nil if the counters look like those of another outcome
		says           string   // in the message of the failure
	}{
		{200, 0, "-", "via_upstream", good, answer},
		{404, 0, "-", "via_upstream", notFound, answer},
		{200, 0, "DC", "downstream_remote_disconnect", good.plus(count("in: d_rq_rx_reset=1")), answer},
		{404, 0, "DC", "downstream_remote_disconnect", notFound.plus(count("in: d_rq_rx_reset=1")), answer},
		{101, 0, "UC", "upstream_reset_after_response_started", good.plus(count("web: u_cx_destroy_remote_with_active_rq=1")), answer},
		{302, 0, "UAEX", "ext_authz_denied", count("in: d_rq_total=1 d_rq_completed=1 d_rq_3xx=1 ext_authz.denied=1"), answer},
		{409, 0, "URX", "via_upstream", nil, answer},
		{200, 0, "DI", "via_upstream", good, answer},
		{200, 5, "-", "via_upstream", good, answer},
		{200, 2, "DR", "http2.remote_reset", nil, answer},

		{200, 14, "-", "via_upstream", grpcError, "answered with"},
		{500, 0, "-", "via_upstream", erring, "answered with a 5xx"},
		{0, 0, "DC", "downstream_remote_disconnect", givenUp, "gave up"},
		{0, 0, "DR", "http2.remote_reset", givenUp, "gave up"},
		{503, 0, "UF", "upstream_reset_before_response_started", refused, "no connection"},
		{503, 0, "UH", "no_healthy_upstream", hostless, "no healthy host"},
		{503, 0, "UO", "upstream_reset_before_response_started", overflowing, "circuit breaker"},
		{503, 0, "UC", "upstream_reset_before_response_started", closed, "closed the connection"},
		{200, 0, "UC", "upstream_reset_after_response_started", cutOff, "closed the connection"},
		{504, 0, "UT", "response_timeout", timingOut, "did not respond within"},
		{200, 0, "UT", "response_timeout", good.plus(count("in: d_rq_tx_reset=1 d_rq_rx_reset=1; web: u_rq_timeout=1")), "did not end"},
		{404, 0, "NR", "route_not_found", local4xx.plus(count("in: no_route=1")), "no route matched"},
		{403, 0, "UAEX", "ext_authz_denied", local4xx.plus(count("in: ext_authz.denied=1")), "authorization service denied"},
		{429, 0, "RL", "local_rate_limited", local4xx.plus(count("mine.http_local_rate_limit: enforced=1")), "rate limit refused"},
		{500, 0, "RLSE", "rate_limiter_error", local5xx.plus(count("web: ratelimit.error=1")), "rate limit service failed"},
		{
			504, 0, "UMSDR", "upstream_max_stream_duration_reached", local5xx.plus(count("web: u_rq_max_duration_reached=1;" + byHost)),
			"longer than max_stream_duration",
		},
		{504, 0, "DT", "max_duration_timeout", local5xx.plus(count("in: d_rq_max_duration_reached=1")), "longer than max_stream_duration"},
		{503, 0, "LR", "upstream_reset_before_response_started", nil, "reset its connection"},
		{503, 0, "DF", "dns_resolution_failure", nil, "could not be resolved"},
		{503, 0, "LH", "health_check_failed", nil, "health check filter"},
		{400, 0, "IH", "request_headers_failed_strict_check", nil, "x-envoy header"},
		{500, 0, "NFCF", "", nil, "configuration of a filter"},
	} {
		const line = `{"protocol":"HTTP/2","response_code":%d,"grpc_status_number":%d,"response_flags":%q,"response_code_details":%q,` +
			`"upstream_cluster":"web","upstream_host":"192.0.2.1:80"}` + "\n"
		const series = `istio_requests_total{destination_service="web",response_code="%d",grpc_response_status="%d",response_flags=%q} %d` + "\n"
		sources := map[string]scenario{
			"log": {files: logOf(
				strings.Repeat(fmt.Sprintf(line, 204, 0, "-", "via_upstream"), 60),
				strings.Repeat(fmt.Sprintf(line, tt.status, tt.grpc, tt.flags, tt.details), 40))},
			"metrics": {files: files{"stats.txt": "envoy_server_live{} 1\n" +
				fmt.Sprintf(series, 204, 0, "-", 60) + fmt.Sprintf(series, tt.status, tt.grpc, tt.flags, 40)}},
		}
		if tt.counted != nil {
			sources["counters"] = rig{}.observed("", counters{}, among(40, tt.counted))
		}
		for name, s := range sources {
			t.Run(fmt.Sprint(tt.status, " ", tt.grpc, " ", tt.flags, " in ", name), func(t *testing.T) {
				report, err := s.ask(t)
				must(t, err)
				if tt.says == answer {
					if len(report.Causes) > 0 {
						t.Errorf("an answer is a cause: %s", report.Causes[0].Message)
					}
					return
				}
				if len(report.Causes) != 1 || !report.Failed() {
					t.Fatalf("got the causes %+v, want one failure", report.Causes)
				}
				checkText(t, report.Causes[0].Message, []string{"40 of 100", tt.says})
			})
		}
	}
}

func TestRefusalsOfAuthenticationFilters(t *testing.T) {
	const byListener, logs = "requests_fail access-denied in | 30 of 100 | ", "requests_fail request-refused web | "
	counted := func(counter, says string) scenario {
		return rig{}.observed(counter, counters{}, among(30, local4xx.plus(count("in: "+counter+"=1"))), byListener+says)
	}
	detailed := func(outcome, says string) scenario {
		return scenario{name: outcome, files: logOf(logged(0, 9, outcome)), causes: []string{logs + says}}
	}
	runScenarios(t, []scenario{
		counted("basic_auth.denied", "user and password"),
		counted("api_key_auth.unauthorized", "API key"),
		counted("api_key_auth.forbidden", "API key"),
		detailed("401 - no_credential_for_basic_auth", "user and password"),
		detailed("401 - missing_api_key", "API key"),
		detailed("403 - lua_response", "a filter denied"),
		detailed("200 - rbac_access_denied_matched_policy[none]", "RBAC"), // as a gRPC client gets it
		rig{}.observed("a rate limit that fails open", counters{},
			good.plus(count("web: ratelimit.error=1 ratelimit.failure_mode_allowed=1")).times(30)),
		rig{}.observed("a rate limit with a prefix", counters{}, local5xx.plus(count("web: ratelimit.mine.error=1")).times(30),
			"requests_fail rate-limited web | 30 of 30 requests"),
	})
}
