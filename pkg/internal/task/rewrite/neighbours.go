package rewrite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

func addressOf(e *endpointv3.LbEndpoint) string {
	return cmp.Or(e.GetEndpointName(), canonical.Address(e.GetEndpoint().GetAddress()), "(no address)")
}

func socketOf(e *endpointv3.LbEndpoint) *corev3.SocketAddress {
	return e.GetEndpoint().GetAddress().GetSocketAddress()
}

// machineOf returns the address without its port.
func machineOf(e *endpointv3.LbEndpoint) string {
	if socket := socketOf(e); socket != nil {
		return socket.GetAddress()
	}
	return addressOf(e)
}

func weightOf(e *endpointv3.LbEndpoint) uint32 { return max(1, e.GetLoadBalancingWeight().GetValue()) }

// neighbours are the endpoints that a new one is compared with.
type neighbours []*endpointv3.LbEndpoint

// neighboursOf returns the endpoints of a group that pass a test or, if there are none, those of its priority.
func neighboursOf(
	group *endpointv3.LocalityLbEndpoints, all []*endpointv3.LocalityLbEndpoints, counts func(*endpointv3.LbEndpoint) bool,
) (found neighbours) {
	collect := func(g *endpointv3.LocalityLbEndpoints) {
		for _, e := range g.GetLbEndpoints() {
			if counts(e) {
				found = append(found, e)
			}
		}
	}
	collect(group)
	if len(found) > 0 {
		return found
	}
	for _, g := range all {
		if g.GetPriority() == group.GetPriority() {
			collect(g)
		}
	}
	return found
}

// weightRange describes the weights of some endpoints.
type weightRange struct {
	lowest, highest uint32
	usual           uint32 // the most frequent, and of those the lowest
}

func (n neighbours) weights() weightRange {
	counts := map[uint32]int{}
	for _, e := range n {
		counts[weightOf(e)]++
	}
	sorted := slices.Sorted(maps.Keys(counts))
	if len(sorted) == 0 {
		return weightRange{1, 1, 1}
	}
	usual := slices.MaxFunc(sorted, func(a, b uint32) int { return counts[a] - counts[b] })
	return weightRange{sorted[0], sorted[len(sorted)-1], usual}
}

func (r weightRange) String() string {
	if r.lowest == r.highest {
		return fmt.Sprint(r.lowest)
	}
	return fmt.Sprintf("%d to %d", r.lowest, r.highest)
}

func (r weightRange) isFarFrom(weight uint32) bool {
	return float64(weight)*hostload.DefaultLimit < float64(r.lowest) || float64(weight) > float64(r.highest)*hostload.DefaultLimit
}

// commonLabels returns the labels that all of them have.
func (n neighbours) commonLabels() []label {
	return where(labelsOf(n[0]), func(l label) bool {
		return every(n, func(e *endpointv3.LbEndpoint) bool { return l.valueIn(e) != nil })
	})
}

// Oddity is an added endpoint that lacks a label of all its neighbours, or whose weight is less than half or more than twice
// that of each.
type Oddity struct {
	Assignment, Address string
	MissingLabel        string // if set, the weights are not
	Weight, Usual       uint32
	Neighbours          string // their weight, or the range of their weights
}

// Oddities checks the endpoints that an edit added.
func (f *File) Oddities(e *author.Edited) (found []Oddity) {
	for i, r := range e.File.Resources {
		if r.Kind() != eds.KindAssignment || !slices.ContainsFunc(e.Changes, func(c author.Change) bool { return c.Name == r.Name }) {
			continue
		}
		for _, odd := range oddities(r.Name, f.Resources[i].Assignment, r.Assignment) {
			if !slices.Contains(found, odd) { // an assignment is listed once for each of its clusters
				found = append(found, odd)
			}
		}
	}
	return found
}

func oddities(name string, before, after *endpointv3.ClusterLoadAssignment) (found []Oddity) {
	existed := map[string]bool{}
	for _, g := range before.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			existed[addressOf(e)] = true
		}
	}
	isOld := func(e *endpointv3.LbEndpoint) bool { return existed[addressOf(e)] }
	for _, g := range after.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			if isOld(e) {
				continue
			}
			others := neighboursOf(g, after.GetEndpoints(), isOld)
			if len(others) == 0 {
				continue
			}
			if weights := others.weights(); weights.isFarFrom(weightOf(e)) {
				found = append(found, Oddity{name, addressOf(e), "", weightOf(e), weights.usual, weights.String()})
			}
			for _, l := range where(others.commonLabels(), func(l label) bool { return l.affectsRequests() && l.valueIn(e) == nil }) {
				found = append(found, Oddity{Assignment: name, Address: addressOf(e), MissingLabel: l.column()})
			}
		}
	}
	return found
}
