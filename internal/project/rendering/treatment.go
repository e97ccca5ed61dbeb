package rendering

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Treatment is what the kustomizations do with a file before it is applied. For the output of a renderer, only
// Namespace can be set.
type Treatment struct {
	// Namespace is empty if no kustomization sets one, or if overlays disagree.
	Namespace string
	// Patch is set if kustomizations list the file as a patch and as nothing else.
	Patch bool
	// Command renders the first overlay that uses the file.
	Command string
	Edits   []Edit
}

// Edit is a change that a kustomization makes to the objects that it includes, such as a patch. It is never applied.
type Edit struct {
	// Text names the fields that change. It is the patch itself, or the paths of a replacement.
	Text string
	// Command renders the overlay that makes the change.
	Command string

	target k8s.ID // its kind and name may be empty
}

// fieldsOf returns the Text of an edit, or "" if it cannot change where requests go.
func fieldsOf(edit *kustomize.Edit) string {
	switch edit.Means {
	case kustomize.MergePatch, kustomize.JSONPatch:
		return fmt.Sprint(k8s.Value(edit.Node))
	case kustomize.Replacement:
		return strings.Join(edit.Paths, " ")
	case kustomize.Plugin:
		return "spec labels"
	case kustomize.Prefix, kustomize.Suffix:
		return "name"
	case kustomize.Labels:
		return "labels"
	case kustomize.Replicas:
		return "replicas"
	}
	return ""
}

// Selects reports whether the edit may apply to an object.
func (e Edit) Selects(o k8s.ID) bool {
	// The name may be a regular expression, and an overlay may have given it a prefix or suffix.
	isPattern := regexp.QuoteMeta(e.target.Name) != e.target.Name
	isNamed := e.target.Name == "" || isPattern || strings.Contains(e.target.Name, o.Name)
	return cmp.Or(e.target.Kind, o.Kind) == o.Kind && isNamed
}

// build has the treatment of each file in one top-level kustomization, by its absolute path.
type build map[string]Treatment

// Treatments returns the treatment of each of some files. Flux's Kustomizations among the objects of the input
// can give a directory its namespace.
func (c *Catalog) Treatments(files []string, objects []k8s.Object) map[string]Treatment {
	byPath := mergeBuilds(c.builds(objects))

	treatments := map[string]Treatment{}
	for _, name := range files {
		if paths := c.spellings(name); len(byPath) > 0 {
			treatments[name] = byPath[paths[len(paths)-1]]
		}
	}
	return treatments
}

// mergeBuilds combines the treatments that several overlays give to each file.
func mergeBuilds(builds []build) build {
	namespaces := map[string][]string{}
	for _, b := range builds {
		for path, t := range b {
			namespaces[path] = append(namespaces[path], t.Namespace)
		}
	}

	byPath := build{}
	for _, b := range builds {
		agreed := true
		for path, t := range b {
			agreed = agreed && !slices.ContainsFunc(namespaces[path], func(other string) bool { return other != t.Namespace })
		}

		for path, t := range b {
			earlier, seen := byPath[path]
			if !agreed { // the overlays are alternatives, so the namespace of none of them counts
				t.Namespace = earlier.Namespace
			}
			if seen && !earlier.Patch {
				t.Patch = false
			}
			t.Command = cmp.Or(earlier.Command, t.Command)
			t.Edits = slices.Concat(earlier.Edits, t.Edits)
			byPath[path] = t
		}
	}
	return byPath
}

// builds returns a build for each kustomization that no other includes, and for each that Flux applies.
func (c *Catalog) builds(objects []k8s.Object) []build {
	applied := map[*bundle][]string{}
	for _, o := range objects {
		if o.Is("kustomize.toolkit.fluxcd.io", "Kustomization") {
			b := c.at("./" + k8s.Text(o.Node, "spec", "path"))
			applied[b] = append(applied[b], k8s.Text(o.Node, "spec", "targetNamespace"))
		}
	}
	included := map[*bundle]bool{}
	for _, b := range withIncluded(c.all()...) {
		for _, inner := range b.includes {
			included[inner] = included[inner] || inner != b
		}
	}
	var builds []build
	for _, top := range c.all() {
		namespaces := applied[top]
		if len(namespaces) == 0 && !included[top] {
			namespaces = []string{""}
		}
		for _, namespace := range namespaces {
			b := build{}
			b.add(top, Treatment{Namespace: namespace, Command: c.command(top)}, nil)
			builds = append(builds, b)
		}
	}
	return builds
}

// add records the files of a kustomization, which the kustomizations in parents include. The outermost namespace counts.
func (b build) add(k *bundle, outer Treatment, parents []*bundle) {
	if k.isChart() || slices.Contains(parents, k) {
		return
	}

	own := Treatment{Namespace: cmp.Or(outer.Namespace, k.kustomization.Namespace), Command: outer.Command, Edits: slices.Clone(outer.Edits)}
	for _, edit := range k.editsWithComponents() {
		if text := fieldsOf(edit); text != "" {
			own.Edits = append(own.Edits, Edit{Text: text, Command: own.Command, target: edit.Target.ID})
		}
	}

	for path, r := range k.files {
		if r != kustomize.Resource && r != kustomize.Patch {
			continue
		}
		if earlier, seen := b[path]; !seen || earlier.Patch {
			own.Patch = r == kustomize.Patch
			b[path] = own
		}
	}

	for _, inner := range k.includes {
		b.add(inner, own, append(slices.Clip(parents), k))
	}
}

// editsWithComponents returns the edits of a kustomization and of its components, which apply to the same objects.
func (k *bundle) editsWithComponents() []*kustomize.Edit {
	edits := k.kustomization.Edits
	for _, inner := range withIncluded(k)[1:] {
		if inner.isComponent() {
			edits = slices.Concat(edits, inner.kustomization.Edits)
		}
	}
	return edits
}
