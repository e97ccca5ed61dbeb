// Package impact works out what replacing one version of a configuration with another does: what changes, where the traffic
// moves, and which parts of the update Envoy does not apply.
package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Side is one version of a configuration.
type Side struct {
	*workspace.Inventory
	Live source.Ref // zero for files
}

// Options apply to both sides of a comparison.
type Options struct {
	Name    string // if set, only the assignments and clusters with this name are compared
	Profile workspace.Profile
	// Simulation returns the options for an assignment, which may be nil, and Routing those for routes.
	Simulation func(*workspace.Assignment) *simulate.Options
	Routing    *simulate.Options
	Progress   func(fraction float64)
}

// Report is the outcome of a comparison.
type Report struct {
	Results []Result
	Notes   []string // name what the sides lack
}

// Result is the comparison of one assignment or route.
type Result struct {
	*diff.Result
	Findings []diag.Finding // of the rules about updates
}

// Compare compares the assignments of two sides, and then their routes.
func Compare(before, after Side, o Options) (*Report, error) {
	report := &Report{Notes: slices.Concat(before.Notes, after.Notes)}
	was, now, notes := comparedAssignments(before, after, o.Name)
	report.Notes = append(report.Notes, notes...)
	var err error
	if report.Results, err = compareAssignments(was, now, o); err != nil || o.Name != "" {
		return report, err
	}
	routes, notes, err := compareRoutes(before.Proxies(), after.Proxies(), o.Profile.Validation.Clients, o.Routing)
	report.Notes = append(report.Notes, notes...)
	for _, r := range routes {
		report.Results = append(report.Results, Result{Result: r})
	}
	return report, err
}
