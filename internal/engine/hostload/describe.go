package hostload

import (
	"cmp"
	"fmt"
	"math"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Describe returns a sentence such as "192.0.2.41 gets 2.0 times its load (25% -> 50%)". An arrow joins only the host's own shares.
func (l Load) Describe(limit float64) string {
	usual, after := phrase.Share(l.Usual), phrase.Share(l.After)
	comparison := fmt.Sprintf("its load (%s -> %s)", usual, after)
	if l.Before < l.Usual*(1-negligible) {
		comparison = fmt.Sprintf("the former load of its neighbours (%s against %s)", after, usual)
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

// Fate says what happens to the requests that Total counts, such as "fail or are dropped".
func (l Loss) Fate() string { return l.nameParts("fail") }

// Fate says what happens to the requests that Before and After count.
func (f Failures) Fate() string {
	if f.onlyUnsent {
		return f.counted.nameParts("find no endpoint")
	}
	return f.counted.Fate()
}

// Figures returns a text such as "0% -> 10%". If that is not the whole loss, it also gives the rest.
func (f Failures) Figures() string {
	before, after := phrase.Percent(f.Before), phrase.Percent(f.After)
	if f.leftOut <= negligible {
		return before + " -> " + after
	}
	return fmt.Sprintf("from %s to %s, and another %s go to endpoints marked as down", before, after, phrase.Percent(f.leftOut))
}

func (l Loss) nameParts(failed string) string {
	var parts []string
	if l.Failed > negligible {
		parts = append(parts, failed)
	}
	if l.Dropped > negligible {
		parts = append(parts, "are dropped")
	}
	if l.Draining > negligible {
		parts = append(parts, "go to draining endpoints")
	}

	return cmp.Or(phrase.Series(parts, " or "), failed)
}
