package selector

import (
	"net/netip"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// separateList divides terms into those that narrow the selection and the members of its list.
func separateList(terms []term) (narrowing, list []term, err error) {
	var candidates []term
	count := map[string]int{}
	for i, t := range terms {
		isRepeated := slices.ContainsFunc(terms[:i], func(earlier term) bool { return earlier.kind == t.kind && earlier.value == t.value })
		if t.kind == "" || isRepeated {
			continue
		}
		candidates = append(candidates, t)
		count[t.kind]++
	}

	list = slices.DeleteFunc(candidates, func(t term) bool { return count[t.kind] < 2 })
	for _, member := range list {
		if member.kind != list[0].kind {
			return nil, nil, hint.Errorf("only one list is allowed, but %s and %s each begin one; use several selectors", list[0].text, member.text)
		}
	}

	for _, t := range terms {
		if !slices.ContainsFunc(list, func(member term) bool { return member.kind == t.kind && member.value == t.value }) {
			narrowing = append(narrowing, t)
		}
	}
	return narrowing, list, nil
}

// bareKind classifies a term without a key by its form. A single word can be a host or a region, so it joins neither
// addresses nor localities: a wrong guess would widen the selection.
func bareKind(text string) string {
	isPath := strings.Contains(text, "/")
	switch {
	case rangeOf(text).IsValid(), IsSocket(text):
		return "bare address"
	case isPath, text == phrase.NoLocality:
		return "bare locality"
	case strings.ContainsAny(text, ".:@"):
		return "bare address"
	}
	return "bare word"
}

// IsSocket reports whether a text is evidently a Unix socket. A path without a dot, such as /a, can also be a zone.
func IsSocket(text string) bool {
	isFile := strings.HasPrefix(text, "/") && strings.Contains(text, ".")
	return isFile || strings.HasPrefix(text, "unix:")
}

// rangeOf returns the IP addresses that a CIDR, an IP or IP:port stands for. It is invalid for any other text.
func rangeOf(value string) netip.Prefix {
	if prefix, err := netip.ParsePrefix(value); err == nil {
		return prefix
	}

	ip, _ := netip.ParseAddr(strings.Trim(value, "[]"))
	if withPort, err := netip.ParseAddrPort(value); err == nil {
		ip = withPort.Addr()
	}
	return netip.PrefixFrom(ip, ip.BitLen())
}

// mixesKinds reports whether the list has a host and a locality of the assignment, which their forms did not tell apart.
func (s Selector) mixesKinds(cla *endpointv3.ClusterLoadAssignment) bool {
	isLocality := func(t term) bool { return t.locality != nil && !t.ips.IsValid() && matchesAny(t.locality, cla) }
	isHost := func(t term) bool { return matchesAny(anyAddress(t.address), cla) }
	return slices.ContainsFunc(s.list, isLocality) && slices.ContainsFunc(s.list, isHost)
}

// Members returns the selectors that must each match in some assignment of a run: one for each member of the list,
// together with the other terms, or else s itself.
func Members(s Selector) []Selector {
	if len(s.list) == 0 || s.isChecked {
		return []Selector{s}
	}

	members := make([]Selector, len(s.list))
	for i, member := range s.list {
		terms := append([]term{member}, s.terms...)
		members[i] = Selector{text: textOf(terms), terms: terms}
	}
	return members
}

// Checked returns a selector that is its own only member, for use on a part of what its members were checked against.
func Checked(s Selector) Selector {
	s.isChecked = true
	return s
}

// SelectEach is like Select, but returns a *NoMatchError for each of the Members that matches nothing.
func SelectEach(s Selector, cla *endpointv3.ClusterLoadAssignment) (refs []Ref, misses []error) {
	refs, err := s.Select(cla)
	if members := Members(s); len(members) > 1 {
		for _, member := range members {
			if _, miss := member.Select(cla); miss != nil {
				misses = append(misses, miss)
			}
		}
	}

	if err != nil && len(misses) == 0 {
		return nil, []error{err}
	}
	return refs, misses
}

// Complement returns selectors whose union has the endpoints that s does not match, or nil if there are no such selectors.
func Complement(s Selector) []string {
	cannotBeNegated := func(t term) bool { return t.key == "all" || t.key == "cluster" }
	if slices.ContainsFunc(slices.Concat(s.terms, s.list), cannotBeNegated) {
		return nil
	}

	var others, notInList []string
	for _, t := range s.terms {
		others = append(others, t.negation())
	}
	for _, t := range s.list {
		notInList = append(notInList, t.negation())
	}
	if len(notInList) > 0 {
		others = append(others, strings.Join(notInList, ","))
	}
	return others
}

func (t term) negation() string {
	key, _, hasKey := strings.Cut(t.text, "=")
	switch {
	case !hasKey:
		return t.key + "!=" + quoted(t.value)
	case t.excluded != nil:
		return strings.TrimSuffix(key, "!") + "=" + quoted(t.value)
	}
	return key + "!=" + quoted(t.value)
}

func textOf(terms []term) string {
	texts := make([]string, len(terms))
	for i, t := range terms {
		texts[i] = quoted(t.text)
	}
	return strings.Join(texts, ",")
}

// quoted keeps the commas of a text from separating terms.
func quoted(text string) string {
	if strings.Contains(text, ",") {
		return `"` + text + `"`
	}
	return text
}
