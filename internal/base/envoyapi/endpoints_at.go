package envoyapi

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
)

// EndpointsAt returns the endpoint that a path leads into, or those that inherit the metadata of a locality.
func EndpointsAt(cla *endpointv3.ClusterLoadAssignment, path diag.Path) []*endpointv3.LbEndpoint {
	if len(path) < 4 || path[0].Name != "endpoints" || path[1].Index >= len(cla.GetEndpoints()) {
		return nil
	}

	all := cla.GetEndpoints()[path[1].Index].GetLbEndpoints()
	switch field, i := path[2].Name, path[3].Index; {
	case field == "metadata":
		return all
	case field == "lb_endpoints" && i < len(all):
		return all[i : i+1]
	}
	return nil
}
