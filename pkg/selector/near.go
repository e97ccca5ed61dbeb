package selector

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// maxNear is the number of values that a message names.
const maxNear = 5

// noMatch explains why nothing matched: the first term that no endpoint fulfils, with the values that are there; else
// that the terms exclude each other.
func (s Selector) noMatch(cla *endpointv3.ClusterLoadAssignment) error {
	endpoints := 0
	for _, group := range cla.GetEndpoints() {
		endpoints += len(group.GetLbEndpoints())
	}
	if endpoints == 0 {
		return &NoMatchError{selector: s.text, reason: "the assignment has no endpoints"}
	}

	for _, t := range slices.Concat(s.terms, s.list) {
		switch {
		case t.needsExcluded() && !matchesAny(t.excluded.match, cla): // the message names the value that is missing
		case matchesAny(t.match, cla):
			continue
		case t.excluded != nil:
			return &NoMatchError{selector: s.text, reason: fmt.Sprintf("every endpoint has %s %q", t.key, t.value)}
		}
		if t.hasAmount(cla) {
			return &NoMatchError{selector: s.text, reason: amountAdvice, hasCorrection: true}
		}
		if key := t.intendedKey(cla); key != "" {
			reason := fmt.Sprintf("%q is not an address or a locality (did you mean %s=%[1]s?)", t.value, key)
			return &NoMatchError{selector: s.text, reason: reason, hasCorrection: true}
		}
		return &NoMatchError{selector: s.text, reason: t.absence(cla)}
	}
	return &NoMatchError{selector: s.text, reason: "each term matches some endpoints, but no endpoint matches all of them"}
}

// absence says that no endpoint has the value of a term, and which values there are.
func (t term) absence(cla *endpointv3.ClusterLoadAssignment) string {
	values := present(cla, t.key)
	if t.key == "locality" {
		values = grouping.Map(values, canonical.ReadableLocality)
	}
	if len(values) == 0 {
		return fmt.Sprintf("no endpoint has %s set", t.key)
	}
	return fmt.Sprintf("no endpoint has %s %q; available %s: %s", t.key, t.value, pluralKey(t.key), near(t.value, values))
}

// intendedKey returns the key under which the endpoints have the value of a term that was given without one, or "".
func (t term) intendedKey(cla *endpointv3.ClusterLoadAssignment) string {
	if t.locality == nil {
		return ""
	}
	for _, key := range []string{"region", "zone", "sub_zone", "hostname", "health", "priority"} {
		if slices.Contains(present(cla, key), t.value) {
			return key
		}
	}
	return ""
}

// pluralKey names the values of a key in a message.
func pluralKey(key string) string {
	switch key {
	case "priority":
		return "priorities"
	case "locality":
		return "localities"
	case "address":
		return "addresses"
	case "region", "zone", "sub_zone", "hostname", "cluster":
		return key + "s"
	}
	return "values"
}

func matchesAny(match matcher, cla *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range cla.GetEndpoints() {
		for _, endpoint := range group.GetLbEndpoints() {
			if match(group, endpoint) {
				return true
			}
		}
	}
	return false
}

// present lists the values that the endpoints have under a key, sorted, each once. Secrets are redacted.
func present(cla *endpointv3.ClusterLoadAssignment, key string) []string {
	seen := map[string]bool{}
	add := func(v string) {
		if v != "" {
			seen[v] = true
		}
	}
	for _, group := range cla.GetEndpoints() {
		for _, endpoint := range group.GetLbEndpoints() {
			switch key {
			case "priority":
				add(strconv.FormatUint(uint64(group.GetPriority()), 10))
			case "cluster":
				add(clusterOf(group))
			case "locality":
				add(canonical.Locality(group.GetLocality()))
			case "region":
				add(group.GetLocality().GetRegion())
			case "zone":
				add(group.GetLocality().GetZone())
			case "sub_zone":
				add(group.GetLocality().GetSubZone())
			case "hostname":
				add(endpoint.GetEndpoint().GetHostname())
			case "health":
				add(endpoint.GetHealthStatus().String())
			case "address":
				add(canonical.Address(endpoint.GetEndpoint().GetAddress()))
			default:
				collect(endpoint.GetMetadata(), func(path, value string) {
					if "metadata."+path == key {
						add(value)
					}
				})
			}
		}
	}

	values := make([]string, 0, len(seen))
	for v := range seen {
		values = append(values, v)
	}
	slices.Sort(values)
	return values
}

// near lists the values closest to the wanted one, and how many more there are.
func near(want string, values []string) string {
	distances := make(map[string]int, len(values))
	for _, v := range values {
		distances[v] = diag.Distance(want, v)
	}
	slices.SortStableFunc(values, func(a, b string) int { return cmp.Compare(distances[a], distances[b]) })
	return phrase.QuotedList(values, maxNear)
}

// didYouMean suggests the nearest of the allowed words when it is near enough.
func didYouMean(word string, allowed []string) string {
	at, ok := diag.Nearest(word, allowed)
	if !ok {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", at)
}
