package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Unreflected is a change to a Service, a workload or an object's namespace whose effect the translations do not have.
type Unreflected struct {
	Place
	Text string
}

// UnreflectedChanges returns those between two translations.
func (c *Comparison) UnreflectedChanges() []Unreflected {
	var edits []*change
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		edits = append(edits, c.changes[key])
	}

	var out []Unreflected
	keyOf := func(o *Object) pairing.Key {
		return pairing.Key{Name: o.Group + o.Kind + "/" + o.Name, Owner: o.statedNamespace(), File: o.manifest.File}
	}
	for _, p := range pairing.Match(c.before.cluster.definitions, c.after.cluster.definitions, keyOf) {
		ch := &change{old: p.Old, new: p.New}
		if text := ch.describeMove(); text != "" {
			out = append(out, Unreflected{p.New.place(p.New.Node, false), text})
		}
		if c.whyLeftOut(ch) == "" {
			continue
		}
		if ch.addsOrRemoves() || len(differences(p.Old, p.New)) > 0 {
			edits = append(edits, ch)
		}
	}

	for _, ch := range edits {
		if text, path := c.describeUnreflected(ch); text != "" {
			out = append(out, Unreflected{ch.place(path), text})
		}
	}
	return out
}

func (o *Object) statedNamespace() string { return k8s.Text(o.Node, "metadata", "namespace") }

// describeMove reports an object that names no namespace, and has either lost it or is put into another one. Its text does not
// show that, and a guess that follows the rules would hide that they now look in the wrong place.
func (ch *change) describeMove() string {
	if ch.addsOrRemoves() {
		return ""
	}
	was, now := ch.old, ch.new
	if was.Name != now.Name || was.manifest.Live || now.statedNamespace() != "" {
		return ""
	}

	moved := was.Namespace != now.Namespace
	newlyGuessed := now.guessed && !was.guessed
	switch {
	case moved && now.guessed:
		return fmt.Sprintf("%s names no namespace, and is now assumed to be in %s", was, now.Namespace)
	case moved && was.statedNamespace() == "":
		return fmt.Sprintf("%s moves to namespace %s", was, now.Namespace)
	case newlyGuessed && now.Namespace != "" && now.Namespace != defaultNamespace:
		return fmt.Sprintf("%s no longer names its namespace, and is only assumed to stay in it", now)
	}
	return ""
}

// describeUnreflected names the first changed field that affects traffic in a way that the translations do not show.
func (c *Comparison) describeUnreflected(ch *change) (text, path string) {
	o := ch.either()
	hasTrafficFields := o.isService() || o.HasPods() || o.Is(groupCore, "Namespace")
	if o.manifest.Live || !hasTrafficFields {
		return "", ""
	}

	for _, field := range trafficFields() {
		why := c.lacks(field.needs, ch)
		if why == "" || !field.changed(c, cmp.Or(ch.old, &Object{}), cmp.Or(ch.new, &Object{})) {
			continue
		}

		switch {
		case ch.old == nil && field.needs != nothing:
			return fmt.Sprintf("%s was added, but %s", o, why), field.path
		case ch.new == nil:
			return fmt.Sprintf("%s was removed, but %s", o, why), field.path
		case field.needs == nothing:
			return fmt.Sprintf("%s changes %s", o, field.name), field.path
		default:
			return fmt.Sprintf("%s changes %s, but %s", o, field.name, why), field.path
		}
	}
	return "", ""
}

// lacks says why the comparison does not have some evidence about a change, or returns "".
func (c *Comparison) lacks(needed evidence, ch *change) string {
	if needed == nothing {
		return "no translation shows that"
	}
	if why := c.whyLeftOut(ch); why != "" || ch.old == nil {
		return why
	}

	for _, s := range all[*service](c.before.cluster) {
		isOwn := s.source == ch.old
		selectsPods := s.source != nil && ch.old.HasPods() && s.selects(ch.old)
		if !isOwn && !selectsPods {
			continue
		}
		if s.Metadata.Namespace != ch.old.Namespace {
			if d := doubtOfNamespaces(s.source, ch.old); d != nil {
				return d.cause
			}
			continue
		}

		switch {
		case len(c.Pairs) > 0 && !slices.ContainsFunc(c.Pairs, (*Pair).hasBoth):
			return "no caller is in both versions"
		case !c.before.isVisible(s.host()):
			return "a Sidecar or an exportTo hides " + s.host() + " from the callers that were compared"
		case needed == knownPods && c.before.cluster.podless[s.host()] && c.after.cluster.podless[s.host()]:
			return "its Pods are not in the input"
		}
	}
	return ""
}

func (t *Translation) isVisible(host string) bool {
	return slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool {
		return slices.ContainsFunc(s.Services, func(svc meshService) bool { return svc.Visible && svc.Host == host })
	})
}

func (c *Comparison) whyLeftOut(ch *change) string {
	return cmp.Or(c.after.cluster.whyLeftOut(ch.new), c.before.cluster.whyLeftOut(ch.old))
}

// whyLeftOut says why the translation has neither a definition nor an equal one, or returns "". o may be nil.
func (c *cluster) whyLeftOut(o *Object) string {
	if o == nil || slices.Contains(c.mesh.sources(), o) {
		return ""
	}
	used := c.rules[o.key()]
	if t := c.byKey[o.key()]; t != nil {
		used = t.head().source
	}
	switch {
	case o.leftOut:
		return o.doubt.cause
	case o.manifest.Unused:
		return "no rendering uses its file"
	case used == nil || used.Group != o.Group:
		return untranslated
	case used != o && len(differences(used, o)) > 0:
		return "the translation uses another definition, " + used.withPlace()
	}
	return ""
}
