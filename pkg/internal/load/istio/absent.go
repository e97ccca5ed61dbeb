package istio

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file deals with what a translation lacks: the values of variables, and Services that are defined elsewhere or hidden.

// variable matches what envsubst, Flux and Kustomize replace before an object is applied.
var variable = regexp.MustCompile(`\$\{\w+[^}\s]*\}|\$\(\w+\)`)

// needsVariables reports whether an object was probably refused only because its variables have no values yet.
func (o *Object) needsVariables(reason string) bool {
	found := variable.MatchString(reason) || variable.MatchString(o.Ref())
	walk(o.spec(), func(f k8s.Field) { // the error for a number or an enum does not always quote the value
		text := f.Value.Text()
		found = found || strings.HasPrefix(text, "${") && variable.FindString(text) == text
	})
	return found && !o.manifest.Live
}

func (c *cluster) noteVariables() {
	var names []string
	for _, o := range c.unsubstituted {
		names = append(names, o.withPlace())
	}
	c.noteList(names, "objects with unsubstituted variables are left out: %s; use --render with a command that substitutes them")
}

// unsubstitutedChanges returns the changed Services and workloads that were left out because of their variables.
func (c *Comparison) unsubstitutedChanges() []Unreflected {
	var out []Unreflected
	report := func(side, other *cluster, inOld bool) {
		for _, o := range side.unsubstituted {
			isKept := func(kept *Object) bool { return kept.key() == o.key() && (inOld || len(differences(kept, o)) == 0) }
			if !o.isRule() && !slices.ContainsFunc(other.unsubstituted, isKept) {
				text := fmt.Sprintf("%s changed, but is not translated because %s", o, hasVariables)
				out = append(out, Unreflected{o.place(o.Node, inOld), text})
			}
		}
	}
	report(c.after.cluster, c.before.cluster, false)
	report(c.before.cluster, c.after.cluster, true)
	return out
}

const hasVariables = "it has unsubstituted variables"

// unknownRoutes returns, by its conditions, each route's destinations if the translation lacks one of their Services.
// The other routes have an empty text.
func (t *Translation) unknownRoutes(o *Object) map[string]string {
	routes := map[string]string{}
	for conditions, targets := range o.targetsByConditions() {
		routes[conditions] = ""
		if slices.ContainsFunc(k8s.Items(targets), func(target document.Node) bool { return !t.hasService(o.hostOf(target)) }) {
			routes[conditions] = fmt.Sprint(k8s.Value(targets))
		}
	}
	return routes
}

// targetsByConditions returns the list of destinations or backends of each route. o may be nil.
func (o *Object) targetsByConditions() map[string]document.Node {
	if o == nil || !o.hasRoutes() {
		return nil
	}
	targets := map[string]document.Node{}
	for _, route := range slices.Concat(o.routes(), k8s.Items(k8s.Child(o.spec(), "rules"))) {
		conditions := fmt.Sprint(k8s.Value(cmp.Or(k8s.Child(route, "match"), k8s.Child(route, "matches"))))
		if _, shadowed := targets[conditions]; !shadowed {
			targets[conditions] = cmp.Or(k8s.Child(route, "route"), k8s.Child(route, "backendRefs"))
		}
	}
	return targets
}

// hostOf returns the host of a VirtualService's destination or of a backendRef.
func (o *Object) hostOf(target document.Node) string {
	switch {
	case o.Group == groupIstio:
		return o.qualify(k8s.Text(target, "destination", "host"))
	case k8s.Text(target, "kind") == "Hostname":
		return k8s.Text(target, "name")
	}
	return k8s.Text(target, "name") + "." + cmp.Or(k8s.Text(target, "namespace"), o.Namespace) + serviceSuffix
}

func (t *Translation) hasService(host string) bool {
	return slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool {
		return slices.ContainsFunc(s.Services, func(svc meshService) bool { return svc.Host == host })
	})
}

// changesUnknownRoute reports whether a route to a Service that is not in the input was removed, or still leads to such a
// Service in another way. Neither translation shows what becomes of its requests.
func (c *Comparison) changesUnknownRoute(was, now *Object) bool {
	after := c.after.unknownRoutes(now)
	for conditions, targets := range c.before.unknownRoutes(was) {
		if current, kept := after[conditions]; targets != "" && (!kept || current != "" && current != targets) {
			return true
		}
	}
	return false
}

// hiddenChanges returns the changes to the endpoints of Services that no caller sees.
func (c *Comparison) hiddenChanges() []Unreflected {
	before, after := c.before.cluster, c.after.cluster
	visible := map[string]bool{}
	for _, s := range c.before.Sidecars {
		for _, svc := range s.Services {
			visible[svc.Host] = visible[svc.Host] || svc.Visible
		}
	}
	hidden := slices.DeleteFunc(all[*service](before), func(s *service) bool { return visible[s.host()] })
	var out []Unreflected
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		ch := c.changes[key]
		was := before.byKey[key]
		i := slices.IndexFunc(hidden, func(s *service) bool { return s.dependsOn(was) })
		if i < 0 || ch.either().manifest.Live || describePods(was) == describePods(after.byKey[key]) {
			continue
		}
		text := fmt.Sprintf("%s changed, but a Sidecar or an exportTo hides %s from the callers", ch.either(), hidden[i].host())
		if !c.after.all {
			text += "; --all-workloads compares the others"
		}
		out = append(out, Unreflected{ch.either().place(ch.either().Node, ch.new == nil), text})
	}
	return out
}

// podlessChanges returns the changes to how a Service finds its Pods if it has none in either translation, although it may have
// some today.
func (c *Comparison) podlessChanges() []Unreflected {
	before, after := c.before.cluster, c.after.cluster
	var out []Unreflected
	for _, was := range all[*service](before) {
		if was.source == nil || !before.lacksPods(was) {
			continue
		}
		now, kept := after.byKey[was.source.key()].(*service)
		if !kept || now.source == nil || now.source.manifest.Live || !after.lacksPods(now) {
			continue
		}
		place := now.source.place(now.source.Node, false)
		switch meant := before.probableWorkload(was); {
		case !now.keepsTargets(was):
			text := fmt.Sprintf("%s has another selector or target port, but its Pods are not in the input", now.source)
			out = append(out, Unreflected{place, text})
		case meant != nil && after.probableWorkload(now) == nil:
			text := fmt.Sprintf("%s loses the Pods of %s if it is applied in that namespace", now.source, meant)
			out = append(out, Unreflected{place, text})
		}
	}
	return out
}

func (c *cluster) lacksPods(s *service) bool {
	return slices.Contains(c.unknownEndpoints, s.host()) || slices.Contains(c.withoutPods, s.host())
}

// probableWorkload returns a workload with Pods that a Service which names no namespace would select in another one, or nil.
func (c *cluster) probableWorkload(s *service) *Object {
	if len(s.Spec.Selector) == 0 || k8s.Text(s.source.Node, "metadata", "namespace") != "" {
		return nil
	}
	for _, w := range all[*workload](c) {
		hasPods := w.Spec.Replicas == nil || *w.Spec.Replicas > 0
		if w.source != nil && hasPods && w.Spec.Template.Metadata.Labels.has(s.Spec.Selector) {
			return w.source
		}
	}
	return nil
}

// keepsTargets reports whether a Service selects the same Pods as before, and the same port of them for each port that it had.
func (s *service) keepsTargets(was *service) bool {
	isRetargeted := func(old servicePort) bool {
		return slices.ContainsFunc(s.Spec.Ports, func(p servicePort) bool {
			return p.Port == old.Port && p.Protocol == old.Protocol && p.TargetPort != old.TargetPort
		})
	}
	return maps.Equal(s.Spec.Selector, was.Spec.Selector) && !slices.ContainsFunc(was.Spec.Ports, isRetargeted)
}

// dependsOn reports whether an object is the Service or a workload that it selects.
func (s *service) dependsOn(t typed) bool {
	w, ok := t.(*workload)
	if !ok {
		return t == typed(s)
	}
	return w.Metadata.Namespace == s.Metadata.Namespace && len(s.Spec.Selector) > 0 &&
		w.Spec.Template.Metadata.Labels.has(s.Spec.Selector)
}

// describePods is describeEndpoints with the labels and ports by which Services and subsets find a workload's Pods.
func describePods(t typed) string {
	text := describeEndpoints(t)
	if w, ok := t.(*workload); ok {
		text += fmt.Sprint(w.Spec.Template.Metadata.Labels)
		for _, c := range w.Spec.Template.Spec.Containers {
			text += fmt.Sprint(c.Ports)
		}
	}
	return text
}
