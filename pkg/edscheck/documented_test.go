package edscheck_test

import (
	"math"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"

	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/edscheck"
)

func TestAsDocumented(t *testing.T) {
	t.Parallel()
	cla := orders(zone("a", 3, "192.0.2.1", 80), zone("b", 1, "192.0.2.2", 80))
	cla.Policy = &endpointv3.ClusterLoadAssignment_Policy{DropOverloads: []*endpointv3.ClusterLoadAssignment_Policy_DropOverload{
		{Category: "throttle", DropPercentage: &typev3.FractionalPercent{Numerator: 60}},
		{Category: "lb", DropPercentage: &typev3.FractionalPercent{Numerator: 50}},
	}}

	report := edscheck.Validate(cla, edscheck.Options{AsDocumented: true})
	if err := report.Err(); err != nil {
		t.Fatal(err)
	}
	if rule := report.Resources[0].ForToday().Verdicts[diag.Envoy].Rule; rule != "drop-overloads-multiple" {
		t.Errorf("the verdict of today's Envoy has the rule %q, want drop-overloads-multiple", rule)
	}

	unweighted := server.Assignment{Message: cla}.ServedCluster()
	for cluster, want := range map[*clusterv3.Cluster]float64{nil: 0.15, unweighted: 0.1} {
		result, err := edscheck.Simulate(cla, edscheck.Options{AsDocumented: true, Cluster: cluster})
		if err != nil {
			t.Fatal(err)
		}
		if got := result.Endpoints[0].Share; math.Abs(got-want) > 1e-12 {
			t.Errorf("cluster %v: the first share is %v, want %v", cluster, got, want)
		}
	}

	cla.Policy.DropOverloads[1].Category = ""
	if edscheck.Validate(cla, edscheck.Options{AsDocumented: true}).Err() == nil {
		t.Error("a second category without a name is accepted")
	}
}
