package author

import (
	"reflect"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// derivation finds the changes to the text that turn the endpoints of one assignment into those of another.
type derivation struct {
	*draft
	predecessors map[*endpointv3.LbEndpoint]selector.Ref
	removed      map[string]selector.Ref // by address
	appended     []appendedEndpoint
}

type appendedEndpoint struct {
	group    int
	endpoint *endpointv3.LbEndpoint
}

// deriveChanges returns the changes for a step that has set only Want. Groups are matched in order by their place, and
// endpoints by their address. An endpoint that reappears unchanged in another group takes its comments along.
func deriveChanges(old *endpointv3.ClusterLoadAssignment, o *Outcome) (textedit.Changes, error) {
	d := &derivation{draft: newDraft(old), predecessors: o.Predecessors, removed: map[string]selector.Ref{}}
	list := diag.Path{{Name: "endpoints"}}
	groups := o.Want.GetEndpoints()
	for g, group := range old.GetEndpoints() {
		if len(groups) == 0 || canonical.KeyOf(groups[0]) != canonical.KeyOf(group) {
			d.changes.Remove(list, g)
			continue
		}
		if err := d.compareGroup(g, groups[0]); err != nil {
			return d.changes, err
		}
		groups = groups[1:]
	}

	for _, a := range d.appended {
		d.changes.Append(listPath(a.group), d.itemFor(a.endpoint))
	}

	for _, group := range groups {
		value, err := literal.FromMessage(group)
		if err != nil {
			return d.changes, err
		}
		if len(group.GetLbEndpoints()) == 0 {
			value.Put("lb_endpoints", literal.List())
		}
		d.changes.Append(list, textedit.Item{Message: group, Value: value})
	}
	return d.changes, nil
}

// itemFor returns an appended endpoint with the place from which it moves, or that of the endpoint which it succeeds.
func (d *derivation) itemFor(e *endpointv3.LbEndpoint) textedit.Item {
	item := textedit.Item{Message: e}
	if r, ok := d.removed[addressOf(e)]; ok && sameEndpoint(d.old.Endpoints[r.Group].LbEndpoints[r.Index], e) {
		item.From = endpointPath(r)
	}
	if r, ok := d.predecessors[e]; ok {
		item.Like, item.Succeeds = endpointPath(r), endpointPath(r)
	}
	return item
}

func (d *derivation) compareGroup(g int, want *endpointv3.LocalityLbEndpoints) error {
	old := d.old.Endpoints[g]
	if old == want {
		return nil
	}
	if err := d.compareFields(groupPath(g), groupFields(old), groupFields(want)); err != nil {
		return err
	}
	endpoints := want.GetLbEndpoints()
	for i, e := range old.GetLbEndpoints() {
		ref := selector.Ref{Group: g, Index: i}
		if len(endpoints) == 0 || !d.continues(endpoints[0], e, ref) {
			d.changes.Remove(listPath(g), i)
			d.removed[addressOf(e)] = ref
			continue
		}
		if !sameEndpoint(e, endpoints[0]) {
			if err := d.compareFields(endpointPath(ref), endpointFields(e), endpointFields(endpoints[0])); err != nil {
				return err
			}
		}
		endpoints = endpoints[1:]
	}
	for _, e := range endpoints {
		d.appended = append(d.appended, appendedEndpoint{g, e})
	}
	return nil
}

// continues reports whether a wanted endpoint is the old one at ref, or takes its place.
func (d *derivation) continues(want, old *endpointv3.LbEndpoint, ref selector.Ref) bool {
	if predecessor, isSuccessor := d.predecessors[want]; isSuccessor && predecessor == ref {
		return true
	}
	return want == old || addressOf(want) == addressOf(old)
}

// groupFields and endpointFields return what a step can change. Typed metadata may have a type that cannot be written.
func groupFields(g *endpointv3.LocalityLbEndpoints) proto.Message {
	return &endpointv3.LocalityLbEndpoints{
		Metadata: untyped(g.GetMetadata()), LoadBalancingWeight: g.GetLoadBalancingWeight(), Proximity: g.GetProximity(),
	}
}

func endpointFields(e *endpointv3.LbEndpoint) proto.Message {
	e = shallow(e)
	e.Metadata = untyped(e.GetMetadata())
	return e
}

func untyped(m *corev3.Metadata) *corev3.Metadata {
	if m == nil {
		return nil
	}
	return &corev3.Metadata{FilterMetadata: m.GetFilterMetadata()}
}

// compareFields changes only the values that differ, so that the others keep their text.
func (d *derivation) compareFields(path diag.Path, old, want proto.Message) error {
	was, err := literal.FromMessage(old)
	if err != nil {
		return err
	}
	now, err := literal.FromMessage(want)
	if err != nil {
		return err
	}
	d.compareValues(path, was, now)
	return nil
}

func (d *derivation) compareValues(path diag.Path, old, want *literal.Value) {
	isMap := func(v *literal.Value) bool { return v != nil && v.Kind == literal.KindMap }
	if !isMap(old) || !isMap(want) {
		if !reflect.DeepEqual(old, want) {
			d.changes.Set(path, want)
		}
		return
	}

	below := path.Field
	if want.Verbatim {
		below = path.Key
	}
	for i, key := range old.Keys {
		d.compareValues(below(key), old.Items[i], want.Get(key))
	}
	for i, key := range want.Keys {
		if old.Get(key) == nil {
			d.changes.Set(below(key), want.Items[i])
		}
	}
}
