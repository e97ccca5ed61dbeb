package istio

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file finds the namespace of objects that leave it to kubectl or Helm.

// directory returns the directory or the rendering that an object is applied with.
func (o *Object) directory() string {
	if rendering.IsName(o.manifest.File) {
		return o.manifest.File
	}
	return path.Dir(filepath.ToSlash(o.manifest.File))
}

// guessNamespaces puts the objects without a namespace where the rules look for the Services and Gateways of their directory.
// rest is the namespace for the other objects: the only one in which rules look for such Services, or else the default.
func guessNamespaces(objects []*Object) (rest string, guessed []string) {
	directories := map[objectKey][]string{}
	for _, o := range objects {
		o.guessed = o.Namespace == ""
		if o.isService() || o.isRule() && o.Kind == "Gateway" {
			directories[o.key()] = append(directories[o.key()], o.directory())
		}
	}
	services, gateways := map[string][]string{}, map[string][]string{} // the namespaces that are sought, by directory
	for _, o := range objects {
		for _, ref := range o.references() {
			sought := gateways
			if ref.kind == "Service" {
				sought = services
			}
			if ref.namespace == "" || directories[ref] != nil {
				continue
			}
			for _, directory := range directories[objectKey{ref.kind, "", ref.name}] {
				sought[directory] = append(sought[directory], ref.namespace)
			}
		}
	}
	rest = cmp.Or(agreed(slices.Concat(slices.Collect(maps.Values(services))...)), defaultNamespace)
	placed := map[string]bool{}
	for _, o := range objects {
		if o.guessed {
			o.Namespace = cmp.Or(agreed(services[o.directory()]), agreed(gateways[o.directory()]), rest)
			placed[o.Namespace] = true
		}
	}
	delete(placed, defaultNamespace)
	return rest, slices.Sorted(maps.Keys(placed))
}

// references returns the Services and Gateways that a rule names.
func (o *Object) references() []objectKey {
	if !o.isRule() {
		return nil
	}
	var refs []objectKey
	for _, gateway := range (ruleIndex{}).audienceOf(o).missing { // an empty index lacks every Gateway
		refs = append(refs, gateway.objectKey)
	}
	walk(o.spec(), func(f k8s.Field) {
		if o.Group != groupIstio || f.Key.Text() != "host" {
			return
		}
		if name, namespace, isLocal := splitServiceHost(o.qualify(f.Value.Text())); isLocal {
			refs = append(refs, objectKey{"Service", namespace, name})
		}
	})
	return refs
}

// agreed returns the only namespace in a list, or "".
func agreed(namespaces []string) string {
	distinct := slices.Compact(slices.Clone(namespaces))
	if len(distinct) != 1 {
		return ""
	}
	return distinct[0]
}
