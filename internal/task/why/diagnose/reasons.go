package diagnose

import (
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// reason is one way in which requests or connections fail, with the statistics that count it.
type reason struct {
	scope admindump.ScopeKind
	stats []string // they add up; a reason without any is derived from the totals
	less  string   // counts the cases among them that are no failure
	flags string   // the response flags that stand for it, separated by spaces
	// details are parts of the response code details, separated by spaces, of which one must be there too.
	details string
	// status is that of the response. A 4xx is a failure that no total of errors includes. It is 0 if it varies or there is none.
	status int
	// interrupts is set if it can also end a response that has begun, or a connection that was made.
	interrupts bool
	// uncharged is set if a cluster counts it, but not the status of its response.
	uncharged bool
	// deliberate is set for a refusal that may be intended, or caused by strangers.
	deliberate bool

	code Code
	text string // completes "because"; HOST stands for the hosts that are to blame
	fix  string

	blame     func(hostCounts) int64 // the host's part
	hostStat  string                 // the counter in /clusters that shows that part
	explained []Code                 // the causes from the configuration that say more about it
	perRoute  bool                   // it says nothing about a request whose route is known
}

// about returns the text with the hosts that are to blame.
func (r *reason) about(hosts string) string { return strings.Replace(r.text, "HOST", hosts, 1) }

const (
	fixHostConnection = "check the address, port and TLS settings, and that the host is listening"
	fixByHostLog      = "read the host's own log"
	fixHostErrors     = fixByHostLog + ", and check that it expects the cluster's protocol and TLS settings"
	fixOverflow       = "raise circuit_breakers; in Istio, the connectionPool of the DestinationRule"
	fixSilentHost     = "find out what the host waits for"
	fixRateLimit      = "raise the limit, or have the clients send less"
	fixOverload       = "give the proxy more resources, or raise the thresholds of overload_manager"
	fixRefusal        = "change the request, or the filter or limit that the evidence names"
	fixByDetails      = "%RESPONSE_CODE_DETAILS% in the log format says which it was"
	fixByLog          = "pass an access log too, whose response flags and %RESPONSE_CODE_DETAILS% say why"
	fixHandshake      = "check that both sides expect TLS, and their certificates and server name"
	fixRBAC           = "allow them in its policies; in Istio, in an AuthorizationPolicy"
)

// The texts that several reasons share.
const (
	noHostTried   = "no host was tried, so a filter or a limit refused them, unless a route answers with that status"
	deniedByRBAC  = "an RBAC filter denied them"
	overRateLimit = "a rate limit refused them"
)

// Envoy reports a cluster without hosts in the same way as one without healthy hosts.
var hostless = []Code{warming, rejected, notReceived, expired, noHosts, noUsableHost, outsideSubset, panicMode}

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
		scope: ofCluster, stats: []string{admindump.MaintenanceRefused}, details: "maintenance_mode", status: 503,
		explained: []Code{maintenance}, code: maintenance, text: "the cluster was in maintenance mode", fix: "remove the cluster's runtime key upstream.maintenance_mode",
	}
	connectTimedOut = &reason{
		scope: ofCluster, stats: []string{"upstream_cx_connect_timeout"}, flags: "UF", details: "connection_timeout", status: 503,
		code: hostFailing, text: "the connection to HOST timed out",
		fix:   "check the address, that the host is running, that the network allows the connection, and that both sides expect TLS",
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	}
	connectFailed = &reason{
		scope: ofCluster, stats: []string{unconnectable}, flags: "UF", status: 503, explained: []Code{socketOption},
		code: hostFailing, text: "no connection to HOST could be made", fix: fixHostConnection,
		blame: hostCounts.unconnected, hostStat: hostRefusals,
	}
	timedOut = &reason{
		scope: ofCluster, flags: "UT", status: 504, interrupts: true,
		stats: []string{"upstream_rq_timeout", tryTimeouts, "upstream_rq_per_try_idle_timeout"},
		code:  hostFailing, text: "HOST did not respond within the timeout",
		fix:   "raise the route's timeout or per_try_timeout, or make the host faster",
		blame: hostCounts.timeouts, hostStat: hostTimeouts,
	}
	hostReset = &reason{
		scope: ofCluster, flags: "UC UR", status: 503, interrupts: true,
		stats: []string{closedByHost, "upstream_rq_rx_reset"},
		code:  hostFailing, text: "HOST closed the connection or reset the stream",
		fix: fixByHostLog + ", since it may be crashing; otherwise check that it expects this protocol and TLS, " +
			"and keeps idle connections longer than the cluster's idle_timeout",
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	protocolViolated = &reason{
		scope: ofCluster, stats: []string{"upstream_cx_protocol_error"}, flags: "UPE", status: 502, interrupts: true,
		code: hostFailing, text: "the response of HOST violated the protocol",
		fix:   "check that the cluster uses the HTTP version and TLS that the host expects, and that the host's headers are valid",
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	droppedEarly = &reason{
		flags: "DO UDO", explained: []Code{dropped},
		code: dropped, text: "the proxy dropped them without trying a host, as drop_overloads does",
		fix: "remove policy.drop_overloads from the assignment if it is still there; " + admindump.DropsNeedEndpointChange,
	}
	hostAnswered = &reason{
		code: hostFailing, text: "HOST answered with a 5xx status", fix: fixByHostLog,
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	serviceAnswered = &reason{
		code: hostFailing, text: "the service or a route answered with a 5xx status", blame: hostCounts.errors,
		fix: "read the service's own log; Istio itself answers 502 for a host that REGISTRY_ONLY blocks",
	}
	hostErred = &reason{ // all that /clusters tells
		code: hostFailing, text: "HOST answered with an error or reset them", fix: fixHostErrors,
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	clientGaveUp = &reason{
		flags: "DC DR", interrupts: true,
		code: noResponse, text: "the client gave up before HOST responded", fix: fixSilentHost,
		blame: hostCounts.unanswered, hostStat: hostRequests,
	}
	authzFailed = &reason{
		scope: ofManager, stats: []string{"ext_authz.error"}, less: "ext_authz.failure_mode_allowed", status: 403,
		details: "ext_authz_error",
		code:    accessDenied, text: "the call to the authorization service failed",
		fix: "check that the service is reachable and answers within the filter's timeout",
	}
	tokenDenied = &reason{
		scope: ofManager, stats: []string{"jwt_authn.denied"}, details: "jwt_authn_access_denied", status: 401, deliberate: true,
		code: accessDenied, text: "their JWT was missing or not accepted",
		fix: "check the token's issuer, audience and expiry, and that the proxy can fetch the keys",
	}
	keysUnavailable = &reason{ // it has no scope, because it only explains denials: a fetch can fail without one
		stats: []string{"jwt_authn.jwks_fetch_failed"}, details: "jwt_authn_access_denied{Jwks_remote_fetch",
		code: accessDenied, text: "the proxy could not fetch the keys that verify their JWT",
		fix: "check the URI and the cluster of remote_jwks; for an https URI, the cluster needs a TLS transport_socket with sni",
	}
	directError = &reason{
		scope: ofManager, stats: []string{"rq_direct_response"}, perRoute: true, explained: []Code{localReply},
		code: localReply, text: "a route answered with a 5xx status itself",
		fix: "give the route a cluster in place of its direct_response; " +
			"Envoy Gateway writes one for a rule without ready endpoints or with an invalid reference or policy",
		details: "direct_response",
	}
	queuedTooLong = &reason{
		code: overflow, text: "they waited in the queue behind max_connections until their time was up, and never reached a host",
		fix: fixConnectionLimit + "; or find out why the hosts take so long to free a connection",
	}
	neverConnected = &reason{
		code: hostFailing, text: "HOST did not accept a connection before their time was up",
		fix:   "check that the host is running, and that the network allows the connection",
		blame: hostCounts.unaccepted, hostStat: hostConnections,
	}
	stillConnecting = &reason{ // likewise, for an attempt that began before the period
		code: hostFailing, text: neverConnected.text, fix: neverConnected.fix,
		blame: hostCounts.unusedConnections, hostStat: hostConnected,
	}
	responseCut = &reason{
		code: hostFailing, text: "the response of HOST began, but did not end within the timeout",
		fix: "raise the route's timeout, which covers the whole response; a stream needs timeout: 0s",
	}
	pollTimedOut = &reason{
		code: hostFailing, text: "the control plane at HOST did not answer the poll within request_timeout",
		fix: "raise request_timeout in the api_config_source, which is 1s by default, or make the control plane answer sooner",
	}
	retriesExhausted = &reason{
		flags: "URX", code: hostFailing, text: "every retry failed too, the last on HOST", fix: fixByHostLog,
		blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	noRouteMatched = &reason{
		scope: ofManager, stats: []string{"no_route"}, flags: "NR", status: 404, deliberate: true,
		perRoute: true, explained: []Code{notReceived, rejected},
		code: noRoute, text: "no route matched them",
		fix: "compare the Host header, with its port, and the path with the routes; 'edsctl why --route HOST/PATH' follows one request",
	}
	noCluster = &reason{
		scope: ofManager, stats: []string{"no_cluster"}, flags: "NC", status: 503, perRoute: true, explained: []Code{clusterMissing},
		code: clusterMissing, text: "their route led to a cluster that the proxy did not have",
		fix: "define the cluster, or correct its name in the route; in Istio, a subset needs a DestinationRule",
	}
	noFilterChain = &reason{
		scope: ofListener, stats: []string{"no_filter_chain_match"}, deliberate: true,
		code: noRoute, text: "no filter chain matched them",
		fix: "compare the client's server name, port and protocol with filter_chain_match; matching them needs the TLS inspector",
	}
	clientHandshake = &reason{
		scope: ofListener, deliberate: true,
		stats: []string{
			"ssl.connection_error", "ssl.fail_verify_no_cert", "ssl.fail_verify_error", "ssl.fail_verify_san",
			"downstream_cx_transport_socket_connect_timeout",
		},
		code: requestRefused, text: "the TLS handshake with the client failed",
		fix: "check that the client uses TLS, trusts the listener's certificate, and sends one that the listener accepts",
	}
	unknownReason = &reason{code: unexplained, text: "of something that no statistic explains", fix: fixByLog}
)

// The reasons of outcomes that no flag, detail or statistic of the table stands for.
var (
	grpcFailed = &reason{
		code: hostFailing, text: "HOST answered with a gRPC status that stands for an error of the server",
		fix: fixByHostLog, blame: hostCounts.errors, hostStat: hostErrorCount,
	}
	unknownSender = &reason{
		code: hostFailing, text: "HOST, a filter or a direct response sent that status",
		fix: fixByHostLog + "; " + fixByDetails,
	}
	streamRefused = &reason{
		code: requestRefused, fix: fixByDetails,
		text: "the stream was reset before a host was tried, by the client or because Envoy refused its headers",
	}
	refusedByEnvoy = &reason{code: requestRefused, text: "Envoy refused them itself", fix: fixRefusal}
	deniedByFilter = &reason{code: accessDenied, deliberate: true, text: "a filter denied them", fix: fixRefusal}
	perhapsRefused = &reason{code: requestRefused, text: noHostTried, fix: fixByDetails}
	perhapsDenied  = &reason{code: accessDenied, deliberate: true, text: noHostTried, fix: fixByDetails}
	sentNothing    = &reason{
		code: noResponse, text: "HOST sent nothing, which is normal only for a protocol without answers",
		fix: "check that a server listens behind the port, and expects the clients' protocol, TLS and any PROXY header",
	}
	unknownOutcome = &reason{
		code: unexplained, text: "they ended in a way for which edsctl has no advice",
		fix: "look up the flag and the details in Envoy's documentation of access logs",
	}
)
