package rewrite_test

import (
	"fmt"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// TestSolverTolerance asks for a share near that of a client whose shares no weights can change.
func TestSolverTolerance(t *testing.T) {
	t.Parallel()
	first, err := selector.Parse("192.0.2.1")
	if err != nil {
		t.Fatal(err)
	}

	const host = "{endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}, load_balancing_weight: %.0f}"
	for target, tolerance := range map[float64]float64{0.5: 0.001, 0.01: 0.0002, 0.99: 0.0002} {
		for miss, want := range map[float64]bool{tolerance - 1e-9: true, tolerance + 1e-9: false} {
			share := target + miss
			text := fmt.Sprintf("cluster_name: web\nendpoints: [{lb_endpoints: ["+host+", "+host+"]}]\n", 1, 1e9*share, 2, 1e9*(1-share))
			r := eds.NewLoader(eds.Options{}).Load("eds.yaml", []byte(text), true).Resources[0]
			fixed := func(*endpointv3.ClusterLoadAssignment) (*simulate.Result, error) {
				return simulate.FromResource(r, diag.Envoy, &simulate.Options{})
			}

			if _, _, err := solver.Solve(r.Assignment, first, target, fixed); (err == nil) != want {
				t.Errorf("%v for the target %v: got the error %v, want success: %t", share, target, err, want)
			}
		}
	}
}
