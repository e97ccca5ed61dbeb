package failover

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/structpb"
)

// Unenforced is a threshold of outlier detection that is set, while the percentage that enforces it is left at its default of 0.
type Unenforced struct {
	Threshold, Enforcing string // names of fields
	GatewayErrorsOnly    bool
}

func (u Unenforced) String() string {
	return fmt.Sprintf("%s never ejects a host, since %s defaults to 0", u.Threshold, u.Enforcing)
}

// UnenforcedThresholds leaves out a percentage that is written as 0, which is how one tries a threshold without ejecting.
func UnenforcedThresholds(c *clusterv3.Cluster, runtime map[string]*structpb.Value) []Unenforced {
	config := c.GetOutlierDetection()
	var found []Unenforced
	add := func(u Unenforced) {
		if runtime["outlier_detection."+u.Enforcing] == nil {
			found = append(found, u)
		}
	}
	if config.GetConsecutiveGatewayFailure().GetValue() > 0 && config.GetEnforcingConsecutiveGatewayFailure() == nil {
		add(Unenforced{Threshold: "consecutive_gateway_failure", Enforcing: "enforcing_consecutive_gateway_failure", GatewayErrorsOnly: true})
	}
	forLocalErrors := config.GetSplitExternalLocalOriginErrors() && config.GetEnforcingFailurePercentageLocalOrigin() != nil
	if config.GetFailurePercentageThreshold() != nil && config.GetEnforcingFailurePercentage() == nil && !forLocalErrors {
		add(Unenforced{Threshold: "failure_percentage_threshold", Enforcing: "enforcing_failure_percentage"})
	}
	return found
}
