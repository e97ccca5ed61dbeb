package scenario

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The limits of a plan. docs/reference/inputs.md#size-limits lists them.
const (
	// maxRouteRows bounds the endpoints in the results of several routes, each of which lists those of its clusters.
	maxRouteRows = 2_000_000
	// maxFailureCost bounds the endpoints in all the simulations of a failure analysis. That many take a few seconds.
	maxFailureCost = 1_000_000
)

func checkRouteRows(routes, rows int) error {
	if routes > 1 && rows > maxRouteRows {
		return hint.Errorf("%w: the first %d routes list more than %d endpoints in total; choose some with --listener or --route, or simulate the clusters without --routes", lb.ErrLimit, routes, maxRouteRows)
	}
	return nil
}

// checkTables refuses assignments whose hash tables exceed the budget, before the first is built. The clusters of routes and
// aggregates are refused when their turn comes.
func checkTables(subjects []Subject) error {
	var entries int64
	for _, s := range subjects {
		if s.Resource == nil {
			continue
		}

		own := simulate.TableCost(s.Resource, s.Client, s.Options)
		if err := s.Options.Budget.Check(own); err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
		entries += own
		if err := s.Options.Budget.Check(entries); err != nil {
			return hint.Errorf("%w; choose one cluster with --name", err)
		}
	}
	return nil
}

// checkFailureCost refuses analyses that would simulate too many endpoints, or build too many hash tables.
func checkFailureCost(d Domain, analyses []*analysis) error {
	var endpoints, entries float64
	var budget *simulate.Budget
	for _, a := range analyses {
		cost := a.cost()
		endpoints += cost
		entries += cost * a.tableEntriesPerEndpoint()
		budget = a.subject.Options.Budget
	}

	if endpoints > maxFailureCost {
		const format = "%w: --failures %s would simulate %.0f endpoints in total, and the limit is %d; %s"
		return hint.Errorf(format, lb.ErrLimit, d, endpoints, maxFailureCost, cheaperFailures(d, analyses))
	}
	if err := budget.Check(int64(entries)); err != nil {
		return hint.Errorf("%w; --failures %s builds them for each failure, so %s", err, d, cheaperFailures(d, analyses))
	}
	return nil
}

// cheaperFailures advises on analyses that cost too much. Choosing one helps only if there are others, and it fits alone.
func cheaperFailures(d Domain, analyses []*analysis) string {
	advice := "simulate one failure at a time, without --failures"
	if d == Endpoint {
		advice = "use --failures zone, or " + advice
	}

	canChoose := slices.ContainsFunc(analyses, func(a *analysis) bool {
		fits := a.cost() <= maxFailureCost && a.subject.Options.Budget.Check(int64(a.cost()*a.tableEntriesPerEndpoint())) == nil
		return fits && a.subject.Name != analyses[0].subject.Name
	})
	if canChoose {
		return "choose one cluster or route with --name or --route, or " + advice
	}
	return advice
}
