package decode

import (
	"fmt"
	"strconv"
	"strings"

	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var percentText = lazy.Regexp(`^(0|[1-9]\d{0,2})(?:\.(\d{0,4}?)0*)? ?%?$`)

// ParsePercent converts a plain percentage such as 60, 12.5 or 5% exactly. It returns nil for any other text.
func ParsePercent(text string) *typev3.FractionalPercent {
	m := percentText().FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	// Each further denominator (HUNDRED, TEN_THOUSAND, MILLION) holds two more decimals.
	decimals := m[2] + strings.Repeat("0", len(m[2])%2)
	numerator, _ := strconv.ParseUint(m[1]+decimals, 10, 32) // at most seven digits
	return &typev3.FractionalPercent{Numerator: uint32(numerator), Denominator: typev3.FractionalPercent_DenominatorType(len(decimals) / 2)}
}

// percentHint shows how to write a plain percentage as a FractionalPercent. A value such as 0.5 may also mean one
// half, so its hint states the reading.
func percentHint(text string) string {
	p := ParsePercent(text)
	if p == nil {
		return ""
	}

	hint := fmt.Sprintf("write {numerator: %d, denominator: %s}", p.GetNumerator(), p.GetDenominator())
	if p.GetDenominator() == typev3.FractionalPercent_HUNDRED {
		hint = fmt.Sprintf("write {numerator: %d}", p.GetNumerator())
	}

	ratio, err := strconv.ParseFloat(text, 64)
	mayBeRatio := err == nil && ratio > 0 && ratio <= 1
	if mayBeRatio && strings.Contains(text, ".") {
		return fmt.Sprintf("for %s%%, %s", text, hint)
	}
	return hint
}
