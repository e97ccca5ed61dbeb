package eds

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
)

var percentText = pattern(`^(0|[1-9]\d{0,2})(?:\.(\d{0,4}?)0*)? ?%?$`)

// parsePercent converts a plain percentage such as 60, 12.5 or 5% exactly. It returns nil for any other text.
func parsePercent(text string) *typev3.FractionalPercent {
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
	p := parsePercent(text)
	if p == nil {
		return ""
	}
	hint := fmt.Sprintf("write {numerator: %d, denominator: %s}", p.GetNumerator(), p.GetDenominator())
	if p.GetDenominator() == typev3.FractionalPercent_HUNDRED {
		hint = fmt.Sprintf("write {numerator: %d}", p.GetNumerator())
	}
	if ratio, err := strconv.ParseFloat(text, 64); err == nil && ratio > 0 && ratio <= 1 && strings.Contains(text, ".") {
		return fmt.Sprintf("for %s%%, %s", text, hint)
	}
	return hint
}

// WithPlainPercentages returns a copy of r in which a drop_percentage written as a plain number is decoded, or r itself if
// there is none. The example in the API's documentation is written that way, although no client accepts it.
func (r *Resource) WithPlainPercentages() *Resource {
	if !r.Unreadable {
		return r
	}
	out := *r
	out.Assignment = proto.CloneOf(r.Assignment)
	if r.APIVersion == V3 {
		out.Original = out.Assignment
	}
	drops := out.Assignment.GetPolicy().GetDropOverloads()
	out.Problems = slices.DeleteFunc(slices.Clone(r.Problems), func(p diag.Problem) bool {
		// The path is policy.drop_overloads[i].drop_percentage.
		if p.Rule != "value-type" || len(p.Path) != 4 || p.Path[3].Name != "drop_percentage" || p.Path[2].Index >= len(drops) {
			return false
		}
		percent := parsePercent(look(r.Lookup(p.Path)).text)
		drops[p.Path[2].Index].DropPercentage = percent
		return percent != nil
	})
	if len(out.Problems) == len(r.Problems) {
		return r
	}
	out.Unreadable = hasHard(out.Problems) || hasHard(r.Around) || r.Cluster != nil && r.Cluster.Unreadable
	return &out
}
