package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failureGrid ranks the failures. The load before is that of the same endpoint without the failure.
func failureGrid(m medium, r *simulate.Result) grid {
	type failure = *simulate.Failure
	g := grid{title: "Failures, worst first", overflow: fewerColumns}
	if len(r.Failures) == 0 {
		return g
	}

	column := columnsOf(&g, r.Failures)
	unlessAllZero := func(title string, isLoss bool, share func(failure) float64) {
		if slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return share(&f) > 0 }) {
			column(title, func(f failure) gridCell { return shareCell(share(f)).alertIf(isLoss && share(f) > 0) })
		}
	}
	column("failure", failureCell)
	unlessAllZero("no endpoint", true, func(f failure) float64 { return f.Lost })
	unlessAllZero("to unhealthy", true, func(f failure) float64 { return f.ToDead })
	unlessAllZero("fail until marked", true, func(f failure) float64 { return f.FailUnreported })
	unlessAllZero("untraced", false, func(f failure) float64 { return f.Untraced })

	before := scenario.Loads(r)
	busiest := func(f failure) *simulate.HostLoad { return cmp.Or(f.Hottest, &simulate.HostLoad{Address: "none"}) }
	column("busiest endpoint", func(f failure) gridCell { return textCell(busiest(f).Address) })
	column("before", func(f failure) gridCell { return loadCell(before[busiest(f).Address], r.RPS) })
	column("after", func(f failure) gridCell { return loadCell(busiest(f).Share, r.RPS).alertIf(f.Overloaded > 0) })

	if m != inText && r.Capacity != nil { // only text has remarks
		column(overCapacityRemark, func(f failure) gridCell { return countCell(f.Overloaded).alertIf(f.Overloaded > 0) })
	}
	g.ends = grouping.Map(r.Failures, func(f simulate.Failure) rowEnd {
		if f.Overloaded == 0 {
			return rowEnd{}
		}
		return rowEnd{remark: fmt.Sprintf("%d %s", f.Overloaded, overCapacityRemark)}
	})
	return g
}

func failureCell(f *simulate.Failure) gridCell {
	c := textCell(f.Name)
	c.isZone = true
	if len(f.Equivalent) > 0 {
		c.text += fmt.Sprintf(" (1 of %d)", len(f.Equivalent)+1)
	}
	return c
}

// loadCell is a share, or its rate if the total is known.
func loadCell(share, rps float64) gridCell {
	if rps == 0 {
		return shareCell(share)
	}
	return numberCell(phrase.Rate(share*rps), share*rps)
}
