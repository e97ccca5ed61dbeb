package istio

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file decides whether a comparison of translations has seen all that a change to an object does.

// Definition is an object in a file. The zero value stands for one that a side lacks.
type Definition struct {
	k8s.Object
	File string
}

// Translated reports whether either side of any comparison has a translation.
func (all Comparisons) Translated() bool {
	return slices.ContainsFunc(all, func(c *Comparison) bool { return c.before != nil || c.after != nil })
}

// Unseen returns why no environment shows what a change to an object does, or "" if one does. If the changed fields are
// harmless, it is enough that the object is translated.
func (all Comparisons) Unseen(was, now Definition, harmless bool) string {
	why := untranslated
	for _, c := range all {
		own := c.unseen(was, now, harmless)
		if own == "" {
			return ""
		}
		if why == untranslated { // the environment may just lack the rendering
			why = own
		}
	}
	return why
}

const untranslated = "it is not translated"

func (c *Comparison) unseen(was, now Definition, harmless bool) string {
	var objects [2]*Object
	var hidden [2]string
	for i, side := range []struct {
		t *Translation
		Definition
	}{{c.before, was}, {c.after, now}} {
		if !side.Node.IsValid() {
			continue
		}
		o, why := side.t.find(side.Definition)
		if o == nil {
			return why
		}
		objects[i] = o
		hidden[i] = side.t.hiddenParts(o)
	}

	if hidden[0] != hidden[1] {
		return "it changes what inbound requests or other callers get"
	}
	if harmless {
		return ""
	}

	for _, o := range objects {
		if o == nil {
			continue
		}
		if ch := c.changes[o.key()]; ch != nil && !ch.shown { // without a change, it has only moved
			return "the change shows in no translation"
		}
	}
	return ""
}

// find returns the object that the translation used for a definition, or why there is none that all its proxies were asked about.
func (t *Translation) find(d Definition) (*Object, string) {
	if t == nil {
		return nil, untranslated
	}

	c := t.cluster
	i := slices.IndexFunc(c.definitions, func(o *Object) bool {
		return o.Name == d.Name && o.manifest.File == d.File && o.Span().Start == d.Span().Start
	})
	if i < 0 {
		return nil, untranslated
	}
	if why := c.whyLeftOut(c.definitions[i]); why != "" {
		return nil, why
	}
	used := c.rules[c.definitions[i].key()]
	if used == nil { // mesh settings
		return c.definitions[i], ""
	}

	a := c.audiences[used]
	isDelegate := used.Kind == "VirtualService" && !k8s.Child(used.spec(), "hosts").IsValid()
	hasSidecar := slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool { return !s.IsGateway() })
	needsSidecar := a.sidecars && used.hasRoutes() && !isDelegate
	isUnserved := func(gateway *Object) bool { return !t.serves(gateway) }
	switch {
	case len(a.foreign) > 0:
		return nil, "it is for " + a.foreign[0].String()
	case len(a.missing) > 0:
		return nil, fmt.Sprintf("its Gateway %s/%s is not in the input", a.missing[0].namespace, a.missing[0].name)
	case c.byKey[used.key()] == nil:
		return nil, "it is not valid"
	case slices.ContainsFunc(a.gateways, isUnserved), needsSidecar && !hasSidecar:
		return nil, "it is for other callers, which --all-workloads compares"
	}
	return used, ""
}

// hiddenParts returns a text that stands for the parts of an object that reach none of the translation's outbound configurations.
func (t *Translation) hiddenParts(o *Object) string {
	var parts []document.Node
	switch o.Kind {
	case "Sidecar":
		parts = []document.Node{k8s.Child(o.spec(), "ingress"), k8s.Child(o.spec(), "inboundConnectionPool")}
	case "EnvoyFilter":
		selector := k8s.LabelsAt(o.spec(), "workloadSelector", "labels")
		parts = slices.DeleteFunc(k8s.Items(k8s.Child(o.spec(), "configPatches")), func(patch document.Node) bool {
			context := k8s.Text(patch, "match", "context")
			return slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool {
				if s.IsGateway() {
					isSelected := len(selector) > 0 && s.labels.Has(selector)
					return context == "GATEWAY" || isSelected
				}
				return context == "SIDECAR_OUTBOUND"
			})
		})
	case "VirtualService":
		parts = slices.DeleteFunc(o.routes(), func(route document.Node) bool {
			return !slices.ContainsFunc(k8s.Items(k8s.Child(route, "match")), func(match document.Node) bool { return !t.hasSource(match) })
		})
	}

	text := ""
	for _, part := range parts {
		if part.IsValid() {
			text += fmt.Sprintf("%#v\n", k8s.Value(part))
		}
	}
	return text
}

// hasSource reports whether one of the callers meets a route's conditions on its source.
func (t *Translation) hasSource(match document.Node) bool {
	return slices.ContainsFunc(t.callers, func(p *caller) bool {
		return cmp.Or(k8s.Text(match, "sourceNamespace"), p.namespace) == p.namespace && p.labels.Has(k8s.LabelsAt(match, "sourceLabels"))
	})
}

// Refusals returns the objects and files that cannot be applied on the new side: those that are new or have changed, and the others.
func (c *Comparison) Refusals() (fresh, known []Problem) {
	if c.after == nil {
		return nil, nil
	}
	for _, p := range c.after.Invalid {
		if c.wasRefused(p) {
			known = append(known, p)
		} else {
			fresh = append(fresh, p)
		}
	}
	return fresh, known
}

// wasRefused reports whether the old side could not apply the same file or object either.
func (c *Comparison) wasRefused(p Problem) bool {
	if p.source == nil {
		return c.wasUnread(p.manifest)
	}
	return c.before != nil && slices.ContainsFunc(c.before.Invalid, func(old Problem) bool {
		return old.source != nil && len(k8s.Compare(old.source.Node, p.source.Node)) == 0
	})
}

// RelevantConditions returns istiod's complaints about the new side that are new or concern a changed object. They say why a
// route is lost, or why a change has no effect.
func (c *Comparison) RelevantConditions() []Problem {
	if c.before == nil || c.after == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.after.conditions), func(p Problem) bool {
		return c.changes[p.source.key()] == nil && !c.isNewCondition(p)
	})
}

func (c *Comparison) isNewCondition(p Problem) bool {
	return !slices.ContainsFunc(c.before.conditions, func(old Problem) bool {
		return old.Object == p.Object && old.Message == p.Message
	})
}

// Detaches reports whether one of the RelevantConditions newly refuses a route, which a proxy then loses.
func (c *Comparison) Detaches(p Problem) bool {
	if !p.detaches || p.Severity < diag.Error || !c.isNewCondition(p) {
		return false
	}
	return slices.ContainsFunc(c.Pairs, func(pair *Pair) bool {
		for part := range pair.was.digests {
			if part.owner == p.source.key() && pair.now.digests[part] == "" {
				return true
			}
		}
		return false
	})
}
