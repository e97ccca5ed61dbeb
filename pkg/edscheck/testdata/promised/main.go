// Command promised uses the functions that docs/guide/library.md shows, so that .ci/check-dead-code counts them as alive.
// It is never run.
package main

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

func main() {
	var options edscheck.Options
	fmt.Println(edscheck.Validate(nil, options), edscheck.ValidateSnapshot(nil, options))
	fmt.Println(edscheck.Simulate(nil, options))
	fmt.Println(edscheck.SimulateSnapshot(nil, options))
	fmt.Println(selector.Parse(""))
	fmt.Println(simulate.ParseFail(""))

	file := eds.NewLoader(eds.Options{}).Load("", nil, true)
	fmt.Println(validate.Run(file.Resources, validate.Options{}))
	fmt.Println(simulate.FromResource(nil, diag.Envoy, edscheck.SimulationOptions(nil, validate.Options{}, nil)))
}
