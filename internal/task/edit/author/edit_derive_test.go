package author

import (
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// TestDerivedChanges makes each kind of change in many layouts. Edit fails unless the text then holds exactly Want.
func TestDerivedChanges(t *testing.T) {
	t.Parallel()
	endpoint := func(spec string) *endpointv3.LbEndpoint {
		parsed, err := parseEndpoint(spec)
		if err != nil {
			t.Fatal(err)
		}
		return parsed.Endpoint
	}
	eachEndpoint := func(change func(*endpointv3.LbEndpoint)) func(*endpointv3.ClusterLoadAssignment) {
		return func(cla *endpointv3.ClusterLoadAssignment) {
			for _, g := range cla.Endpoints {
				for _, e := range g.LbEndpoints {
					change(e)
				}
			}
		}
	}
	changes := []func(*endpointv3.ClusterLoadAssignment){
		func(cla *endpointv3.ClusterLoadAssignment) {
			for _, g := range cla.Endpoints {
				g.LbEndpoints = append(g.LbEndpoints[:max(0, len(g.LbEndpoints)-1)], endpoint("192.0.2.250:1"))
			}
			cla.Endpoints = append(cla.Endpoints, &endpointv3.LocalityLbEndpoints{Priority: 97})
		},
		eachEndpoint(func(e *endpointv3.LbEndpoint) {
			e.HealthStatus = corev3.HealthStatus_DRAINING
			e.GetEndpoint().Hostname = "renamed"
			proto.Merge(e, &endpointv3.LbEndpoint{Metadata: endpoint("a:1,metadata.my_team.first_key=x").Metadata})
		}),
		eachEndpoint(func(e *endpointv3.LbEndpoint) {
			e.Metadata.FilterMetadata["my_team"] = endpoint("a:1,metadata.n.second_key=y").Metadata.FilterMetadata["n"]
		}),
		func(cla *endpointv3.ClusterLoadAssignment) {
			first, last := cla.Endpoints[0], cla.Endpoints[len(cla.Endpoints)-1]
			last.LbEndpoints, first.LbEndpoints = first.LbEndpoints, nil
		},
		eachEndpoint(func(e *endpointv3.LbEndpoint) {
			e.HealthStatus = corev3.HealthStatus_UNKNOWN
			e.Metadata = nil
		}),
		func(cla *endpointv3.ClusterLoadAssignment) { cla.Endpoints = cla.Endpoints[1:] },
	}
	for _, original := range testsample.Of(generated(), 30, 1, func(f text) string { return f.name }) {
		for _, f := range append(variants(original), text{original.name, strings.TrimRight(original.data, "\n")}) {
			data := f.data
			for i, change := range changes {
				edited, err := editText(f.fileName(), data, Verb{Steps: []Step{func(cla *endpointv3.ClusterLoadAssignment) (*Outcome, error) {
					want := proto.CloneOf(cla)
					change(want)
					return &Outcome{Want: want}, nil
				}}})
				if err != nil || edited == data {
					t.Fatalf("%s, change %d: error %v in\n%s", f.name, i, err, data)
				}
				data = edited
			}
		}
	}
}
