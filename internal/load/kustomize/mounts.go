package kustomize

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

// Mount is a place at which a container sees a ConfigMap or Secret, or one of its keys. It follows from the workload's manifest,
// its strategic merge patches, and the items that JSON patches add.
type Mount struct {
	Container string
	// Path is the directory with all keys, or the file of Key.
	Path   string
	Object *Object
	Key    string
}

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

func (e *evaluation) resolveMounts() {
	byName := map[k8s.ID][]*Object{}
	for _, o := range e.Maps() {
		for _, id := range o.ids {
			for _, namespace := range []string{o.Namespace, anyNamespace} {
				key := k8s.ID{Kind: id.Kind, Namespace: namespace, Name: id.Name}
				byName[key] = append(byName[key], o)
			}
		}
	}

	for _, o := range e.Objects {
		o.Mounts = o.mounts(func(kind, name string) *Object { return o.referent(byName, kind, name) })
	}
}

const anyNamespace = "*"

// referent returns the object that a workload means by a name. Of several that have had the name, that is the one which was
// renamed with the workload.
func (o *Object) referent(byName map[k8s.ID][]*Object, kind, name string) *Object {
	candidates := byName[k8s.ID{Kind: kind, Namespace: o.Namespace, Name: name}]
	if len(candidates) == 0 {
		candidates = byName[k8s.ID{Kind: kind, Namespace: anyNamespace, Name: name}]
	}

	var found *Object
	for _, c := range candidates {
		if c.MayShareNamespace(o.ID) && (found == nil || c.Affixes == o.Affixes && found.Affixes != o.Affixes) {
			found = c
		}
	}
	return found
}

// mountPoint is where a container has a volume.
type mountPoint struct{ container, path string }

// addition is a volume that a JSON patch adds, or a mount if it has a container.
type addition struct {
	container string
	item      document.Node
}

// addToPods records what an operation adds to a list of volumes or mounts.
func (o *Object) addToPods(op Operation) {
	pod := PodPath(o.Kind)
	if len(op.Path) <= len(pod) || !slices.Equal(op.Path[:len(pod)], pod) {
		return
	}

	container, steps := "", op.Path[len(pod):]
	if len(steps) > 2 && steps[2] == "volumeMounts" {
		containers := items(o.Pods[0], steps[0])
		if i, err := strconv.Atoi(steps[1]); err == nil && 0 <= i && i < len(containers) {
			container, steps = k8s.Text(containers[i], "name"), steps[2:]
		}
	}
	if container == "" && steps[0] != "volumes" || len(steps) > 2 {
		return
	}

	added := []document.Node{op.Value}
	if len(steps) == 1 {
		added = k8s.Items(op.Value)
	}
	for _, item := range added {
		o.additions = append(o.additions, addition{container, item})
	}
}

// mounts returns those of a workload. As Kubernetes does, it merges volumes by name, and mounts by path.
func (o *Object) mounts(referent func(kind, name string) *Object) (mounts []Mount) {
	volumes := map[string]document.Node{}
	points := map[mountPoint]document.Node{}
	for _, pod := range o.Pods {
		for _, volume := range items(pod, "volumes") {
			mergeItem(volumes, k8s.Text(volume, "name"), volume)
		}
		for _, container := range items(pod, "initContainers", "containers") {
			for _, mount := range items(container, "volumeMounts") {
				mergeItem(points, mountPoint{k8s.Text(container, "name"), k8s.Text(mount, "mountPath")}, mount)
			}
		}
	}

	for _, added := range o.additions {
		if added.container == "" {
			volumes[k8s.Text(added.item, "name")] = added.item
		} else {
			points[mountPoint{added.container, k8s.Text(added.item, "mountPath")}] = added.item
		}
	}

	inOrder := func(a, b mountPoint) int {
		return cmp.Or(cmp.Compare(a.container, b.container), cmp.Compare(a.path, b.path))
	}
	for _, point := range slices.SortedFunc(maps.Keys(points), inOrder) {
		subPath := k8s.Text(points[point], "subPath")
		for _, m := range contentsOf(volumes[k8s.Text(points[point], "name")], referent) {
			m.Container = point.container
			switch {
			case subPath == "":
				m.Path = path.Join(point.path, m.Path)
			case m.Key == "" || m.Path == subPath:
				m.Path, m.Key = path.Clean(point.path), cmp.Or(m.Key, subPath)
			default:
				continue
			}
			mounts = append(mounts, m)
		}
	}
	return mounts
}

func mergeItem[K comparable](all map[K]document.Node, key K, item document.Node) {
	if k8s.Text(item, patchDirective) == "delete" {
		delete(all, key)
	} else {
		all[key] = item
	}
}

// contentsOf returns what a volume holds, with paths that are relative to it.
func contentsOf(volume document.Node, referent func(kind, name string) *Object) (contents []Mount) {
	for _, source := range append(items(k8s.Child(volume, "projected"), "sources"), volume) {
		kind, reference := kindConfigMap, k8s.Child(source, "configMap")
		if !reference.IsValid() {
			kind, reference = kindSecret, k8s.Child(source, "secret")
		}

		o := referent(kind, cmp.Or(k8s.Text(reference, "name"), k8s.Text(reference, "secretName")))
		if o == nil {
			continue
		}

		selected := items(reference, "items")
		if len(selected) == 0 {
			contents = append(contents, Mount{Object: o})
		}
		for _, item := range selected {
			contents = append(contents, Mount{Path: k8s.Text(item, "path"), Object: o, Key: k8s.Text(item, "key")})
		}
	}
	return contents
}
