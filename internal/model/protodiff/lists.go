package protodiff

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/pairing"
)

// unordered reports whether the order of a list has no meaning. Any list that is not named here is taken to be ordered.
func unordered(f protoreflect.FieldDescriptor) bool {
	switch shortName(f) {
	case "ClusterLoadAssignment.endpoints", "LocalityLbEndpoints.lb_endpoints",
		"StaticResources.listeners", "StaticResources.clusters", "StaticResources.secrets", "Listener.filter_chains",
		"RouteConfiguration.virtual_hosts", "VirtualHost.domains", "RouteMatch.headers", "RouteMatch.query_parameters",
		"FilterChainMatch.server_names", "FilterChainMatch.prefix_ranges", "FilterChainMatch.source_prefix_ranges",
		"FilterChainMatch.source_ports", "FilterChainMatch.application_protocols", "LbSubsetSelector.keys":
		return true
	}
	return strings.HasSuffix(string(f.Name()), "_headers_to_remove")
}

// keyed reports whether Envoy looks the elements of a list up by their identity, and none hides another.
func keyed(f protoreflect.FieldDescriptor, list protoreflect.List) bool {
	return shortName(f) == "CircuitBreakers.thresholds" && !ambiguous(list, unpaired(slices.Repeat([]int{-1}, list.Len())))
}

func (c *comparison) lists(was, now protoreflect.List, at Difference) {
	f := at.Fields[len(at.Fields)-1]
	if f.Message() == nil {
		if !slices.Equal(scalars(f, was), scalars(f, now)) {
			c.report(protoreflect.ValueOfList(was), protoreflect.ValueOfList(now), at)
		}
		return
	}

	same := equality{was, now, map[[2]int]bool{}}
	partners, removed := pairElements(same)
	onlyKept := shortName(f) == c.OnlyKept
	if onlyKept {
		removed = nil
	}
	for _, i := range removed {
		element := at
		element.OldPath, element.Removed = at.OldPath.Index(i), true
		element.Elements = append(slices.Clip(at.Elements), was.Get(i).Message().Interface())
		c.report(was.Get(i), protoreflect.Value{}, element)
	}

	var kept []int
	for j, i := range partners {
		if i >= 0 {
			kept = append(kept, i)
			if same.at(i, j) {
				continue
			}
		} else if onlyKept {
			continue
		}

		element := at
		element.NewPath = at.NewPath.Index(j)
		element.Elements = append(slices.Clip(at.Elements), now.Get(j).Message().Interface())
		element.Added = i < 0
		if element.Added {
			c.report(protoreflect.Value{}, now.Get(j), element)
			continue
		}
		element.OldPath = at.OldPath.Index(i)
		element.Elements = append(element.Elements, was.Get(i).Message().Interface())
		c.unequalValues(was.Get(i), now.Get(j), element)
	}

	reordered := !slices.IsSorted(kept)
	if reordered && !unordered(f) && !keyed(f, now) {
		at.Old, at.New = order(was, slices.Sorted(slices.Values(kept))), order(was, kept)
		c.found = append(c.found, at)
	}
}

// equality compares the elements of two lists of messages, each pair only once.
type equality struct {
	was, now protoreflect.List
	known    map[[2]int]bool
}

func (e equality) at(i, j int) bool {
	equal, isKnown := e.known[[2]int{i, j}]
	if !isKnown {
		equal = proto.Equal(e.was.Get(i).Message().Interface(), e.now.Get(j).Message().Interface()) // faster than Value.Equal
		e.known[[2]int{i, j}] = equal
	}
	return equal
}

func scalars(f protoreflect.FieldDescriptor, list protoreflect.List) []string {
	values := make([]string, list.Len())
	for i := range values {
		values[i] = list.Get(i).String()
	}
	if unordered(f) {
		slices.Sort(values)
	}
	return values
}

func order(list protoreflect.List, indexes []int) string {
	names := make([]string, len(indexes))
	for k, i := range indexes {
		names[k] = cmp.Or(identity(list.Get(i).Message()), "#"+strconv.Itoa(i+1))
	}
	return shorten("in the order " + strings.Join(names, ", "))
}

// pairElements returns the old index of each new element, or -1, and the old indexes that are left over.
func pairElements(same equality) (partners, removed []int) {
	was, now := same.was, same.now
	partners = slices.Repeat([]int{-1}, now.Len())
	start := 0
	for ; start < min(was.Len(), now.Len()) && same.at(start, start); start++ {
		partners[start] = start
	}
	end := was.Len()
	for j := now.Len() - 1; j >= start && end > start && same.at(end-1, j); j-- {
		end--
		partners[j] = end
	}
	for i := start; i < end; i++ {
		removed = append(removed, i)
	}
	pairBy := func(keyOf func(protoreflect.Value) string) {
		removed = pairing.Extend(partners, removed,
			func(i int) string { return keyOf(was.Get(i)) },
			func(j int) (string, bool) { return keyOf(now.Get(j)), true })
	}
	if len(removed) == 0 {
		return partners, nil
	}
	// Elements with the same identity, or without one, are paired in their order, so equal ones must be paired first.
	if ambiguous(was, removed) || ambiguous(now, unpaired(partners)) {
		pairBy(func(v protoreflect.Value) string { return string(fingerprint(v)) })
	}
	pairBy(func(v protoreflect.Value) string { return identity(v.Message()) })
	return partners, removed
}

func unpaired(partners []int) (indexes []int) {
	for j, i := range partners {
		if i < 0 {
			indexes = append(indexes, j)
		}
	}
	return indexes
}

func ambiguous(list protoreflect.List, indexes []int) bool {
	seen := make(map[string]bool, len(indexes))
	for _, i := range indexes {
		seen[identity(list.Get(i).Message())] = true
	}
	return len(seen) < len(indexes)
}

// identity returns what distinguishes an element from the others in its list, or "" if nothing does.
func identity(m protoreflect.Message) string {
	switch m := m.Interface().(type) {
	case *corev3.HeaderValueOption:
		return m.GetHeader().GetKey()
	case *clusterv3.CircuitBreakers_Thresholds:
		return m.GetPriority().String()
	case *endpointv3.LocalityLbEndpoints:
		l := m.GetLocality()
		return fmt.Sprintf("priority %d %q/%q/%q", m.GetPriority(), l.GetRegion(), l.GetZone(), l.GetSubZone())
	case *endpointv3.LbEndpoint:
		a := m.GetEndpoint().GetAddress()
		return fmt.Sprint(m.GetEndpointName(), a.GetPipe().GetPath(), a.GetEnvoyInternalAddress().GetServerListenerName(),
			a.GetSocketAddress().GetAddress(), ":", a.GetSocketAddress().GetPortValue())
	case interface {
		proto.Message
		GetName() string
	}:
		return m.GetName()
	}
	return ""
}
