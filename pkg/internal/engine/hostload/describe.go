package hostload

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
)

// Describe returns a sentence such as "192.0.2.41 gets 5.7 times the load of its neighbours (17% -> 94%)". The factor has
// enough digits to show that it is above the limit, if it is.
func (l Load) Describe(limit float64) string {
	what := "its load"
	if l.Before < l.Usual*(1-negligible) {
		what = "the load of its neighbours"
	}
	digits := 1
	for digits < 4 && roundedTo(l.Factor, digits) > limit != l.Exceeds(limit) {
		digits++
	}
	return fmt.Sprintf("%s gets %.*f times %s (%s -> %s)",
		cmp.Or(l.name, l.Address), digits, roundedTo(l.Factor, digits), what, percent(l.Usual), percent(l.After))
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
