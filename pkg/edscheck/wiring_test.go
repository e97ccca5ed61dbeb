package edscheck_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestSimulationOptionsSupplyTheFindings(t *testing.T) {
	t.Parallel()
	simulated := func(host string) *simulate.Result {
		r := eds.FromProto(orders(zone("a", 9, host, 80), zone("b", 1, "192.0.2.2", 80)), ordersCluster("orders", false))
		result, err := simulate.FromResource(r, diag.Envoy, edscheck.SimulationOptions(r, validate.Options{}, nil))
		if err != nil {
			t.Fatal(err)
		}
		return result
	}

	if notes := fmt.Sprint(simulated("192.0.2.1").Notes); !strings.Contains(notes, "[locality-weight-ignored]") {
		t.Errorf("got the notes %s, want one about the ignored locality weights", notes)
	}
	if result := simulated("orders.example.com"); result.Accepted() || result.Unavailable != 1 {
		t.Errorf("got %+v, want a rejection without traffic", result)
	}
}
