package failover

import (
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Effective is the value that Envoy uses for a setting.
type Effective[T any] struct {
	Value     T
	IsDefault bool // neither the cluster nor the runtime sets it
}

// Rule is one way in which outlier detection finds a failing host.
type Rule struct {
	Name      string
	Threshold *Effective[uint64] // nil if the rule compares the hosts with each other
	Enforcing Effective[uint64]  // the percentage of its detections that eject a host
}

// Outlier is a cluster's outlier detection, with the runtime and Envoy's defaults applied.
type Outlier struct {
	MaxEjectionPercent         Effective[uint64]
	Interval, BaseEjectionTime Effective[time.Duration]

	splitsLocalErrors                                       bool
	serverErrors, gatewayFailures, successRate, failureRate Rule
	localFailures, localSuccessRate, localFailureRate       Rule
}

// OutlierOf returns the defaults for a cluster without outlier detection.
func OutlierOf(cluster *clusterv3.Cluster, runtime map[string]*structpb.Value) Outlier {
	c, r := cluster.GetOutlierDetection(), outlierRuntime(runtime)
	rule := func(name string, threshold *Effective[uint64], enforcing *wrapperspb.UInt32Value, enforcingDefault uint64) Rule {
		return Rule{name, threshold, r.number("enforcing_"+name, enforcing, enforcingDefault)}
	}
	consecutive := func(name string, count, enforcing *wrapperspb.UInt32Value, enforcingDefault uint64) Rule {
		return rule(name, new(r.number(name, count, 5)), enforcing, enforcingDefault)
	}
	percentage := r.number("failure_percentage_threshold", c.GetFailurePercentageThreshold(), 85)

	return Outlier{
		MaxEjectionPercent: r.number("max_ejection_percent", c.GetMaxEjectionPercent(), 10),
		Interval:           r.duration("interval_ms", c.GetInterval(), 10*time.Second),
		BaseEjectionTime:   r.duration("base_ejection_time_ms", c.GetBaseEjectionTime(), 30*time.Second),

		serverErrors:    consecutive("consecutive_5xx", c.GetConsecutive_5Xx(), c.GetEnforcingConsecutive_5Xx(), 100),
		gatewayFailures: consecutive("consecutive_gateway_failure", c.GetConsecutiveGatewayFailure(), c.GetEnforcingConsecutiveGatewayFailure(), 0),
		successRate:     rule("success_rate", nil, c.GetEnforcingSuccessRate(), 100),
		failureRate:     rule("failure_percentage", &percentage, c.GetEnforcingFailurePercentage(), 0),

		splitsLocalErrors: c.GetSplitExternalLocalOriginErrors(),
		localFailures: consecutive("consecutive_local_origin_failure",
			c.GetConsecutiveLocalOriginFailure(), c.GetEnforcingConsecutiveLocalOriginFailure(), 100),
		localSuccessRate: rule("local_origin_success_rate", nil, c.GetEnforcingLocalOriginSuccessRate(), 100),
		localFailureRate: rule("failure_percentage_local_origin", &percentage, c.GetEnforcingFailurePercentageLocalOrigin(), 0),
	}
}

// EnforcedRules returns the rules that can eject a host.
func (o Outlier) EnforcedRules() []Rule {
	consecutive := []Rule{o.serverErrors, o.gatewayFailures}
	statistical := []Rule{o.successRate, o.failureRate}
	if o.splitsLocalErrors {
		consecutive = append(consecutive, o.localFailures)
		statistical = append(statistical, o.localSuccessRate, o.localFailureRate)
	}

	consecutive = slices.DeleteFunc(consecutive, func(r Rule) bool { return r.Threshold.Value == 0 })
	return slices.DeleteFunc(append(consecutive, statistical...), func(r Rule) bool { return r.Enforcing.Value == 0 })
}

// outlierRuntime reads the keys below "outlier_detection", which override the cluster's settings.
type outlierRuntime map[string]*structpb.Value

func (r outlierRuntime) number(key string, configured *wrapperspb.UInt32Value, otherwise uint64) Effective[uint64] {
	if n, ok := eds.RuntimeInteger(r["outlier_detection."+key]); ok {
		return Effective[uint64]{Value: n}
	}
	if configured != nil {
		return Effective[uint64]{Value: uint64(configured.GetValue())}
	}
	return Effective[uint64]{otherwise, true}
}

func (r outlierRuntime) duration(key string, configured *durationpb.Duration, otherwise time.Duration) Effective[time.Duration] {
	if ms, ok := eds.RuntimeInteger(r["outlier_detection."+key]); ok {
		return Effective[time.Duration]{Value: time.Duration(ms) * time.Millisecond}
	}
	if d := configured.AsDuration(); d != 0 {
		return Effective[time.Duration]{Value: d}
	}
	return Effective[time.Duration]{otherwise, true}
}
