package istio

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// inOrderOfApplication returns the live objects, and then those of the files.
func inOrderOfApplication(manifests []*Manifest) []*Object {
	var live, files []*Object
	for _, m := range manifests {
		if m.Live {
			live = append(live, m.Objects...)
		} else {
			files = append(files, m.Objects...)
		}
	}
	return append(live, files...)
}

// apply loads the manifests as kubectl apply -n namespace would: a file replaces a live object, and a later file an earlier one.
func apply(manifests []*Manifest, namespace string) *cluster {
	c := &cluster{
		namespace: namespace, byKey: map[objectKey]typed{}, rules: ruleIndex{}, audiences: map[*Object]audience{},
		configMaps: map[objectKey]bool{}, routesTo: map[string][]*Object{}, matches: map[*Object][]*writtenMatch{}, podless: map[string]bool{},
	}

	var order []objectKey
	var applied []*Object
	versions := map[objectKey][]*Object{}
	for _, o := range inOrderOfApplication(manifests) {
		if !c.admit(o) {
			continue
		}
		applied = append(applied, o)
		t := c.decode(o)
		if t == nil {
			continue
		}

		key := o.key()
		if old := c.byKey[key]; old == nil {
			order = append(order, key)
		} else {
			inherit(t, old)
		}
		o.doubt = o.unrenderedDoubt()
		versions[key] = append(versions[key], o)
		c.byKey[key] = t
		if o.isRule() {
			c.rules[key] = o
		}
	}

	var replaced []string
	for _, key := range order {
		c.objects = append(c.objects, c.byKey[key])
		used := c.byKey[key].head().source
		doubtRedefinitions(versions[key])
		differs := func(o *Object) bool { return o != used && !o.manifest.Live && len(differences(o, used)) > 0 }
		if slices.ContainsFunc(versions[key], differs) {
			replaced = append(replaced, used.withPlace())
		}
	}

	c.chooseMeshSettings(applied)
	c.keepIstioRules()
	c.indexRoutes(applied)
	c.noteList(replaced, "these objects are defined more than once, and the last definition is used: %s; pass another file last to check it")
	c.recordUnread(manifests)
	return c
}

// admit gives an object its namespace and records it. It reports whether the object is applied as it is written.
func (c *cluster) admit(o *Object) bool {
	o.Namespace = cmp.Or(o.Namespace, c.namespace)
	if o.Is(groupCore, "Node", "Namespace") || o.Kind == "GatewayClass" {
		o.Namespace = ""
		o.guessed = false
	}

	if o.canAffectTraffic() {
		c.definitions = append(c.definitions, o)
	}
	if o.manifest.Unused {
		return false
	}
	if o.manifest.Treatment.Patch {
		o.leaveOut(o.kustomizeDoubt(specFields()))
		return false
	}

	switch {
	case o.Is(groupCore, "ConfigMap"):
		c.configMaps[o.key()] = true
	case o.isPolicy():
		c.policies = append(c.policies, o)
	}
	if o.isGenerator() {
		o.leaveOut(o.generatorDoubt())
	}
	return true
}

func (o *Object) canAffectTraffic() bool {
	if newTyped(o) != nil || o.isPolicy() || o.isGenerator() {
		return true
	}
	return o.Kind == "IstioOperator" || IsMeshConfigMap(o.Object)
}

func (o *Object) leaveOut(why *doubt) {
	o.doubt = why
	o.leftOut = true
}

// recordUnread records the files that cannot be read completely, and names those that a renderer has to change first.
func (c *cluster) recordUnread(manifests []*Manifest) {
	var templates, commands []string
	for _, m := range manifests {
		if m.Unused {
			continue
		}
		if !m.Complete() {
			c.unread = append(c.unread, m)
		}
		if m.Invalid != nil {
			p := Problem{Rule: ruleObjectInvalid, Severity: diag.Error, File: m.File, Span: m.Invalid.Span, manifest: m}
			p.Message = "YAML syntax error: " + m.Invalid.Message
			c.invalid = append(c.invalid, p)
		}
		// A templated kustomization has no objects, and is named elsewhere if it may change some.
		if m.Template && (m.HidesObjects() || !m.MayHide("Kustomization")) {
			templates = append(templates, m.File)
		}
		for _, edit := range m.Treatment.Edits {
			if command := "'" + edit.Command + "'"; !slices.Contains(commands, command) {
				commands = append(commands, command)
			}
		}
	}
	c.noteList(templates, "objects in unrendered templates are left out: %s; use --render 'helm template CHART'")
	c.noteList(commands, "Kustomize's patches and other changes are not applied; use --render with %s")
}

// keepIstioRules leaves out the Gateways of other controllers, and the routes that none of Istio's proxies gets.
func (c *cluster) keepIstioRules() {
	for _, rule := range all[*opaque](c) {
		o := rule.source
		c.declared = append(c.declared, o)
		c.audiences[o] = c.rules.audienceOf(o)
		if o.Group == groupGatewayAPI && !c.audiences[o].hasIstio() {
			c.remove(rule)
		}
	}
}

// inherit keeps what an update of an object does not change.
func inherit(t, old typed) {
	if created := old.head().Metadata.CreationTimestamp; !created.IsZero() {
		t.head().Metadata.CreationTimestamp = created
	}
	switch t := t.(type) {
	case *service:
		was := old.(*service)
		if t.Spec.ClusterIP == "" && t.Spec.ExternalName == "" {
			t.Spec.ClusterIP, t.Spec.ClusterIPs = was.Spec.ClusterIP, was.Spec.ClusterIPs
		}
		t.edited = was.edited || !maps.Equal(t.Spec.Selector, was.Spec.Selector) || !slices.Equal(t.Spec.Ports, was.Spec.Ports)
	case *pod:
		if was := old.(*pod); t.Status.Phase == "" {
			t.Status, t.Spec.NodeName = was.Status, cmp.Or(t.Spec.NodeName, was.Spec.NodeName)
		}
	case *header: // a Node's or Namespace's labels come from several writers
		t.Metadata.Labels = old.head().Metadata.Labels.With(t.Metadata.Labels)
	}
}
