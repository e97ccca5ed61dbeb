package istio

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file finds the namespace of objects that leave it to kubectl or Helm.

func (o *Object) directory() string { return path.Dir(cleanPath(o.manifest.File)) }

// soughtNamespaces returns, by directory, the namespaces in which the rules look for the Services that name none.
func soughtNamespaces(objects []*Object) map[string][]string {
	directories := map[objectKey][]string{}
	for _, o := range objects {
		if o.Is(groupCore, "Service") {
			directories[o.key()] = append(directories[o.key()], o.directory())
		}
	}
	sought := map[string][]string{}
	for _, o := range objects {
		if !o.Is(groupIstio, "VirtualService", "DestinationRule") {
			continue
		}
		walk(o.spec(), func(f k8s.Field) {
			host, isLocal := strings.CutSuffix(o.qualify(f.Value.Text()), serviceSuffix)
			name, namespace, _ := strings.Cut(host, ".")
			if f.Key.Text() != "host" || !isLocal || namespace == "" || directories[objectKey{"Service", namespace, name}] != nil {
				return
			}
			for _, directory := range directories[objectKey{"Service", "", name}] {
				sought[directory] = append(sought[directory], namespace)
			}
		})
	}
	return sought
}

// soughtGateways returns, by directory, the namespaces in which the routes look for the Gateways that name none. services is the
// result of soughtNamespaces, which takes precedence, and rest the namespace of the objects that nothing places.
func soughtGateways(objects []*Object, services map[string][]string, rest string) map[string][]string {
	directories := map[objectKey][]string{}
	for _, o := range objects {
		if o.isRule() && o.Kind == "Gateway" {
			directories[o.key()] = append(directories[o.key()], o.directory())
		}
	}
	sought := map[string][]string{}
	for _, o := range objects {
		for _, ref := range (ruleIndex{}).audienceOf(o).missing { // an empty index lacks every Gateway
			namespace := cmp.Or(ref.namespace, rest)
			if directories[objectKey{ref.kind, namespace, ref.name}] != nil {
				continue
			}
			for _, directory := range directories[objectKey{ref.kind, "", ref.name}] {
				movesAlong := ref.namespace == "" && directory == o.directory()
				if !movesAlong && services[directory] == nil {
					sought[directory] = append(sought[directory], namespace)
				}
			}
		}
	}
	known := knownNamespaces(objects)
	known[rest] = true
	for directory, namespaces := range sought {
		if agreed(namespaces) == "" { // one typing error does not move the Gateway
			sought[directory] = slices.DeleteFunc(namespaces, func(namespace string) bool { return !known[namespace] })
		}
	}
	return sought
}

// agreed returns the only namespace in a list, or "".
func agreed(namespaces []string) string {
	distinct := slices.Compact(slices.Clone(namespaces))
	if len(distinct) != 1 {
		return ""
	}
	return distinct[0]
}

// knownNamespaces returns the namespaces that objects are in or define.
func knownNamespaces(objects []*Object) map[string]bool {
	exists := map[string]bool{}
	for _, o := range objects {
		exists[o.Namespace] = true
		if o.Is(groupCore, "Namespace") {
			exists[o.Name] = true
		}
	}
	return exists
}

// existing leaves out the directories that are sought in a namespace that no object has, which may be a typing error.
func existing(objects []*Object, sought map[string][]string) map[string][]string {
	known := knownNamespaces(objects)
	kept := maps.Clone(sought)
	maps.DeleteFunc(kept, func(_ string, namespaces []string) bool { return !known[agreed(namespaces)] })
	return kept
}

// placeDirectories puts the objects without a namespace where the rules look for those of their directory. It adds their files
// to byFile and returns the namespaces. It leaves out rest, which the remaining objects get anyway.
func placeDirectories(objects []*Object, sought map[string][]string, rest string, byFile map[string]string) []string {
	placed := map[string]bool{}
	for _, o := range objects {
		namespace := agreed(sought[o.directory()])
		if o.Namespace != "" || o.Group == groupKustomize || namespace == "" || namespace == rest {
			continue
		}
		o.Namespace = namespace
		byFile[cleanPath(o.manifest.File)] = namespace
		placed[namespace] = true
	}
	return slices.Sorted(maps.Keys(placed))
}

// restingOn makes a problem informational if it depends on the namespace of an object, and that is only a guess.
func (p Problem) restingOn(objects ...*Object) Problem {
	i := slices.IndexFunc(objects, func(o *Object) bool { return o.guessed })
	if i < 0 {
		return p
	}
	o := objects[i]
	p.Severity = diag.Info
	p.Message += fmt.Sprintf("; %s %s names no namespace, and is only assumed to be in %s", o.Kind, o.Name, o.Namespace)
	return p.withHint("to check this, set its namespace or add --workload NAMESPACE")
}

// separated returns the objects whose namespaces keep a rule from finding a Service of the input under a host.
func (c *cluster) separated(rule *Object, host string) []*Object {
	name, namespace, isLocal := splitServiceHost(host)
	isOccupied := slices.Contains(c.namespaces(func(typed) bool { return true }), namespace)
	if !isOccupied && c.byKey[objectKey{"Namespace", "", namespace}] == nil { // probably a typing error, whatever the guess
		return nil
	}
	var objects []*Object
	for _, s := range all[*service](c) {
		if isLocal && s.source != nil && s.Metadata.Name == name {
			objects = append(objects, s.source)
		}
	}
	if len(objects) > 0 && namespace == rule.Namespace {
		objects = append(objects, rule)
	}
	return objects
}

// displacedGateways returns the Gateways for which the two sides guess different namespaces. The guess follows the routes, so
// the translation would hide that they now look in the wrong one.
func (c *Comparison) displacedGateways() []Unreflected {
	before, after := c.before.cluster, c.after.cluster
	var out []Unreflected
	for _, now := range after.gateways() {
		for _, was := range before.gateways() {
			isSame := was.guessed && now.guessed && was.Group == now.Group && was.Name == now.Name
			if isSame && before.rules[now.key()] == nil && after.rules[was.key()] == nil {
				text := fmt.Sprintf("Gateway %s names no namespace, and is now assumed to be in %s instead of %s",
					now.Name, now.Namespace, was.Namespace)
				out = append(out, Unreflected{now.place(now.Node, false), text})
			}
		}
	}
	return out
}

// droppedNamespaces returns the objects that no longer name their namespace. The translation assumes that they stay in it.
func (c *Comparison) droppedNamespaces() []Unreflected {
	namesOne := func(o *Object) bool { return k8s.Text(o.Node, "metadata", "namespace") != "" }
	var out []Unreflected
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		ch := c.changes[key]
		if ch.old == nil || ch.new == nil || ch.old.manifest.Live || !namesOne(ch.old) || namesOne(ch.new) {
			continue
		}
		if slices.Contains(c.after.cluster.guessed, key.namespace) {
			text := fmt.Sprintf("%s no longer names its namespace, and is only assumed to stay in it", ch.new)
			out = append(out, Unreflected{ch.new.place(ch.new.Node, false), text})
		}
	}
	return out
}
