package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file decides whether a comparison of translations has seen all that a change to an object does.

// Definition is an object in a file. The zero value stands for one that a side lacks.
type Definition struct {
	k8s.Object
	File string
}

// Unseen returns why the translations do not show what a change to an object does, or "" if they do.
func (c *Comparison) Unseen(was, now Definition) string {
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
	if c.changesUnknownRoute(objects[0], objects[1]) {
		return "it routes to a Service that is not in the input"
	}
	for _, o := range objects {
		if o == nil {
			continue
		}
		switch ch := c.changes[o.key()]; {
		case ch == nil, ch.shown: // without a change, it has only moved
		case ch.onlyRelabels():
		case ch.old == nil && o.Kind == "ReferenceGrant": // it takes nothing away
		case ch.used && ch.old != nil && ch.new != nil && ch.old.isSameForAll() && ch.new.isSameForAll():
		default:
			return "the change shows in no translation"
		}
	}
	return ""
}

// onlyRelabels reports whether one of Istio's rules differs only in its API version, or in labels by which Istio selects nothing.
func (ch *change) onlyRelabels() bool {
	if ch.old == nil || ch.new == nil || ch.new.Group != groupIstio || ch.new.Is(groupIstio, "WorkloadEntry", "ServiceEntry") {
		return false
	}
	istioLabels := func(o *Object) labels {
		own := labelsAt(o.Node, "metadata", "labels")
		maps.DeleteFunc(own, func(name, _ string) bool { return !strings.Contains(name, "istio") })
		return own
	}
	isElsewhere := func(d k8s.Difference) bool {
		isLabel := len(d.Path) >= 2 && d.Path[0].Name == "metadata" && d.Path[1].Name == "labels"
		return !isLabel && d.Path[0].Name != "apiVersion"
	}
	return maps.Equal(istioLabels(ch.old), istioLabels(ch.new)) && !slices.ContainsFunc(differences(ch.old, ch.new), isElsewhere)
}

// find returns the object that the translation used for a definition, or why there is none that all its proxies were asked about.
func (t *Translation) find(d Definition) (*Object, string) {
	const untranslated = "it is not translated"
	if t == nil {
		return nil, untranslated
	}
	c := t.cluster
	o := &Object{Object: d.Object}
	if o.Kind != "GatewayClass" {
		o.Namespace = cmp.Or(o.Namespace, c.kustomized[cleanPath(d.File)], c.namespace)
	}
	used := c.rules[o.key()]
	for _, settings := range c.mesh.sources() {
		if settings.Kind == o.Kind && settings.Name == o.Name {
			used = settings
		}
	}
	switch {
	case used == nil || used.Group != o.Group:
		return nil, untranslated
	case len(k8s.Compare(used.Node, o.Node)) > 0:
		return nil, "the translation uses another definition, " + used.withPlace()
	case !used.isRule():
		return used, ""
	}
	a := c.audiences[used]
	isDelegate := used.Kind == "VirtualService" && !k8s.Child(used.spec(), "hosts").IsValid()
	hasSidecar := slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool { return !s.IsGateway() })
	switch {
	case len(a.foreign) > 0:
		return nil, "it is for " + a.foreign[0]
	case len(a.missing) > 0:
		return nil, t.explainMissing(a.missing[0].objectKey)
	case slices.Contains(c.unsubstituted, used):
		return nil, hasVariables
	case c.byKey[used.key()] == nil:
		return nil, "it is not valid"
	case slices.ContainsFunc(a.gateways, func(gateway *Object) bool { return !t.serves(gateway) }),
		a.sidecars && !hasSidecar && used.hasRoutes() && !isDelegate:
		return nil, "it is for other callers, which --all-workloads compares"
	}
	return used, ""
}

// explainMissing says why the translation lacks a route's Gateway.
func (t *Translation) explainMissing(key objectKey) string {
	gateway := fmt.Sprintf("its Gateway %s/%s", key.namespace, key.name)
	for _, other := range t.Siblings {
		if o := other.cluster.rules[key]; o != nil {
			return fmt.Sprintf("%s is in %s, and each rendering is translated on its own", gateway, o.manifest.File)
		}
	}
	return gateway + " is not in the input"
}

// hiddenParts returns a text that stands for the parts of an object that reach none of the translation's outbound configurations.
func (t *Translation) hiddenParts(o *Object) string {
	var parts []document.Node
	switch o.Kind {
	case "Sidecar":
		parts = []document.Node{k8s.Child(o.spec(), "ingress"), k8s.Child(o.spec(), "inboundConnectionPool")}
	case "EnvoyFilter":
		selector := labelsAt(o.spec(), "workloadSelector", "labels")
		parts = slices.DeleteFunc(k8s.Items(k8s.Child(o.spec(), "configPatches")), func(patch document.Node) bool {
			context := k8s.Text(patch, "match", "context")
			return slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool {
				if s.IsGateway() {
					return context == "GATEWAY" || len(selector) > 0 && s.labels.has(selector)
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
		return cmp.Or(k8s.Text(match, "sourceNamespace"), p.namespace) == p.namespace && p.labels.has(labelsAt(match, "sourceLabels"))
	})
}

// isSameForAll reports whether a rule is one that means the same to every caller that uses it. A change to it that one caller
// does not see is then no change.
func (o *Object) isSameForAll() bool {
	same := o.hasRoutes() || o.Kind == "DestinationRule"
	walk(o.spec(), func(f k8s.Field) {
		same = same && !slices.Contains([]string{"exportTo", "workloadSelector", "localityLbSetting", "zoneAwareLbSetting"}, f.Key.Text())
	})
	return same
}

// Unreflected is a change to a Service, workload or Namespace whose effect the translations do not have.
type Unreflected struct {
	Place
	Text string
}

// UnreflectedChanges returns those between two translations.
func (c *Comparison) UnreflectedChanges() []Unreflected {
	return slices.Concat(c.overridden(), c.injectionChanges(), c.hiddenChanges(), c.podlessChanges(),
		c.unsubstitutedChanges(), c.movedRules(), c.displacedGateways(), c.droppedNamespaces(), c.policyChanges(), c.abandonedPorts(),
		c.failingAdoptions())
}

// Refusals returns the objects that cannot be applied on the new side: those that are new or have changed, and the others.
func (c *Comparison) Refusals() (fresh, known []Problem) {
	if c.after == nil {
		return nil, nil
	}
	for _, p := range c.after.Invalid {
		switch {
		case p.source == nil: // a file that cannot be read is an error
		case c.before != nil && slices.ContainsFunc(c.before.Invalid, func(old Problem) bool {
			return old.source != nil && len(k8s.Compare(old.source.Node, p.source.Node)) == 0
		}):
			known = append(known, p)
		default:
			fresh = append(fresh, p)
		}
	}
	return fresh, known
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

// injectionChanges returns the labels and annotations that changed whether Pods get a proxy, or with which settings.
func (c *Comparison) injectionChanges() []Unreflected {
	var out []Unreflected
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		ch := c.changes[key]
		if ch.old == nil || ch.new == nil || ch.new.isRule() || ch.new.manifest.Live {
			continue
		}
		for _, d := range differences(ch.old, ch.new) {
			name := d.Path[len(d.Path)-1].Name
			prefix, _, _ := strings.Cut(name, "/")
			if !slices.Contains([]string{"istio-injection", "istio.io", "sidecar.istio.io", "traffic.sidecar.istio.io", "proxy.istio.io"}, prefix) ||
				isResourceSetting(name) {
				continue
			}
			text := fmt.Sprintf("%s: %s changed, and the injection of proxies is not translated", ch.new, name)
			out = append(out, Unreflected{ch.new.place(cmp.Or(d.New, ch.new.Node), false), text})
		}
	}
	return out
}

// isResourceSetting reports whether an annotation sets only a sidecar's CPU, memory, logs or statistics.
func isResourceSetting(name string) bool {
	return slices.ContainsFunc([]string{"/proxyCPU", "/proxyMemory", "Level", "/stats"}, func(part string) bool { return strings.Contains(name, part) })
}

// overridden returns the changes to endpoints in definitions that a later one replaces.
func (c *Comparison) overridden() []Unreflected {
	known := map[string]bool{}
	for _, d := range c.before.cluster.definitions {
		known[describeEndpoints(d)] = true
	}
	var out []Unreflected
	for _, d := range c.after.cluster.definitions {
		o := d.head().source
		used := c.after.cluster.byKey[o.key()]
		if text := describeEndpoints(d); text != "" && !known[text] && used != nil && text != describeEndpoints(used) {
			text = fmt.Sprintf("%s changed, but the translation uses another definition, %s", o, used.head().source.withPlace())
			out = append(out, Unreflected{o.place(o.Node, false), text})
		}
	}
	return out
}

// describeEndpoints returns a text that stands for what a Service or workload says about endpoints, or "" for other objects.
func describeEndpoints(t typed) string {
	switch t := t.(type) {
	case *service:
		return fmt.Sprint(t.source, t.Spec.Selector, t.Spec.Ports, t.Spec.ExternalName)
	case *workload:
		return fmt.Sprint(t.source, t.Spec.Selector, t.Spec.Replicas != nil && *t.Spec.Replicas == 0)
	}
	return ""
}
