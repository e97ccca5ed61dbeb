package hoststatus

import (
	"fmt"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// EDSHealth returns the health that the host's assignment gave it. Envoy reports UNKNOWN as HEALTHY and TIMEOUT as UNHEALTHY.
func EDSHealth(host *adminv3.HostStatus) corev3.HealthStatus {
	return host.GetHealthStatus().GetEdsHealthStatus()
}

// EffectiveHealth returns the EDS status under which the load balancer would treat the host as it does now, with the
// results of health checks and outlier detection. A host in pending_dynamic_removal still takes traffic.
func EffectiveHealth(host *adminv3.HostStatus) corev3.HealthStatus {
	switch h, eds := host.GetHealthStatus(), EDSHealth(host); {
	case eds == corev3.HealthStatus_DRAINING, h.GetPendingActiveHc(), h.GetExcludedViaImmediateHcFail():
		return corev3.HealthStatus_DRAINING // all three are excluded from the panic and spillover calculations
	case eds == corev3.HealthStatus_UNHEALTHY, eds == corev3.HealthStatus_TIMEOUT, h.GetFailedActiveHealthCheck(), h.GetFailedOutlierCheck():
		return corev3.HealthStatus_UNHEALTHY
	case h.GetFailedActiveDegradedCheck(), h.GetFailedDegradedOutlierDetection():
		return corev3.HealthStatus_DEGRADED
	default:
		return eds
	}
}

// LocalFlags lists the flags that the proxy set on a host itself, separated by commas.
func LocalFlags(host *adminv3.HostStatus) string {
	h := host.GetHealthStatus()
	var out []string
	for _, flag := range []struct {
		set  bool
		name string
	}{
		{h.GetFailedActiveHealthCheck(), "failed_active_hc"},
		{h.GetFailedOutlierCheck(), "failed_outlier_check"},
		{h.GetFailedActiveDegradedCheck(), "degraded_active_hc"},
		{h.GetPendingDynamicRemoval(), "pending_dynamic_removal"},
		{h.GetPendingActiveHc(), "pending_active_hc"},
		{h.GetExcludedViaImmediateHcFail(), "excluded_via_immediate_hc_fail"},
		{h.GetActiveHcTimeout(), "active_hc_timeout"},
		{h.GetFailedDegradedOutlierDetection(), "degraded_outlier_detection"},
	} {
		if flag.set {
			out = append(out, flag.name)
		}
	}
	return strings.Join(out, ",")
}

// parseFlags reads a health_flags value: "healthy", or flags that each start with a slash. An unknown flag is an error,
// because it may decide whether the host takes traffic.
func parseFlags(text string) (*adminv3.HostHealthStatus, error) {
	h := &adminv3.HostHealthStatus{EdsHealthStatus: corev3.HealthStatus_HEALTHY}
	for flag := range strings.SplitSeq(strings.TrimPrefix(text, "/"), "/") {
		switch flag {
		case "healthy":
		case "failed_eds_health":
			h.EdsHealthStatus = corev3.HealthStatus_UNHEALTHY
		case "degraded_eds_health":
			h.EdsHealthStatus = corev3.HealthStatus_DEGRADED
		case "eds_status_draining":
			h.EdsHealthStatus = corev3.HealthStatus_DRAINING
		case "failed_active_hc":
			h.FailedActiveHealthCheck = true
		case "failed_outlier_check":
			h.FailedOutlierCheck = true
		case "degraded_active_hc":
			h.FailedActiveDegradedCheck = true
		case "degraded_outlier_detection":
			h.FailedDegradedOutlierDetection = true
		case "pending_dynamic_removal":
			h.PendingDynamicRemoval = true
		case "pending_active_hc":
			h.PendingActiveHc = true
		case "excluded_via_immediate_hc_fail":
			h.ExcludedViaImmediateHcFail = true
		case "active_hc_timeout":
			h.ActiveHcTimeout = true
		default:
			return nil, fmt.Errorf("unknown health flag %q", flag)
		}
	}
	return h, nil
}
