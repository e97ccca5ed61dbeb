package rendering

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// This file describes what a kustomization does to proxies and meshes beyond what edsctl evaluates. A change needs a rendering if
// it changes that description.

// effect describes one object of a build, or something else that only Kustomize can evaluate. Its lines are only compared.
type effect struct {
	subject subject
	lines   []string
	files   []string // from which the lines come, apart from the kustomizations
}

type subject int

const (
	ofOther subject = iota
	ofMeshObject
	ofProxy
)

func (e *effect) add(file string, lines ...string) {
	if len(lines) > 0 {
		e.lines = append(e.lines, lines...)
		e.files = append(e.files, file)
	}
}

// fingerprint is equal for effects with the same lines.
type fingerprint [sha256.Size]byte

// keyFile is the name of a key, and a file that has a text for it.
type keyFile struct{ name, file string }

// effects are those of a build.
type effects struct {
	exists    bool // the version has this build
	described map[fingerprint]effect
	// listed has the whole files with configuration that the build makes keys of, even if an overlay replaces them.
	listed map[keyFile]bool
	// deployed has the keys that matter to a proxy, and replacedBy those that they replace, each with the files that do so.
	deployed   map[keyFile]bool
	replacedBy map[keyFile][]string
}

func (all effects) add(e effect) {
	if len(e.lines) == 0 {
		return
	}
	id := fingerprint(sha256.Sum256(fmt.Appendf(nil, "%q", e.lines)))
	e.files = append(e.files, all.described[id].files...)
	all.described[id] = e
}

func (all effects) has(id fingerprint) bool {
	_, found := all.described[id]
	return found
}

// survey finds the effects of one build.
type survey struct {
	*version
	build     *kustomize.Build
	manifests map[string]bool
	maps      []*kustomize.Object
	following map[*kustomize.Edit]bool // the replacements whose sources have been described
}

// effectsOf returns the effects of a kustomization. b may be nil.
func (v *version) effectsOf(b *bundle) effects {
	if b == nil || b.isChart() || b.isComponent() {
		return effects{}
	}
	if known := v.effects[b]; known.exists {
		return known
	}

	all := effects{exists: true, described: map[fingerprint]effect{}, listed: map[keyFile]bool{}, deployed: map[keyFile]bool{}, replacedBy: map[keyFile][]string{}}
	v.effects[b] = all
	if !v.matters(b) {
		return all
	}

	build := v.catalog.kustomizations.Build(b.kustomization)
	s := &survey{version: v, build: build, manifests: grouping.Set(build.Manifests, func(path string) string { return path }), maps: build.Maps()}
	s.addObjects(all)
	s.addUnknown(all, b)
	return all
}

func (s *survey) addObjects(all effects) {
	isMounted := map[*kustomize.Object]bool{}
	for _, o := range s.build.Objects {
		switch containers := s.proxyContainers(o); {
		case len(containers) > 0:
			all.add(s.describeProxy(o, containers))
			for _, c := range containers {
				for _, m := range c.Mounts() {
					isMounted[m.Object] = true
				}
			}
		case !o.IsWorkload() && !o.HoldsKeys() && s.isRelevantNode(o.Node):
			e := effect{subject: ofMeshObject, lines: []string{o.ID.String()}}
			s.addEdits(&e, o, meshFields())
			all.add(e)
		}
	}

	for _, o := range s.maps {
		if isMounted[o] || s.isRelevantMap(o) {
			all.add(s.describeMap(o))
			all.addDeployed(o.Keys())
		}
		for _, key := range o.Keys() {
			for ; key != nil; key = key.Replaces {
				if key.Form == kustomize.WholeFile && s.reading(key.File) != Unread {
					all.listed[keyFile{key.Name, key.File}] = true
				}
			}
		}
	}
}

func (all effects) addDeployed(keys []*kustomize.Key) {
	for _, key := range keys {
		all.deployed[keyFile{key.Name, key.File}] = true
		for old := key.Replaces; old != nil; old = old.Replaces {
			replaced := keyFile{old.Name, old.File}
			all.replacedBy[replaced] = append(all.replacedBy[replaced], key.File)
		}
	}
}

func meshFields() watch {
	return watch{{"spec"}, {"metadata", "labels", istioStep}, {"metadata", "annotations", istioStep}}
}

func (v *version) isRelevantNode(n document.Node) bool {
	if !n.IsValid() {
		return false
	}
	if _, isKnown := v.relevantNodes[n]; !isKnown {
		start, end := n.Offsets()
		v.relevantNodes[n] = v.relevant(n.Document().Source()[start:end])
	}
	return v.relevantNodes[n]
}

func (v *version) isRelevantMap(o *kustomize.Object) bool {
	return v.isRelevantNode(o.Node) || slices.ContainsFunc(o.Keys(), func(key *kustomize.Key) bool {
		if key.Form == kustomize.WholeFile {
			return v.reading(key.File) != Unread || v.isRelevantFile(key.File)
		}
		return v.isRelevantNode(key.Value)
	})
}

// proxyContainers returns those that mount a proxy's configuration, and an Envoy beside them, for which they may prepare it.
func (s *survey) proxyContainers(o *kustomize.Object) []*kustomize.Container {
	isReader := func(c *kustomize.Container) bool {
		return slices.ContainsFunc(c.Mounts(), func(m kustomize.Mount) bool { return s.isRelevantMap(m.Object) })
	}
	if !o.IsWorkload() || !slices.ContainsFunc(o.Containers, isReader) && !s.isRelevantNode(o.Node) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.Containers), func(c *kustomize.Container) bool { return !isReader(c) && !strings.Contains(c.Name+c.Image, "envoy") })
}

// containerFields returns the paths of a field in some containers of a workload.
func containerFields(kind string, containers []string, field ...string) (w watch) {
	for _, list := range []string{"initContainers", "containers"} {
		for _, name := range containers {
			w = append(w, slices.Concat(kustomize.PodPath(kind), []string{list, name}, field))
		}
	}
	return w
}

// startFields returns the arguments and mounts of some containers, and some volumes.
func startFields(kind string, containers, volumes []string) (w watch) {
	for _, field := range []string{"command", "args", "volumeMounts"} {
		w = append(w, containerFields(kind, containers, field)...)
	}
	for _, name := range volumes {
		w = append(w, append(kustomize.PodPath(kind), "volumes", name))
	}
	return w
}

var (
	variableUse    = lazy.Regexp(`\$[({]?(\w+)`)
	variableKey    = lazy.Regexp(`KeyRef":\{"key":"([^"]+)"`)
	variablePrefix = lazy.Regexp(`"prefix":"(\w+)"`)
)

func captures(pattern *regexp.Regexp, lines []string) []string {
	return grouping.Map(pattern.FindAllStringSubmatch(strings.Join(lines, "\n"), -1), func(match []string) string { return match[1] })
}

// describeProxy describes the mounts and arguments of a workload, with the variables that these and its mounted keys use.
func (s *survey) describeProxy(o *kustomize.Object, proxies []*kustomize.Container) effect {
	e := effect{subject: ofProxy, lines: []string{o.Kind + " " + o.FirstID().Name}}
	var containers, volumes []string
	for _, c := range proxies {
		containers = append(containers, c.Name)
		volumes = append(volumes, grouping.Map(c.Volumes, func(v kustomize.Volume) string { return v.Name })...)
		for _, m := range c.Mounts() {
			e.add(m.Object.File, fmt.Sprint(c.Name, " has ", m.Object.FirstID().Name, " at ", m.Path))
			if m.Object.Namespace != o.Namespace {
				e.add(m.Object.File, "from the namespace "+m.Object.Namespace)
			}
		}
	}
	slices.Sort(e.lines) // a patch reorders the containers
	s.addFields(&e, o, startFields(o.Kind, containers, volumes))

	variables := append(captures(variableUse(), e.lines), s.variablesInKeys(proxies)...)
	if len(variables) == 0 {
		return e
	}

	w := containerFields(o.Kind, containers, "envFrom")
	for _, name := range variables {
		w = append(w, containerFields(o.Kind, containers, "env", name)...)
	}
	s.addFields(&e, o, w)

	keys := captures(variableKey(), e.lines)
	for _, prefix := range append(captures(variablePrefix(), e.lines), "") {
		keys = append(keys, grouping.Map(variables, func(name string) string { return strings.TrimPrefix(name, prefix) })...)
	}
	for _, source := range s.maps {
		s.addKeys(&e, source, grouping.Distinct(keys)...)
	}
	return e
}

// variablesInKeys returns the variables of the templates that some containers mount, and of the scripts that may fill them in.
func (s *survey) variablesInKeys(containers []*kustomize.Container) (names []string) {
	for _, c := range containers {
		for _, m := range c.Mounts() {
			for _, key := range m.Object.Keys() {
				names = append(names, s.variablesIn(key)...)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (s *survey) variablesIn(key *kustomize.Key) []string {
	if names, isKnown := s.variables[key]; isKnown {
		return names
	}

	text := []byte(s.textOf(key))
	if key.IsBase64 {
		text, _ = base64.StdEncoding.DecodeString(key.Text) // what Kubernetes refuses has no variables
	}
	names := captures(variableUse(), []string{string(text)})
	for _, mark := range placeholder.FindInTemplate(text) {
		names = append(names, mark.Variables()...)
	}
	s.variables[key] = names
	return names
}

// describeMap describes the keys of a ConfigMap or Secret that the gate does not compare as they are deployed.
func (s *survey) describeMap(o *kustomize.Object) (e effect) {
	s.addEdits(&e, o, watch{{"data"}, {"binaryData"}, {"stringData"}})

	for _, key := range o.Keys() {
		var edits effect
		s.addEdits(&edits, o, watch{{anyStep, key.Name}})
		isCompared := key.Form == kustomize.Inline && s.manifests[key.File] || key.Form != kustomize.Literal && s.reading(key.File) != Unread
		if !isCompared || len(edits.lines) > 0 {
			s.addKeys(&e, o, key.Name)
		}
	}
	return e
}

// addKeys adds the text of some keys, if an object has them.
func (s *survey) addKeys(e *effect, o *kustomize.Object, names ...string) {
	for _, name := range names {
		if key := o.Key(name); key != nil {
			e.add(key.File, name+"="+s.textOf(key))
		}
	}
}

func (s *survey) textOf(key *kustomize.Key) string {
	if key.Form == kustomize.WholeFile {
		return string(s.catalog.read(key.File))
	}
	return key.Text
}

// addFields adds the watched fields of an object's manifest, and the edits of them.
func (s *survey) addFields(e *effect, o *kustomize.Object, w watch) {
	e.add(o.File, w.values(nil, o.Node)...)
	s.addEdits(e, o, w)
}

// addEdits adds the edits that may change the watched fields of an object.
func (s *survey) addEdits(e *effect, o *kustomize.Object, w watch) {
	s.following = map[*kustomize.Edit]bool{}
	s.addEditsOnce(e, o, w)
}

func (s *survey) addEditsOnce(e *effect, o *kustomize.Object, w watch) {
	dependsOnLabels := false
	for _, edit := range o.Edits {
		before := len(e.lines)
		s.addEdit(e, o, edit, w)
		if len(e.lines) > before && edit.Target.Conditions != "" {
			dependsOnLabels = true
			e.add(edit.File, edit.Target.Conditions)
		}
	}
	if !dependsOnLabels {
		return
	}

	var labels effect
	w = watch{{"metadata", "labels"}, {"metadata", "annotations"}}
	labels.add(o.File, w.values(nil, o.Node)...)
	for _, edit := range o.Edits {
		s.addEdit(&labels, o, edit, w)
	}

	e.files = slices.Concat(e.files, labels.files, []string{o.File})
	if o.HasUnknownLabels || o.IsPartial { // otherwise the build has only the edits that select the object
		e.lines = append(e.lines, labels.lines...)
	}
}

func (s *survey) addEdit(e *effect, o *kustomize.Object, edit *kustomize.Edit, w watch) {
	switch edit.Means {
	case kustomize.MergePatch:
		e.add(edit.File, w.values(nil, edit.Node)...)
	case kustomize.JSONPatch:
		e.add(edit.File, w.operations(edit)...)
	case kustomize.Plugin:
		e.add(edit.File, encode(edit.Node))
	case kustomize.Labels, kustomize.Annotations:
		if text := encode(edit.Node); w.touches([]string{"metadata", "labels", text}) {
			e.add(edit.File, text)
		}
	case kustomize.Replacement:
		if s.mayReplace(o, edit, w) {
			e.add(edit.File, encode(edit.Node))
			s.addSource(e, edit)
		}
	}
}

func (s *survey) mayReplace(o *kustomize.Object, edit *kustomize.Edit, w watch) bool {
	if edit.Variable == "" {
		w = append(slices.Clip(w), []string{"metadata", "name"}, []string{"metadata", "namespace"})
		return slices.ContainsFunc(edit.Paths, func(path string) bool { return w.touches(kustomize.Steps(path)) })
	}

	texts := w.values(nil, o.Node)
	for _, patch := range o.Edits {
		texts = slices.Concat(texts, w.values(nil, patch.Node), w.operations(patch))
	}
	for _, key := range o.Keys() {
		if w.touches([]string{"data", key.Name}) {
			texts = append(texts, s.textOf(key))
		}
	}
	return strings.Contains(strings.Join(texts, "\n"), "$("+edit.Variable+")")
}

// addSource adds the value that a replacement copies.
func (s *survey) addSource(e *effect, edit *kustomize.Edit) {
	if s.following[edit] {
		return
	}
	s.following[edit] = true

	path := kustomize.Steps(edit.SourcePath)
	for _, o := range s.build.Objects {
		if !edit.Source.Selects(o) {
			continue
		}

		e.add(o.File, append(watch{path}.values(nil, o.Node), o.ID.String())...)
		s.addEditsOnce(e, o, watch{path})
		s.addKeys(e, o, path...)
	}
}

// addUnknown adds what the build has from elsewhere or cannot read, and the edits that may be meant for those objects.
func (s *survey) addUnknown(all effects, b *bundle) {
	for _, problem := range s.build.Problems {
		e := effect{lines: []string{problem.Message}}
		isUnparsed := problem.Kind == kustomize.Invalid || problem.Kind == kustomize.Unreadable && !kustomize.IsFile(problem.File)
		if isUnparsed && !s.manifests[problem.File] || problem.Kind == kustomize.TooLarge {
			e.add(problem.File, string(s.catalog.read(problem.File)))
		}
		all.add(e)
	}
	if !s.build.HasGaps && len(b.kustomization.Opaque) == 0 {
		return
	}

	isLocal := map[*kustomize.Edit]bool{}
	for _, o := range s.build.Objects {
		for _, edit := range o.Edits {
			isLocal[edit] = edit.Target.Name != ""
		}
	}

	for _, inner := range withIncluded(b) {
		if inner.isChart() {
			continue
		}
		for _, n := range inner.kustomization.Opaque {
			all.add(effect{lines: []string{encode(n.Node)}, files: []string{n.File}})
		}
		for _, edit := range inner.kustomization.Edits {
			if s.build.HasGaps && !isLocal[edit] && (inner == b || inner.isComponent()) {
				all.add(s.describeStray(edit))
			}
		}
	}
}

// describeStray describes an edit whose target may be an unknown proxy or mesh object.
func (s *survey) describeStray(edit *kustomize.Edit) (e effect) {
	if edit.Means == kustomize.Labels || edit.Means == kustomize.Annotations {
		return e
	}

	w := startFields(edit.Target.Kind, []string{anyStep}, []string{anyStep})
	if s.isRelevantNode(edit.Node) || s.relevant([]byte("kind: "+edit.Target.Kind)) {
		w = slices.Concat(w, meshFields())
	}
	s.addEdits(&e, &kustomize.Object{IsPartial: true, Edits: []*kustomize.Edit{edit}}, w)
	if len(e.lines) > 0 {
		e.lines = append(e.lines, edit.Target.String())
	}
	return e
}
