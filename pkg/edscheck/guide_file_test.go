package edscheck_test

import (
	"math"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This is the last test of docs/guide/library.md.

func TestFileOfAssignments(t *testing.T) {
	const text = `
cluster_name: orders
endpoints:
- lb_endpoints:
  - {endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}, load_balancing_weight: 3}
  - {endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}, load_balancing_weight: 1}
`
	file := eds.NewLoader(eds.Options{}).Load("orders.yaml", []byte(text), true)

	options := validate.Options{Clients: []diag.Client{diag.Envoy}}
	if report := validate.Run(file.Resources, options); report.Count(diag.Error) > 0 {
		t.Fatal(report.Findings)
	}

	assignment := file.Resources[0]
	result, err := simulate.FromResource(assignment, diag.Envoy, edscheck.SimulationOptions(assignment, options, nil))
	if err != nil {
		t.Fatal(err)
	}
	if got := result.Endpoints[0].Share; math.Abs(got-0.75) > 1e-9 {
		t.Errorf("the first endpoint gets %v of the requests, want 0.75", got)
	}
}
