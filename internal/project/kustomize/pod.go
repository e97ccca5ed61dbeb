package kustomize

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file applies edits to the spec of a workload's pods. Builds share its values, so each edit copies what it changes.

// PodPath returns the fields that lead to the spec of the pods in a workload of some kind.
func PodPath(kind string) []string {
	switch kind {
	case "Pod":
		return []string{"spec"}
	case "CronJob":
		return []string{"spec", "jobTemplate", "spec", "template", "spec"}
	}
	return []string{"spec", "template", "spec"}
}

func podSpec(kind string, object document.Node) document.Node {
	return k8s.Child(object, PodPath(kind)...)
}

// IsWorkload reports whether the object has pods.
func (o *Object) IsWorkload() bool { return o.workload != nil }

// at returns the value under some keys, or nil.
func at(value any, keys ...string) any {
	for _, key := range keys {
		fields, _ := value.(map[string]any)
		value = fields[key]
	}
	return value
}

func textAt(value any, keys ...string) string {
	text, _ := at(value, keys...).(string)
	return text
}

func listAt(value any, keys ...string) []any {
	list, _ := at(value, keys...).([]any)
	return list
}

// mergeKeys has the field by which the items of each list are merged. A patch replaces the other lists that matter here.
var mergeKeys = map[string]string{"containers": "name", "initContainers": "name", "volumes": "name", "volumeMounts": "mountPath"}

// merged applies a strategic merge patch to a value. It returns nil if the patch deletes it.
func merged(value, patch any) any {
	changes, isMapping := patch.(map[string]any)
	if !isMapping {
		return patch
	}

	fields := map[string]any{}
	switch old, _ := value.(map[string]any); textAt(patch, patchDirective) {
	case "delete":
		return nil
	case "replace":
	default:
		maps.Copy(fields, old)
	}

	for name, change := range changes {
		if items, isList := change.([]any); isList && mergeKeys[name] != "" {
			fields[name] = mergedItems(listAt(fields, name), items, mergeKeys[name])
		} else if name != patchDirective {
			fields[name] = merged(fields[name], change)
		}
	}
	return fields
}

// mergedItems puts the items of the patch first, as Kustomize does.
func mergedItems(items, patch []any, key string) (all []any) {
	unpatched := map[string]any{}
	for _, item := range items {
		unpatched[textAt(item, key)] = item
	}
	if slices.ContainsFunc(patch, func(change any) bool { return at(change, key) == nil && textAt(change, patchDirective) == "replace" }) {
		clear(unpatched)
	}

	for _, change := range patch {
		name := textAt(change, key)
		if item := merged(unpatched[name], change); item != nil && name != "" {
			all = append(all, item)
		}
		delete(unpatched, name)
	}
	for _, item := range items {
		if unpatched[textAt(item, key)] != nil {
			all = append(all, item)
		}
	}
	return all
}

// operated adds, replaces or removes the value at a path. ok is false if the path leads nowhere.
func operated(value any, op string, path []string, given any) (_ any, ok bool) {
	if len(path) == 0 {
		return given, true
	}

	if fields, isMapping := value.(map[string]any); isMapping && fields != nil {
		fields = maps.Clone(fields)
		fields[path[0]], ok = operated(fields[path[0]], op, path[1:], given)
		return fields, ok
	}

	items, isList := value.([]any)
	i, err := strconv.Atoi(path[0])
	if path[0] == "-" {
		i, err = len(items), nil
	}

	items = slices.Clone(items)
	switch isLast := len(path) == 1; {
	case !isList || err != nil || i < 0 || i > len(items):
		return value, false
	case isLast && op == "add":
		return slices.Insert(items, i, given), true
	case i == len(items):
		return value, false
	case isLast && op == "remove":
		return slices.Delete(items, i, i+1), true
	}
	items[i], ok = operated(items[i], op, path[1:], given)
	return items, ok
}

// operated applies a step of a JSON patch to a part of the object, from which path starts.
func (o *Object) operated(part any, op Operation, path []string) any {
	changed, ok := operated(part, op.Op, path, k8s.Value(op.Value))
	if ok && slices.Contains([]string{"add", "replace", "remove"}, op.Op) {
		return changed
	}

	o.doubt(op.Path)
	if op.Op == "move" {
		o.doubt(op.From)
	}
	return part
}

// doubt records that a field of an object may have another value than the evaluated one.
func (o *Object) doubt(path []string) {
	touches := func(fields ...string) bool {
		return slices.EqualFunc(path[:min(len(path), len(fields))], fields[:min(len(path), len(fields))], func(step, field string) bool {
			return step == field || step == "*" || field == "*"
		})
	}
	inContainers := func(field string) bool {
		return slices.ContainsFunc(o.runningLists(), func(list string) bool { return touches(append(PodPath(o.Kind), list, "*", field)...) })
	}

	o.hasUnknownMounts = o.hasUnknownMounts || inContainers("volumeMounts") || touches(append(PodPath(o.Kind), "volumes")...)
	o.hasUnknownCommands = o.hasUnknownCommands || slices.ContainsFunc([]string{"command", "args", "image"}, inContainers)
	o.HasUnknownLabels = o.HasUnknownLabels || touches("metadata", fieldLabels) || touches("metadata", fieldAnnotations)
}

func isSidecar(initContainer any) bool { return textAt(initContainer, "restartPolicy") == "Always" }

// runningLists returns the fields of a pod that have containers which keep running.
func (o *Object) runningLists() []string {
	if slices.ContainsFunc(listAt(o.workload, append(PodPath(o.Kind), "initContainers")...), isSidecar) {
		return []string{"containers", "initContainers"}
	}
	return []string{"containers"}
}

// renameImage applies an entry of images.
func (o *Object) renameImage(entry document.Node) {
	for _, list := range []string{"containers", "initContainers"} {
		for i, container := range listAt(o.workload, append(PodPath(o.Kind), list)...) {
			if imageName(textAt(container, "image")) == imageName(field(entry, "name").Text()) {
				path := append(PodPath(o.Kind), list, strconv.Itoa(i), "image")
				o.workload, _ = operated(o.workload, "replace", path, field(entry, "newName").Text())
			}
		}
	}
}

// imageName returns an image without its tag and digest.
func imageName(image string) string {
	image, _, _ = strings.Cut(image, "@")
	if name, tag, hasColon := strings.CutLast(image, ":"); hasColon && !strings.Contains(tag, "/") {
		return name
	}
	return image
}
