package k8s

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
)

// Contents are the objects of a text that may be a template, or may end in a syntax error.
type Contents struct {
	Docs    []*document.Document
	Objects []Object
	// Template is set if the text has placeholders. The objects that have one are left out.
	Template bool
	// Invalid is the syntax error that ended the reading of any other text.
	Invalid *document.SyntaxError

	kinds []string // in a text that is not complete
}

// Complete reports whether all of the text could be read.
func (c *Contents) Complete() bool { return !c.Template && c.Invalid == nil }

// MayHide reports whether the text that could not be read may have an object of one of some kinds.
func (c *Contents) MayHide(kinds ...string) bool {
	return slices.ContainsFunc(c.kinds, func(kind string) bool { return kind == "{{" || slices.Contains(kinds, kind) })
}

// Scan returns the objects in a YAML or JSON text, including the items of Lists, or nil if the text is not a manifest. An object
// that lacks its apiVersion or kind counts only if it has a name and a spec, unlike a Chart.yaml.
func Scan(data []byte, limits document.Limits) *Contents {
	if !bytes.Contains(data, []byte("apiVersion")) {
		return nil
	}

	docs, err := Parse(data, limits)
	c := &Contents{Docs: docs}
	placeholders := bytes.Contains(data, []byte("{{"))
	for _, doc := range docs {
		if placeholders && hasPlaceholder(doc.Root) {
			c.Template = c.Template || apiVersionKey().Match(data)
			continue
		}
		for _, o := range Objects(doc) {
			hasType := o.APIVersion != "" && o.Kind != ""
			hasNameAndSpec := o.Name != "" && Child(o.Node, "spec").IsValid()
			if hasType || hasNameAndSpec {
				c.Objects = append(c.Objects, o)
			}
		}
	}

	if syntax, ok := errors.AsType[*document.SyntaxError](err); ok && apiVersionKey().Match(data) {
		c.Template = placeholders || variable().Match(lineAt(data, syntax.Span.Start.Line))
		if !c.Template {
			c.Invalid = syntax
		}
	}

	if !c.Complete() {
		for _, match := range kindKey().FindAllSubmatch(data, -1) {
			c.kinds = append(c.kinds, string(match[1]))
		}
	} else if len(c.Objects) == 0 {
		return nil
	}
	return c
}

// HasVariable reports whether a text has a placeholder that is replaced before an object is applied.
func HasVariable(text string) bool { return variable().MatchString(text) }

// variable matches what envsubst, Flux, Kustomize and Helm replace before an object is applied.
var variable = lazy.Regexp(`\$\{\w+[^}\s]*\}|\$\([\w.-]+\)|\$[A-Z][A-Z0-9_]+|\{\{`)

// apiVersionKey matches a text that is meant as a manifest, even if it cannot be parsed.
var apiVersionKey = lazy.Regexp(`(?m)^[\s{-]*"?apiVersion"?\s*:`)

// kindKey matches the kind of an object in a text that cannot be parsed, or the start of a placeholder for it.
var kindKey = lazy.Regexp(`(?m)(?:^(?:- )?|[{,]\s*)"?kind"?:\s*["']?(\w+|\{\{)`)

// lineAt returns a line by its number, which starts at 1.
func lineAt(data []byte, number int) []byte {
	for line := range bytes.Lines(data) {
		number--
		if number == 0 {
			return line
		}
	}
	return nil
}

// hasPlaceholder finds the {{ }} of a template that happens to be valid YAML: either as a mapping that is used as a key, or in a
// name. Other strings, such as alert texts and annotations, may contain braces for other programs.
func hasPlaceholder(n document.Node) bool {
	if n.Kind() == document.Alias {
		return false
	}
	isMapping := n.Kind() == document.Mapping
	if isMapping && strings.Contains(Text(n, "name")+Text(n, "namespace")+Text(n, "host"), "{{") {
		return true
	}

	isKey := isMapping
	for c := n.First(); c.IsValid(); c = c.Next() {
		mappingAsKey := isKey && c.Kind() == document.Mapping
		if mappingAsKey || hasPlaceholder(c) {
			return true
		}
		isKey = isMapping && !isKey
	}
	return false
}
