package selector

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// Ref is the place of an endpoint: endpoints[Group].lb_endpoints[Index].
type Ref struct{ Group, Index int }

// Selector is a parsed expression. The zero Selector matches every endpoint.
type Selector struct {
	text      string
	terms     []term // all must hold
	list      []term // one must hold, if there are any
	isChecked bool   // see Checked
}

// term is one condition.
type term struct {
	text  string // without quotation marks
	kind  string // terms of one kind form a list; empty if the term always narrows
	key   string // as written: "zone", "metadata.envoy.lb.version"
	value string
	match matcher
	// address is what match asks of each address of an endpoint; nil for other keys.
	address addressTest
	ips     netip.Prefix // valid if the address is an IP or a range
	// locality is set for a term without a key, which holds for an address or for a locality.
	locality matcher
	// excluded is the KEY=VALUE of a term KEY!=VALUE.
	excluded *term
}

// keys are the keys that a term can have, in the order of messages.
var keys = [...]string{
	"all", "cluster", "priority", "locality", "region", "zone", "sub_zone", "address", "hostname", "health", "metadata.NAMESPACE.KEY",
}

// String returns the text that the selector was parsed from.
func (s Selector) String() string { return s.text }

// Parse reads an expression. Errors say which part is wrong and what is allowed.
func Parse(text string) (Selector, error) {
	s := Selector{text: text}
	parts, err := split(text)
	if err != nil {
		return Selector{}, fmt.Errorf("selector %q: %w", text, err)
	}
	for _, part := range parts {
		t, err := parseTerm(part)
		if err != nil {
			if _, hasAmount := cutAmount(part); hasAmount { // as in all=50%
				err = errors.New(amountAdvice)
			}
			return Selector{}, fmt.Errorf("selector %q: %w", text, err)
		}
		t.text = part
		s.terms = append(s.terms, t)
	}

	if s.terms, s.list, err = separateList(s.terms); err != nil {
		return Selector{}, fmt.Errorf("selector %q: %w", text, err)
	}
	return s, nil
}

// split cuts the text at commas outside double quotes and removes the quotes.
func split(text string) ([]string, error) {
	var parts []string
	var b strings.Builder
	quoted := false
	for _, r := range text {
		switch {
		case r == '"':
			quoted = !quoted
		case r == ',' && !quoted:
			parts = append(parts, strings.TrimSpace(b.String()))
			b.Reset()
		default:
			b.WriteRune(r)
		}
	}
	if quoted {
		return nil, fmt.Errorf("missing closing quotation mark")
	}
	return append(parts, strings.TrimSpace(b.String())), nil
}

// Match tells whether the selector holds for an endpoint and its group. Unlike Select, it cannot see whether the value of a
// KEY!=VALUE occurs in the assignment.
func (s Selector) Match(group *endpointv3.LocalityLbEndpoints, endpoint *endpointv3.LbEndpoint) bool {
	return s.holds(func(t *term) bool { return t.match(group, endpoint) })
}

// MatchAddress is Match for one address of an endpoint: terms about addresses must hold for this one.
func (s Selector) MatchAddress(group *endpointv3.LocalityLbEndpoints, endpoint *endpointv3.LbEndpoint, address *corev3.Address) bool {
	return s.holds(func(t *term) bool { return t.matchAddress(group, endpoint, address) })
}

func (s Selector) holds(test func(*term) bool) bool {
	for i := range s.terms {
		if !test(&s.terms[i]) {
			return false
		}
	}
	for i := range s.list {
		if test(&s.list[i]) {
			return true
		}
	}
	return len(s.list) == 0
}

func (t *term) matchAddress(group *endpointv3.LocalityLbEndpoints, endpoint *endpointv3.LbEndpoint, address *corev3.Address) bool {
	if t.address == nil {
		return t.match(group, endpoint)
	}
	inLocality := t.locality != nil && t.locality(group, endpoint)
	return inLocality || t.address(address) || hasDNSName(group, endpoint.GetEndpoint(), t.address)
}

// Select lists the endpoints of an assignment that match, in document order. None is an error that says which term
// excludes everything and names near values. One member of a list is enough, because the others may be in other assignments.
//
// So that a typing error cannot select everything, KEY!=VALUE matches nothing in an assignment in which KEY=VALUE matches
// nothing, unless the key is health.
func (s Selector) Select(cla *endpointv3.ClusterLoadAssignment) ([]Ref, error) {
	cla = s.withNamedEndpoints(cla)
	if s.mixesKinds(cla) {
		s.terms, s.list = slices.Concat(s.terms, s.list), nil
	}
	if s.namesCluster() {
		cla = withClusterNames(cla)
		s.terms, s.list = preferClusters(s.terms, cla), preferClusters(s.list, cla)
	}

	var refs []Ref
	lacksExcluded := s.lacksExcluded(cla)
	for i, group := range cla.GetEndpoints() {
		if lacksExcluded[clusterOf(group)] {
			continue
		}
		for j, endpoint := range group.GetLbEndpoints() {
			if s.Match(group, endpoint) {
				refs = append(refs, Ref{i, j})
			}
		}
	}
	if len(refs) == 0 {
		return nil, s.noMatch(cla)
	}
	return refs, nil
}

// lacksExcluded returns the clusters of a view in which a term has no endpoint to exclude.
func (s Selector) lacksExcluded(cla *endpointv3.ClusterLoadAssignment) map[string]bool {
	lacks := map[string]bool{}
	for _, t := range s.terms {
		if !t.needsExcluded() {
			continue
		}
		has := map[string]bool{}
		for _, group := range cla.GetEndpoints() {
			isExcluded := func(e *endpointv3.LbEndpoint) bool { return t.excluded.match(group, e) }
			has[clusterOf(group)] = has[clusterOf(group)] || slices.ContainsFunc(group.GetLbEndpoints(), isExcluded)
		}
		for cluster, found := range has {
			lacks[cluster] = lacks[cluster] || !found
		}
	}
	return lacks
}

// needsExcluded exempts health, because Parse has checked its value.
func (t term) needsExcluded() bool { return t.excluded != nil && t.key != "health" }
