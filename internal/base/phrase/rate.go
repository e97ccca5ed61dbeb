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
		return strconv.FormatFloat(perSecond*(1+roundingError), 'f', 0, 64) // a half goes up, however it was summed
	}
	return strconv.FormatFloat(perSecond, 'g', 2, 64)
}

// ExactRate formats a rate that the user wrote, such as a limit.
func ExactRate(perSecond float64) string { return strconv.FormatFloat(perSecond, 'g', 10, 64) + "/s" }

// RateBeside is like Rate, but has as many decimals as it takes to tell the rate from a limit.
func RateBeside(perSecond, limit float64) string {
	if Rate(perSecond) != Rate(limit) {
		return Rate(perSecond)
	}

	for decimals := 1; decimals <= 6; decimals++ {
		if text := strconv.FormatFloat(perSecond, 'f', decimals, 64); text != strconv.FormatFloat(limit, 'f', decimals, 64) {
			return trimDecimals(text) + "/s"
		}
	}
	return ExactRate(limit)
}
