package assertion

import (
	"fmt"
	"math/rand/v2"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func zoneOf(name, address string, weight, hosts uint32) *endpointv3.LocalityLbEndpoints {
	group := &endpointv3.LocalityLbEndpoints{Locality: &corev3.Locality{Zone: name}, LoadBalancingWeight: wrapperspb.UInt32(weight)}
	for i := range hosts {
		socket := &corev3.SocketAddress{Address: address, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: i + 1}}
		endpoint := &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}}
		group.LbEndpoints = append(group.LbEndpoints, &endpointv3.LbEndpoint{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: endpoint}})
	}
	return group
}

func TestComparisonsAtTheLimit(t *testing.T) {
	t.Parallel()
	type limit struct {
		text        string
		part, whole uint32
	}
	rnd := rand.New(rand.NewPCG(1, 0))
	limits := []limit{{"1.0/3.0", 1, 3}, {"2.0/3.0", 2, 3}, {"0.3", 30, 100}}
	for range 7 {
		percent := 1 + rnd.Uint32N(99)
		limits = append(limits, limit{fmt.Sprintf("0.%02d", percent), percent, 100})
	}
	forms := []struct {
		text  string
		holds bool
	}{
		{`share("zone=a") <= %s`, true}, {`share("zone=a") >= %s`, true}, {`share("zone=a") == %s`, true},
		{`share("zone=a") < %s`, false}, {`share("zone=a") > %s`, false}, {`share("zone=a") != %s`, false},
		{`share("zone=a") <= %s - 1e-11`, false}, {`share("zone=a") < %s + 1e-11`, true},
		{`share("zone=a") in [%s]`, true}, {`[share("zone=a")] == [%s]`, true}, {`share("zone=b") + %s == 1.0`, true},
		{`priorities[0].localities.exists(l, l.rate == %s * rps)`, true},
	}

	for _, l := range limits {
		var texts []string
		for _, form := range forms {
			texts = append(texts, fmt.Sprintf(form.text, l.text))
		}
		assertions, err := Compile(texts)
		if err != nil {
			t.Fatal(err)
		}

		for hosts := uint32(1); hosts <= 50; hosts += uint32(testsample.Count(7, 1)) {
			r := simulateZones(t, nil, zoneOf("a", "192.0.2.1", l.part, hosts), zoneOf("b", "192.0.2.2", l.whole-l.part, 1+rnd.Uint32N(50)))
			outcomes, err := new(Scope).Evaluate(assertions, r)
			if err != nil {
				t.Fatal(err)
			}
			for i, form := range forms {
				if outcomes[i].Holds != form.holds {
					t.Errorf("%d hosts: %s is %v", hosts, texts[i], outcomes[i].Holds)
				}
			}
		}
	}
}

func TestComparisonsAtTheLimitOfADrop(t *testing.T) {
	t.Parallel()
	rnd := rand.New(rand.NewPCG(1, 0))
	wholes := []uint32{typev3.FractionalPercent_HUNDRED: 100, typev3.FractionalPercent_TEN_THOUSAND: 10_000, typev3.FractionalPercent_MILLION: 1_000_000}
	forms := []string{
		`dropped <= %f`, `dropped >= %f`, `dropped == %f`, `!(dropped < %f)`, `!(dropped > %f)`,
		`dropped > %f - 1e-11`, `dropped < %f + 1e-11`, `share("zone=a") + %f == 1.0`,
	}

	for denominator, whole := range wholes {
		for range 10 {
			drop := &typev3.FractionalPercent{Numerator: 1 + rnd.Uint32N(whole-1), Denominator: typev3.FractionalPercent_DenominatorType(denominator)}
			var texts []string
			for _, form := range forms {
				texts = append(texts, fmt.Sprintf(form, float64(drop.Numerator)/float64(whole)))
			}
			assertions, err := Compile(texts)
			if err != nil {
				t.Fatal(err)
			}

			policy := &endpointv3.ClusterLoadAssignment_Policy{
				DropOverloads: []*endpointv3.ClusterLoadAssignment_Policy_DropOverload{{Category: "lb", DropPercentage: drop}},
			}
			outcomes, err := new(Scope).Evaluate(assertions, simulateZones(t, policy, zoneOf("a", "192.0.2.1", 1, 1+rnd.Uint32N(50))))
			if err != nil {
				t.Fatal(err)
			}
			for i, text := range texts {
				if !outcomes[i].Holds {
					t.Errorf("a drop of %d in %d: %s is false", drop.Numerator, whole, text)
				}
			}
		}
	}
}

func simulateZones(t *testing.T, policy *endpointv3.ClusterLoadAssignment_Policy, zones ...*endpointv3.LocalityLbEndpoints) *simulate.Result {
	t.Helper()
	resource := &eds.Resource{Name: "c", Source: eds.FromSotW, Assignment: &endpointv3.ClusterLoadAssignment{ClusterName: "c", Endpoints: zones, Policy: policy}}
	r, err := simulate.FromResource(resource, diag.Envoy, &simulate.Options{LocalityWeighted: new(true), RPS: 900_000})
	if err != nil {
		t.Fatal(err)
	}
	return r
}
