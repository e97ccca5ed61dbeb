package author

import (
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Place is a locality at a priority. What is nil is not said.
type Place struct {
	Region, Zone, SubZone *string
	Priority              *uint32
}

// ParsePlace reads "priority=1", "zone=b,priority=0" or "locality=region/zone/sub_zone".
func ParsePlace(text string) (Place, error) {
	var p Place
	seen := map[string]bool{}
	for _, term := range strings.Split(text, ",") {
		key, value, ok := strings.Cut(term, "=")
		if !ok {
			return p, fmt.Errorf("%q must have the form KEY=VALUE, with the keys priority, region, zone, sub_zone, locality", term)
		}
		if seen[key] {
			return p, twiceError(key)
		}
		seen[key] = true
		if known, err := p.set(key, value); err != nil {
			return p, err
		} else if !known {
			return p, fmt.Errorf("unknown key %q: must be one of priority, region, zone, sub_zone, locality", key)
		}
	}
	return p, nil
}

// set takes one key of a place; known is false for others.
func (p *Place) set(key, value string) (known bool, err error) {
	return (*hostlist.Place)(p).Set(key, value)
}

// matches tells whether a group is at the place, as far as that is said.
func (p Place) matches(g *endpointv3.LocalityLbEndpoints) bool {
	return (*hostlist.Place)(&p).Matches(g)
}

// from is the place seen from a group: what is not said is as there.
func (p Place) from(s canonical.GroupKey) canonical.GroupKey {
	set := func(to *string, v *string) {
		if v != nil {
			*to = *v
		}
	}
	set(&s.Place.Region, p.Region)
	set(&s.Place.Zone, p.Zone)
	set(&s.Place.SubZone, p.SubZone)
	if p.Priority != nil {
		s.Priority = *p.Priority
	}
	return s
}

// newGroup makes an empty group at a place, with the socket labels that the models share.
func newGroup(s canonical.GroupKey, models ...*endpointv3.LocalityLbEndpoints) *endpointv3.LocalityLbEndpoints {
	return hostfield.NewGroup(&corev3.Locality{Region: s.Place.Region, Zone: s.Place.Zone, SubZone: s.Place.SubZone}, s.Priority, models...)
}

// Move puts the selected endpoints into another locality or priority: into the group that is there, else a new one with
// the weight and socket labels of theirs. A group that moves as a whole to a place where none is changes its
// locality and priority. If zones are named after their regions, a zone brings its region.
func Move(s selector.Selector, to Place, prune bool) Verb {
	emptied := newMarks()
	verb := Verb{Steps: []Step{
		stepOf(func(d *draft) error { return d.moveGroups(s, to) }),
		stepOf(func(d *draft) error { return d.moveEndpoints(s, to, emptied) }),
	}}
	if prune {
		verb.Steps = append(verb.Steps, pruneStep(emptied))
	}
	return verb
}

// targets are the groups at each place, the first of several.
func targets(cla *endpointv3.ClusterLoadAssignment) map[canonical.GroupKey]int {
	out := map[canonical.GroupKey]int{}
	for g, group := range cla.GetEndpoints() {
		if _, ok := out[canonical.KeyOf(group)]; !ok {
			out[canonical.KeyOf(group)] = g
		}
	}
	return out
}

// moveGroups moves whole groups in place and makes the groups that endpoints are to move to.
func (d *draft) moveGroups(s selector.Selector, to Place) error {
	refs, err := s.Select(d.old)
	if err != nil {
		return err
	}
	at := targets(d.old)
	destinations := destinationsOf(d.old, refs, to)
	for g, part := range byGroup(refs) {
		group := d.old.Endpoints[g]
		dest := destinations[g]
		if _, taken := at[dest]; taken {
			continue
		}
		at[dest] = g
		if to.namesOnlyZone() {
			if err := checkRegion(d.old, dest.Place); err != nil {
				return err
			}
			d.pointToNamesake(dest.Place)
		}
		if len(part) == len(group.GetLbEndpoints()) {
			d.relocate(g, dest)
			continue
		}
		made := newGroup(dest, group)
		if gainsLocality := group.GetLocality() == nil && made.GetLocality() != nil; !gainsLocality { // an ignored weight would begin to count
			made.LoadBalancingWeight = group.GetLoadBalancingWeight()
		}
		v, err := literal.FromMessage(made)
		if err != nil {
			return err
		}
		v.Put("lb_endpoints", literal.List()) // the endpoints come in the next step
		d.addGroup(made, v, groupPath(g))
		d.say("locality-added", "", "new: %s", canonical.Group(made))
	}
	return nil
}

func (d *draft) addGroup(group *endpointv3.LocalityLbEndpoints, v *literal.Value, like diag.Path) {
	d.changes.Append(diag.Path{{Name: "endpoints"}}, textedit.Item{Message: group, Value: v, Like: like})
	d.Want.Endpoints = append(d.Want.Endpoints, group)
}

// relocate changes the locality and the priority of a group.
func (d *draft) relocate(g int, to canonical.GroupKey) {
	old := d.old.Endpoints[g]
	from := canonical.KeyOf(old)
	group := d.group(g)
	if to.Place != from.Place {
		group.Locality = &corev3.Locality{Region: to.Place.Region, Zone: to.Place.Zone, SubZone: to.Place.SubZone}
	}
	path := groupPath(g)
	for _, f := range []struct{ name, from, to string }{
		{"region", from.Place.Region, to.Place.Region},
		{"zone", from.Place.Zone, to.Place.Zone},
		{"sub_zone", from.Place.SubZone, to.Place.SubZone},
	} {
		switch {
		case f.from == f.to:
		case f.to == "":
			d.changes.Prune(path.Field("locality").Field(f.name))
		default:
			d.changes.Set(path.Field("locality").Field(f.name), literal.String(f.to))
		}
	}
	if group.Locality != nil && to.Place == (phrase.Place{}) {
		group.Locality = nil
	}
	if to.Priority != from.Priority {
		group.Priority = to.Priority
		if to.Priority == 0 {
			d.changes.Set(path.Field("priority"), nil)
		} else {
			d.changes.Set(path.Field("priority"), literal.Uint(to.Priority))
		}
	}
	d.say("locality-moved", "", "locality moved (%s -> %s)", canonical.Group(old), canonical.Group(group))
}

// moveEndpoints moves endpoints into groups that are there.
func (d *draft) moveEndpoints(s selector.Selector, to Place, emptied marks) error {
	refs, err := s.Select(d.old)
	if err != nil {
		return nil //nolint:nilerr // the whole selection went with its groups, whose place is part of the selector
	}
	at := targets(d.old)
	destinations := destinationsOf(d.old, refs, to)
	var moving []selector.Ref
	for _, r := range refs {
		from := d.old.Endpoints[r.Group]
		g, ok := at[destinations[r.Group]]
		if !ok || canonical.KeyOf(d.old.Endpoints[g]) == canonical.KeyOf(from) {
			continue
		}
		e := from.LbEndpoints[r.Index]
		moving = append(moving, r)
		group := d.group(g)
		group.LbEndpoints = append(group.LbEndpoints, e)
		d.changes.Append(listPath(g), textedit.Item{Message: e, From: endpointPath(r)})
		d.say("moved", addressOf(e), "moved (%s -> %s)", canonical.Group(from), canonical.Group(group))
	}
	d.take(moving)
	emptied.mark(d)
	return nil
}
