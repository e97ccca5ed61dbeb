package author

import (
	"fmt"
	"math/big"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
)

func policyPath(field string) diag.Path { return diag.Path{{Name: "policy"}, {Name: field}} }

// policy returns a copy of the policy that may be changed.
func (d *draft) policy() *endpointv3.ClusterLoadAssignment_Policy {
	if d.Want.Policy == nil {
		d.Want.Policy = &endpointv3.ClusterLoadAssignment_Policy{}
	} else if d.Want.Policy == d.old.Policy {
		d.Want.Policy = shallow(d.Want.Policy)
	}
	return d.Want.Policy
}

// PolicySetting is one field of the policy with its new value.
type PolicySetting struct {
	field, text string
	value       *literal.Value // nil: taken out
	apply       func(*endpointv3.ClusterLoadAssignment_Policy)
}

// PolicyFields are the fields that SetPolicy takes.
func PolicyFields() []string {
	return []string{"overprovisioning_factor", "endpoint_stale_after", "weighted_priority_health", disableOverprovisioning}
}

// None as a value takes a field out.
const None = "none"

// ParsePolicySetting reads "overprovisioning_factor=140", "endpoint_stale_after=30s", "weighted_priority_health=true";
// the value none takes the field out.
func ParsePolicySetting(text string) (PolicySetting, error) {
	field, value, ok := strings.Cut(text, "=")
	if !ok {
		return PolicySetting{}, fmt.Errorf("%q must have the form FIELD=VALUE, with the fields %s", text, strings.Join(PolicyFields(), ", "))
	}
	s := PolicySetting{field: field, text: value}
	switch field {
	case "overprovisioning_factor":
		return s, s.factor(value)
	case "endpoint_stale_after":
		return s, s.staleAfter(value)
	case "weighted_priority_health":
		return s, s.weighted(value)
	case disableOverprovisioning:
		return s.withOverprovisioningDisabled(value)
	}
	return s, fmt.Errorf("unknown field %q: must be one of %s", field, strings.Join(PolicyFields(), ", "))
}

func (s *PolicySetting) factor(value string) error {
	var w *wrapperspb.UInt32Value
	if value != None {
		n, err := parseUint32(strings.TrimSuffix(value, "%"))
		if err != nil {
			return fmt.Errorf("overprovisioning_factor %q must be a whole percentage, such as 140", value)
		}
		w, s.value = wrapperspb.UInt32(n), literal.Uint(n)
	}
	s.apply = func(p *endpointv3.ClusterLoadAssignment_Policy) { p.OverprovisioningFactor = w }
	return nil
}

func (s *PolicySetting) staleAfter(value string) error {
	var stale *durationpb.Duration
	if value != None {
		var err error
		if stale, err = decode.ParseDuration(value); err != nil {
			return fmt.Errorf("endpoint_stale_after %q must be a duration, such as 30s", value)
		}
		s.value = literal.String(canonical.Duration(stale))
	}
	s.apply = func(p *endpointv3.ClusterLoadAssignment_Policy) { p.EndpointStaleAfter = stale }
	return nil
}

func (s *PolicySetting) weighted(value string) error {
	switch value {
	case "true", "false":
		s.value = literal.Bare(value)
	case None:
	default:
		return fmt.Errorf("weighted_priority_health %q must be true, false or none", value)
	}
	s.apply = func(p *endpointv3.ClusterLoadAssignment_Policy) { p.WeightedPriorityHealth = value == "true" }
	return nil
}

// disableOverprovisioning is the field that only the policies of v2 and v3alpha have.
const disableOverprovisioning = "disable_overprovisioning"

var errNeedsOldAPI = hint.Errorf("disable_overprovisioning exists only in v2 and v3alpha; use --as-documented, or set a very large overprovisioning_factor")

func (s PolicySetting) withOverprovisioningDisabled(value string) (PolicySetting, error) {
	switch value {
	case "true", "false":
		s.value = literal.Bare(value)
	case None:
	default:
		return s, fmt.Errorf("%s %q must be true, false or none", s.field, value)
	}

	s.apply = func(p *endpointv3.ClusterLoadAssignment_Policy) {
		envoyapi.SetDisableOverprovisioning(p, value == "true")
	}
	return s, nil
}

// SetPolicy changes fields of the policy.
func SetPolicy(settings []PolicySetting) Verb {
	var verb Verb
	for _, s := range settings { // one a step: taking out and putting in may meet in one place
		verb.Steps = append(verb.Steps, stepOf(func(d *draft) error {
			s.apply(d.policy())
			d.needsOldAPI = s.field == disableOverprovisioning && s.value != nil
			if s.value == nil {
				d.changes.Prune(policyPath(s.field))
			} else {
				d.changes.Set(policyPath(s.field), s.value)
			}
			switch {
			case sameAssignment(d.old, d.Want):
			case s.value == nil:
				d.say("policy", "", "policy.%s: removed", s.field)
			default:
				d.say("policy", "", "policy.%s: set to %s", s.field, s.text)
			}
			return nil
		}))
	}
	return verb
}

// DropSetting is the share of requests that a category drops.
type DropSetting struct {
	Category string
	Percent  *typev3.FractionalPercent // nil: the category is taken out
}

// ParseDrop reads "throttle=60", "lb=0.5%", "lb=5/10000", "lb=none".
func ParseDrop(text string) (DropSetting, error) {
	category, value, ok := strings.Cut(text, "=")
	if !ok || category == "" {
		return DropSetting{}, fmt.Errorf("%q must have the form CATEGORY=PERCENT, such as throttle=60", text)
	}
	s := DropSetting{Category: category}
	if value == None {
		return s, nil
	}
	if strings.HasSuffix(category, "+") || strings.HasPrefix(value, "+") {
		return DropSetting{}, hint.Errorf("%q must not have a plus sign; give the new percentage, not an increase", text)
	}

	var err error
	s.Percent, err = parseFractionalPercent(value)
	return s, err
}

// parseFractionalPercent reads a percentage or a fraction, using the smallest denominator that is exact.
func parseFractionalPercent(value string) (*typev3.FractionalPercent, error) {
	percent, ok := new(big.Rat).SetString(strings.TrimSuffix(value, "%"))
	if strings.Contains(value, "/") && ok {
		percent.Mul(percent, big.NewRat(100, 1))
	}
	if !ok || percent.Sign() < 0 {
		return nil, fmt.Errorf("%q must be a percentage such as 60 or 0.5%%, a fraction such as 5/10000, or none", value)
	}
	for _, d := range []struct {
		denominator typev3.FractionalPercent_DenominatorType
		perPercent  int64 // numerators for one percent
	}{{typev3.FractionalPercent_HUNDRED, 1}, {typev3.FractionalPercent_TEN_THOUSAND, 100}, {typev3.FractionalPercent_MILLION, 10_000}} {
		n := new(big.Rat).Mul(percent, big.NewRat(d.perPercent, 1))
		if n.IsInt() && n.Num().IsUint64() && n.Num().Uint64() <= 1<<32-1 {
			return &typev3.FractionalPercent{Numerator: uint32(n.Num().Uint64()), Denominator: d.denominator}, nil
		}
	}
	return nil, fmt.Errorf("%q cannot be represented exactly in millionths", value)
}

// SetDrop changes drop_overloads.
func SetDrop(settings []DropSetting) Verb {
	var verb Verb
	for _, s := range settings {
		verb.Steps = append(verb.Steps, stepOf(func(d *draft) error { return d.drop(s) }))
	}
	return verb
}

func (d *draft) drop(s DropSetting) error {
	drops := d.old.GetPolicy().GetDropOverloads()
	at := -1
	for i, o := range drops {
		if o.GetCategory() == s.Category {
			at = i
		}
	}
	switch {
	case at < 0 && s.Percent == nil:
		var categories []string
		for _, o := range drops {
			categories = append(categories, fmt.Sprintf("%q", o.GetCategory()))
		}
		if len(categories) == 0 {
			return hint.Errorf("unknown category %q; the assignment has no drop_overloads", s.Category)
		}
		return hint.Errorf("unknown category %q; available categories: %s", s.Category, strings.Join(categories, ", "))
	case at < 0:
		d.addDrop(s)
	case s.Percent == nil:
		d.removeDrop(at)
	default:
		d.changeDrop(at, s)
	}
	switch {
	case sameAssignment(d.old, d.Want):
	case at < 0:
		d.say("drop", "", "drop %s: added, %s", s.Category, canonical.Percent(s.Percent))
	case s.Percent == nil:
		d.say("drop", "", "drop %s: removed, was %s", s.Category, canonical.Percent(drops[at].GetDropPercentage()))
	default:
		d.say("drop", "", "drop %s: %s -> %s", s.Category, canonical.Percent(drops[at].GetDropPercentage()), canonical.Percent(s.Percent))
	}
	return nil
}

func (d *draft) addDrop(s DropSetting) {
	drop := &endpointv3.ClusterLoadAssignment_Policy_DropOverload{Category: s.Category, DropPercentage: s.Percent}
	d.policy().DropOverloads = append(d.policy().DropOverloads, drop)
	v := literal.Map()
	v.Put("category", literal.String(s.Category))
	v.Put("drop_percentage", percentValue(s.Percent))
	d.changes.Append(policyPath("drop_overloads"), textedit.Item{Message: drop, Value: v})
}

func (d *draft) removeDrop(at int) {
	p := d.policy()
	p.DropOverloads = append(p.DropOverloads[:at:at], p.DropOverloads[at+1:]...)
	if len(p.DropOverloads) == 0 {
		d.changes.Prune(policyPath("drop_overloads"))
		return
	}
	d.changes.Remove(policyPath("drop_overloads"), at)
}

func (d *draft) changeDrop(at int, s DropSetting) {
	old := d.old.GetPolicy().GetDropOverloads()[at].GetDropPercentage()
	drop := shallow(d.policy().DropOverloads[at])
	drop.DropPercentage = s.Percent
	d.policy().DropOverloads[at] = drop
	path := policyPath("drop_overloads").Index(at).Field("drop_percentage")
	if old == nil || old.GetNumerator() != s.Percent.GetNumerator() {
		d.changes.Set(path.Field("numerator"), literal.Uint(s.Percent.GetNumerator()))
	}
	if old.GetDenominator() != s.Percent.GetDenominator() {
		d.changes.Set(path.Field("denominator"), literal.Enum(s.Percent.GetDenominator().String()))
	}
}

// percentValue spells out both fields, even if they have their default values.
func percentValue(p *typev3.FractionalPercent) *literal.Value {
	percent := literal.Map()
	percent.Put("numerator", literal.Uint(p.GetNumerator()))
	percent.Put("denominator", literal.Enum(p.GetDenominator().String()))
	return percent
}
