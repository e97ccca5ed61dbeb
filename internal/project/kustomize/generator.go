package kustomize

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// generator is an entry of configMapGenerator or secretGenerator.
type generator struct {
	id        k8s.ID
	at        Place
	behavior  string
	keys      []*Key
	isPartial bool            // an env file cannot be read
	options   []document.Node // those of all generators, and then its own
}

func (p *parser) readGenerators(root document.Node) {
	for _, n := range items(root, "configMapGenerator") {
		p.readGenerator(root, n, kindConfigMap)
	}
	for _, n := range items(root, "secretGenerator") {
		p.readGenerator(root, n, kindSecret)
	}
	for _, n := range items(root, "generators") {
		p.k.hasGaps = true
		p.readPlugins(n, (*parser).readGeneratorPlugin)
	}
}

// readGeneratorPlugin reads the configuration of a plugin, which is not applied.
func (p *parser) readGeneratorPlugin(n document.Node) {
	p.readOpaque(n)

	plugin := k8s.ObjectOf(n)
	kind := strings.TrimSuffix(plugin.Kind, "Generator")
	if plugin.APIVersion != "builtin" || !holdsKeys(k8s.ID{Kind: kind}) || !changesEarlier(field(n, "behavior").Text()) {
		p.report(n, Doubtful, "this generator is not applied; to check its objects, use --render")
		return
	}

	target := Selector{ID: k8s.ID{Kind: kind, Namespace: plugin.Namespace, Name: cmp.Or(field(n, "name").Text(), plugin.Name)}, isExact: true}
	p.addEdit(&Edit{Place: p.placeOf(n), Means: Plugin, Target: target, Node: n})
}

func changesEarlier(behavior string) bool { return behavior == "merge" || behavior == "replace" }

func (p *parser) readGenerator(root, n document.Node, kind string) {
	id := k8s.ID{Kind: kind, Namespace: field(n, "namespace").Text(), Name: field(n, "name").Text()}
	g := generator{id: id, at: p.placeOf(n), behavior: field(n, "behavior").Text()}
	g.options = []document.Node{field(root, "generatorOptions"), field(n, "options")}

	for _, file := range append(items(n, "envs"), field(n, "env")) {
		keys, isRead := p.variableKeys(file, id)
		g.keys = append(g.keys, keys...)
		g.isPartial = g.isPartial || file.IsValid() && !isRead
	}
	for _, literal := range items(n, "literals") {
		name, text, _ := strings.Cut(literal.Text(), "=")
		key := &Key{Name: name, Form: Literal, Place: p.placeOf(literal), Owner: id, Value: literal, Text: unquote(text), section: sectionData}
		g.keys = append(g.keys, key)
	}
	for _, source := range items(n, "files") {
		g.keys = append(g.keys, p.fileKey(source, id))
	}

	for _, same := range grouping.By(g.keys, func(key *Key) string { return key.Name }) {
		if len(same) > 1 {
			p.report(n, Invalid, "the generator of %s has the key %q twice", id, same[0].Name)
		}
	}
	p.k.generators = append(p.k.generators, g)
}

// variableKeys returns the keys in an env file. Such a file often exists only on the deploying machine, and has no configuration,
// so it is skipped if it cannot be read.
func (p *parser) variableKeys(entry document.Node, owner k8s.ID) (keys []*Key, isRead bool) {
	file, err := p.listFile(entry, entry.Text(), Settings)
	if err != nil {
		return nil, false
	}

	data, _ := p.read(file)
	for line := range strings.Lines(strings.TrimPrefix(string(data), "\ufeff")) {
		line = strings.TrimRight(strings.TrimLeftFunc(line, unicode.IsSpace), "\r\n")
		if name, text, _ := strings.Cut(line, "="); name != "" && name[0] != '#' {
			keys = append(keys, &Key{Name: name, Form: Variable, Place: Place{File: file}, Owner: owner, Text: text, section: sectionData})
		}
	}
	return keys, true
}

// splitSource returns the parts of an entry of the form [KEY=]PATH.
func splitSource(source document.Node) (name, path string) {
	name, path, hasName := strings.Cut(source.Text(), "=")
	if !hasName {
		return filepath.Base(name), name
	}
	return name, path
}

// fileKey returns the key for an entry of files.
func (p *parser) fileKey(source document.Node, owner k8s.ID) *Key {
	name, path := splitSource(source)
	key := &Key{Name: name, Form: WholeFile, Owner: owner, section: sectionData}
	file, err := p.listFile(source, path, Content)
	if err == nil {
		key.File = file
		return key
	}

	key.Form = Unknown
	key.Place = p.placeOf(source)
	isAbsentSecret := owner.Kind == kindSecret && errors.Is(err, fs.ErrNotExist) // only the deploying machine has it
	if !isAbsentSecret {
		p.reportUnreadable(source, path, err)
	}
	return key
}

// ConfigMapFiles returns the files of each configMapGenerator of the kustomization in a directory, if it has one.
func (r *Reader) ConfigMapFiles(dir string) (groups [][]string) {
	k := r.At(dir)
	if k == nil {
		return nil
	}

	for _, g := range k.generators {
		var files []string
		for _, key := range g.keys {
			if g.id.Kind == kindConfigMap && (key.Form == WholeFile || key.Form == Unknown) {
				files = append(files, key.File)
			}
		}
		groups = append(groups, files)
	}
	return groups
}

func unquote(text string) string {
	isQuoted := len(text) >= 2 && text[0] == text[len(text)-1] && strings.ContainsAny(text[:1], `"'`)
	if isQuoted {
		return text[1 : len(text)-1]
	}
	return text
}

func (e *evaluation) generate(g generator) {
	found := e.find(g.id)

	switch {
	case len(found) > 1:
		e.report(g.at, Conflict, "%s matches %d objects", g.id, len(found))
	case len(found) == 1 && !changesEarlier(g.behavior):
		e.report(g.at, e.refusal(), "%s exists already, so its behavior must be merge or replace", g.id)
	case len(found) == 1 && g.behavior == "replace":
		found[0].Edits = nil
		found[0].IsPartial = false
		e.replaceKeys(found[0], g.keys, func(*Key) bool { return true })
	case len(found) == 1:
		e.setKeys(found[0], g.keys)
	default:
		if changesEarlier(g.behavior) && !e.HasGaps && !slices.ContainsFunc(e.Maps(), mayBeRenamed) {
			e.report(g.at, Invalid, "%s does not exist, so its behavior cannot be %s", g.id, g.behavior)
		}
		o := newObject(g.id, g.at)
		o.version, o.IsPartial = "v1", g.behavior == "merge"
		e.setKeys(o, g.keys)
		e.add(o, g.at)
		e.names.add(nameOf(o.ID, o.version))
		found = []*Object{o}
	}

	found[0].hasUnreadKeys = found[0].hasUnreadKeys || g.isPartial
	for _, options := range g.options {
		found[0].addMetadata(options)
	}
}

// refusal returns the kind of a problem that is certain, unless it only follows from an earlier one.
func (e *evaluation) refusal() ProblemKind {
	if slices.ContainsFunc(e.Problems, func(p *Problem) bool { return p.Kind != Doubtful }) {
		return Conflict
	}
	return Invalid
}

// mayBeRenamed reports whether an edit that was not applied may have given an object another name.
func mayBeRenamed(o *Object) bool {
	return slices.ContainsFunc(o.Edits, func(edit *Edit) bool { return edit.Means == Plugin || len(edit.Paths) > 0 || edit.mayRename })
}

// setKeys adds keys to an object, in place of those with the same names.
func (e *evaluation) setKeys(o *Object, keys []*Key) {
	if !e.spend(len(o.keys) + len(keys)) {
		return
	}

	all := make(map[slot]*Key, len(o.keys)+len(keys)) // the builds below share the old map
	maps.Copy(all, o.keys)
	for _, key := range keys {
		all[key.slot()] = key.replacing(all[key.slot()])
	}
	o.keys = all
}

// removeKeys removes the keys for which a function is true.
func (e *evaluation) removeKeys(o *Object, isRemoved func(*Key) bool) {
	if !e.spend(len(o.keys)) {
		return
	}

	kept := map[slot]*Key{}
	for _, key := range o.allKeys() {
		if isRemoved(key) {
			e.Removed = append(e.Removed, key)
		} else {
			kept[key.slot()] = key
		}
	}
	o.keys = kept
}

// replaceKeys sets keys, and removes the other ones for which isReplaced is true.
func (e *evaluation) replaceKeys(o *Object, keys []*Key, isReplaced func(*Key) bool) {
	isSet := map[slot]bool{}
	for _, key := range keys {
		isSet[key.slot()] = true
	}
	e.removeKeys(o, func(key *Key) bool { return isReplaced(key) && !isSet[key.slot()] })
	e.setKeys(o, keys)
}
