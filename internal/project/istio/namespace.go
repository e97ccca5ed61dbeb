package istio

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/k8s"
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
		isGateway := o.isRule() && o.Kind == "Gateway"
		if o.isService() || isGateway {
			directories[o.key()] = append(directories[o.key()], o.directory())
		}
	}

	sought := map[string]map[string][]string{"Service": {}, "Gateway": {}, kindAPIGateway: {}} // the namespaces, by kind and directory
	for _, o := range objects {
		for _, ref := range o.references() {
			for _, directory := range directories[objectKey{ref.kind, "", ref.name}] {
				if ref.namespace != "" && directories[ref] == nil {
					sought[ref.kind][directory] = append(sought[ref.kind][directory], ref.namespace)
				}
			}
		}
	}

	rest = cmp.Or(agreed(slices.Concat(slices.Collect(maps.Values(sought["Service"]))...)), defaultNamespace)
	placed := map[string]bool{}
	for _, o := range objects {
		if o.guessed {
			at := o.directory()
			o.Namespace = cmp.Or(agreed(sought["Service"][at]), agreed(sought["Gateway"][at]), agreed(sought[kindAPIGateway][at]), rest)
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
	refs := (ruleIndex{}).audienceOf(o).missing // an empty index lacks every Gateway
	k8s.Walk(o.spec(), func(f k8s.Field) {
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
