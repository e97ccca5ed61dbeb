package failover

import (
	"cmp"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Checked reports whether an active health check fails when the endpoint's host refuses connections.
func Checked(c *clusterv3.Cluster, e *endpointv3.Endpoint) bool {
	config := e.GetHealthCheckConfig()
	elsewhere := config.GetAddress() != nil && config.GetAddress().GetSocketAddress().GetAddress() != e.GetAddress().GetSocketAddress().GetAddress()
	checkPort := cmp.Or(config.GetPortValue(), config.GetAddress().GetSocketAddress().GetPortValue())
	missesPortZero := checkPort != 0 && HasPortZero(e.GetAddress().GetSocketAddress())
	return len(c.GetHealthChecks()) > 0 && !config.GetDisableActiveHealthCheck() && !elsewhere && !missesPortZero
}

// CheckDelay returns the longest time that a cluster's health check takes to notice refused connections, without jitter.
func CheckDelay(c *clusterv3.Cluster) time.Duration {
	check := c.GetHealthChecks()[0]
	pending := cmp.Or(check.GetUnhealthyEdgeInterval(), check.GetUnhealthyInterval(), check.GetInterval()).AsDuration()
	return check.GetInterval().AsDuration() + time.Duration(max(check.GetUnhealthyThreshold().GetValue(), 1)-1)*pending
}

// Trigger is the rule by which outlier detection ejects a host that refuses connections.
type Trigger struct {
	Name string // "consecutive_5xx"
	// Failures is the mean number of attempts before a rule that counts consecutive errors ejects a host.
	Failures float64
	// A statistical rule needs Volume attempts for each host within an interval, and ejects after Delay on average.
	Volume uint64
	Delay  time.Duration
}

// Failure is a kind of error, as outlier detection tells them apart.
type Failure int

// The kinds of errors.
const (
	LocalOrigin  Failure = iota // no connection, a reset or a timeout
	GatewayError                // the host answers 502, 503 or 504
	ServerError                 // it answers with another 5xx
)

// OutlierTrigger returns the rule that ejects the dead hosts among those that receive requests, if there is one.
func OutlierTrigger(c *clusterv3.Cluster, dead, serving int, runtime map[string]*structpb.Value) (t Trigger, ok bool) {
	return OutlierTriggerFor(LocalOrigin, c, dead, serving, runtime)
}

// OutlierTriggerFor is OutlierTrigger for hosts that fail every request in a given way.
func OutlierTriggerFor(failure Failure, c *clusterv3.Cluster, dead, serving int, runtime map[string]*structpb.Value) (t Trigger, ok bool) {
	config := c.GetOutlierDetection()
	if config == nil {
		return t, false
	}

	rules := OutlierOf(c, runtime)
	get := func(name string, value *wrapperspb.UInt32Value, otherwise uint64) uint64 {
		return outlierRuntime(runtime).number(name, value, otherwise).Value
	}
	// An ejection that is enforced only sometimes takes that many times as long.
	tries := func(enforcing uint64) float64 { return 100 / float64(min(enforcing, 100)) }
	consecutive := func(rule Rule) {
		n, percent := rule.Threshold.Value, rule.Enforcing.Value
		isEnabled := n > 0 && percent > 0
		failures := float64(n) * tries(percent)
		comesFirst := !ok || failures < t.Failures
		if isEnabled && comesFirst {
			t, ok = Trigger{Name: rule.Name, Failures: failures}, true
		}
	}

	var bySuccess, byFailure uint64
	if failure == LocalOrigin && config.GetSplitExternalLocalOriginErrors() {
		consecutive(rules.localFailures)
		bySuccess = rules.localSuccessRate.Enforcing.Value
		byFailure = rules.localFailureRate.Enforcing.Value
	} else {
		consecutive(rules.serverErrors)
		if failure != ServerError {
			consecutive(rules.gatewayFailures)
		}
		bySuccess = rules.successRate.Enforcing.Value
		byFailure = rules.failureRate.Enforcing.Value
	}

	interval := rules.Interval.Value
	statistical := func(name string, enforcing uint64, minimumHosts *wrapperspb.UInt32Value, volume uint64) {
		if !ok && enforcing > 0 && uint64(serving) >= get(name+"_minimum_hosts", minimumHosts, 5) {
			t, ok = Trigger{Name: name, Volume: max(volume, 1), Delay: time.Duration(float64(interval) * tries(enforcing))}, true
		}
	}
	statistical("failure_percentage", byFailure, config.GetFailurePercentageMinimumHosts(), get("failure_percentage_request_volume", config.GetFailurePercentageRequestVolume(), 50))

	// A success rate of 0 is more than k standard deviations below the mean only if live > k² × dead.
	k := float64(get("success_rate_stdev_factor", config.GetSuccessRateStdevFactor(), 1900)) / 1000
	if float64(serving-dead) > k*k*float64(dead) {
		statistical("success_rate", bySuccess, config.GetSuccessRateMinimumHosts(), get("success_rate_request_volume", config.GetSuccessRateRequestVolume(), 100))
	}
	return t, ok
}

// CommonCheckHost returns the host name that the checks of all endpoints send, or "" if they differ.
func CommonCheckHost(r *eds.Resource, ofCheck string) string {
	usual := cmp.Or(ofCheck, r.Cluster.Message.GetName())
	common := ""
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			own := cmp.Or(e.GetEndpoint().GetHealthCheckConfig().GetHostname(), usual)
			if common != "" && own != common {
				return ""
			}
			common = own
		}
	}
	return cmp.Or(common, usual)
}
