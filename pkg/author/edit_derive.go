package author

import (
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/literal"
	"github.com/edsctl/edsctl/pkg/internal/engine/textedit"
	"github.com/edsctl/edsctl/pkg/selector"
)

// derivation finds the changes to the text that turn the endpoints of one assignment into those of another.
type derivation struct {
	*draft
	removed  map[string]selector.Ref // by address
	appended []appendedEndpoint
}

type appendedEndpoint struct {
	group    int
	endpoint *endpointv3.LbEndpoint
}

// deriveChanges returns the changes for a step that has set only Want. Groups are matched in order by their place, and
// endpoints by their address. An endpoint that reappears unchanged in another group takes its comments along.
func deriveChanges(old *endpointv3.ClusterLoadAssignment, o *Outcome) (textedit.Changes, error) {
	d := &derivation{draft: newDraft(old), removed: map[string]selector.Ref{}}
	list := diag.Path{{Name: "endpoints"}}
	groups := o.Want.GetEndpoints()
	for g, group := range old.GetEndpoints() {
		if len(groups) == 0 || spotOf(groups[0]) != spotOf(group) {
			d.changes.Remove(list, g)
			continue
		}
		if err := d.compareGroup(g, groups[0]); err != nil {
			return d.changes, err
		}
		groups = groups[1:]
	}
	for _, a := range d.appended {
		item := textedit.Item{Message: a.endpoint}
		if r, ok := d.removed[addressOf(a.endpoint)]; ok && sameEndpoint(old.Endpoints[r.Group].LbEndpoints[r.Index], a.endpoint) {
			item.From = endpointPath(r)
		}
		if r, ok := o.Predecessors[a.endpoint]; ok {
			item.Like, item.Succeeds = endpointPath(r), endpointPath(r)
		}
		d.changes.Append(listPath(a.group), item)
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

func (d *derivation) compareGroup(g int, want *endpointv3.LocalityLbEndpoints) error {
	old := d.old.Endpoints[g]
	if old == want {
		return nil
	}
	d.weight(groupPath(g), "", old.GetLoadBalancingWeight(), want.GetLoadBalancingWeight())
	endpoints := want.GetLbEndpoints()
	for i, e := range old.GetLbEndpoints() {
		ref := selector.Ref{Group: g, Index: i}
		if len(endpoints) == 0 || endpoints[0] != e && addressOf(endpoints[0]) != addressOf(e) {
			d.changes.Remove(listPath(g), i)
			d.removed[addressOf(e)] = ref
			continue
		}
		if !sameEndpoint(e, endpoints[0]) {
			if err := d.compareEndpoint(ref, e, endpoints[0]); err != nil {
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

func (d *derivation) compareEndpoint(ref selector.Ref, old, want *endpointv3.LbEndpoint) error {
	path := endpointPath(ref)
	if name := want.GetEndpoint().GetHostname(); name != old.GetEndpoint().GetHostname() {
		d.changes.Set(path.Field("endpoint").Field("hostname"), literal.String(name))
	}
	switch status := want.GetHealthStatus(); status {
	case old.GetHealthStatus():
	case corev3.HealthStatus_UNKNOWN:
		d.health(ref, nil)
	default:
		d.health(ref, &status)
	}
	d.weight(path, "", old.GetLoadBalancingWeight(), want.GetLoadBalancingWeight())
	return d.compareMetadata(path.Field("metadata"), old.GetMetadata(), want.GetMetadata())
}

// compareMetadata changes single values of filter_metadata, so that the others keep their text.
func (d *derivation) compareMetadata(path diag.Path, old, want *corev3.Metadata) error {
	if want == nil && old != nil {
		d.changes.Set(path, nil)
		return nil
	}
	was, now := old.GetFilterMetadata(), want.GetFilterMetadata()
	for _, namespace := range keysOfBoth(was, now) {
		at := path.Field("filter_metadata").Key(namespace)
		if now[namespace] == nil {
			d.changes.Set(at, nil)
			continue
		}
		for _, key := range keysOfBoth(was[namespace].GetFields(), now[namespace].GetFields()) {
			switch value := now[namespace].GetFields()[key]; {
			case value == nil:
				d.changes.Set(at.Key(key), nil)
			case !proto.Equal(value, was[namespace].GetFields()[key]):
				text, err := literal.FromMessage(value)
				if err != nil {
					return err
				}
				d.changes.Set(at.Key(key), text)
			}
		}
	}
	return nil
}

func keysOfBoth[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
