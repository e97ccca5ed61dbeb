package workspace

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// findTemplate returns the only template of a missing file in the first place that has any, such as lds.template.yaml for
// /etc/envoy/lds.yaml. The name is empty if there is none.
func (w *Workspace) findTemplate(from, missing string) (name string, text []byte) {
	if w.keys != nil {
		if name, text, isKnown := w.keys.findTemplate(missing); isKnown {
			return name, text
		}
	}

	_, candidates := w.placesOf(from, missing)
	for candidate := range candidates {
		templates := w.templatesIn(path.Dir(candidate))[path.Base(candidate)]
		if len(templates) == 0 {
			continue
		}
		text, err := w.readRegular(templates[0])
		if len(templates) > 1 || err != nil || w.confine(from, templates[0], text) != nil {
			return "", nil
		}
		return w.focus.Spell(templates[0]), text
	}
	return "", nil
}

// templatesIn returns the templates in a directory by the base name of their output. It remembers them, because thousands of
// files can be missing.
func (w *Workspace) templatesIn(dir string) map[string][]string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.templates[dir] == nil {
		w.templates[dir] = map[string][]string{}
		entries, _ := w.config.Input.Tree.ReadDir(dir)
		for _, entry := range entries {
			if output, isTemplate := placeholder.RenderedName(entry.Name()); isTemplate {
				w.templates[dir][output] = append(w.templates[dir][output], path.Join(dir, entry.Name()))
			}
		}
	}
	return w.templates[dir]
}

// readStandIn fills in a template that is read for a missing file. It fails if placeholders remain that would be reported as
// errors in a file that Envoy never reads, or that would hide a change from a comparison.
func (w *Workspace) readStandIn(name string, text []byte, missing string) (string, []byte, error) {
	filled := w.fillReferenced(name, text, true)
	marks := slices.DeleteFunc(placeholder.FindInTemplate(filled), placeholder.Mark.IsImport)
	note := diag.Note{Code: "template-linked", File: name, Text: "the template is read in place of the missing file " + missing}
	if len(marks) > 0 {
		recipe := (&template{marks: marks}).recipe(name, "validate")
		if w.config.Compared || !loadsUnfilled(missing, filled, marks) {
			return name, nil, hint.Errorf("only its template %s is here; %s", name, recipe)
		}
		note.Text += ", with its placeholders as text; " + recipe
	}
	w.standIns.Store(name, note)
	return name, filled, nil
}

// linkingKeys have the values by which resources refer to each other.
var linkingKeys = []string{"name", "cluster", "cluster_name", "service_name", "route_config_name", "path"}

// loadsUnfilled reports whether the placeholders of a text are only in strings that neither link resources nor give an address.
func loadsUnfilled(name string, text []byte, marks []placeholder.Mark) bool {
	matters := func(m placeholder.Mark) bool { return m.Structural || slices.Contains(linkingKeys, m.Key) }
	if slices.ContainsFunc(marks, matters) {
		return false
	}

	f := eds.NewLoader(eds.Options{}).Load(name, text, false)
	return hasContent(f) && templateProblem(f) == nil && !unparsed(f)
}

// standInNotes names the templates among the files that were followed.
func (w *Workspace) standInNotes(followed []string) (notes diag.Notes) {
	for _, name := range followed {
		if note, isStandIn := w.standIns.Load(name); isStandIn {
			notes.Add(note.(diag.Note))
		}
	}
	return notes
}
