package diagnose

import (
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
)

// reason is one way in which requests or connections fail, with the statistics that count it.
type reason struct {
	scope admindump.ScopeKind
	stats []string // they add up; a reason without any is derived from the totals
	less  string   // counts the cases among them that are no failure
	flags string   // the response flags that stand for it, separated by spaces
	// detail is part of the response code details that stand for it, where no flag does or it says more than the flag.
	detail string
	// status is that of the response. A 4xx is a failure that no total of errors includes. It is 0 if it varies or there is none.
	status int

	code Code
	text string // completes "because"; HOST stands for the hosts that are to blame
	fix  string

	blame     func(hostCounts) int64 // the host's part
	hostStat  string                 // the counter in /clusters that shows that part
	explained []Code                 // the causes from the configuration that say more about it
	perRoute  bool                   // it says nothing about a request whose route is known
}

const (
	fixHostConnection = "check the address, port and TLS settings, and that the host is listening; " +
		"health_checks or outlier_detection would take it out of service"
	fixByHostLog    = "read the host's own log"
	fixHostErrors   = fixByHostLog + ", and check that it expects the cluster's protocol and TLS settings"
	fixOverflow     = "raise circuit_breakers; in Istio, the connectionPool of the DestinationRule"
	fixSilentHost   = "find out what the host waits for; a route timeout and outlier_detection would limit the harm"
	fixRateLimit    = "raise the limit, or have the clients send less"
	fixOverload     = "give the proxy more resources, or raise the thresholds of overload_manager"
	fixLongResponse = "raise the route's timeout, which covers the whole response; a stream needs timeout: 0s"
	fixByLog        = "pass an access log too, whose response flags and %RESPONSE_CODE_DETAILS% say why"
	fixHandshake    = "check that both sides expect TLS, and their certificates and server name"
	fixRBAC         = "allow them in its policies; in Istio, in an AuthorizationPolicy"
)

// The texts that an HTTP filter and a network filter share.
const (
	deniedByRBAC  = "an RBAC filter denied them"
	overRateLimit = "a rate limit refused them"
)

// The statistics from which totals are derived. Those of clusters come first.
const (
	completed       = "upstream_rq_completed" // requests with a final status, which may be Envoy's own
	externalCount   = "external." + completed // never those of a mirror or a filter
	serverErrors    = "upstream_rq_5xx"
	attempts        = "upstream_rq_total" // those that got a connection
	activeAttempts  = "upstream_rq_active"
	cancelled       = "upstream_rq_cancelled"
	retries         = "upstream_rq_retry"
	retrySuccesses  = "upstream_rq_retry_success"
	retriesRefused  = "upstream_rq_retry_overflow"
	noneHealthy     = "upstream_cx_none_healthy"
	unconnectable   = "upstream_rq_pending_failure_eject"
	tcpUnconnected  = "upstream_cx_connect_attempts_exceeded"
	tcpOverflow     = "upstream_cx_overflow" // with HTTP, the request only waits
	http1Count      = "upstream_cx_http1_total"
	http2Count      = "upstream_cx_http2_total"
	http3Count      = "upstream_cx_http3_total"
	chosenInPanic   = "lb_healthy_panic"
	activeSubsets   = "lb_subsets_active"
	totalHosts      = "membership_total"
	healthyHosts    = "membership_healthy"
	checksFailed    = "health_check.failure"
	checksUnheard   = "health_check.network_failure"
	overLimit       = "ratelimit.over_limit"
	authzDenied     = "ext_authz.denied"
	received        = "downstream_rq_total"
	answered        = "downstream_rq_completed" // counted when the response begins
	open            = "downstream_rq_active"
	answered4xx     = "downstream_rq_4xx"
	answered5xx     = "downstream_rq_5xx"
	resetByClient   = "downstream_rq_rx_reset"
	resetByProxy    = "downstream_rq_tx_reset"
	limitConsulted  = "http_local_rate_limit.enabled"
	connectionCount = "downstream_cx_total"
)

var (
	overflows = []string{"upstream_rq_pending_overflow", "upstream_rq_active_overflow"}
	// outcomes count what became of each try of a request. Each ends in a status or a retry, unless it is open or was given up.
	outcomes = append([]string{
		attempts, unconnectable, cancelled, overLimit, authzDenied, noneHealthy, admindump.MaintenanceRefused,
	}, overflows...)
	statusCounters = map[int]string{500: "upstream_rq_500", 502: "upstream_rq_502", 503: "upstream_rq_503", 504: "upstream_rq_504"}

	// Envoy reports a cluster without hosts in the same way as one without healthy hosts.
	hostless = []Code{warming, rejected, notReceived, expired, noHosts, noUsableHost, outsideSubset, panicMode}
	inPanic  = []Code{panicMode}
)

const (
	ofCluster  = admindump.ClusterScope
	ofManager  = admindump.ManagerScope
	ofListener = admindump.ListenerScope
	ofFilter   = admindump.OtherScope
)

// The reasons that the accounting names.
var (
	noHealthyHost = &reason{
		scope: ofCluster, stats: []string{noneHealthy}, flags: "UH", status: 503, explained: hostless,
		code: noUsableHost, text: "the cluster had no healthy host",
		fix: "restore its hosts; /clusters and the config dump show whether they are missing or unhealthy, and why",
	}
	breakerOpen = &reason{
		scope: ofCluster, stats: overflows, flags: "UO", status: 503,
		code: overflow, text: "a circuit breaker of the cluster refused them", fix: fixOverflow,
	}
	inMaintenance = &reason{
		scope: ofCluster, stats: []string{admindump.MaintenanceRefused}, status: 503, explained: []Code{maintenance},
		code: maintenance, text: "the cluster was in maintenance mode", fix: "remove the cluster's runtime key upstream.maintenance_mode",
	}
	connectFailed = &reason{
		scope: ofCluster, stats: []string{unconnectable}, flags: "UF", status: 503, explained: []Code{socketOption, panicMode},
		code: hostFailing, text: "no connection to HOST could be made", fix: fixHostConnection,
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	}
	timedOut = &reason{
		scope: ofCluster, flags: "UT", status: 504, explained: inPanic,
		stats: []string{"upstream_rq_timeout", "upstream_rq_per_try_timeout", "upstream_rq_per_try_idle_timeout"},
		code:  hostFailing, text: "HOST did not respond within the timeout",
		fix:   "raise the route's timeout or per_try_timeout, or make the host faster",
		blame: hostCounts.timeouts, hostStat: hostTimeouts,
	}
	hostReset = &reason{
		scope: ofCluster, flags: "UC UR", status: 503, explained: inPanic,
		stats: []string{"upstream_cx_destroy_remote_with_active_rq", "upstream_rq_rx_reset"},
		code:  hostFailing, text: "HOST closed the connection or reset the stream",
		fix:   "check that the host expects this protocol and TLS, and keeps idle connections longer than the cluster's idle_timeout",
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	droppedEarly = &reason{
		flags: "DO UDO", explained: []Code{dropped},
		code: dropped, text: "the proxy dropped them without trying a host, as drop_overloads does",
		fix: "remove policy.drop_overloads from the assignment if it is still there; " + dropsNeedEndpointChange,
	}
	hostAnswered = &reason{
		explained: inPanic, code: hostFailing, text: "HOST answered with a 5xx status", fix: fixByHostLog,
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	serviceAnswered = &reason{
		code: hostFailing, text: "the service or a route answered with a 5xx status", blame: hostCounts.errors,
		fix: "read the service's own log; Istio itself answers 502 for a host that REGISTRY_ONLY blocks",
	}
	hostErred = &reason{ // all that /clusters tells
		explained: inPanic, code: hostFailing, text: "HOST answered with an error or reset them", fix: fixHostErrors,
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	clientGaveUp = &reason{
		flags: "DC", explained: inPanic, code: noResponse, text: "the client gave up before HOST responded", fix: fixSilentHost,
		blame: hostCounts.unanswered, hostStat: hostRequests,
	}
	authzFailed = &reason{
		scope: ofManager, stats: []string{"ext_authz.error"}, less: "ext_authz.failure_mode_allowed", status: 403,
		detail: "ext_authz_error",
		code:   accessDenied, text: "the call to the authorization service failed",
		fix: "check that the service is reachable and answers within the filter's timeout",
	}
	tokenDenied = &reason{
		scope: ofManager, stats: []string{"jwt_authn.denied"}, detail: "jwt_authn_access_denied", status: 401,
		code: accessDenied, text: "their JWT was missing or not accepted",
		fix: "check the token's issuer, audience and expiry, and that the proxy can fetch the keys",
	}
	keysUnavailable = &reason{ // it has no scope, because it only explains denials: a fetch can fail without one
		stats: []string{"jwt_authn.jwks_fetch_failed"}, detail: "jwt_authn_access_denied{Jwks_remote_fetch",
		code: accessDenied, text: "the proxy could not fetch the keys that verify their JWT",
		fix: "check the URI and the cluster of remote_jwks; for an https URI, the cluster needs a TLS transport_socket with sni",
	}
	directError = &reason{
		scope: ofManager, stats: []string{"rq_direct_response"}, perRoute: true, explained: []Code{localReply},
		code: localReply, text: "a route answered with a 5xx status itself",
		fix: "give the route a cluster in place of its direct_response; " +
			"Envoy Gateway writes one for a rule without ready endpoints or with an invalid reference or policy",
		detail: "direct_response",
	}
	unknownReason = &reason{code: unexplained, text: "of something that no statistic explains", fix: fixByLog}
)

// reasons is the table of all that Envoy counts. Where two can count the same request, the more specific comes first.
var reasons = []*reason{
	noHealthyHost, breakerOpen, inMaintenance,
	{
		scope: ofCluster, flags: "UF", status: 503, explained: inPanic,
		stats: []string{"ssl.connection_error", "ssl.fail_verify_error", "ssl.fail_verify_san", "ssl.fail_verify_cert_hash"},
		code:  hostFailing, text: "the TLS handshake with HOST failed",
		fix:   fixHandshake,
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	},
	{
		scope: ofCluster, stats: []string{"upstream_cx_connect_timeout"}, flags: "UF", status: 503, explained: inPanic,
		code: hostFailing, text: "the connection to HOST timed out",
		fix:   "check the address, that the network allows the connection, and that both sides expect TLS; or raise connect_timeout",
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	},
	connectFailed, timedOut, hostReset,
	{
		scope: ofCluster, stats: []string{"upstream_cx_protocol_error"}, flags: "UPE", status: 502, explained: inPanic,
		code: hostFailing, text: "the response of HOST violated the protocol",
		fix:   "check that the cluster uses the HTTP version and TLS that the host expects, and that the host's headers are valid",
		blame: hostCounts.errors, hostStat: hostErrorCount,
	},
	{
		scope: ofCluster, stats: []string{overLimit}, status: 429,
		code: rateLimited, text: "the rate limit service refused them", fix: fixRateLimit,
	},
	droppedEarly, clientGaveUp,

	{
		scope: ofManager, stats: []string{"no_route"}, flags: "NR", status: 404, perRoute: true, explained: []Code{notReceived, rejected},
		code: noRoute, text: "no route matched them",
		fix: "compare the Host header, with its port, and the path with the routes; 'edsctl why --route HOST/PATH' follows one request",
	},
	{
		scope: ofManager, stats: []string{"no_cluster"}, flags: "NC", status: 503, perRoute: true, explained: []Code{clusterMissing},
		code: clusterMissing, text: "their route led to a cluster that the proxy did not have",
		fix: "define the cluster, or correct its name in the route; in Istio, a subset needs a DestinationRule",
	},
	{
		scope: ofManager, stats: []string{"fault.aborts_injected"}, flags: "FI", status: 503, perRoute: true, explained: []Code{dropped},
		code: dropped, text: "a fault filter aborted them", fix: "remove the abort from the filter or the route",
	},
	{
		scope: ofManager, stats: []string{"rbac.denied"}, detail: "rbac_access_denied", status: 403,
		code: accessDenied, text: deniedByRBAC, fix: fixRBAC,
	},
	keysUnavailable, tokenDenied,
	{
		scope: ofManager, stats: []string{authzDenied}, less: "downstream_rq_3xx", flags: "UAEX", status: 403, // a redirect to log in
		code: accessDenied, text: "the authorization service denied them", fix: "read the log of that service",
	},
	authzFailed,
	{
		scope: ofManager, stats: []string{"downstream_rq_overload_close", "rq_overload_local_reply"}, flags: "OM", status: 503,
		code: overloaded, text: "the overload manager refused them", fix: fixOverload,
	},
	{
		scope: ofManager, flags: "DPE", status: 400,
		stats: []string{"downstream_cx_protocol_error", "downstream_rq_failed_path_normalization"},
		code:  requestRefused, text: "they violated the protocol or had headers that Envoy refuses",
		fix: "check that the client uses the TLS and HTTP version that the listener expects; " +
			"see accept_http_10 for status 426, max_request_headers_kb for 431, and headers_with_underscores_action for 400",
	},
	{
		detail: "unexpected_underscore", code: requestRefused, text: "the name of a header had an underscore",
		fix: "change headers_with_underscores_action; in Envoy Gateway, headers.withUnderscoresAction of a ClientTrafficPolicy",
	},
	{
		scope: ofManager, stats: []string{"rs_too_large"}, detail: "response_payload_too_large", status: 500,
		code: localReply, text: "the response was larger than the buffer of a filter that needs all of it",
		fix: "raise per_connection_buffer_limit_bytes of the listener, not that of the cluster",
	},
	{
		detail: "low_version", code: requestRefused, text: "they used HTTP/1.0, as nginx and ab do by default",
		fix: "have the client use HTTP/1.1, or set http_protocol_options.accept_http_10 in the connection manager",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_too_large"}, detail: "request_payload_too_large", status: 413,
		code: requestRefused, text: "their body was larger than the buffer of a filter that needs all of it",
		fix: "raise the listener's per_connection_buffer_limit_bytes, or the filter's max_request_bytes",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_ws_on_non_ws_route"}, detail: "upgrade_failed", status: 403,
		code: requestRefused, text: "they asked for an upgrade, such as to WebSocket, that their route does not allow",
		fix: "add the type to upgrade_configs of the connection manager or the route, and give the route a cluster if it has none",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_timeout", "downstream_rq_header_timeout"}, status: 408,
		code: requestRefused, text: "the client did not send them in time", fix: "raise request_timeout or request_headers_timeout",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_idle_timeout", "downstream_rq_max_duration_reached"}, flags: "SI UMSDR DT",
		code: noResponse, text: "they were idle or open for too long",
		fix: "make the host respond sooner, or raise stream_idle_timeout, the route's idle_timeout or max_stream_duration",
	},
	directError,
	{
		scope: ofFilter, stats: []string{"http_local_rate_limit.enforced"}, flags: "RL RLSE", status: 429,
		code: rateLimited, text: overRateLimit, fix: fixRateLimit,
	},

	{
		scope: ofListener, stats: []string{"no_filter_chain_match"},
		code: noRoute, text: "no filter chain matched them",
		fix: "compare the client's server name, port and protocol with filter_chain_match; matching them needs the TLS inspector",
	},
	{
		scope: ofListener,
		stats: []string{
			"ssl.connection_error", "ssl.fail_verify_no_cert", "ssl.fail_verify_error", "ssl.fail_verify_san",
			"downstream_cx_transport_socket_connect_timeout",
		},
		code: requestRefused, text: "the TLS handshake with the client failed",
		fix: "check that the client uses TLS, trusts the listener's certificate, and sends one that the listener accepts",
	},
	{
		scope: ofListener, stats: []string{"downstream_cx_overflow", "downstream_global_cx_overflow", "downstream_cx_overload_reject"},
		code: overloaded, text: "the proxy was overloaded or at its limit of connections",
		fix: "raise the limit of the listener or of overload_manager, or run more proxies",
	},
	{
		scope: ofFilter, stats: []string{"limited_connections"},
		code: overloaded, text: "a connection limit refused them", fix: "raise max_connections of the filter",
	},
	{scope: ofFilter, stats: []string{"rate_limited"}, code: rateLimited, text: overRateLimit, fix: fixRateLimit},
	{
		scope: ofFilter, stats: []string{"rbac.denied"},
		code: accessDenied, text: deniedByRBAC, fix: fixRBAC,
	},
}

// reasonOfFlags returns the most general reason that one of the response flags stands for, or nil.
func reasonOfFlags(flags []string) *reason {
	for _, r := range slices.Backward(reasons) {
		if slices.ContainsFunc(strings.Fields(r.flags), func(flag string) bool { return slices.Contains(flags, flag) }) {
			return r
		}
	}
	return nil
}

// reasonOfDetails returns the reason that the response code details of an access log stand for, or nil.
func reasonOfDetails(details string) *reason {
	for _, r := range reasons {
		if r.detail != "" && strings.Contains(details, r.detail) {
			return r
		}
	}
	return nil
}

// trafficStats returns the names of all statistics that the accounting reads.
var trafficStats = sync.OnceValue(func() []string {
	names := []string{
		completed, externalCount, serverErrors, attempts, activeAttempts, cancelled, retries, retrySuccesses, retriesRefused,
		tcpUnconnected, tcpOverflow, http1Count, http2Count, http3Count, chosenInPanic, activeSubsets, totalHosts, healthyHosts,
		checksFailed, checksUnheard, received, answered, open, answered4xx, answered5xx, resetByClient, resetByProxy, connectionCount,
		limitConsulted,
		"http_local_rate_limit.rate_limited", // so that it is not taken for the counter of the network filter
	}
	for _, name := range statusCounters {
		names = append(names, name)
	}
	for _, r := range reasons {
		names = append(names, r.stats...)
		if r.less != "" {
			names = append(names, r.less)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
})
