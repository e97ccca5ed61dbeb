package rewrite

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// parseEndpoint reads a spec such as "10.0.0.1:80,weight=2,zone=a".
func parseEndpoint(t *testing.T, spec string) *author.EndpointSpec {
	t.Helper()
	h, err := hostlist.ParseSpec(spec)
	if err != nil {
		t.Fatal(err)
	}
	h.Write(h.Endpoint, hostfield.Surroundings{})
	return &author.EndpointSpec{Endpoint: h.Endpoint, Place: author.Place(h.Place), LocalityWeight: h.LocalityWeight}
}

// build makes an assignment from endpoint specs without addresses, separated by spaces.
func build(t *testing.T, specs string) *endpointv3.ClusterLoadAssignment {
	t.Helper()
	c := author.Creation{Name: "a"}
	for i, keys := range strings.Fields(specs) {
		c.Endpoints = append(c.Endpoints, parseEndpoint(t, fmt.Sprintf("10.0.0.%d:80,locality_weight=1,%s", i+1, keys)))
	}
	cla, err := author.Create(&c)
	if err != nil {
		t.Fatal(err)
	}
	return cla
}

func under(client diag.Client, policy string, localityWeighted bool) solver.Simulator {
	return func(cla *endpointv3.ClusterLoadAssignment) (*simulate.Result, error) {
		return simulate.FromResource(eds.FromProto(cla, nil), client, &simulate.Options{Policy: policy, LocalityWeighted: &localityWeighted})
	}
}

func solve(t *testing.T, cla *endpointv3.ClusterLoadAssignment, selection string, share float64, simulators ...solver.Simulator) (*endpointv3.ClusterLoadAssignment, []solver.Outcome, error) {
	t.Helper()
	s, err := selector.Parse(selection)
	if err != nil {
		t.Fatal(err)
	}
	return solver.Solve(cla, s, share, simulators...)
}

// weightsOf lists each locality's weight and then those of its endpoints. 0 is an absent weight.
func weightsOf(cla *endpointv3.ClusterLoadAssignment) string {
	var groups []string
	for _, g := range cla.GetEndpoints() {
		var weights []uint32
		for _, e := range g.GetLbEndpoints() {
			weights = append(weights, e.GetLoadBalancingWeight().GetValue())
		}
		groups = append(groups, fmt.Sprintf("%d%v", g.GetLoadBalancingWeight().GetValue(), weights))
	}
	return strings.Join(groups, " ")
}

const (
	twoZones = "zone=a,weight=20 zone=a,weight=10 zone=b"
	hundreds = "zone=a,weight=100 zone=a,weight=100 zone=b,weight=100"
)

var (
	flat     = under(diag.Envoy, "round_robin", false)
	weighted = under(diag.Envoy, "round_robin", true)
	grpc     = under(diag.GRPC, "round_robin", false)
)

func TestSolve(t *testing.T) {
	for _, tt := range []struct {
		name, endpoints, selection string
		share                      float64
		simulator                  solver.Simulator
		want                       string
	}{
		{"endpoint weights", twoZones, "zone=b", 0.1, flat, "1[18 9] 1[3]"},
		{"locality weights", twoZones, "zone=b", 0.1, weighted, "9[20 10] 1[0]"},
		{"gRPC", twoZones, "zone=b", 0.25, grpc, "3[20 10] 1[0]"},
		{"part of a locality", "zone=a zone=a zone=b", "address=10.0.0.1", 0.1, weighted, "1[0 4] 1[0]"},
		{"parts of two localities", "zone=a,hostname=new zone=a zone=b,hostname=new zone=b zone=c", "hostname=new", 0.1, weighted, "1[3 17] 1[3 17] 1[0]"},
		{"more than its locality has", "zone=a zone=a zone=b", "address=10.0.0.1", 0.7, weighted, "4[7 0] 1[0]"},
		{"all that its locality has", "zone=a zone=a zone=b", "address=10.0.0.1", 0.5, weighted, "1[4999 0] 1[0]"},
		{"standby priority", "zone=a zone=b zone=a,priority=1 zone=b,priority=1", "zone=b", 0.2, flat, "1[4] 1[0] 1[0] 1[0]"},
		{"unhealthy endpoint", "zone=a zone=a zone=a,health=unhealthy zone=b", "zone=b", 0.2, flat, "1[2 2 2] 1[0]"},
		{"already there", "zone=a,weight=90 zone=b,weight=10", "zone=b", 0.1, flat, "1[90] 1[10]"},
		{"only the selection grows", hundreds, "zone=b", 0.5, flat, "1[100 100] 1[200]"},
		{"the larger side is selected", hundreds, "zone=a", 0.5, flat, "1[100 100] 1[200]"},
		{"only the selection within its locality", hundreds, "address=10.0.0.1", 0.1, weighted, "1[25 100] 1[100]"},
		{"only the selection with maglev", hundreds, "zone=b", 0.5, under(diag.Envoy, "maglev", false), "1[100 100] 1[200]"},
		{"no whole weight for the selection", hundreds, "zone=b", 0.1, flat, "1[99 99] 1[22]"},
		{"the selection alone would overflow", "zone=a,weight=2000000000 zone=b,weight=2000000000", "zone=b", 0.75, flat, "1[1] 1[3]"},
		{"tiny share", "zone=a zone=b", "zone=b", 0.0001, flat, "1[9999] 1[0]"},
		{"maglev", twoZones, "zone=b", 0.1, under(diag.Envoy, "maglev", true), "9[20 10] 1[0]"},
	} {
		got, _, err := solve(t, build(t, tt.endpoints), tt.selection, tt.share, tt.simulator)
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
		} else if weightsOf(got) != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, weightsOf(got), tt.want)
		}
	}
}

func TestSolveInBothLocalityModes(t *testing.T) {
	for _, tt := range []struct {
		name, endpoints, selection string
		simulators                 []solver.Simulator
		want                       string
	}{
		{"whole locality", twoZones, "zone=b", []solver.Simulator{flat, weighted}, "9[18 9] 1[3]"},
		{"gRPC first", twoZones, "zone=b", []solver.Simulator{grpc, flat}, "9[18 9] 1[3]"},
		{"only locality weights are off", "zone=a,weight=9 zone=b", "zone=b", []solver.Simulator{flat, weighted}, "9[9] 1[0]"},
		{"part of a locality", "zone=a zone=a zone=b zone=b", "address=10.0.0.1", []solver.Simulator{flat, weighted}, "1[2 8] 1[5 5]"},
	} {
		got, outcomes, err := solve(t, build(t, tt.endpoints), tt.selection, 0.1, tt.simulators...)
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
			continue
		}
		if weightsOf(got) != tt.want || differ(outcomes[0].Moves[0].After, 0.1) || differ(outcomes[1].Moves[0].After, 0.1) {
			t.Errorf("%s: got %s with %v and %v, want %s", tt.name, weightsOf(got), outcomes[0].Moves, outcomes[1].Moves, tt.want)
		}
	}
}

func TestSolveUnreachable(t *testing.T) {
	for _, tt := range []struct {
		endpoints, selection string
		simulators           []solver.Simulator
		want                 string
	}{
		{twoZones, "all", []solver.Simulator{flat}, "stays at 100%"},
		{twoZones + ",priority=1", "zone=b", []solver.Simulator{flat}, "get no traffic"},
		{"zone=a zone=a,health=unhealthy zone=b,priority=1 zone=c,priority=1", "zone=b", []solver.Simulator{flat}, "between 0% and 30%"},
		{twoZones, "zone=b", []solver.Simulator{under(diag.Envoy, "random", false)}, "no valid weights change this share"},
		{twoZones, "address=10.0.0.1", []solver.Simulator{grpc}, "gRPC ignores host weights"},
		{twoZones, "address=10.0.0.2", []solver.Simulator{flat, weighted}, "do not work for envoy"},
	} {
		_, _, err := solve(t, build(t, tt.endpoints), tt.selection, 0.4, tt.simulators...)
		if _, ok := errors.AsType[*solver.UnreachableError](err); !ok || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s in %s: got %v, want %q", tt.selection, tt.endpoints, err, tt.want)
		}
	}
}

// TestSolveRamp shifts the same assignment again and again, as a canary rollout does.
func TestSolveRamp(t *testing.T) {
	for name, tt := range map[string]struct {
		simulator solver.Simulator
		tolerance float64
	}{
		"flat": {flat, 0.001}, "weighted": {weighted, 0.001},
		"ring":          {under(diag.Envoy, "ring_hash", false), 0.005},
		"weighted ring": {under(diag.Envoy, "ring_hash", true), 0.005},
		"gRPC ring":     {under(diag.GRPC, "ring_hash", false), 0.005},
	} {
		cla := build(t, "zone=a,hostname=new zone=a,weight=2 zone=a zone=b,hostname=new zone=b zone=c")
		for _, share := range []float64{0.01, 0.05, 0.125, 0.33, 0.5, 0.9, 0.1} {
			got, outcomes, err := solve(t, cla, "hostname=new", share, tt.simulator)
			if err != nil {
				t.Fatalf("%s, %v: %v", name, share, err)
			}
			cla = got
			e := outcomes[0].Result.Endpoints
			if math.Abs(e[0].Share+e[3].Share-share) > tt.tolerance || e[1].Weight != 2*e[2].Weight || e[1].Weight > 20_000 {
				t.Errorf("%s, %v: got %v with %s", name, share, e[0].Share+e[3].Share, weightsOf(cla))
			}
		}
	}
}

func TestParseShare(t *testing.T) {
	if got, err := solver.ParseShare("12.5%"); got != 0.125 || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
	for _, text := range []string{"0.1", "101%", "-1%", "NaN%", "%"} {
		if _, err := solver.ParseShare(text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
