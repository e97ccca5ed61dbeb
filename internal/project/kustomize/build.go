package kustomize

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// maxSteps bounds the objects, keys and edits that one Reader handles. A few kustomizations that each include the one before
// twice would otherwise never end.
const maxSteps = 2_000_000

// Build is what a kustomization deploys.
type Build struct {
	*Kustomization
	// Includes has the builds that it or its components list.
	Includes []*Build
	// IsIncluded is set once a build that includes it has been evaluated.
	IsIncluded bool

	// The remaining fields cover all that it includes.

	// Manifests are the files that are listed as resources.
	Manifests []string
	// Objects has its ConfigMaps, Secrets and workloads, and what Options.Follow selects.
	Objects []*Object
	// Removed has the keys that were dropped without another of the same name in their place.
	Removed []*Key
	// HasGaps is set if it has objects that are unknown, such as those of a remote base, a chart or an unreadable file.
	HasGaps bool
	// Problems has the same pointer for a problem that several builds share.
	Problems []*Problem

	names names
}

// Maps returns the ConfigMaps and Secrets of a build.
func (b *Build) Maps() []*Object {
	return slices.DeleteFunc(slices.Clone(b.Objects), func(o *Object) bool { return !o.HoldsKeys() })
}

// Build evaluates a kustomization.
func (r *Reader) Build(k *Kustomization) *Build {
	if b := r.builds[k]; b != nil {
		return b
	}

	e := &evaluation{reader: r, Build: &Build{Kustomization: k}, byID: map[k8s.ID][]*Object{}, isDeleted: map[*Object]bool{}}
	e.names.ever = map[objectName]bool{}
	r.builds[k] = e.Build
	e.run(k)
	e.finish()
	return e.Build
}

// evaluation is a build in progress.
type evaluation struct {
	*Build
	reader    *Reader
	byID      map[k8s.ID][]*Object // by each ID that they have had
	isDeleted map[*Object]bool
}

// run applies the build's own kustomization, or one of its components, to the objects so far.
func (e *evaluation) run(k *Kustomization) {
	if k.Invalid != nil {
		e.HasGaps = true
		e.Problems = append(e.Problems, k.Invalid)
		return
	}
	if !e.spend(1 + len(k.Listed) + len(k.Edits) + len(k.generators) + len(k.problems)) {
		return
	}

	e.reader.active[k] = true
	defer delete(e.reader.active, k)
	e.HasGaps = e.HasGaps || k.hasGaps
	e.names.isPartial = e.names.isPartial || k.hasConfigurations
	e.Problems = append(e.Problems, k.problems...)

	for _, entry := range k.resources {
		e.include(entry, false)
	}
	for _, g := range k.generators {
		e.generate(g)
	}
	for _, entry := range k.components {
		e.include(entry, true)
	}
	for _, edit := range k.Edits {
		e.apply(edit)
	}
}

func (e *evaluation) include(entry Entry, asComponent bool) {
	k := entry.Kustomization
	switch {
	case k == nil:
		e.addManifest(entry)
	case e.reader.active[k]:
		e.HasGaps = true
		e.report(entry.at, Cycle, "the kustomization includes itself through this entry")
	case k.Invalid == nil && k.IsComponent && !asComponent:
		e.HasGaps = true
		e.report(entry.at, Conflict, "the directory has a Component, so it must be listed under components")
	case k.Invalid == nil && !k.IsComponent && asComponent:
		e.HasGaps = true
		e.report(entry.at, Conflict, "the directory has no Component, so it must be listed under resources")
	case asComponent:
		e.run(k)
	default:
		e.addBuild(e.reader.Build(k), entry.at)
	}
}

func (e *evaluation) addBuild(inner *Build, at Place) {
	inner.IsIncluded = true
	e.Includes = append(e.Includes, inner)
	if !e.spend(len(inner.Objects) + len(inner.names.current) + len(inner.names.ever) + len(inner.Manifests) + len(inner.Removed) + len(inner.Problems)) {
		return
	}

	e.Manifests = append(e.Manifests, inner.Manifests...)
	e.Removed = append(e.Removed, inner.Removed...)
	e.Problems = append(e.Problems, inner.Problems...)
	e.HasGaps = e.HasGaps || inner.HasGaps
	e.names.addAll(inner.names)
	for _, o := range inner.Objects {
		e.add(o.clone(), at)
	}
}

func (e *evaluation) addManifest(entry Entry) {
	e.Manifests = append(e.Manifests, entry.Path)
	m := e.reader.parseFile(entry.Path)
	if m.err != nil {
		e.HasGaps = true
		e.Problems = append(e.Problems, fileProblem(entry.Path, Unreadable, m.err))
	}

	sources := k8s.Objects(m.docs...)
	if len(sources) == 0 { // a step before Kustomize may fill the file, as for Helm's post-renderer
		e.names.isPartial = true
	}

	follow := e.reader.options.Follow
	for _, source := range sources {
		o := newObject(source.ID, Place{entry.Path, source.Span()})
		o.Node, o.version = source.Node, versionIn(source.APIVersion)
		o.addMetadata(k8s.Child(o.Node, "metadata"))
		e.names.add(nameOf(o.ID, o.version))

		switch pod := podSpec(o.Kind, o.Node); {
		case !e.spend(1):
			return
		case o.HoldsKeys():
			for _, section := range sections() {
				e.setKeys(o, inlineKeys(entry.Path, o.ID, section, k8s.Child(o.Node, section)))
			}
		case k8s.Child(pod, "containers").IsValid():
			o.workload = k8s.Value(o.Node)
		case follow == nil || !follow(source):
			continue
		}
		e.add(o, entry.at)
	}
}

// add appends an object, unless the build has one of that name. at is the entry that brings it.
func (e *evaluation) add(o *Object, at Place) {
	for _, other := range e.byID[normal(o.ID)] {
		if !e.isDeleted[other] && normal(other.ID) == normal(o.ID) {
			e.report(at, Conflict, "%s is defined twice", o.ID)
			return
		}
	}

	e.spend(len(o.ids))
	e.Objects = append(e.Objects, o)
	for _, id := range o.ids {
		e.byID[normal(id)] = append(e.byID[normal(id)], o)
	}
}

// find returns the objects that have or have had an ID.
func (e *evaluation) find(id k8s.ID) []*Object {
	return slices.DeleteFunc(grouping.Distinct(e.byID[normal(id)]), func(o *Object) bool { return e.isDeleted[o] })
}

func (e *evaluation) rename(o *Object, namespace, name string) {
	if namespace == o.Namespace && name == o.Name || !e.spend(len(name)/bytesPerStep) {
		return
	}
	o.Namespace, o.Name = namespace, name
	o.ids = append(o.ids, o.ID)
	e.byID[normal(o.ID)] = append(e.byID[normal(o.ID)], o)
}

// bytesPerStep makes a name that grows with each prefix count towards maxSteps.
const bytesPerStep = 64

func (e *evaluation) report(at Place, kind ProblemKind, format string, args ...any) {
	e.Problems = append(e.Problems, problemAt(at, kind, format, args...))
}

// spend counts steps, and reports whether the evaluation may go on.
func (e *evaluation) spend(steps int) bool {
	e.reader.steps += steps
	return e.reader.steps <= maxSteps
}

func (e *evaluation) finish() {
	if !e.spend(0) {
		problem := problemAt(Place{File: e.File}, TooLarge, "the kustomizations have more than %d objects, keys and edits in all their builds", maxSteps)
		*e.Build = Build{Kustomization: e.Kustomization, HasGaps: true, Problems: []*Problem{problem}}
		return
	}

	e.Objects = slices.DeleteFunc(e.Objects, func(o *Object) bool { return e.isDeleted[o] })
	for _, namesakes := range grouping.By(e.Objects, func(o *Object) k8s.ID { return normal(o.ID) }) {
		if len(namesakes) > 1 {
			e.report(Place{File: e.File}, Conflict, "%d objects get the name %s", len(namesakes), namesakes[0].ID)
		}
	}

	e.Includes = grouping.Distinct(e.Includes)
	e.Manifests = grouping.Distinct(e.Manifests)
	e.Removed = grouping.Distinct(e.Removed)
	e.Problems = grouping.Distinct(e.Problems)
	e.resolveContainers()
}
