package lint

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

// grpcConstraint is what grpc-go, which knows no constraints, does with what breaks one (unmarshal_eds.go).
func grpcConstraint(c *Context, rule string, path diag.Path) diag.Override {
	if o, ok := grpcLogicalDNS(c, rule, path); ok {
		return o
	}
	a := c.Resource.Assignment
	none := diag.None
	switch rule {
	case "cla-cluster-name-empty":
		return GRPCSays("empty resource name in endpoints resource")
	case "drop-overload-denominator-undefined":
		i := indexIn(path, "drop_overloads")
		if i < 0 || i >= len(a.GetPolicy().GetDropOverloads()) {
			return diag.Override{}
		}
		n := a.GetPolicy().GetDropOverloads()[i].GetDropPercentage().GetDenominator()
		return GRPCSays(fmt.Sprintf("EDS response contains a drop policy with unsupported denominator: %d", int32(n)))
	case "endpoint-weight-zero":
		if !grpcReadsEndpoint(c, path) || c.grpc().Has(grpclib.AllowsZeroWeight) {
			return diag.Override{Effect: &none}
		}
		return GRPCSays("EDS response contains an endpoint with zero weight: <dump>")
	case "address-oneof-unset", "internal-address-unset", "pipe-path-empty", "socket-address-empty", "socket-address-port-missing", "socket-address-port-range":
		if !grpcReadsEndpoint(c, path) || contains(path, "health_check_config") {
			return diag.Override{Effect: &none}
		}
	}
	return diag.Override{}
}

// grpcReadsEndpoint tells whether a path leads into an endpoint that gRPC reads.
func grpcReadsEndpoint(c *Context, path diag.Path) bool {
	groups := c.Resource.Assignment.GetEndpoints()
	i, j := indexIn(path, "endpoints"), indexIn(path, "lb_endpoints")
	if i < 0 || i >= len(groups) || j < 0 || j >= len(groups[i].GetLbEndpoints()) {
		return false
	}
	return c.grpc().ReadsLocality(groups[i]) && c.grpc().ReadsEndpoint(groups[i].GetLbEndpoints()[j])
}

// indexIn is the index into the list of that name on the path; -1 when the path does not go there.
func indexIn(path diag.Path, list string) int {
	for i := 0; i+1 < len(path); i++ {
		if path[i].Name == list && !path[i].IsKey && path[i+1].Name == "" {
			return path[i+1].Index
		}
	}
	return -1
}

func contains(path diag.Path, field string) bool {
	for _, s := range path {
		if s.Name == field && !s.IsKey {
			return true
		}
	}
	return false
}

// grpcClusterConstraint is the same for a cluster: grpc-go looks at the name, at choice_count under LEAST_REQUEST,
// and at outlier_detection.
func grpcClusterConstraint(c *Context, path diag.Path) diag.Override {
	m := c.Cluster.Message
	reject, none := diag.Reject, diag.None
	switch {
	case len(path) == 1 && path[0].Name == "name":
		return diag.Override{Effect: &reject, Message: "empty resource name in Cluster resource", Stage: grpcStageName}
	case path.String() == "least_request_lb_config.choice_count" && m.GetLbPolicy() == clusterv3.Cluster_LEAST_REQUEST && c.grpc().ReadsLBPolicy(m):
		text := fmt.Sprintf("Cluster_LeastRequestLbConfig.ChoiceCount must be >= 2, got: %v", m.GetLeastRequestLbConfig().GetChoiceCount().GetValue())
		return diag.Override{Effect: &reject, Message: text, Stage: grpcStagePolicy}
	}
	if field, says, _ := grpcOutliers(c.grpc(), m.GetOutlierDetection()); field != "" && path.String() == "outlier_detection."+field {
		return diag.Override{Effect: &reject, Message: says, Stage: grpcStageOutlier}
	}
	return diag.Override{Effect: &none}
}
