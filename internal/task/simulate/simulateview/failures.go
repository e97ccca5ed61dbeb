package simulateview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failureGrid ranks the failures. The load before is that of the same endpoint without the failure.
func failureGrid(m layout.Medium, r *simulate.Result) layout.Grid {
	type failure = *simulate.Failure
	g := layout.Grid{Title: "Failures, worst first", Overflow: layout.FewerColumns}
	if len(r.Failures) == 0 {
		return g
	}

	column := layout.ColumnsOf(&g, r.Failures)
	unlessAllZero := func(title string, isLoss bool, share func(failure) float64) {
		if slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return share(&f) > 0 }) {
			column(title, func(f failure) layout.Cell { return layout.ShareCell(share(f)).AlertIf(isLoss && share(f) > 0) })
		}
	}
	column("failure", failureCell)
	unlessAllZero("no endpoint", true, func(f failure) float64 { return f.Lost })
	unlessAllZero("to unhealthy", true, func(f failure) float64 { return f.ToDead })
	unlessAllZero("fail until marked", true, func(f failure) float64 { return withoutDrops(r, f.FailUnreported) })
	unlessAllZero("untraced", false, func(f failure) float64 { return f.Untraced })

	before := scenario.Loads(r)
	busiest := func(f failure) *simulate.HostLoad { return cmp.Or(f.Hottest, &simulate.HostLoad{Address: "none"}) }
	column("busiest endpoint", func(f failure) layout.Cell { return layout.TextCell(busiest(f).Address) })
	column("before", func(f failure) layout.Cell { return loadCell(before[busiest(f).Address], r.RPS) })
	column("after", func(f failure) layout.Cell { return loadCell(busiest(f).Share, r.RPS).AlertIf(f.Overloaded > 0) })

	if m != layout.InText && r.Capacity != nil { // only text has remarks
		column(overCapacityRemark, func(f failure) layout.Cell { return layout.CountCell(f.Overloaded).AlertIf(f.Overloaded > 0) })
	}
	g.Ends = grouping.Map(r.Failures, func(f simulate.Failure) layout.RowEnd {
		if f.Overloaded == 0 {
			return layout.RowEnd{}
		}
		return layout.RowEnd{Remark: fmt.Sprintf("%d %s", f.Overloaded, overCapacityRemark), AllOrNone: true}
	})
	return g
}

func failureCell(f *simulate.Failure) layout.Cell {
	c := layout.TextCell(f.Name)
	c.IsZone = true
	if len(f.Equivalent) > 0 {
		c.Text += fmt.Sprintf(" (1 of %d)", len(f.Equivalent)+1)
	}
	return c
}

// loadCell is a share, or its rate if the total is known.
func loadCell(share, rps float64) layout.Cell {
	if rps == 0 {
		return layout.ShareCell(share)
	}
	return layout.NumberCell(phrase.Rate(share*rps), share*rps)
}
