package render

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
)

// busyTitle heads the column of the shares under load.
const busyTitle = "under load"

func (row *shareRow) underLoad(column int) float64 {
	if row.busy == nil {
		return row.shares[column]
	}
	return row.busy[column]
}

func (row *shiftRow) busyCell() gridCell {
	if row.kind != hostShift {
		return figureCell("")
	}
	return figureCell(beforeAndAfter(row.busy))
}

// dependsOnLoad reports whether the load visibly changes the figures of a listed endpoint.
func dependsOnLoad(t *diff.Traffic) bool {
	return slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool {
		return busyshare.Differ(e.Before, e.UnderLoad().Before) || busyshare.Differ(e.After, e.UnderLoad().After)
	})
}

// movesOnlyUnderLoad reports whether a change, such as one of the bias, moves traffic between busy hosts but not idle ones.
func movesOnlyUnderLoad(t *diff.Traffic) bool {
	return slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool {
		return math.Abs(e.Delta) < roundingError && busyshare.Differ(e.Busy.Before, e.Busy.After)
	})
}
