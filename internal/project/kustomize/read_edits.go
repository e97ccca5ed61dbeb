package kustomize

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// readEdits reads the edits in the order in which Kustomize applies them.
func (p *parser) readEdits(root document.Node) {
	addField := func(means Means, name string) {
		if n := field(root, name); n.IsValid() {
			pairs := []document.Node{n}
			if n.Kind() == document.Sequence {
				pairs = grouping.Map(k8s.Items(n), func(entry document.Node) document.Node { return field(entry, "pairs") })
			}
			p.addEdit(&Edit{Place: p.placeOf(n), Means: means, Node: n, pairs: pairs})
		}
	}

	p.readMergePatches(items(root, "patchesStrategicMerge"))
	for _, n := range items(root, "patches") {
		p.readPatch(n, field(n, "patch"), field(n, "path"))
	}

	addField(Namespace, "namespace")
	addField(Prefix, "namePrefix")
	addField(Suffix, "nameSuffix")
	addField(Labels, "labels")
	addField(Labels, "commonLabels")
	addField(Annotations, "commonAnnotations")

	for _, n := range items(root, "patchesJson6902") {
		p.readPatch(n, field(n, "patch"), field(n, "path"))
	}
	for _, n := range items(root, "replicas") {
		p.addEdit(&Edit{Place: p.placeOf(n), Means: Replicas, Target: selectorOf(n), Node: n})
	}
	for _, n := range items(root, "images") {
		p.readImage(n)
	}
	for _, n := range items(root, "replacements") {
		p.readReplacements(n)
	}
	for _, n := range items(root, "transformers") {
		p.readPlugins(n, (*parser).readTransformer)
	}
	for _, n := range items(root, "vars") {
		e := &Edit{Place: p.placeOf(n), Means: Replacement, Node: n, Source: selectorOf(field(n, "objref")), Variable: field(n, "name").Text()}
		e.SourcePath = cmp.Or(field(field(n, "fieldref"), "fieldPath").Text(), defaultFieldPath)
		p.addEdit(e)
	}
}

const defaultFieldPath = "metadata.name"

func (p *parser) addEdit(e *Edit) { p.k.Edits = append(p.k.Edits, e) }

func (p *parser) readImage(entry document.Node) {
	if field(entry, "newName").IsValid() {
		p.addEdit(&Edit{Place: p.placeOf(entry), Means: Image, Node: entry})
	}
}

// isInline tells a YAML text from a path, in the fields that take either.
func isInline(n document.Node) bool { return strings.ContainsAny(n.Text(), "\n{") }

// documentsOf parses the text of an entry, or else the file that its path names. If it cannot, it reports why, and adds an edit
// that may change the entry's target in any way.
func (p *parser) documentsOf(entry, text, path document.Node, role Role) (file string, docs []*document.Document) {
	unknown := &Edit{Place: p.placeOf(entry), Means: Plugin, Target: selectorOf(field(entry, "target")), Node: entry}
	if text.Text() != "" {
		docs, err := text.Embedded(document.YAML, document.Limits{})
		if err != nil {
			p.k.problems = append(p.k.problems, fileProblem(p.file, Unreadable, err))
			p.addEdit(unknown)
			return "", nil
		}
		return p.file, docs
	}

	file, err := p.listFile(entry, path.Text(), role)
	if err != nil {
		p.reportUnreadable(entry, path.Text(), err)
		p.addEdit(unknown)
		return "", nil
	}

	m := p.parseFile(file)
	if m.err != nil {
		p.k.problems = append(p.k.problems, fileProblem(file, Unreadable, m.err))
		p.addEdit(unknown)
		return "", nil
	}
	return file, m.docs
}

// readMergePatches reads entries that are each a patch or the path of one.
func (p *parser) readMergePatches(entries []document.Node) {
	for _, n := range entries {
		if isInline(n) {
			p.readPatch(n, n, document.Node{})
		} else {
			p.readPatch(n, document.Node{}, n)
		}
	}
}

func (p *parser) readPatch(entry, text, path document.Node) {
	if text.Text() == "" && path.Text() == "" {
		p.report(entry, Invalid, "the entry has neither a path nor a patch")
		return
	}

	file, docs := p.documentsOf(entry, text, path, Patch)
	target := field(entry, "target")
	mayRename := k8s.Value(field(field(entry, "options"), "allowNameChange")) == true
	mayChangeKind := k8s.Value(field(field(entry, "options"), "allowKindChange")) == true

	for _, doc := range docs {
		at := Place{file, doc.Root.Span()}
		switch {
		case isJSONPatch(doc.Root) && !target.IsValid():
			p.report(entry, Invalid, "a JSON patch needs a target")
		case doc.Root.Kind() == document.Sequence:
			p.addEdit(&Edit{Place: at, Means: JSONPatch, Target: selectorOf(target), Node: doc.Root})
		case doc.Root.Kind() == document.Mapping && target.IsValid():
			p.addEdit(&Edit{Place: at, Means: MergePatch, Target: selectorOf(target), Node: doc.Root, mayRename: mayRename, mayChangeKind: mayChangeKind})
		default:
			for _, o := range k8s.Objects(doc) {
				named := Selector{ID: o.ID, isExact: true, version: wholePattern(versionIn(o.APIVersion))}
				p.addEdit(&Edit{Place: at, Means: MergePatch, Target: named, Node: o.Node, mayRename: mayRename})
			}
		}
	}
}

func isJSONPatch(n document.Node) bool {
	return slices.ContainsFunc(k8s.Items(n), func(operation document.Node) bool { return k8s.Child(operation, "op").IsValid() })
}

// readReplacements reads an entry of replacements, which may name a file with several.
func (p *parser) readReplacements(entry document.Node) {
	file, all := p.file, []document.Node{entry}
	if path := field(entry, "path"); path.Text() != "" {
		var docs []*document.Document
		file, docs = p.documentsOf(entry, document.Node{}, path, Settings)
		all = append(k8s.Items(firstRoot(docs)), firstRoot(docs))
	}

	for _, n := range all {
		source := field(n, "source")
		for _, target := range items(n, "targets") {
			e := &Edit{Place: Place{file, n.Span()}, Means: Replacement, Target: selectorOf(field(target, "select")), Node: n}
			e.Source = selectorOf(source)
			e.SourcePath = cmp.Or(field(source, "fieldPath").Text(), defaultFieldPath)
			if e.Paths = k8s.Texts(field(target, "fieldPaths")); len(e.Paths) == 0 {
				e.Paths = []string{defaultFieldPath}
			}
			p.addEdit(e)
		}
	}
}

// readPlugins reads an entry of generators or transformers. That is the configuration of some plugins, or a path that gives it.
func (p *parser) readPlugins(entry document.Node, read func(*parser, document.Node)) {
	readAll := func(file string, docs []*document.Document) {
		inner := *p
		inner.file = file
		for _, o := range k8s.Objects(docs...) {
			read(&inner, o.Node)
		}
	}

	if isInline(entry) {
		readAll(p.documentsOf(entry, entry, document.Node{}, Settings))
		return
	}
	path, info, err := p.locate(p.checkout, p.resolve(entry.Text()))
	if err == nil && !info.IsDir() {
		readAll(p.documentsOf(entry, document.Node{}, entry, Settings))
		return
	}

	var k *Kustomization
	if err == nil {
		k = p.At(path)
	}
	if k == nil || k.Invalid != nil || k.hasGaps || len(k.Edits) > 0 || slices.ContainsFunc(k.Listed, func(e Entry) bool { return e.IsDir }) {
		read(p, entry) // it is remote, or builds the configuration in further steps
	}
	if k == nil {
		return
	}

	for _, listed := range append(slices.Clone(k.Listed), Entry{Path: k.File}) {
		_, _ = p.list(listed.Path, Instruction)
		if listed.Role == Resource && !listed.IsDir {
			readAll(listed.Path, p.parseFile(listed.Path).docs)
		}
	}
}

// readOpaque reads the configuration of a plugin that changes no key and no field of the other objects, except for their names.
func (p *parser) readOpaque(n document.Node) {
	p.k.Opaque = append(p.k.Opaque, Text{p.file, n})
	p.listPluginFiles(n)
}

func (p *parser) listPluginFiles(n document.Node) {
	p.listOptional(append(items(n, "paths", "envs"), field(n, "path"))...)
	for _, source := range items(n, "files") {
		_, path := splitSource(source)
		_, _ = p.list(path, Instruction) // only the plugin needs it
	}
}

func (p *parser) readTransformer(n document.Node) {
	add := func(means Means) { p.addEdit(&Edit{Place: p.placeOf(n), Means: means, Node: n}) }
	kind := k8s.Text(n, "kind")
	if k8s.Text(n, "apiVersion") != "builtin" {
		kind = ""
	}

	switch kind {
	case "ImageTagTransformer":
		p.readImage(field(n, "imageTag"))
	case "LabelTransformer":
		add(Labels)
	case "AnnotationsTransformer":
		add(Annotations)
	case "ReplicaCountTransformer":
		add(Replicas)
	case "PatchTransformer", "PatchJson6902Transformer":
		p.readPatch(n, cmp.Or(field(n, "patch"), field(n, "jsonOp")), field(n, "path"))
	case "PatchStrategicMergeTransformer":
		p.readMergePatches(slices.DeleteFunc(append(items(n, "paths"), field(n, "patches")), func(n document.Node) bool { return !n.IsValid() }))
	case "ReplacementTransformer":
		for _, entry := range items(n, "replacements") {
			p.readReplacements(entry)
		}
	case "NamespaceTransformer", "PrefixTransformer", "SuffixTransformer", "PrefixSuffixTransformer", "HashTransformer":
		p.k.hasGaps = true // later entries may use the new names
		p.readOpaque(n)
	default:
		add(Plugin)
		p.listPluginFiles(n)
	}
}
