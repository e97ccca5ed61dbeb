package route

import (
	"cmp"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/eds"
)

// fraction selects the random numbers n with n % denominator < numerator.
type fraction struct{ numerator, denominator uint64 }

func (f fraction) value() float64 { return min(1, float64(f.numerator)/float64(f.denominator)) }

// Fraction returns the part of the matching requests that the runtime_fraction of a route lets it take, or 1 if it has none.
func Fraction(r *routev3.Route, runtime map[string]*structpb.Value) float64 {
	if config := r.GetMatch().GetRuntimeFraction(); config != nil {
		return readFraction(config, runtime).value()
	}
	return 1
}

// readFraction returns a runtime_fraction. In the runtime, a number is a percentage and an object a FractionalPercent.
func readFraction(config *corev3.RuntimeFractionalPercent, runtime map[string]*structpb.Value) fraction {
	value := runtime[config.GetRuntimeKey()]
	if n, ok := eds.RuntimeInteger(value); ok {
		return fraction{n, 100}
	}
	numerator, kind := uint64(config.GetDefaultValue().GetNumerator()), config.GetDefaultValue().GetDenominator()
	if fields := value.GetStructValue().GetFields(); len(fields) > 0 {
		numerator, _ = eds.RuntimeInteger(fields["numerator"])
		kind = typev3.FractionalPercent_DenominatorType(typev3.FractionalPercent_DenominatorType_value[strings.ToUpper(fields["denominator"].GetStringValue())])
	}
	return fraction{numerator, cmp.Or(canonical.Denominator(kind), 100)}
}

// draw is a part of the requests, described by their random number.
//
// Envoy draws one number per request and uses it for every runtime_fraction and for weighted_clusters, so these choices
// are not independent: after a route with 30%, a route with 50% gets 20% of the requests, not 35%.
type draw struct {
	share    float64
	residues []bool // which values the number can have, modulo len(residues)
}

// anyNumber is a share of the requests with no constraint on their random number.
func anyNumber(share float64) draw { return draw{share, []bool{true}} }

// divide returns the requests that a fraction selects, and the others.
func (d draw) divide(f fraction) (selected, others draw) {
	// The denominators are powers of 100, so the larger is a multiple of the smaller.
	others.residues = slices.Repeat(d.residues, max(1, int(f.denominator)/len(d.residues)))
	selected.residues = make([]bool, len(others.residues))
	var taken, all float64
	for n, possible := range others.residues {
		if !possible {
			continue
		}
		if all++; uint64(n)%f.denominator < f.numerator {
			selected.residues[n], others.residues[n] = true, false
			taken++
		}
	}
	if all > 0 {
		selected.share, others.share = d.share*taken/all, d.share*(all-taken)/all
	}
	return selected, others
}

// between returns the share of all requests that are in d and whose number modulo total is in [low, high).
func (d draw) between(low, high, total uint64) float64 {
	// The two remainders agree modulo the greatest common divisor and are otherwise independent.
	divisor := total
	for rest := uint64(len(d.residues)); rest > 0; {
		divisor, rest = rest, divisor%rest
	}
	var hits, all float64
	for n, possible := range d.residues {
		if possible {
			offset := divisor - 1 - uint64(n)%divisor
			hits += float64((high+offset)/divisor - (low+offset)/divisor)
			all += float64(total / divisor)
		}
	}
	if all == 0 {
		return 0
	}
	return d.share * hits / all
}
