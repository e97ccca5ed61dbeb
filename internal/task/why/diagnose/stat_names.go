package diagnose

import (
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// The statistics from which totals are derived. Those of clusters come first.
const (
	completed          = "upstream_rq_completed" // requests with a final status, which may be Envoy's own
	externalCount      = "external." + completed // never those of a mirror or a filter
	serverErrors       = "upstream_rq_5xx"
	attempts           = "upstream_rq_total" // those that got a connection
	activeAttempts     = "upstream_rq_active"
	cancelled          = "upstream_rq_cancelled"
	retries            = "upstream_rq_retry"
	retrySuccesses     = "upstream_rq_retry_success"
	retriesRefused     = "upstream_rq_retry_overflow"
	noneHealthy        = "upstream_cx_none_healthy"
	unconnectable      = "upstream_rq_pending_failure_eject"
	tcpUnconnected     = "upstream_cx_connect_attempts_exceeded"
	connectionOverflow = "upstream_cx_overflow" // with HTTP, the request only waits
	http1Count         = "upstream_cx_http1_total"
	http2Count         = "upstream_cx_http2_total"
	http3Count         = "upstream_cx_http3_total"
	chosenInPanic      = "lb_healthy_panic"
	activeSubsets      = "lb_subsets_active"
	totalHosts         = "membership_total"
	healthyHosts       = "membership_healthy"
	checksFailed       = "health_check.failure"
	checksUnheard      = "health_check.network_failure"
	overLimit          = "ratelimit.over_limit"
	limitErrors        = "ratelimit.error"
	durationReached    = "upstream_rq_max_duration_reached"
	authzDenied        = "ext_authz.denied"
	received           = "downstream_rq_total"
	answered           = "downstream_rq_completed" // counted when the response begins
	open               = "downstream_rq_active"
	answered4xx        = "downstream_rq_4xx"
	answered5xx        = "downstream_rq_5xx"
	resetByClient      = "downstream_rq_rx_reset"
	resetByProxy       = "downstream_rq_tx_reset"
	limitConsulted     = "http_local_rate_limit.enabled"
	connectionCount    = "downstream_cx_total"
)

// The statistics that show what lies behind a failure.
const (
	pendingOverflow      = "upstream_rq_pending_overflow"
	activeOverflow       = "upstream_rq_active_overflow"
	tryTimeouts          = "upstream_rq_per_try_timeout"
	checksPassed         = "health_check.success"
	ejectionsActive      = "outlier_detection.ejections_active"
	ejectionsDetected    = "outlier_detection.ejections_detected_consecutive_5xx"
	ejectionsEnforced    = "outlier_detection.ejections_enforced_total"
	ejectionsBy          = "outlier_detection.ejections_enforced_" // followed by a rule
	ejectionsRefused     = "outlier_detection.ejections_overflow"
	gatewayDetections    = "outlier_detection.ejections_detected_consecutive_gateway_failure"
	percentageDetections = "outlier_detection.ejections_detected_failure_percentage"
	checksBegun          = "health_check.attempt"
	bytesSent            = "upstream_cx_tx_bytes_total"
	bytesReceived        = "upstream_cx_rx_bytes_total"
	closedByHost         = "upstream_cx_destroy_remote_with_active_rq" // for a TCP proxy: a reset, or the host closed after the client
	closedLast           = "upstream_cx_destroy_local_with_active_rq"  // for a TCP proxy: the client closed after the host
	connectFailures      = "upstream_cx_connect_fail"
	handshakes           = "ssl.handshake"
	unchangedUpdates     = "update_no_rebuild"
	uptime               = "server.uptime"
	cachedAssignments    = "assignment_use_cached"
	expiredAssignments   = "assignment_stale"
	failedUpdates        = "update_failure"
	rejectedUpdates      = "update_rejected"
	fetchTimeouts        = "init_fetch_timeout"
	daysUntilExpiry      = "server.days_until_first_cert_expiring"
)

var (
	overflows      = []string{pendingOverflow, activeOverflow}
	outcomes       = admindump.Outcomes()
	statusCounters = map[int]string{500: "upstream_rq_500", 502: "upstream_rq_502", 503: "upstream_rq_503", 504: "upstream_rq_504"}

	handshakeErrors = []string{"ssl.connection_error", "ssl.fail_verify_error", "ssl.fail_verify_san", "ssl.fail_verify_cert_hash"}

	ejectionsByRule = []string{
		ejectionsBy + "consecutive_5xx", ejectionsBy + "consecutive_gateway_failure", ejectionsBy + "consecutive_local_origin_failure",
		ejectionsBy + "success_rate", ejectionsBy + "local_origin_success_rate",
		ejectionsBy + "failure_percentage", ejectionsBy + "local_origin_failure_percentage",
	}
)

const (
	ofCluster  = admindump.ClusterScope
	ofManager  = admindump.ManagerScope
	ofListener = admindump.ListenerScope
	ofFilter   = admindump.OtherScope
)

// trafficStats returns the names of all statistics that the accounting reads.
var trafficStats = sync.OnceValue(func() []string {
	names := []string{
		completed, externalCount, serverErrors, attempts, activeAttempts, cancelled, retries, retrySuccesses, retriesRefused,
		tcpUnconnected, connectionOverflow, http1Count, http2Count, http3Count, chosenInPanic, activeSubsets, totalHosts, healthyHosts,
		checksFailed, checksUnheard, received, answered, open, answered4xx, answered5xx, resetByClient, resetByProxy, connectionCount,
		limitConsulted, ejectionsActive, ejectionsDetected, ejectionsEnforced, ejectionsRefused, checksBegun, bytesSent, bytesReceived,
		checksPassed, closedLast, handshakes, uptime, daysUntilExpiry, gatewayDetections, percentageDetections, unchangedUpdates, connectFailures,
		"http_local_rate_limit.rate_limited", // so that it is not taken for the counter of the network filter
	}
	names = append(names, ejectionsByRule...)
	for _, r := range reasons {
		names = append(names, r.stats...)
		if r.less != "" {
			names = append(names, r.less)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
})
