package phrase

import "strconv"

// Rate formats a number of requests per second: "1594/s", "2.5/s".
func Rate(perSecond float64) string { return RateColumn(perSecond) + "/s" }

// RateColumn formats a rate for a column whose title has the unit. It is a whole number, or has two significant digits below 10.
func RateColumn(perSecond float64) string {
	switch {
	case perSecond >= 1e15:
		return strconv.FormatFloat(perSecond, 'g', 4, 64)
	case perSecond >= 10:
		return strconv.FormatFloat(perSecond, 'f', 0, 64)
	}
	return strconv.FormatFloat(perSecond, 'g', 2, 64)
}
