package canonical

import (
	"fmt"
	"strconv"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
)

// Drops lists the categories of drop_overloads in their order, as in "throttle 60%, lb 0.5%".
func Drops(policy *endpointv3.ClusterLoadAssignment_Policy) string {
	var parts []string
	for _, d := range policy.GetDropOverloads() {
		parts = append(parts, d.GetCategory()+" "+Percent(d.GetDropPercentage()))
	}
	return strings.Join(parts, ", ")
}

// Percent writes a fraction as an exact percentage, or as it is if the API does not define its denominator.
func Percent(p *typev3.FractionalPercent) string {
	whole := Denominator(p.GetDenominator())
	if whole == 0 {
		return fmt.Sprintf("%d/%s", p.GetNumerator(), p.GetDenominator())
	}
	percent := 100 * float64(p.GetNumerator()) / float64(whole)
	return strconv.FormatFloat(percent, 'f', -1, 64) + "%"
}

// Denominator returns the number that a denominator stands for, or 0 if the API does not define it.
func Denominator(d typev3.FractionalPercent_DenominatorType) uint64 {
	switch d {
	case typev3.FractionalPercent_HUNDRED:
		return 100
	case typev3.FractionalPercent_TEN_THOUSAND:
		return 10_000
	case typev3.FractionalPercent_MILLION:
		return 1_000_000
	}
	return 0
}
