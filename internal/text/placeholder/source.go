package placeholder

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// suffixes mark the source of a template, at the end of a file name or before its extension.
const suffixes = "tpl,tmpl,template,j2,jinja,jinja2,mustache,hbs,erb,gotmpl,ctmpl,tftpl,envsubst"

// SourceGlobs match the names of templates that do not end in the extension of their format.
func SourceGlobs() []string { return []string{"*.{" + suffixes + "}", "*.{yaml,yml,json}.in"} }

// MatchesSourceGlobs reports whether a base name matches one of SourceGlobs, and is much faster than the globs.
func MatchesSourceGlobs(name string) bool {
	if output, found := strings.CutSuffix(name, ".in"); found {
		return slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(output))
	}
	extension, found := strings.CutPrefix(path.Ext(name), ".")
	return found && slices.Contains(suffixList, extension)
}

var (
	suffixList   = strings.Split(suffixes, ",")
	suffixLast   = lazy.Regexp(`(?i)^(.+)\.(?:` + strings.ReplaceAll(suffixes, ",", "|") + `)$|^(.+\.(?:ya?ml|json))\.in$`)
	suffixInside = lazy.Regexp(`(?i)^(.+)[._-](?:` + strings.ReplaceAll(suffixes, ",", "|") + `)(\.\w+)$`)
	keyLine      = lazy.Regexp(`^\s*(?:- )?["']?([\w./-]+)["']?: *(.?)`)
)

// RenderedName returns the name of a template's output, such as envoy.yaml for envoy.yaml.tpl or envoy.template.yaml. It
// returns false if the name is not that of a template.
func RenderedName(name string) (string, bool) {
	dir, base := path.Split(name)
	lower := strings.ToLower(base)
	mentions := func(suffix string) bool { return strings.Contains(lower, suffix) }
	if !mentions(".in") && !slices.ContainsFunc(suffixList, mentions) { // much faster than the patterns
		return name, false
	}

	m := suffixLast().FindStringSubmatch(base)
	if m == nil {
		m = suffixInside().FindStringSubmatch(base)
	}
	if m == nil {
		return name, false
	}
	return dir + m[1] + m[2], true
}

// UnderTemplateKey reports whether a line of YAML belongs to a key that is named like a template, as in a ConfigMap.
func UnderTemplateKey(src []byte, line int) bool {
	depth := -1 // of that key, while its value lasts
	for text := range bytes.Lines(src) {
		indent := len(text) - len(bytes.TrimLeft(text, " "))
		if indent <= depth && len(bytes.TrimSpace(text)) > 0 {
			depth = -1
		}

		if m := keyLine().FindSubmatch(text[:min(len(text), maxLength)]); m != nil && depth < 0 {
			_, namesTemplateFile := RenderedName(string(m[1]))
			holdsTemplateText := string(m[1]) == "template" && bytes.ContainsAny(m[2], `"|`)
			if namesTemplateFile || holdsTemplateText {
				depth = indent
			}
		}

		line--
		if line == 0 {
			return depth >= 0
		}
	}
	return false
}
