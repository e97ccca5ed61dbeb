package validate_test

import (
	"fmt"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestOnlyACalledFilterCausesAnOutage(t *testing.T) {
	t.Parallel()
	const (
		api       = `"@type": type.googleapis.com/envoy.`
		http      = api + "extensions.filters.http."
		service   = "grpc_service: {envoy_grpc: {cluster_name: service}}"
		authz     = http + "ext_authz.v3.ExtAuthz, " + service
		limit     = http + "ratelimit.v3.RateLimit, domain: d, failure_mode_deny: true, rate_limit_service: {" + service + "}"
		processor = http + "ext_proc.v3.ExternalProcessor, " + service + ", processing_mode: {request_header_mode: SKIP, response_header_mode: SKIP"

		off        = "typed_per_filter_config: {f: {" + http + "ext_authz.v3.ExtAuthzPerRoute, disabled: true}}, "
		on         = "typed_per_filter_config: {f: {" + http + "ext_authz.v3.ExtAuthzPerRoute, check_settings: {}}}, "
		wrappedOff = "typed_per_filter_config: {f: {" + api + "config.route.v3.FilterConfig, disabled: true}}, "
		actions    = "rate_limits: [{actions: [{remote_address: {}}]}], "

		upstream = "extensions.upstreams.http.v3.HttpProtocolOptions"
		http2    = "typed_extension_protocol_options: {envoy." + upstream + ": {" + api + upstream + ", explicit_http_config: {http2_protocol_options: {}}}}, "
		breaker  = "circuit_breakers: {thresholds: [{max_requests: 0}]}, "

		bootstrap = `
static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 80}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          ` + api + `extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: http
          http_filters:
          - {name: f, typed_config: {%s}}
          - {name: router, typed_config: {` + http + `router.v3.Router}}
          route_config:
            virtual_hosts:
            - {%sname: all, domains: ["*"], routes: [
                {%smatch: {prefix: /a}, route: {cluster: web}},
                {match: {prefix: /}, route: {weighted_clusters: {clusters: [{%sname: web, weight: 1}]}}}]}
  clusters:
  - {name: web, load_assignment: {cluster_name: web, endpoints: &hosts [{lb_endpoints: [{endpoint: {address: {pipe: {path: /x}}}}]}]}}
  - {%sname: service, load_assignment: {cluster_name: service, endpoints: *hosts}}
`
	)

	for _, c := range []struct {
		name, filter          string
		host, route, weighted string
		want                  diag.Severity
	}{
		{name: "on everywhere", filter: authz, want: diag.Error},
		{name: "off for the virtual host", filter: authz, host: off, want: diag.Warning},
		{name: "off for each route", filter: authz, route: off, weighted: wrappedOff, want: diag.Warning},
		{name: "off for one route", filter: authz, route: off, want: diag.Error},
		{name: "on again for a route", filter: authz, host: off, route: on, want: diag.Error},
		{name: "on again for a weighted cluster", filter: authz, host: wrappedOff, weighted: on, want: diag.Error},
		{name: "rate limit without actions", filter: limit, want: diag.Warning},
		{name: "rate limit with actions", filter: limit, host: actions, want: diag.Error},
		{name: "processor that skips everything", filter: processor + "}", want: diag.Warning},
		{name: "processor of bodies", filter: processor + ", request_body_mode: BUFFERED}", want: diag.Error},
	} {
		for rule, settings := range map[string]string{"cluster-needs-http2": "", "circuit-breaker-zero": http2 + breaker} {
			findings := seriousFindings(fmt.Sprintf(bootstrap, c.filter, c.host, c.route, c.weighted, settings), diag.Envoy)
			if len(findings) != 1 || findings[0].Rule != rule || findings[0].Severity != c.want {
				t.Errorf("%s: got %+v, want only %s as %s", c.name, findings, rule, c.want)
			}
		}
	}
}
