package diffview

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/shares"
)

func (row *shiftRow) busyCell() layout.Cell {
	if row.kind != hostShift {
		return layout.FigureCell("")
	}
	return layout.FigureCell(beforeAndAfter(row.busy))
}

// dependsOnLoad reports whether the load visibly changes the figures of a listed endpoint.
func dependsOnLoad(t *diff.Traffic) bool {
	return slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool {
		return shares.BusyDiffer(e.Before, e.UnderLoad().Before) || shares.BusyDiffer(e.After, e.UnderLoad().After)
	})
}

// idleCaveat qualifies the headline of a gate that passes, if the figures differ under load.
func idleCaveat(subjects []gate.Subject) string {
	for _, s := range subjects {
		if s.Result != nil && slices.ContainsFunc(s.Result.Traffic, func(t diff.Traffic) bool { return dependsOnLoad(&t) }) {
			return " while the endpoints are idle, but the shares differ under load"
		}
	}
	return ""
}

// movesOnlyUnderLoad reports whether a change, such as one of the bias, moves traffic between busy hosts but not idle ones.
func movesOnlyUnderLoad(t *diff.Traffic) bool {
	return slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool {
		return math.Abs(e.Delta) < report.RoundingError && shares.BusyDiffer(e.Busy.Before, e.Busy.After)
	})
}
