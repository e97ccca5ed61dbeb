package kustomize

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

// Edit is a change that a kustomization makes to the objects that it includes.
type Edit struct {
	Place
	Means  Means
	Target Selector
	// Node is the patch, the replacement, the plugin's configuration or the field's value. It is invalid if that cannot be read.
	Node document.Node
	// Paths are the fields that a replacement writes, and Source is the object from which it copies.
	Paths  []string
	Source Selector

	mayRename bool // the name in a strategic merge patch replaces that of its target
}

// Means says how an edit is written.
type Means int

// The means of edits. Images and annotations are no edits.
const (
	MergePatch Means = iota
	JSONPatch
	Replacement
	// Plugin is a transformer or a generator, or a patch that cannot be read. It may change anything.
	Plugin
	Namespace
	Prefix
	Suffix
	Labels
	Replicas
)

// Selector selects objects. What it leaves empty matches all.
type Selector struct {
	k8s.ID
	// HasConditions is set if it also selects by labels or annotations, which are not evaluated.
	HasConditions bool

	isExact                      bool           // it names one object, as a patch without a target does
	group, kind, namespace, name *regexp.Regexp // nil if they match all
}

func selectorOf(n document.Node) Selector {
	text := func(name string) string { return field(n, name).Text() }
	s := Selector{
		ID:            k8s.ID{Group: text("group"), Kind: text("kind"), Namespace: text("namespace"), Name: text("name")},
		HasConditions: text("labelSelector")+text("annotationSelector") != "",
	}
	s.group, s.kind = wholePattern(s.Group), wholePattern(s.Kind)
	s.namespace, s.name = wholePattern(s.Namespace), wholePattern(s.Name)
	return s
}

// wholePattern returns the expression that matches a whole text. An invalid one is taken literally.
func wholePattern(text string) *regexp.Regexp {
	if text == "" {
		return nil
	}
	if pattern, err := regexp.Compile("^(?:" + text + ")$"); err == nil {
		return pattern
	}
	return regexp.MustCompile("^" + regexp.QuoteMeta(strings.ToValidUTF8(text, "?")) + "$")
}

// Selects reports whether the selector matches an object by its first or its present name, whatever its labels.
func (s Selector) Selects(o *Object) bool {
	matches := func(pattern *regexp.Regexp, texts ...string) bool {
		return pattern == nil || slices.ContainsFunc(texts, pattern.MatchString)
	}
	first, now := normal(o.ids[0]), normal(o.ID)
	return matches(s.kind, o.Kind) && matches(s.group, o.Group) &&
		matches(s.name, first.Name, now.Name) && matches(s.namespace, first.Namespace, now.Namespace)
}

// normal returns an ID by which two objects can be compared.
func normal(id k8s.ID) k8s.ID {
	id.Namespace = cmp.Or(id.Namespace, "default")
	return id
}

// readEdits reads the edits in the order in which Kustomize applies them.
func (p *parser) readEdits(root document.Node) {
	addField := func(means Means, name string) {
		if n := field(root, name); n.IsValid() {
			p.addEdit(&Edit{Place: p.placeOf(n), Means: means, Node: n})
		}
	}

	for _, n := range items(root, "generators") {
		p.k.hasGaps = true
		p.readPlugin(n)
	}
	for _, n := range items(root, "patchesStrategicMerge") {
		if isInline(n) {
			p.readPatch(n, n, document.Node{})
		} else {
			p.readPatch(n, document.Node{}, n)
		}
	}
	for _, n := range items(root, "patches") {
		p.readPatch(n, field(n, "patch"), field(n, "path"))
	}

	addField(Namespace, "namespace")
	addField(Prefix, "namePrefix")
	addField(Suffix, "nameSuffix")
	addField(Labels, "labels")
	addField(Labels, "commonLabels")

	for _, n := range items(root, "patchesJson6902") {
		p.readPatch(n, field(n, "patch"), field(n, "path"))
	}
	for _, n := range items(root, "replicas") {
		p.addEdit(&Edit{Place: p.placeOf(n), Means: Replicas, Target: selectorOf(n), Node: n})
	}
	for _, n := range items(root, "replacements", "vars") {
		p.readReplacements(n)
	}
	for _, n := range items(root, "transformers") {
		p.readPlugin(n)
	}
	p.listOptional(items(root, "validators")...)
}

func (p *parser) addEdit(e *Edit) { p.k.Edits = append(p.k.Edits, e) }

// isInline tells a YAML text from a path, in the fields that take either.
func isInline(n document.Node) bool { return strings.ContainsAny(n.Text(), "\n{") }

// documentsOf parses a text in the kustomization, or else the file that path names. It reports why it cannot, and then adds an
// edit that may change the entry's target in any way.
func (p *parser) documentsOf(entry, text, path document.Node, role Role) (file string, docs []*document.Document) {
	var err error
	if text.IsValid() {
		file = p.k.File
		docs, err = text.Embedded(document.YAML, document.Limits{})
	} else if listed, listErr := p.listFile(path.Text(), role); listErr != nil {
		p.reportUnreadable(entry, path.Text(), listErr)
		p.addEdit(&Edit{Place: p.placeOf(entry), Means: Plugin, Target: selectorOf(field(entry, "target"))})
		return "", nil
	} else {
		m := p.parseFile(listed.Path)
		file, docs, err = listed.Path, m.docs, m.err
	}

	if err != nil {
		p.k.problems = append(p.k.problems, fileProblem(file, Unreadable, err))
		p.addEdit(&Edit{Place: p.placeOf(entry), Means: Plugin, Target: selectorOf(field(entry, "target"))})
		return "", nil
	}
	return file, docs
}

func (p *parser) readPatch(entry, text, path document.Node) {
	file, docs := p.documentsOf(entry, text, path, Patch)
	target := field(entry, "target")
	mayRename := k8s.Value(field(field(entry, "options"), "allowNameChange")) == true

	if root := firstRoot(docs); root.Kind() == document.Sequence {
		p.addEdit(&Edit{Place: Place{file, root.Span()}, Means: JSONPatch, Target: selectorOf(target), Node: root})
		return
	}
	for _, o := range k8s.Objects(docs...) {
		e := &Edit{Place: Place{file, o.Span()}, Means: MergePatch, Target: Selector{ID: o.ID, isExact: true}, Node: o.Node, mayRename: mayRename}
		if target.IsValid() {
			e.Target = selectorOf(target)
		}
		p.addEdit(e)
	}
}

// readReplacements reads an entry of replacements or vars, which may name a file with several.
func (p *parser) readReplacements(entry document.Node) {
	file, all := p.k.File, []document.Node{entry}
	if path := field(entry, "path"); path.IsValid() {
		var docs []*document.Document
		file, docs = p.documentsOf(entry, document.Node{}, path, Instruction)
		all = append(k8s.Items(firstRoot(docs)), firstRoot(docs))
	}

	for _, n := range all {
		at := Place{file, n.Span()}
		if variable := field(n, "objref"); variable.IsValid() {
			p.addEdit(&Edit{Place: at, Means: Replacement, Node: n, Source: selectorOf(variable)})
		}
		for _, target := range items(n, "targets") {
			e := &Edit{Place: at, Means: Replacement, Target: selectorOf(field(target, "select")), Node: n, Source: selectorOf(field(n, "source"))}
			if e.Paths = k8s.Texts(field(target, "fieldPaths")); len(e.Paths) == 0 {
				e.Paths = []string{"metadata.name"}
			}
			p.addEdit(e)
		}
	}
}

// readPlugin reads an entry of generators or transformers, which is a plugin's configuration, a file with some, or a directory.
func (p *parser) readPlugin(entry document.Node) {
	var text document.Node
	if isInline(entry) {
		text = entry
	} else if _, info, err := p.locate(p.checkout, p.resolve(entry.Text())); err != nil || info.IsDir() {
		_, _ = p.list(entry.Text(), Resource) // it may be remote
		p.addEdit(&Edit{Place: p.placeOf(entry), Means: Plugin, Node: entry})
		return
	}

	file, docs := p.documentsOf(entry, text, entry, Instruction)
	for _, o := range k8s.Objects(docs...) {
		p.listOptional(append(items(o.Node, "paths", "files", "envs"), field(o.Node, "path"))...)

		e := &Edit{Place: Place{file, o.Span()}, Means: Plugin, Node: o.Node}
		switch o.APIVersion + " " + o.Kind {
		case "builtin AnnotationsTransformer", "builtin ImageTagTransformer":
			continue
		case "builtin LabelTransformer":
			e.Means = Labels
		case "builtin ReplicaCountTransformer":
			e.Means = Replicas
		case "builtin PatchTransformer", "builtin PatchJson6902Transformer":
			e.Target = selectorOf(field(o.Node, "target"))
		}
		p.addEdit(e)
	}
}
