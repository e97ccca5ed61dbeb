package scenario

import (
	"slices"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// obstacleNotes names each error that the results set aside.
func (o *Outcome) obstacleNotes() (notes diag.Notes) {
	for _, c := range o.contexts {
		if c.Obstacle != nil {
			notes.Add(obstacle.Note(c.Obstacle))
		}
	}
	return notes
}

// WithObstacles returns a copy of Results or Before whose verdicts count those errors, as validate does.
func (o *Outcome) WithObstacles(results []*simulate.Result) []*simulate.Result {
	results = slices.Clone(results)
	for i, r := range results {
		if f := o.contexts[i].Obstacle; f != nil {
			results[i] = new(*r)
			obstacle.SetVerdict(results[i], coverage.Rejection(f, diag.Envoy))
		}
	}
	return results
}
