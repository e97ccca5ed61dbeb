// Package labelindex finds the hosts of an assignment by their envoy.lb labels, so that simulating each of many subsets does not
// take a pass over all hosts.
package labelindex

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Cache indexes each assignment once. The assignments must not change while it is in use. The zero value is empty, and it is for
// one goroutine.
type Cache struct {
	indexes map[*endpointv3.ClusterLoadAssignment]*Index
}

// Of returns the index of an assignment.
func (c *Cache) Of(cla *endpointv3.ClusterLoadAssignment) *Index {
	if c.indexes == nil {
		c.indexes = map[*endpointv3.ClusterLoadAssignment]*Index{}
	}
	if c.indexes[cla] == nil {
		c.indexes[cla] = newIndex(cla)
	}
	return c.indexes[cla]
}

// Index describes the hosts of one assignment. Its lists are in document order.
type Index struct {
	// IsPlain is set if the hosts meet the API's constraints, each has an IP address and port of its own, and no label is a list.
	IsPlain bool

	byLabel   map[label][]selector.Ref
	samples   []selector.Ref
	addresses map[string]bool
}

type label struct{ key, value string }

// labelOf tells the number 1 from the string "1", as Envoy does.
func labelOf(key string, value any) label {
	text, _ := json.Marshal(value) // NaN and the infinities share the empty text, which only adds hosts to a match
	return label{key, string(text)}
}

// samplesPerKind is enough to tell whether there are several hosts of a kind.
const samplesPerKind = 2

func newIndex(cla *endpointv3.ClusterLoadAssignment) *Index {
	x := &Index{IsPlain: true, byLabel: map[label][]selector.Ref{}, addresses: map[string]bool{}}
	for g, group := range cla.GetEndpoints() {
		if group.Validate() != nil {
			x.IsPlain = false
		}

		counts := map[corev3.HealthStatus]int{}
		for i, e := range group.GetLbEndpoints() {
			at := selector.Ref{Group: g, Index: i}
			x.add(at, e)

			counts[e.GetHealthStatus()]++
			if counts[e.GetHealthStatus()] <= samplesPerKind {
				x.samples = append(x.samples, at)
			}
		}
	}
	return x
}

func (x *Index) add(at selector.Ref, e *endpointv3.LbEndpoint) {
	address := canonical.Address(e.GetEndpoint().GetAddress())
	if _, err := netip.ParseAddrPort(address); err != nil || x.addresses[address] {
		x.IsPlain = false
	}
	x.addresses[address] = true

	for key, value := range e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields() {
		if value.GetListValue() != nil {
			x.IsPlain = false
		}
		l := labelOf(key, value.AsInterface())
		x.byLabel[l] = append(x.byLabel[l], at)
	}
}

// HasAddress reports whether any host has an address, in the spelling of canonical.Address.
func (x *Index) HasAddress(address string) bool { return x.addresses[address] }

// Matching returns the hosts that have all of some labels. It returns none if there are no labels.
func (x *Index) Matching(labels map[string]any) []selector.Ref {
	var lists [][]selector.Ref
	for key, value := range labels {
		lists = append(lists, x.byLabel[labelOf(key, value)])
	}
	if len(lists) == 0 {
		return nil
	}

	slices.SortFunc(lists, func(a, b []selector.Ref) int { return cmp.Compare(len(a), len(b)) })
	hosts := slices.Clone(lists[0])
	for _, list := range lists[1:] {
		hosts = slices.DeleteFunc(hosts, func(at selector.Ref) bool { return !Contains(list, at) })
	}
	return hosts
}

// WithSamples adds the first hosts of each group and health status to a list.
func (x *Index) WithSamples(hosts []selector.Ref) []selector.Ref {
	all := slices.Concat(hosts, x.samples)
	slices.SortFunc(all, inDocumentOrder)
	return slices.Compact(all)
}

// Contains reports whether a list of an index has a host.
func Contains(list []selector.Ref, at selector.Ref) bool {
	_, found := slices.BinarySearchFunc(list, at, inDocumentOrder)
	return found
}

func inDocumentOrder(a, b selector.Ref) int {
	return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Index, b.Index))
}
