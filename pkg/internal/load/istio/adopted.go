package istio

import (
	"fmt"
	"maps"
	"slices"
)

// failingAdoptions returns the Services that a change brings into the input without endpoints for the routes that already lead
// to them. Those requests fail in both translations, although a Service that was defined elsewhere may serve them today.
func (c *Comparison) failingAdoptions() []Unreflected {
	var out []Unreflected
	for _, p := range c.Pairs {
		if !p.hasBoth() {
			continue
		}
		before := p.was.targets()
		for _, name := range p.now.targets() {
			if p.now.mayServe(name) || !slices.Contains(before, name) || !p.Old.MayBeElsewhere(name) {
				continue
			}
			d, _ := parseDestination(name)
			serviceName, namespace, _ := splitServiceHost(d.host)
			ch := c.changes[objectKey{"Service", namespace, serviceName}]
			if ch == nil || ch.old != nil {
				continue
			}
			text := fmt.Sprintf("%s is new in the input, but has no endpoints for the existing routes to %s", ch.new, d)
			if found := (Unreflected{ch.new.place(ch.new.Node, false), text}); !slices.Contains(out, found) {
				out = append(out, found)
			}
		}
	}
	return out
}

// targets returns the distinct places that something leads to, in order. The clusters that routes name are among them.
func (o *origins) targets() []string {
	names := slices.Concat(slices.Collect(maps.Values(o.leadsTo))...)
	slices.Sort(names)
	return slices.Compact(names)
}

// mayServe reports whether a cluster exists and is not known to be empty.
func (o *origins) mayServe(cluster string) bool {
	return o.digests[origin{place: cluster}] != "" && !slices.Contains(o.empty, cluster)
}
