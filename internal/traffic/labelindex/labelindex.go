// Package labelindex finds the hosts of an assignment by their envoy.lb labels, so that simulating each of many subsets does not
// take a pass over all hosts.
package labelindex

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/eds"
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
	Hosts, Healthy int // by their health_status

	byLabel   map[label][]selector.Ref
	inLists   map[label]bool            // the items of the labels that are lists
	templated map[string][]selector.Ref // by the key of a label that has a placeholder
	samples   []selector.Ref
	survey    func() survey // it takes much longer than the rest, and only simulations need it
}

// label tells the number 1 from the string "1", as Envoy does.
type label struct {
	key, value string
	isString   bool
}

func labelOf(key string, value any) label {
	if text, isString := value.(string); isString {
		return label{key, text, true}
	}
	text, _ := json.Marshal(value) // NaN and the infinities share the empty text, which only adds hosts to a match
	return label{key, string(text), false}
}

// samplesPerKind is enough to tell whether there are several hosts of a kind.
const samplesPerKind = 2

func newIndex(cla *endpointv3.ClusterLoadAssignment) *Index {
	x := &Index{byLabel: map[label][]selector.Ref{}, inLists: map[label]bool{}, templated: map[string][]selector.Ref{}}
	x.survey = sync.OnceValue(func() survey { return newSurvey(cla) })
	for g, group := range cla.GetEndpoints() {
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
	x.Hosts++
	if status := e.GetHealthStatus(); status == corev3.HealthStatus_UNKNOWN || status == corev3.HealthStatus_HEALTHY {
		x.Healthy++
	}

	for key, value := range labelsOf(e) {
		l := labelOf(key, value.AsInterface())
		x.byLabel[l] = append(x.byLabel[l], at)
		for _, item := range value.GetListValue().GetValues() {
			x.inLists[labelOf(key, item.AsInterface())] = true
		}
		if eds.HasPlaceholder(value.GetStringValue()) {
			x.templated[key] = append(x.templated[key], at)
		}
	}
}

func labelsOf(e *endpointv3.LbEndpoint) map[string]*structpb.Value {
	return e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()
}

type survey struct {
	isPlain   bool
	addresses map[string]bool
}

func newSurvey(cla *endpointv3.ClusterLoadAssignment) survey {
	s := survey{isPlain: true, addresses: map[string]bool{}}
	for _, group := range cla.GetEndpoints() {
		if group.Validate() != nil {
			s.isPlain = false
		}

		for _, e := range group.GetLbEndpoints() {
			address := canonical.Address(e.GetEndpoint().GetAddress())
			if _, err := netip.ParseAddrPort(address); err != nil || s.addresses[address] {
				s.isPlain = false
			}
			s.addresses[address] = true

			for _, value := range labelsOf(e) {
				if value.GetListValue() != nil {
					s.isPlain = false
				}
			}
		}
	}
	return s
}

// IsPlain reports whether the hosts meet the API's constraints, each has an IP address and port of its own, and no label is a list.
func (x *Index) IsPlain() bool { return x.survey().isPlain }

// HasAddress reports whether any host has an address, in the spelling of canonical.Address.
func (x *Index) HasAddress(address string) bool { return x.survey().addresses[address] }

// Templated returns the hosts that have a placeholder in the label with a key.
func (x *Index) Templated(key string) []selector.Ref { return x.templated[key] }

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
