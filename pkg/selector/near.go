package selector

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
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
		return &NoMatchError{fmt.Sprintf("selector %q matches nothing: the assignment has no endpoints", s.text)}
	}
	for _, t := range s.terms {
		switch {
		case t.needsExcluded() && !t.excluded.matchesAny(cla): // the message names the value that is missing
		case t.matchesAny(cla):
			continue
		case t.excluded != nil:
			return &NoMatchError{fmt.Sprintf("selector %q matches nothing: every endpoint has %s %q", s.text, t.key, t.value)}
		}
		if key := t.intendedKey(cla); key != "" {
			return &NoMatchError{fmt.Sprintf("selector %q matches nothing: %q is not an address or a locality (did you mean %s=%[2]s?)", s.text, t.value, key)}
		}
		values := present(cla, t.key)
		if t.key == "locality" {
			values = grouping.Map(values, canonical.ReadableLocality)
		}
		if len(values) == 0 {
			return &NoMatchError{fmt.Sprintf("selector %q matches nothing: no endpoint has %s set", s.text, t.key)}
		}
		return &NoMatchError{fmt.Sprintf("selector %q matches nothing: no endpoint has %s %q; available %s: %s", s.text, t.key, t.value, pluralKey(t.key), near(t.value, values))}
	}
	return &NoMatchError{fmt.Sprintf("selector %q matches nothing: each term matches some endpoints, but no endpoint matches all of them", s.text)}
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

func (t term) matchesAny(cla *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range cla.GetEndpoints() {
		for _, endpoint := range group.GetLbEndpoints() {
			if t.match(group, endpoint) {
				return true
			}
		}
	}
	return false
}

// present lists the values that the endpoints have under a key, sorted, each once.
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

// NoMatchError tells that a selector matches no endpoint of an assignment.
type NoMatchError struct{ text string }

func (e *NoMatchError) Error() string { return e.text }
