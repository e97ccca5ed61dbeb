package rewrite

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

func TestShiftPrefersExactWeights(t *testing.T) {
	for _, tt := range []struct {
		endpoints string
		share     float64
		want      string
	}{
		{"zone=a,weight=1001 zone=b,weight=1000", 0.5, "1[1001] 1[1001]"},
		{"zone=a zone=b", 100.0 / 201, "1[101] 1[100]"},
	} {
		if got, _, err := solve(t, build(t, tt.endpoints), "zone=b", tt.share, flat); err != nil || weightsOf(got) != tt.want {
			t.Errorf("%s: got %s, %v; want %s", tt.endpoints, weightsOf(got), err, tt.want)
		}
	}
}

func TestShiftOfADegradedHostInPanic(t *testing.T) {
	cla := build(t, "zone=b,health=degraded"+strings.Repeat(" zone=a,health=unhealthy", 4))
	if got, _, err := solve(t, cla, "zone=b", 0.5, flat); err != nil || !strings.Contains(weightsOf(got), "1[4]") {
		t.Errorf("got %s, %v; want the weight of the four others together", weightsOf(got), err)
	}
}

func TestShiftExplainsWhatWeightsCannotDo(t *testing.T) {
	for endpoints, want := range map[string]string{
		"zone=b,health=unhealthy zone=c zone=c": "no traffic (10.0.0.1:80: ",
		"zone=a zone=b,health=degraded":         "stays at 30%, because no other endpoint",
	} {
		if _, _, err := solve(t, build(t, endpoints), "zone=b", 0.5, flat); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", endpoints, err, want)
		}
	}
}

func TestShiftNamesTheLocalityModeThatFails(t *testing.T) {
	zone, err := selector.Parse("zone=b")
	if err != nil {
		t.Fatal(err)
	}
	s := Shift{Selector: zone, Share: 0.1}
	random := under(diag.Envoy, "random", false)
	for want, simulators := range map[string][]solver.Simulator{
		"if the cluster ignores locality weights": {random, weighted},
		"if the cluster uses locality weights":    {flat, random},
		"with envoy and random":                   {random, random},
	} {
		err := s.explainModes(&solver.UnreachableError{}, build(t, twoZones), simulators, []Mode{DefaultMode, WeightedMode})
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
