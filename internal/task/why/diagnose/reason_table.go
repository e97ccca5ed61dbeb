package diagnose

// reasons is the table of all that Envoy counts, flags or gives as details. Where two can count the same request, the more specific comes first.
var reasons = []*reason{
	noHealthyHost, breakerOpen, inMaintenance,
	{
		scope: ofCluster, flags: "UF", details: "TLS", status: 503,
		stats: handshakeErrors,
		code:  hostFailing, text: "the TLS handshake with HOST failed",
		fix:   fixHandshake,
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	},
	connectTimedOut, connectFailed, timedOut, hostReset, protocolViolated,
	{
		scope: ofCluster, stats: []string{overLimit}, status: 429,
		code: rateLimited, text: "the rate limit service refused them", fix: fixRateLimit,
	},
	{
		scope: ofCluster, stats: []string{limitErrors}, less: "ratelimit.failure_mode_allowed", flags: "RLSE", uncharged: true,
		code: rateLimited, text: "the call to the rate limit service failed",
		fix: "check that the service is reachable and answers within the filter's timeout, or turn off failure_mode_deny",
	},
	{
		scope: ofCluster, stats: []string{durationReached}, flags: "UMSDR", interrupts: true, uncharged: true,
		code: noResponse, text: "they were open for longer than max_stream_duration",
		fix: "raise max_stream_duration in the cluster's common_http_protocol_options, or make the host respond sooner",
	},
	{
		flags: "LR", interrupts: true, code: hostFailing, text: "the proxy reset its connection to HOST",
		fix: "check whether the host was removed, failed a health check or missed a keepalive, and the cluster's timeouts",
	},
	{
		flags: "DF", code: dnsFailed, text: "the name of their host could not be resolved",
		fix: "check that the name resolves where the proxy runs, for the dns_lookup_family of the DNS cache",
	},
	droppedEarly, clientGaveUp, retriesExhausted,

	noRouteMatched, noCluster,
	{
		scope: ofManager, stats: []string{"fault.aborts_injected"}, flags: "FI", status: 503, perRoute: true, explained: []Code{dropped},
		code: dropped, text: "a fault filter aborted them", fix: "remove the abort from the filter or the route",
	},
	{
		scope: ofManager, stats: []string{"rbac.denied"}, details: "rbac_access_denied", status: 403, deliberate: true,
		code: accessDenied, text: deniedByRBAC, fix: fixRBAC,
	},
	keysUnavailable, tokenDenied,
	{
		scope: ofManager, stats: []string{"basic_auth.denied"}, details: "_for_basic_auth", status: 401, deliberate: true,
		code: accessDenied, text: "the basic_auth filter did not accept their user and password",
		fix: "have the clients send credentials that are among the filter's users, whose passwords are {SHA} hashes",
	},
	{
		scope: ofManager, stats: []string{"api_key_auth.unauthorized", "api_key_auth.forbidden"}, status: 401, deliberate: true,
		details: "missing_api_key unknown_api_key unkonwn_api_key client_not_forbidden", //nolint:misspell // as some versions of Envoy spell it
		code:    accessDenied, text: "their API key was missing, unknown or not allowed on the route",
		fix: "compare the clients' keys with the filter's credentials and key_sources, and the route's allowed_clients",
	},
	{
		scope: ofManager, stats: []string{authzDenied}, less: "downstream_rq_3xx", flags: "UAEX", status: 403, // a redirect to log in
		details: "ext_authz_denied", deliberate: true,
		code: accessDenied, text: "the authorization service denied them", fix: "read the log of that service",
	},
	{
		flags: "UAEX", deliberate: true, code: accessDenied, text: "the authorization service denied them, or the call to it failed",
		fix: "check that the service is reachable, and read its log; " + fixByDetails,
	},
	authzFailed,
	{
		scope: ofManager, stats: []string{"downstream_rq_overload_close", "rq_overload_local_reply"}, flags: "OM", status: 503,
		code: overloaded, text: "the overload manager refused them", fix: fixOverload,
	},
	{
		scope: ofManager, flags: "DPE", status: 400, deliberate: true,
		stats: []string{"downstream_cx_protocol_error", "downstream_rq_failed_path_normalization"},
		code:  requestRefused, text: "they violated the protocol or had headers that Envoy refuses",
		fix: "check that the client uses the TLS and HTTP version that the listener expects; " +
			"see accept_http_10 for status 426, max_request_headers_kb for 431, and headers_with_underscores_action for 400",
	},
	{
		details: "unexpected_underscore", deliberate: true, code: requestRefused, text: "the name of a header had an underscore",
		fix: "change headers_with_underscores_action; in Envoy Gateway, headers.withUnderscoresAction of a ClientTrafficPolicy",
	},
	{
		scope: ofManager, stats: []string{"rs_too_large"}, details: "response_payload_too_large", status: 500,
		code: localReply, text: "the response was larger than the buffer of a filter that needs all of it",
		fix: "raise per_connection_buffer_limit_bytes of the listener, not that of the cluster",
	},
	{
		details: "low_version", deliberate: true, code: requestRefused, text: "they used HTTP/1.0, as nginx and ab do by default",
		fix: "have the client use HTTP/1.1, or set http_protocol_options.accept_http_10 in the connection manager",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_too_large"}, details: "request_payload_too_large", status: 413,
		code: requestRefused, text: "their body was larger than the buffer of a filter that needs all of it",
		fix: "raise the listener's per_connection_buffer_limit_bytes, or the filter's max_request_bytes",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_ws_on_non_ws_route"}, details: "upgrade_failed", status: 403,
		code: requestRefused, text: "they asked for an upgrade, such as to WebSocket, that their route does not allow",
		fix: "add the type to upgrade_configs of the connection manager or the route, and give the route a cluster if it has none",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_timeout", "downstream_rq_header_timeout"}, status: 408,
		details: "request_overall_timeout request_header_timeout",
		code:    requestRefused, text: "the client did not send them in time", fix: "raise request_timeout or request_headers_timeout",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_idle_timeout"}, flags: "SI", interrupts: true,
		code: noResponse, text: "they were idle for too long",
		fix: "make the host respond sooner, or raise the route's idle_timeout or the connection manager's stream_idle_timeout",
	},
	{
		scope: ofManager, stats: []string{"downstream_rq_max_duration_reached"}, flags: "DT", interrupts: true,
		code: noResponse, text: "they were open for longer than max_stream_duration",
		fix: "raise max_stream_duration of the route or the connection manager, or make the host respond sooner",
	},
	{
		flags: "IH", code: requestRefused, text: "they had an x-envoy header with an invalid value",
		fix: "correct the header, or remove it from the router's strict_check_headers",
	},
	{
		flags: "NFCF", code: notReceived, text: "the configuration of a filter had not arrived",
		fix: "make the control plane serve the filter's configuration (ECDS), or give the filter a default_config",
	},
	{
		flags: "LH", code: localReply, text: "the proxy's health check filter answered that it is not healthy",
		fix: "check whether the proxy is draining or was failed by /healthcheck/fail, and the filter's cluster_min_healthy_percentages",
	},
	directError,
	{
		scope: ofFilter, stats: []string{"http_local_rate_limit.enforced"}, flags: "RL", status: 429,
		code: rateLimited, text: overRateLimit, fix: fixRateLimit,
	},

	noFilterChain, clientHandshake,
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
		scope: ofFilter, stats: []string{"rbac.denied"}, deliberate: true,
		code: accessDenied, text: deniedByRBAC, fix: fixRBAC,
	},
}

// pastEvents are the counters of a cluster that show trouble without a failed request, the most serious first. Each text
// follows the name of the cluster.
var pastEvents = []struct{ stat, text string }{
	{chosenInPanic, "was in panic"},
	{expiredAssignments, "lost its hosts after endpoint_stale_after"},
	{cachedAssignments, "got no assignment after an update and used its cached one"},
	{fetchTimeouts, "waited in vain for an assignment"},
	{failedUpdates, "failed to get an update"},
	{ejectionsEnforced, "ejected a host"},
	{checksFailed, "had a failed health check"},
}
