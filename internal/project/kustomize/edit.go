package kustomize

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Edit is a change that a kustomization makes to the objects that it includes.
type Edit struct {
	Place
	Means  Means
	Target Selector
	// Node is the patch, the replacement, the plugin's configuration or the field's value. It is invalid if that cannot be read.
	Node document.Node
	// Paths are the fields that a replacement writes. It copies them from SourcePath in Source.
	Paths      []string
	Source     Selector
	SourcePath string
	// Variable is the name of an entry of vars, which is a replacement of $(NAME) wherever that stands.
	Variable string

	pairs         []document.Node // the labels or annotations that it adds, if they are known
	mayRename     bool            // the name in a strategic merge patch replaces that of its target
	mayChangeKind bool            // and likewise its kind
}

// Means says how an edit is written.
type Means int

// The means of edits.
const (
	MergePatch Means = iota
	JSONPatch
	Replacement
	// Plugin is a transformer or generator that is not evaluated, or a patch that cannot be read. It may change anything in its targets.
	Plugin
	Namespace
	Prefix
	Suffix
	Labels
	Annotations
	Replicas
	// Image gives an image another name.
	Image
)

// Selector selects objects. What it leaves empty matches all.
type Selector struct {
	k8s.ID
	// Conditions are the labels and annotations by which it also selects.
	Conditions string

	labels, annotations                   string         // the two parts of Conditions
	isExact                               bool           // it names one object, as a patch without a target does
	group, version, kind, namespace, name *regexp.Regexp // nil if they match all
}

func selectorOf(n document.Node) Selector {
	text := func(name string) string { return field(n, name).Text() }
	s := Selector{
		ID:          k8s.ID{Group: text("group"), Kind: text("kind"), Namespace: text("namespace"), Name: text("name")},
		Conditions:  strings.TrimSpace(text("labelSelector") + " " + text("annotationSelector")),
		labels:      text("labelSelector"),
		annotations: text("annotationSelector"),
	}
	s.group, s.version, s.kind = wholePattern(s.Group), wholePattern(text("version")), wholePattern(s.Kind)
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
	return matches(s.kind, o.Kind) && matches(s.group, o.Group) && s.hasVersionOf(o) &&
		matches(s.name, first.Name, now.Name) && matches(s.namespace, first.Namespace, now.Namespace)
}

func (s Selector) hasVersionOf(o *Object) bool {
	return s.version == nil || o.version == "" || s.version.MatchString(o.version)
}

// versionIn returns an apiVersion without its group.
func versionIn(apiVersion string) string { return apiVersion[strings.LastIndex(apiVersion, "/")+1:] }

// normal returns an ID by which two objects can be compared.
func normal(id k8s.ID) k8s.ID {
	id.Namespace = cmp.Or(id.Namespace, "default")
	return id
}

var fieldPathStep = lazy.Regexp(`\[[^\]]*\]|(\\.|[^.\[])+`)

// Steps splits the field path of a replacement, such as spec.containers.[name=envoy].args.0 or data.[eds.yaml]. "*" is any item.
func Steps(fieldPath string) []string {
	steps := fieldPathStep().FindAllString(fieldPath, -1)
	for i, step := range steps {
		step = strings.ReplaceAll(strings.Trim(step, `[]'"`), `\`, "")
		if key, value, isCondition := strings.Cut(step, "="); isCondition {
			step = "*"
			if key == "name" && regexp.QuoteMeta(value) == value {
				step = value
			}
		}
		steps[i] = step
	}
	return steps
}
