package phrase

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// roundingError is how far a sum of shares may be from 1 and still mean all requests.
const roundingError = 1e-12

// Percent formats a computed share for a sentence, with up to four significant digits: "50%", "33.33%", "0.0012%".
// A share between none and all is never rounded to "0%" or "100%".
func Percent(share float64) string {
	if almostAll(share) {
		return ">99.99%"
	}
	return significant(share, 4)
}

// PercentColumn formats a share for a column, with two decimals: "50.00%". A smaller share keeps two significant digits:
// "0.025%". Like Percent, it never rounds to none or all.
func PercentColumn(share float64) string {
	switch {
	case share > 0 && share < 0.000995 && significant(share, 2) == ExactPercent(share):
		return ExactPercent(share)
	case share > 0 && share < 0.000995:
		decimals := 1 - int(math.Floor(math.Log10(100*share)))
		return fmt.Sprintf("%.*f%%", decimals, 100*share)
	case almostAll(share):
		return ">99.99%"
	}
	return fmt.Sprintf("%.2f%%", 100*share)
}

// Share formats a share for a sentence beside a table. It has the digits of PercentColumn, without zeros at the end:
// "50%", "12.5%", "4.76%", "0.025%".
func Share(share float64) string {
	return trimDecimals(strings.TrimSuffix(PercentColumn(share), "%")) + "%"
}

// ShareBeside is like Share, but has as many digits as it takes to tell the share from a limit.
func ShareBeside(share, limit float64) string {
	if Share(share) != Share(limit) {
		return Share(share)
	}

	for digits := 4; digits <= 10; digits++ {
		if text := significant(share, digits); text != significant(limit, digits) {
			return text
		}
	}
	return ExactPercent(limit)
}

func trimDecimals(number string) string {
	if !strings.Contains(number, ".") {
		return number
	}
	return strings.TrimSuffix(strings.TrimRight(number, "0"), ".")
}

// ExactPercent formats a share that the user wrote, such as a limit. It keeps the millionths that Envoy's API allows.
func ExactPercent(share float64) string { return significant(share, 6) }

// ParsePercent returns the number, from 0 to 100, of a percentage with or without its sign.
func ParsePercent(text string) (float64, error) {
	percent, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
	inRange := percent >= 0 && percent <= 100 // false for NaN
	if err != nil || !inRange {
		return 0, errors.New("must be a percentage from 0% to 100%")
	}
	return percent, nil
}

func almostAll(share float64) bool { return share >= 0.99995 && share < 1-roundingError }

// significant rounds to a number of significant digits, without the exponent that %g would use.
func significant(share float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(100*share, 'e', digits-1, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64) + "%"
}
