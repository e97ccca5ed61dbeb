package scenario

import (
	"errors"
	"fmt"
)

// The limits of a plan. docs/reference/limits.md lists them.
const (
	// maxRouteRows bounds the endpoints in the results of several routes, each of which lists those of its clusters.
	maxRouteRows = 2_000_000
	// maxFailureCost bounds the endpoints in all the simulations of a failure analysis.
	maxFailureCost = 50_000_000
)

// ErrLimit means that a plan needs too much memory or time.
var ErrLimit = errors.New("limit exceeded")

func checkRouteRows(routes, rows int) error {
	if routes > 1 && rows > maxRouteRows {
		return fmt.Errorf("%w: the first %d routes list more than %d endpoints in total; choose some with --listener or --route, or simulate the clusters without --routes", ErrLimit, routes, maxRouteRows)
	}
	return nil
}

func checkFailureCost(d Domain, cost float64) error {
	if cost > maxFailureCost {
		return fmt.Errorf("%w: --failures %s would simulate %.0f endpoints in total, and the limit is %d; choose one cluster or route with --name or --route, or fail larger domains", ErrLimit, d, cost, maxFailureCost)
	}
	return nil
}
