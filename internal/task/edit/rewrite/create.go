package rewrite

import (
	"cmp"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Create makes an assignment for some clients. gRPC uses only the groups that have a locality and a weight.
func Create(c author.Creation, clients []diag.Client) (*endpointv3.ClusterLoadAssignment, error) {
	if !coverage.OnlyGRPC(clients) {
		return author.Create(&c)
	}

	hasWeight := func(e *author.EndpointSpec) bool { return e.LocalityWeight != nil }
	hasWeights := len(c.LocalityWeights) > 0 || slices.ContainsFunc(c.Endpoints, hasWeight)
	if !hasWeights && len(c.Endpoints) > 0 {
		c.LocalityWeights = []author.LocalityWeight{{}} // "auto"
	}

	assignment, err := author.Create(&c)
	for _, group := range assignment.GetEndpoints() {
		group.Locality = cmp.Or(group.Locality, &corev3.Locality{})
	}
	return assignment, err
}

// NewItem prepares a new assignment for writing. If it has locality weights, the cluster that some shapes put around it
// uses them. written is the assignment in the API version of the target.
func NewItem(assignment *endpointv3.ClusterLoadAssignment, written proto.Message) convert.Item {
	return convert.Item{Assignment: written, LocalityWeighted: simulate.HasLocalityWeights(assignment)}
}

// WriteHosts completes the endpoints of a new assignment. Their labels take the types that its clusters, their routes and
// the replaced file have. That file may be nil.
func WriteHosts(hosts []*hostlist.Host, replaced *eds.File, users []*workspace.Assignment) {
	former := &endpointv3.ClusterLoadAssignment{}
	if replaced != nil {
		for _, r := range replaced.Resources {
			former.Endpoints = append(former.Endpoints, r.Assignment.GetEndpoints()...)
		}
	}
	around := surroundingsOf(former, hostfield.Host, users)
	for _, h := range hosts {
		h.Write(h.Endpoint, around)
	}
}

// WithSharedPort gives the hosts without a port the one that the others have.
func WithSharedPort(hosts []*hostlist.Host) ([]*hostlist.Host, error) {
	others := &endpointv3.LocalityLbEndpoints{}
	for _, h := range grouping.Where(hosts, func(h *hostlist.Host) bool { return !h.NeedsPort }) {
		others.LbEndpoints = append(others.LbEndpoints, h.Endpoint)
	}
	return withPorts(hosts, &endpointv3.ClusterLoadAssignment{Endpoints: []*endpointv3.LocalityLbEndpoints{others}})
}

// EndpointAt returns the endpoint that a finding's path leads into, or nil.
func EndpointAt(cla *endpointv3.ClusterLoadAssignment, path diag.Path) *endpointv3.LbEndpoint {
	if len(path) < 4 || path[0].Name != "endpoints" || path[2].Name != "lb_endpoints" {
		return nil
	}
	return cla.GetEndpoints()[path[1].Index].GetLbEndpoints()[path[3].Index]
}
