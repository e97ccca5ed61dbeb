package workspace

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const ruleTemplate = "template-unrendered"

// template describes a file that has Envoy configuration and is, or was meant to be, rendered before Envoy reads it.
type template struct {
	// isSource is set if the name, place or language of the file shows that it is a template. In other files, a placeholder is
	// what a failed rendering leaves behind.
	isSource    bool
	isGenerator bool // a program that writes the configuration; see generatorGlobs
	unevaluated bool
	marks       []placeholder.Mark // those that remain in File.Data
	variables   []string           // see File.Variables
	chart       string             // the directory of its Helm chart
	rendered    string             // the name of its output, if that differs
	hasOutput   bool               // that file is among the inputs, and is read instead
	// besideOutput is set if the template is read even then, because a change to either has to be compared.
	besideOutput bool
}

// Unevaluated reports whether the file is a template whose placeholders were not all filled in. Its resources are then
// missing or have placeholders for values.
func (f *File) Unevaluated() bool { return f.template != nil && f.template.unevaluated }

// Chart returns the directory of the Helm chart that the file is a template of, or "".
func (f *File) Chart() string { return cmp.Or(f.template, &template{}).chart }

// IsTemplate reports whether the file is a template, whether or not its placeholders were filled in.
func (f *File) IsTemplate() bool { return f.template != nil }

// Variables returns the names that a template may read and that were given no value, even if they have a default.
func (f *File) Variables() []string { return cmp.Or(f.template, &template{}).variables }

var (
	// documentStart matches the first key of a file that Envoy reads.
	documentStart = lazy.Regexp(`^(\s|#.*\n|---|\{)*"?(node|admin|(static_|dynamic_)?resources|version_info|cluster_name|name|apiVersion)"?:`)
	// manifestKey matches the start of a Kubernetes object, in a text that need not parse.
	manifestKey = lazy.Regexp(`(?m)^[ {-]*"?apiVersion"?:`)
	// valuesFile matches the files whose strings Ansible or a Helm chart evaluates.
	valuesFile = lazy.Regexp(`(^|/)((defaults|vars|tasks)/[^/]+|(group|host)_vars/.+|[^/]*values[^/]*\.ya?ml)$`)
)

// parseText loads a text that may be a template.
func (w *Workspace) parseText(name string, text []byte, named bool) *File {
	rendered, hasSuffix := placeholder.RenderedName(name)
	keepsExtension := path.Ext(rendered) == path.Ext(name) // as in pod-template.yaml, which may be no template at all
	switch {
	case !hasSuffix, keepsExtension && len(placeholder.FindInTemplate(text)) == 0:
	case named || isEnvoyText(name, text):
		return w.parseSource(name, text, named, &template{rendered: rendered})
	case !keepsExtension:
		return &File{File: &eds.File{Name: name, Skipped: true, SkipReason: "template without Envoy configuration"}, Profile: w.config.ProfileFor(name)}
	}

	f := w.ParseVerbatim(name, w.substitute(name, text, false).Text, named)
	notice := templateProblem(f.File)
	isUnparsedText := f.Skipped && len(f.Docs) == 0 && isText(name, text)
	if notice == nil && !isUnparsedText {
		return f
	}

	marks := placeholder.Find(f.Data)
	if len(marks) == 0 {
		return f
	}
	if notice == nil && !skim.MentionsEnvoy(text) {
		return f
	}

	t := &template{unevaluated: true, marks: marks, variables: w.unsetVariables(marks), chart: w.chartOf(name)}
	hasBraces := slices.ContainsFunc(marks, func(m placeholder.Mark) bool { return strings.HasPrefix(m.Text, "{") })
	isManifest := !rendering.IsName(name) && manifestKey().Match(text)
	switch {
	case notice == nil, // too little of it parses to be sure that it is Envoy's, so it must not fail a run
		slices.ContainsFunc(marks, placeholder.Mark.IsImport),
		t.chart != "" && (hasBraces || strings.HasPrefix(AbsPath(name), filepath.Join(AbsPath(t.chart), "templates")+string(filepath.Separator))),
		hasBraces && valuesFile().MatchString(name),
		isManifest && slices.ContainsFunc(marks, f.isOwnStatement),
		isManifest && w.isInTemplates(name) && !slices.ContainsFunc(marks, placeholder.Mark.IsMissingValue),
		placeholder.UnderTemplateKey(f.Data, notice.Span.Start.Line):
		return w.parseSource(name, text, named, t)
	}
	f.template = t
	return f
}

func isEnvoyText(name string, data []byte) bool {
	return isText(name, data) && skim.MentionsEnvoy(data)
}

// isInTemplates reports whether a file is in a directory named templates, or below one within its repository.
func (w *Workspace) isInTemplates(name string) bool {
	if _, err := w.config.Input.Tree.RealPath(name); err != nil { // standard input
		return false
	}
	if filepath.Base(filepath.Dir(AbsPath(name))) == "templates" {
		return true
	}

	relative := w.scope.Relative(name)
	return filepath.IsLocal(relative) && strings.Contains("/"+relative, "/templates/")
}

// isOwnStatement reports whether a mark is a control statement, and not in a string that holds another program's template.
func (f *File) isOwnStatement(m placeholder.Mark) bool {
	return m.IsControl() && !slices.ContainsFunc(f.Docs, func(doc *document.Document) bool {
		if from, to := doc.Offsets(); m.Start < from || m.Start >= to {
			return false
		}
		n := doc.NodeAt(m.Start)
		return n.Kind() == document.Scalar && n.Style() != document.Plain && !skim.MentionsEnvoy(n.TextBytes())
	})
}

// parseSource loads the source of a template. One that is found in a directory yields resources only if it is filled in.
func (w *Workspace) parseSource(name string, text []byte, named bool, t *template) *File {
	filled := w.substitute(name, text, true)
	t.isSource, t.marks, t.chart = true, placeholder.FindInTemplate(filled.Text), w.chartOf(name)
	written := t.marks
	if filled.Changed() {
		written = placeholder.FindInTemplate(text)
	}
	t.variables = w.unsetVariables(written)
	if !named && t.rendered != "" && t.isStructural() { // parsing would change nothing
		t.unevaluated = true
		return &File{File: &eds.File{Name: name}, Data: filled.Text, Profile: w.config.ProfileFor(name), template: t}
	}

	f := w.parseRendered(name, filled.Text, named, t)
	isEmpty := !hasContent(f.File)
	if t.rendered == "" && templateProblem(f.File) == nil && !isEmpty {
		t.marks = nil // the rest are outside the Envoy configuration
	}

	hasPlaceholders := slices.ContainsFunc(t.marks, func(m placeholder.Mark) bool { return !m.IsImport() })
	t.unevaluated = isEmpty || hasPlaceholders
	if !t.unevaluated && !named {
		// Without any known mark, a text that does not parse is in a language that edsctl does not know.
		isUnknownLanguage := unparsed(f.File) && !filled.Changed()
		t.unevaluated = isUnknownLanguage || !t.isData(name, text)
	}

	f.template = t
	if t.unevaluated && !named {
		f.File = &eds.File{Name: name}
	}
	return f
}

// parseRendered loads a text as the output of a template.
func (w *Workspace) parseRendered(name string, text []byte, named bool, t *template) *File {
	profile := w.config.ProfileFor(name)
	if profile.Format == eds.AutoFormat && hasYAMLExtension(t.rendered) {
		profile.Format = eds.YAML
	}
	f := w.load(name, text, named, profile)
	ignoreExtension(f.File)
	return f
}

// isStructural reports whether a placeholder can stand for more than a scalar.
func (t *template) isStructural() bool {
	return slices.ContainsFunc(t.marks, func(m placeholder.Mark) bool { return m.Structural })
}

// isData reports whether the output is YAML or JSON, and not a script or a document that contains some.
func (t *template) isData(name string, text []byte) bool {
	if t.rendered != "" {
		name = t.rendered
	}
	extension := strings.ToLower(path.Ext(name))
	return isYAML(extension) || extension == ".json" || documentStart().Match(text)
}

// unparsed reports whether a file has a syntax error, in itself or in a text that it embeds.
func unparsed(f *eds.File) bool {
	return slices.ContainsFunc(f.Own(), func(r *eds.Resource) bool { return r.Unreadable && !r.Node.IsValid() && r.Cluster == nil })
}

// templateProblem returns the loader's report of a placeholder in a file, or nil.
func templateProblem(f *eds.File) *diag.Problem {
	entries := f.Own()
	for _, c := range f.Configs {
		entries = append(entries, c.Entry)
	}
	for _, r := range entries {
		if i := slices.IndexFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == ruleTemplate }); i >= 0 && r.File == f.Name {
			return &r.Problems[i]
		}
	}
	return nil
}

// chartOf returns the directory of the Helm chart that a file belongs to, or "".
func (w *Workspace) chartOf(name string) string {
	if _, err := w.config.Input.Tree.RealPath(name); err != nil { // standard input
		return ""
	}
	dir := filepath.Dir(name)
	for range 5 {
		if _, err := w.config.Input.Tree.Stat(filepath.Join(dir, "Chart.yaml")); err == nil {
			return filepath.ToSlash(dir)
		}
		dir = filepath.Join(dir, "..")
	}
	return ""
}

// preferOutputs leaves out a template that was found beside its own output, so that nothing is counted twice.
func preferOutputs(files []*File) {
	names := map[string]bool{}
	for _, f := range files {
		names[f.Name] = !f.Skipped
	}

	for _, f := range files {
		t := f.template
		if t == nil || f.Named || t.besideOutput {
			continue
		}
		if t.rendered != "" && names[t.rendered] {
			f.File = &eds.File{Name: f.Name}
			t.hasOutput = true
		}
	}
}

// firstMark returns the mark that best shows why a template needs rendering.
func (t *template) firstMark() (placeholder.Mark, bool) {
	i := slices.IndexFunc(t.marks, func(m placeholder.Mark) bool { return m.Structural })
	if i < 0 {
		i = slices.IndexFunc(t.marks, func(m placeholder.Mark) bool { return !m.IsImport() })
	}
	if i < 0 {
		return placeholder.Mark{}, false
	}
	return t.marks[i], true
}

// recipe says how to give a command the rendered template.
func (t *template) recipe(name, command string) string {
	first, _ := t.firstMark()
	isHelm := t.chart != "" && strings.HasPrefix(first.Text, "{{")
	switch {
	case t.isGenerator:
		return fmt.Sprintf("pipe the configuration that it generates to 'edsctl %s -'", command)
	case isHelm && (command == "validate" || command == "why"):
		return fmt.Sprintf("add --render 'helm template %s'", t.chart)
	case isHelm: // not every command has --render
		return fmt.Sprintf("run 'helm template %s | edsctl %s -'", t.chart, command)
	case t.needsOnlyVariables():
		return variablesRecipe(t.marks)
	case first.Engine == placeholder.YTT:
		return fmt.Sprintf("run 'ytt -f %s -f VALUES | edsctl %s -'", name, command)
	}
	return fmt.Sprintf("render it, and pipe the result to 'edsctl %s -'", command)
}

func (t *template) needsOnlyVariables() bool {
	first, _ := t.firstMark()
	needsEngine := func(m placeholder.Mark) bool { return !m.IsImport() && (m.Structural || m.Name == "") }
	return first.Name != "" && !slices.ContainsFunc(t.marks, needsEngine)
}

func variablesRecipe(marks []placeholder.Mark) string {
	return fmt.Sprintf("fill in the values with %s or --env-file FILE", varFlags(marks))
}

// Recipe says how to give a command the rendered form of a file that is Unevaluated.
func (f *File) Recipe(command string) string { return f.template.recipe(f.Name, command) }

// Limitations describe the text that was ignored in a file, and why the values of a template are missing.
func (f *File) Limitations() diag.Notes {
	notes := slices.Clip(f.notes)
	switch t := f.template; {
	case t == nil:
	case t.hasOutput:
		notes = append(notes, diag.Note{Code: "template-left-out", File: f.Name, Text: "the template is left out in favour of " + t.rendered})
	case t.unevaluated:
		text := "the file is a template that has not been rendered; " + t.recipe(f.Name, "...")
		notes = append(notes, diag.Note{Code: ruleTemplate, File: f.Name, Text: text})
	}
	return notes
}
