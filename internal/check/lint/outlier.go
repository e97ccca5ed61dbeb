package lint

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleOutlierNotEnforced = "outlier-not-enforced"

// hintMinimumHosts completes the advice to enforce a failure percentage, which alone ejects nothing in a small cluster.
const hintMinimumHosts = "; if the cluster has fewer hosts than `failure_percentage_minimum_hosts` (5 by default), lower that too"

// checkOutlierThresholds reports the thresholds of outlier detection that never eject a host.
func checkOutlierThresholds(c *Context, report func(diag.Problem)) {
	config := c.Cluster.Message.GetOutlierDetection()
	if config == nil {
		return
	}
	at := inCluster("outlier_detection")
	for _, u := range failover.UnenforcedThresholds(c.Cluster.Message, c.Resource.Surroundings().Runtime()) {
		p := problemf(ruleOutlierNotEnforced, at.Field(u.Threshold), "%s", u)
		p.Hint = fmt.Sprintf("set `%s: 100`", u.Enforcing)
		if u.GatewayErrorsOnly { // enforcing it would not help gRPC
			p.GRPC.Effect = new(diag.None)
		} else {
			p.Hint += hintMinimumHosts
		}
		report(p)
	}
	hasRuleForGRPC := config.GetEnforcingFailurePercentage().GetValue() > 0 || config.GetEnforcingSuccessRate().GetValue() > 0
	if field := consecutiveThreshold(config); field != "" && !hasRuleForGRPC {
		p := problemf(ruleOutlierNotEnforced, at, "%s never ejects a host in gRPC, whose outlier detection uses only success rates and failure percentages", field)
		p.Hint = "set `failure_percentage_threshold` and `enforcing_failure_percentage: 100`" + hintMinimumHosts
		p.Envoy.Effect = new(diag.None)
		report(p)
	}
}

// consecutiveThreshold returns the first limit on consecutive errors that is set and not turned off, or "".
func consecutiveThreshold(config *clusterv3.OutlierDetection) string {
	inUse := func(threshold, enforcing *wrapperspb.UInt32Value) bool {
		turnedOff := enforcing != nil && enforcing.GetValue() == 0
		return threshold.GetValue() > 0 && !turnedOff
	}
	switch {
	case inUse(config.GetConsecutive_5Xx(), config.GetEnforcingConsecutive_5Xx()):
		return "consecutive_5xx"
	case inUse(config.GetConsecutiveGatewayFailure(), config.GetEnforcingConsecutiveGatewayFailure()):
		return "consecutive_gateway_failure"
	case inUse(config.GetConsecutiveLocalOriginFailure(), config.GetEnforcingConsecutiveLocalOriginFailure()):
		return "consecutive_local_origin_failure"
	}
	return ""
}
