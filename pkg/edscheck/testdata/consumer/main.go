// Command consumer links edscheck beside go-control-plane's v2 API.
package main

import (
	"fmt"

	apiv2 "github.com/envoyproxy/go-control-plane/envoy/api/v2"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	envoytype "github.com/envoyproxy/go-control-plane/envoy/type"

	"github.com/edsctl/edsctl/pkg/edscheck"
)

func main() {
	old, percent := &apiv2.ClusterLoadAssignment{ClusterName: "orders"}, &envoytype.Percent{Value: 50}
	report := edscheck.Validate(&endpointv3.ClusterLoadAssignment{ClusterName: old.GetClusterName()}, edscheck.Options{})
	fmt.Println(report.Resources[0].Name, percent.GetValue(), report.Err())
}
