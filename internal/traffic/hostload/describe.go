package hostload

import (
	"cmp"
	"fmt"
	"math"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// negligible is the largest share that is taken for a rounding error.
const negligible = 1e-9

// Describe returns a sentence such as "192.0.2.41 gets 2.0 times its load (25% -> 50%)". An arrow joins only the host's own shares.
func (l Load) Describe(limit float64) string {
	usual, after := phrase.Share(l.Usual), phrase.Share(l.After)
	comparison := fmt.Sprintf("its load (%s -> %s)", usual, after)
	if l.Before < l.Usual*(1-negligible) {
		average := "the former average load"
		if l.isLocal {
			average += " in its locality"
		}
		comparison = fmt.Sprintf("%s (%s against %s)", average, after, usual)
	}
	return fmt.Sprintf("%s gets %s times %s", cmp.Or(l.name, l.Address), l.FactorText(limit), comparison)
}

// FactorText returns the factor with one decimal, or with as many as it takes to show on which side of a limit it is.
func (l Load) FactorText(limit float64) string {
	digits := 1
	for digits < 4 && (Load{Factor: roundedTo(l.Factor, digits)}).Exceeds(limit) != l.Exceeds(limit) {
		digits++
	}
	return strconv.FormatFloat(roundedTo(l.Factor, digits), 'f', digits, 64)
}

// Allowance returns the lowest limit with one decimal that the load does not exceed.
func (l Load) Allowance() float64 { return math.Ceil(roundedTo(l.Factor*10, 6)) / 10 }

func roundedTo(value float64, digits int) float64 {
	scale := math.Pow10(digits)
	return math.Round(value*scale) / scale
}
