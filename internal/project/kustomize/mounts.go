package kustomize

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Container is one of a workload, after the patches of its build.
type Container struct {
	Name, Image string
	// Place is that of its entry in the workload's manifest, or else of the workload.
	Place
	// IsInit is set if it ends before the others start, which a sidecar among the init containers does not.
	IsInit bool
	// Words are its command and its arguments. HasCommand is unset if the image supplies the former.
	Words      []string
	HasCommand bool
	// IsKnown is set if no unapplied edit may change its image, its words or its volumes.
	IsKnown bool
	// Volumes are those that it mounts.
	Volumes []Volume
	// Offered has the ConfigMaps and Secrets in the volumes of its pod, whether or not it mounts them.
	Offered []*Object
}

// Volume is a volume as one container mounts it.
type Volume struct {
	Name, Path string
	Mounts     []Mount
	// IsKnown is set if it has no other files than those of Mounts.
	IsKnown bool
}

// Mount is a place at which a container sees a ConfigMap or Secret of the build, or one of its keys.
type Mount struct {
	// Path is the directory with all keys, or the file of Key.
	Path   string
	Object *Object
	Key    string
}

// Mounts returns those of all volumes.
func (c *Container) Mounts() (all []Mount) {
	for _, v := range c.Volumes {
		all = append(all, v.Mounts...)
	}
	return all
}

// Find returns the innermost volume around an absolute path, and the key that is there. Either may be nil.
func (c *Container) Find(file string) (volume *Volume, key *Key) {
	file = strings.Replace(path.Clean(file), "/..data/", "/", 1) // the link through which Kubernetes updates all keys at once
	for i, v := range c.Volumes {
		isAround := strings.HasPrefix(file+"/", strings.TrimSuffix(v.Path, "/")+"/")
		if isAround && (volume == nil || len(v.Path) > len(volume.Path)) {
			volume = &c.Volumes[i]
		}
	}
	if volume == nil {
		return nil, nil
	}

	for _, m := range volume.Mounts {
		if m.Key == "" && m.Path == path.Dir(file) || m.Key != "" && m.Path == file {
			key = cmp.Or(m.Object.Key(cmp.Or(m.Key, path.Base(file))), key)
		}
	}
	return volume, key
}

func (e *evaluation) resolveContainers() {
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
		o.Containers = o.containers(func(kind, name string) *Object { return o.referent(byName, kind, name) })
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

func (o *Object) containers(referent func(kind, name string) *Object) (all []*Container) {
	pod := at(o.workload, PodPath(o.Kind)...)
	volumes := map[string]Volume{}
	var offered []*Object
	for _, value := range listAt(pod, "volumes") {
		v := volumeOf(value, referent)
		v.IsKnown = v.IsKnown && !o.hasUnknownMounts
		volumes[v.Name] = v
		offered = append(offered, grouping.Map(v.Mounts, func(m Mount) *Object { return m.Object })...)
	}

	places := map[string]Place{}
	for _, n := range items(podSpec(o.Kind, o.Node), "initContainers", "containers") {
		places[k8s.Text(n, "name")] = Place{o.File, n.Span()}
	}

	for _, list := range []string{"containers", "initContainers"} {
		for _, value := range listAt(pod, list) {
			c := &Container{Name: textAt(value, "name"), Image: imageName(textAt(value, "image")), Offered: offered}
			c.IsInit = list != "containers" && !isSidecar(value)
			c.Place = cmp.Or(places[c.Name], o.Place)
			c.Words = grouping.Map(slices.Concat(listAt(value, "command"), listAt(value, "args")), func(word any) string { return textAt(word) })
			c.HasCommand = len(listAt(value, "command")) > 0
			c.IsKnown = !o.hasUnknownMounts && !o.hasUnknownCommands

			for _, mount := range listAt(value, "volumeMounts") {
				c.Volumes = append(c.Volumes, volumes[textAt(mount, "name")].mountedBy(mount))
			}
			if slices.ContainsFunc(c.Volumes, func(v Volume) bool { return !path.IsAbs(v.Path) || strings.ContainsAny(v.Path, "${") }) {
				c.doubtVolumes() // one with a placeholder may be anywhere
			}
			all = append(all, c)
		}
	}
	return all
}

func (c *Container) doubtVolumes() {
	c.IsKnown = false
	for i := range c.Volumes {
		c.Volumes[i].IsKnown = false
	}
}

// volumeOf returns what a volume holds, with paths that are relative to it.
func volumeOf(value any, referent func(kind, name string) *Object) Volume {
	v := Volume{Name: textAt(value, "name"), IsKnown: true}
	sources := listAt(value, "projected", "sources")
	if len(sources) == 0 {
		sources = []any{value}
	}

	for _, source := range sources {
		kind, reference := kindConfigMap, at(source, "configMap")
		if reference == nil {
			kind, reference = kindSecret, at(source, "secret")
		}

		// An object without keys is there for a controller to fill.
		o := referent(kind, cmp.Or(textAt(reference, "name"), textAt(reference, "secretName")))
		v.IsKnown = v.IsKnown && o != nil && len(o.keys) > 0 && !o.IsPartial && len(o.Unapplied()) == 0
		if o == nil {
			continue
		}

		selected := listAt(reference, "items")
		if len(selected) == 0 {
			v.Mounts = append(v.Mounts, Mount{Object: o})
		}
		for _, item := range selected {
			v.Mounts = append(v.Mounts, Mount{Path: textAt(item, "path"), Object: o, Key: textAt(item, "key")})
			v.IsKnown = v.IsKnown && !strings.ContainsAny(textAt(item, "path")+textAt(item, "key"), "${")
		}
	}
	return v
}

// mountedBy returns the volume as an entry of volumeMounts shows it.
func (v Volume) mountedBy(mount any) Volume {
	subPath := path.Clean("/" + textAt(mount, "subPath"))
	mounted := Volume{Name: textAt(mount, "name"), Path: path.Clean(textAt(mount, "mountPath"))}
	mounted.IsKnown = v.IsKnown && at(mount, "subPathExpr") == nil && !strings.ContainsAny(subPath, "${")

	for _, m := range v.Mounts {
		inside, isInside := strings.CutPrefix(path.Join("/", m.Path)+"/", strings.TrimSuffix(subPath, "/")+"/")
		switch {
		case isInside:
			m.Path = path.Join(mounted.Path, inside)
		case m.Key == "":
			m.Path, m.Key = mounted.Path, subPath[1:]
		default:
			continue
		}
		mounted.Mounts = append(mounted.Mounts, m)
	}
	return mounted
}
