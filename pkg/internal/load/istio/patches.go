package istio

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file deals with the Kustomize patches that are not valid by themselves.

// isPatched reports whether a patch of an object is left out.
func (c *cluster) isPatched(o *Object) bool {
	return slices.ContainsFunc(c.patches, func(patch *Object) bool { return patch.key() == o.key() })
}

// skipPatches makes the next translation use the base of each rule with a refused patch, and reports whether there are any.
// Requests may have no route without it. A DestinationRule stays out, because the base's subsets may select no Pods.
func (c *cluster) skipPatches() (found bool) {
	for _, t := range c.definitions {
		if o := t.head().source; o.manifest.Patch && o.isRule() && o.Kind != "DestinationRule" && c.isPatched(o) {
			o.skipped = true
			found = true
		}
	}
	return found
}

func (c *cluster) notePatches() {
	var names []string
	for _, o := range c.patches {
		names = append(names, o.withPlace())
	}
	c.noteList(names, "objects that Kustomize has to merge were not checked: %s; use --render 'kustomize build DIR'")
}

// patchOfSubset returns a patch that is left out and may define a destination's subset or replace the route to it, or nil.
func (c *cluster) patchOfSubset(d destination) *Object {
	for _, patch := range c.patches {
		base := c.rules[patch.key()]
		replacesRoute := base != nil && len(patch.routes()) > 0 && len(base.destinations(d)) > 0
		if d.subset != "" && (replacesRoute || patch.Kind == "DestinationRule" && c.mayDefine(patch.key(), d)) {
			return patch
		}
	}
	return nil
}

// mayDefine reports whether a DestinationRule has a destination's host and subset, perhaps in different definitions.
func (c *cluster) mayDefine(rule objectKey, d destination) bool {
	var definitions []*Object
	for _, t := range c.definitions {
		if o := t.head().source; o.key() == rule {
			definitions = append(definitions, o)
		}
	}
	if definer, _ := firstSubset(definitions, d.subset); definer == nil {
		return false
	}
	// If none has a host, the base is not in the input.
	withHost := slices.DeleteFunc(definitions, func(o *Object) bool { return k8s.Text(o.spec(), "host") == "" })
	return len(withHost) == 0 || slices.ContainsFunc(withHost, func(o *Object) bool {
		return covers(o.qualify(k8s.Text(o.spec(), "host")), d.host)
	})
}
