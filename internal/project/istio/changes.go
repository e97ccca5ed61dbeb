package istio

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file relates the differences between two translations to the objects that changed.

// Comparison holds two translations, either of which may be nil.
type Comparison struct {
	Pairs []*Pair

	before, after *Translation
	changes       map[objectKey]*change
}

// Comparisons has a comparison for each environment.
type Comparisons []*Comparison

// Pair is a proxy before and after a change. The side that lacks it is nil. A nil Pair stands for a proxy outside a mesh, where
// nothing is routine, idle or lost with a Service.
type Pair struct {
	Old, New *Sidecar
	// Callers are those that have these two versions.
	Callers []Workload

	causes   map[string]*change // by the name of a route, virtual host, listener or cluster that differs
	fallback *change
	differs  bool
	was, now *origins
	// added and removed are the ports of Services that only one side has.
	added, removed []servicePortName
	changedCluster *cluster // see withChangedTemplates
}

// change is an object whose effective definition differs. The side that lacks it is nil.
type change struct {
	old, new *Object
	shown    bool // a translation differs because of it
}

// Compare pairs the proxies of two translations. files holds the loaded Config of each, from which nothing has been removed.
func Compare(before, after *Translation, files map[*Sidecar]*eds.File) *Comparison {
	c := &Comparison{Pairs: pairSidecars(before.sidecars(), after.sidecars()), before: before, after: after}
	c.findChanges()
	parts := map[*Sidecar]*origins{nil: {}}
	for _, t := range []*Translation{before, after} {
		for _, s := range t.sidecars() {
			parts[s] = t.cluster.originsOf(s, files[s])
		}
	}
	for _, p := range c.Pairs {
		c.trace(p, parts[p.Old], parts[p.New])
		if p.New != nil {
			p.changedCluster = c.withChangedTemplates()
		}
		if p.hasBoth() {
			p.added = portsOnlyIn(p.New, p.Old)
			p.removed = portsOnlyIn(p.Old, p.New)
		}
		for i, cluster := range p.RemovedClusters() { // the Service is the cause, even if its rules changed too
			name, namespace, _ := splitServiceHost(p.removed[i].Host)
			p.causes[cluster] = cmp.Or(c.changes[objectKey{"Service", namespace, name}], p.causes[cluster])
		}
	}
	return c
}

// HasBoth reports whether both sides have a translation.
func (c *Comparison) HasBoth() bool { return c.before != nil && c.after != nil }

func (t *Translation) sidecars() []*Sidecar {
	if t == nil {
		return nil
	}
	return t.Sidecars
}

// effective returns the objects of the input that the translation used.
func (t *Translation) effective() map[objectKey]*Object {
	objects := map[objectKey]*Object{}
	if t == nil {
		return objects
	}
	for _, o := range t.cluster.objects {
		if source := o.head().source; source != nil {
			objects[source.key()] = source
		}
	}
	for _, source := range t.cluster.mesh.sources() {
		objects[source.key()] = source
	}
	return objects
}

func (c *Comparison) findChanges() {
	c.changes = map[objectKey]*change{}
	before, after := c.before.effective(), c.after.effective()
	for key, was := range before {
		if now := after[key]; now == nil || len(differences(was, now)) > 0 {
			c.changes[key] = &change{old: was, new: now}
		}
	}
	for key, now := range after {
		if before[key] == nil {
			c.changes[key] = &change{new: now}
		}
	}
}

// differences returns those between two versions of an object, with the ones in metadata last.
func differences(was, now *Object) []k8s.Difference {
	var inMetadata, others []k8s.Difference
	for _, d := range k8s.Compare(was.Node, now.Node) {
		if len(d.Path) > 0 && d.Path[0].Name == "metadata" {
			inMetadata = append(inMetadata, d)
		} else {
			others = append(others, d)
		}
	}
	return append(others, inMetadata...)
}

func (ch *change) either() *Object { return cmp.Or(ch.new, ch.old) }

// leavesNoTrace reports whether istiod's output does not say which of its parts come from an object.
func (o *Object) leavesNoTrace() bool {
	return slices.Contains([]string{"EnvoyFilter", "Sidecar", "ReferenceGrant", "GatewayClass", "IstioOperator", "ConfigMap"}, o.Kind)
}

// trace finds the changed objects that the differences of a pair come from.
func (c *Comparison) trace(p *Pair, was, now *origins) {
	var differing []origin
	for _, o := range slices.AppendSeq(slices.Collect(maps.Keys(was.digests)), maps.Keys(now.digests)) {
		if was.digests[o] != now.digests[o] {
			differing = append(differing, o)
		}
	}
	slices.SortFunc(differing, func(a, b origin) int { return a.owner.compare(b.owner) })
	p.was = was
	p.now = now
	p.differs = len(differing) > 0
	p.causes = map[string]*change{}
	for _, o := range differing {
		if ch := c.changes[o.owner]; ch != nil {
			p.blame(o.place, ch)
		}
	}
	for _, side := range []*origins{now, was} {
		for _, place := range slices.Sorted(maps.Keys(side.leadsTo)) {
			for _, name := range side.leadsTo[place] {
				p.causes[place] = cmp.Or(p.causes[place], p.causes[name])
			}
		}
	}
	c.blameRest(p, slices.ContainsFunc(differing, func(o origin) bool { return p.causes[o.place] == nil }))
}

func (p *Pair) hasBoth() bool { return p.Old != nil && p.New != nil }

// blame records that a part which comes from a changed object differs.
func (p *Pair) blame(place string, ch *change) {
	if p.shows(ch) {
		ch.shown = true
	}

	first := p.causes[place]
	outranksFirst := first != nil && ch.either().isRule() && !first.either().isRule()
	if first == nil || outranksFirst {
		p.causes[place] = ch
	}
}

// shows reports whether a difference between the proxies is evidence of what a change does.
func (p *Pair) shows(ch *change) bool {
	if p.hasBoth() || ch.addsOrRemoves() {
		return true
	}
	// Everything differs in a proxy that only one side has, which proves nothing about an edited object that others use too.
	return cmp.Or(p.New, p.Old).IsGateway() && ch.new.hasRoutes()
}

func (ch *change) addsOrRemoves() bool { return ch.old == nil || ch.new == nil }

// blameRest chooses the cause of the differences that no object has claimed. If there are any, and only one changed object
// leaves no trace, they come from that.
func (c *Comparison) blameRest(p *Pair, unclaimed bool) {
	var suspects []*change
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		ch := c.changes[key]
		if ch.either().leavesNoTrace() {
			suspects = append(suspects, ch)
		}
		addsOrRemovesProxy := !p.hasBoth() && ch.either().Kind == "Gateway" && cmp.Or(p.New, p.Old).serves(key)
		if len(c.changes) == 1 || addsOrRemovesProxy {
			p.fallback = ch
		}
	}

	p.fallback = cmp.Or(p.fallback, cmp.Or(suspects...))
	if p.hasBoth() && unclaimed && len(suspects) == 1 {
		suspects[0].shown = true
	}
}

func (o *Object) hasRoutes() bool { return o.isRoute() || o.Kind == "VirtualService" }

// Differs reports whether the two versions have any difference.
func (p *Pair) Differs() bool { return p.differs }

// Place is a line in one of the two versions of the input.
type Place struct {
	File  string
	Line  int
	InOld bool
}

// Cause returns the changed field that a difference in a cluster, listener or route comes from. names are those of the resource
// and of the ones around it, outermost first.
func (p *Pair) Cause(names ...string) (Place, bool) {
	ch := p.cause(names)
	if ch == nil || ch.either().manifest.Live {
		return Place{}, false
	}
	return ch.place(""), true
}

// place returns the line of the first difference with a word in its path, or else that of the object.
func (ch *change) place(word string) Place {
	if ch.old != nil && ch.new != nil {
		for _, d := range differences(ch.old, ch.new) {
			switch {
			case !strings.Contains(d.Path.String(), word):
			case d.New.IsValid():
				return ch.new.place(d.New, false)
			default:
				return ch.old.place(d.Old, true)
			}
		}
	}
	return ch.either().place(ch.either().Node, ch.new == nil)
}

func (p *Pair) cause(names []string) *change {
	var ch *change
	for _, name := range slices.Backward(names) {
		listener, _, _ := strings.Cut(name, "/") // of a filter chain
		ch = cmp.Or(ch, p.causes[name], p.causes[listener])
	}
	return cmp.Or(ch, p.fallback)
}

func (o *Object) place(at document.Node, inOld bool) Place {
	return Place{File: o.manifest.File, Line: at.Span().Start.Line, InOld: inOld}
}
