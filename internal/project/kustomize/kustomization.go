package kustomize

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Kustomization is what the file of a kustomization says.
type Kustomization struct {
	Dir         string
	File        string // it may be a link
	IsComponent bool
	Namespace   string
	// Listed has the files and directories that it names and that exist.
	Listed []Entry
	Charts []Chart
	// Opaque has the entries and fields whose effect only Kustomize knows, such as a remote base or a chart.
	Opaque []Text
	// Edits are in the order in which Kustomize applies them.
	Edits []*Edit
	// Invalid is set if Kustomize cannot decode the file. Listed then has the paths that its lines mention, and nothing else is known.
	Invalid *Problem

	resources, components []Entry
	generators            []generator
	hasGaps               bool // some of its objects cannot be known
	hasConfigurations     bool // they change the kinds and fields to which its edits apply
	hasOuterFile          bool // it lists a file outside its directory
	problems              []*Problem
}

// Entry is a path in a kustomization.
type Entry struct {
	Path    string
	Written string // the path before its links are followed
	Role    Role
	IsDir   bool
	// Kustomization is that of a directory which is listed as a resource or a component.
	Kustomization *Kustomization

	at Place
}

// Role says what a listed path is to its kustomization.
type Role int

// The roles.
const (
	// Instruction means something only to Kustomize.
	Instruction Role = iota
	// Resource has objects that are deployed much as they are.
	Resource
	// Content becomes a key of a ConfigMap or Secret.
	Content
	// Patch has parts of objects, which are merged into those of other files.
	Patch
	// Settings is an env file, or has replacements or the configuration of plugins. The builds show all that it says.
	Settings
)

// Text is a part of a file.
type Text struct {
	File string
	Node document.Node
}

// Chart is an entry of helmCharts.
type Chart struct{ Name, Repository string }

// parser fills in a Kustomization.
type parser struct {
	*Reader
	k        *Kustomization
	checkout string
	file     string // that has the entries: the kustomization's, or one with the configuration of a plugin
}

func (p *parser) parse() {
	file, _, err := p.locate(p.checkout, p.k.File)
	if err != nil {
		p.k.Invalid = fileProblem(p.k.File, Unreadable, err)
		return
	}

	m := p.parseFile(file)
	root := firstRoot(m.docs)
	if m.err != nil {
		p.k.Invalid = fileProblem(p.k.File, Invalid, m.err)
	} else {
		p.k.Invalid = p.checkFields(root)
	}
	if p.k.Invalid != nil {
		data, _ := p.read(file) // parseFile has the error
		p.listMentioned(string(document.ToUTF8(data)))
		return
	}

	p.k.IsComponent = field(root, "kind").Text() == "Component"
	p.k.Namespace = field(root, "namespace").Text()
	p.k.resources = p.listResources(items(root, "resources", "bases"))
	p.k.components = p.listResources(items(root, "components"))
	p.k.hasConfigurations = len(items(root, "configurations")) > 0
	p.readGenerators(root)
	p.readCharts(root)
	p.readEdits(root)
	p.listOptional(append(items(root, "configurations", "crds", "validators"), field(field(root, "openapi"), "path"))...)
	for _, name := range []string{"helmCharts", "helmGlobals", "helmChartInflationGenerator", "configurations", "crds", "openapi"} {
		if n := field(root, name); n.IsValid() {
			p.k.Opaque = append(p.k.Opaque, Text{p.file, n})
		}
	}
}

func resourceKeys() []string { return []string{"resources", "bases", "components"} }

func (p *parser) placeOf(n document.Node) Place { return Place{p.file, n.Span()} }

func (p *parser) resolve(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(p.k.Dir, name)
}

// list adds a path to Listed, if it exists.
func (p *parser) list(name string, role Role) (Entry, error) {
	if name == "" {
		return Entry{}, fs.ErrNotExist
	}
	target, info, err := p.locate(p.checkout, p.resolve(name))
	if err != nil {
		return Entry{}, err
	}

	entry := Entry{Path: target, Written: p.resolve(name), Role: role, IsDir: info.IsDir()}
	if entry.IsDir && role == Resource {
		entry.Kustomization = p.At(target)
	}
	p.k.Listed = append(p.k.Listed, entry)
	return entry, nil
}

// listFile is list for a path that cannot be a directory. It returns the real path.
func (p *parser) listFile(at document.Node, name string, role Role) (string, error) {
	entry, err := p.list(name, role)
	if entry.IsDir {
		return "", errNotRegular
	}
	if err == nil {
		p.doubtOuterFile(at, entry)
	}
	return entry.Path, err
}

// doubtOuterFile reports the first file outside the kustomization's directory. That is no error, because Flux and many scripts
// turn Kustomize's restriction off.
func (p *parser) doubtOuterFile(at document.Node, entry Entry) {
	if entry.IsDir || p.k.hasOuterFile || checkout.Contains(p.k.Dir, entry.Path) {
		return
	}
	p.k.hasOuterFile = true
	p.report(at, Doubtful, "this file is outside the kustomization's directory, so Kustomize refuses it unless its load restrictor is LoadRestrictionsNone")
}

func (p *parser) report(at document.Node, kind ProblemKind, format string, args ...any) {
	p.k.problems = append(p.k.problems, problemAt(p.placeOf(at), kind, format, args...))
}

// listOptional lists files without which the keys of a build are still known.
func (p *parser) listOptional(names ...document.Node) {
	for _, n := range names {
		_, _ = p.list(n.Text(), Instruction)
	}
}

func (p *parser) reportUnreadable(at document.Node, name string, err error) {
	problem := problemAt(p.placeOf(at), Unreadable, "%q cannot be read: %v", name, err)
	if name != "" && errors.Is(err, fs.ErrNotExist) {
		problem.Missing = p.resolve(name)
	}
	p.k.problems = append(p.k.problems, problem)
}

var (
	remotePath         = lazy.Regexp(`://|^git::|^[\w.-]+@[\w.-]+[:/]|^(?i:github\.com)[:/]|\?(ref|version)=`)
	errNoKustomization = errors.New("the directory has no kustomization")
)

func (p *parser) listResources(nodes []document.Node) (entries []Entry) {
	for _, n := range nodes {
		if remotePath().MatchString(n.Text()) {
			p.k.hasGaps = true
			p.k.Opaque = append(p.k.Opaque, Text{p.file, n})
			continue
		}

		entry, err := p.list(n.Text(), Resource)
		if entry.IsDir && entry.Kustomization == nil {
			err = errNoKustomization
		}
		if err != nil {
			p.k.hasGaps = true
			p.reportUnreadable(n, n.Text(), err)
			continue
		}

		p.doubtOuterFile(n, entry)
		entry.at = p.placeOf(n)
		entries = append(entries, entry)
	}
	return entries
}

func (p *parser) readCharts(root document.Node) {
	home := cmp.Or(field(field(root, "helmGlobals"), "chartHome").Text(), "charts")
	for _, n := range items(root, "helmCharts") {
		chart := Chart{Name: field(n, "name").Text(), Repository: field(n, "repo").Text()}
		p.k.Charts = append(p.k.Charts, chart)
		p.k.hasGaps = true

		_, _ = p.list(filepath.Join(home, chart.Name), Instruction) // a remote chart has no directory
		p.listOptional(append(items(n, "additionalValuesFiles"), field(n, "valuesFile"))...)
	}
}

var (
	topLevelKey = lazy.Regexp(`^(\w+):`)
	pathWord    = lazy.Regexp(`[\pL\pN_./:@+-]+`)
	// notLiteral matches a comment, and a word with a placeholder, of which the rest may be the name of something else.
	notLiteral = lazy.Regexp(`#.*|[^\s,\[]*\{\{.*?\}\}[^\s,]*`)
)

// listMentioned lists the files and directories that the lines of an invalid kustomization name.
func (p *parser) listMentioned(text string) {
	key := ""
	for line := range strings.Lines(text) {
		line = notLiteral().ReplaceAllString(line, "")
		if match := topLevelKey().FindStringSubmatch(line); match != nil {
			key = match[1]
			line = line[len(match[0]):]
		}

		role := Instruction
		if slices.Contains(resourceKeys(), key) {
			role = Resource
		}
		for _, word := range pathWord().FindAllString(line, -1) {
			_, _ = p.list(word, role) // most words are no paths
		}
	}
}

// field returns a field of a kustomization. Kustomize ignores the case of their names.
func field(n document.Node, name string) document.Node {
	for _, f := range slices.Backward(k8s.Fields(n)) {
		if key := f.Key.Text(); strings.EqualFold(key, name) {
			return k8s.Child(n, key)
		}
	}
	return document.Node{}
}

// items returns the items of the lists in some fields.
func items(n document.Node, names ...string) (all []document.Node) {
	for _, name := range names {
		all = append(all, k8s.Items(field(n, name))...)
	}
	return all
}
