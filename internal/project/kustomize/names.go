package kustomize

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file finds the edits that Kustomize refuses because they name no object.

// names has those of all objects in a build, including the objects that it does not keep.
type names struct {
	current   []objectName
	ever      map[objectName]bool // an edit finds an object by any name that it has had
	isPartial bool                // something that is not evaluated may have added or renamed an object
}

// objectName is what a patch without a target must have in common with its object.
type objectName struct {
	k8s.ID
	version string
}

// nameOf leaves out the namespace of a kind that may have none, because Kustomize then ignores it.
func nameOf(id k8s.ID, version string) objectName {
	id = normal(id)
	if !holdsKeys(id) && !id.Is("", "Service") && id.Group != "apps" {
		id.Namespace = ""
	}
	return objectName{id, version}
}

// isLiteral is false if a step before Kustomize may fill in a part of the name.
func (n objectName) isLiteral() bool {
	return n.Name != "" && !strings.ContainsAny(n.Group+n.version+n.Kind+n.Namespace+n.Name, placeholderSigns)
}

func (n objectName) hasReplicas() bool {
	return slices.Contains([]string{"Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"}, n.Kind)
}

func (all *names) add(n objectName) {
	all.current = append(all.current, n)
	all.ever[n] = true
	all.isPartial = all.isPartial || !n.isLiteral()
}

func (all *names) addAll(inner names) {
	all.current = append(all.current, inner.current...)
	maps.Copy(all.ever, inner.ever)
	all.isPartial = all.isPartial || inner.isPartial
}

// followNames adds the names that an edit gives.
func (e *evaluation) followNames(edit *Edit) {
	e.names.isPartial = e.names.isPartial || edit.mayChangeNames()
	if edit.Means != Namespace && edit.Means != Prefix && edit.Means != Suffix {
		return
	}

	text, before := edit.Node.Text(), e.names.current
	e.names.current = nil
	for _, n := range before {
		switch {
		case !e.spend(1 + len(n.Name)/bytesPerStep):
			return
		case text == "":
		case n.Is("", "Namespace") && edit.Means == Namespace:
			n.Name = text
		case edit.Means == Prefix:
			n.Name = text + n.Name
		case edit.Means == Suffix:
			n.Name += text
		default:
			n.Namespace = text
		}
		e.names.add(nameOf(n.ID, n.version))
	}
}

// mayChangeNames reports whether a patch, a replacement or a plugin may change how an object is named.
func (e *Edit) mayChangeNames() bool {
	switch e.Means {
	case MergePatch:
		return e.mayRename || e.mayChangeKind
	case JSONPatch:
		return slices.ContainsFunc(e.Operations(), func(op Operation) bool { return leadsToName(op.Path) || op.Op == "move" && leadsToName(op.From) })
	case Replacement:
		return slices.ContainsFunc(e.Paths, func(path string) bool { return leadsToName(Steps(path)) })
	}
	return e.Means == Plugin
}

func leadsToName(path []string) bool {
	switch strings.Join(path, "/") {
	case "", "apiVersion", "kind", "metadata", "metadata/name", "metadata/namespace":
		return true
	}
	return false
}

// whyUnmatched says why Kustomize is certain to find no object for an edit that needs one. Otherwise it returns "".
func (e *evaluation) whyUnmatched(edit *Edit) string {
	switch {
	case e.HasGaps || e.names.isPartial:
		return ""
	case edit.Means == Replicas:
		return e.names.whyNoWorkload(objectName{ID: edit.Target.ID})
	case edit.Means == MergePatch && edit.Target.isExact:
		return e.names.whyNoObject(k8s.ObjectOf(edit.Node))
	}
	return ""
}

func (all *names) whyNoWorkload(wanted objectName) string {
	workloads := all.where(objectName.hasReplicas)
	if !wanted.isLiteral() || slices.Contains(workloads, wanted.Name) {
		return ""
	}
	return fmt.Sprintf("the entry of replicas for %q matches no Deployment or StatefulSet", wanted.Name) + suggestion(wanted.Name, workloads)
}

func (all *names) whyNoObject(patch k8s.Object) string {
	wanted := nameOf(patch.ID, versionIn(patch.APIVersion))
	if !wanted.isLiteral() || all.ever[wanted] {
		return ""
	}

	ofKind := all.where(func(n objectName) bool { return n.Kind == wanted.Kind })
	ofAPI := all.where(func(n objectName) bool { return n.Is(wanted.Group, wanted.Kind) && n.version == wanted.version })
	switch {
	case slices.Contains(ofAPI, wanted.Name):
		return fmt.Sprintf("the patch of %s has another namespace than that object", patch.ID)
	case slices.Contains(ofKind, wanted.Name):
		return fmt.Sprintf(otherAPIVersion, patch.ID)
	}
	return fmt.Sprintf(noObject, patch.ID) + suggestion(wanted.Name, ofKind)
}

// where returns the sorted names of some objects.
func (all *names) where(isWanted func(objectName) bool) (found []string) {
	for n := range all.ever {
		if isWanted(n) {
			found = append(found, n.Name)
		}
	}
	slices.Sort(found)
	return found
}

func suggestion(written string, known []string) string {
	if meant, isNear := diag.Nearest(written, known); isNear {
		return fmt.Sprintf(" (did you mean %q?)", meant)
	}
	return ""
}
