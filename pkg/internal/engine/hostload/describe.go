package hostload

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
)

// Describe returns a sentence such as "192.0.2.41 gets 5.7 times the load of its neighbours (17% -> 94%)".
func (l Load) Describe(limit float64) string {
	what := "its load"
	if l.Before < l.Usual*(1-negligible) {
		what = "the load of its neighbours"
	}
	return fmt.Sprintf("%s gets %s times %s (%s -> %s)", cmp.Or(l.name, l.Address), l.FactorText(limit), what, percent(l.Usual), percent(l.After))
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

// percent has two significant digits, but is 100% only for all requests.
func percent(share float64) string {
	digits := max(0, 1-int(math.Floor(math.Log10(share*100))))
	if share < 1-negligible && share >= 0.995 {
		return strconv.FormatFloat(math.Floor(share*1000)/10, 'f', -1, 64) + "%"
	}
	return strconv.FormatFloat(roundedTo(share*100, digits), 'f', -1, 64) + "%"
}
