package workspace

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// substitution relates the text that was parsed to the one that the user sees.
type substitution struct {
	*placeholder.Filled
	source []byte
}

// substitute decodes the Secrets in a text and fills in Config.Variables. Defaults apply if there are variables, or if the
// text is the source of a template.
func (w *Workspace) substitute(name string, text []byte, isSource bool) *placeholder.Filled {
	var replacements []placeholder.Replacement
	if isText(name, text) {
		text, replacements = decodeData(text)

		// Without variables, only the defaults of a shell fill in anything.
		usesDefaults := isSource || w.config.Variables != nil
		hasDefaults := usesDefaults && skim.ContainsAny(text, "${")
		if len(w.config.Variables) > 0 || hasDefaults {
			replacements = append(replacements, placeholder.Values(placeholder.FindInTemplate(text), w.config.Variables)...)
			slices.SortFunc(replacements, func(a, b placeholder.Replacement) int { return cmp.Compare(a.Start, b.Start) })
		}
	}

	filled := placeholder.Replace(text, replacements)
	w.config.Confidential.Add(filled.Text)
	if filled.Changed() {
		w.substitutions.Store(name, substitution{filled, text})
	} else {
		w.substitutions.Delete(name)
	}
	return filled
}

// decodeData is k8s.DecodeData for the keys with Envoy's configuration.
func decodeData(text []byte) (hidden []byte, decoded []placeholder.Replacement) {
	return k8s.DecodeData(text, func(content []byte) bool {
		return skim.MentionsEnvoy(content) || bytes.Contains(content, []byte("cluster_name"))
	})
}

// unsetVariables returns the variables of some marks that Config.Variables lacks.
func (w *Workspace) unsetVariables(marks []placeholder.Mark) (names []string) {
	for _, m := range marks {
		if m.IsNamedIn(w.config.Variables) {
			continue
		}
		for _, name := range m.Variables() {
			if _, isSet := w.config.Variables[name]; !isSet {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// varFlags returns a --var for each variable of some marks.
func varFlags(marks []placeholder.Mark) string {
	var flags []string
	seen := map[string]bool{"": true}
	for _, m := range marks {
		if !seen[m.Name] {
			seen[m.Name] = true
			flags = append(flags, "--var "+m.Name+"=VALUE")
		}
	}
	return strings.Join(flags, " ")
}

func isText(name string, data []byte) bool {
	if strings.EqualFold(path.Ext(name), ".pb") {
		return false
	}

	head := data[:min(len(data), 512)]
	return !slices.ContainsFunc(head, func(c byte) bool {
		isSpace := c == '\t' || c == '\n' || c == '\r'
		return c < ' ' && !isSpace
	})
}

// readSubstituted is ReadReferenced with the variables filled in. A template can stand in for a missing file.
func (w *Workspace) readSubstituted(from, name string) (string, []byte, error) {
	found, data, err := w.ReadReferenced(from, name)
	if errors.Is(err, fs.ErrNotExist) {
		if template, text := w.findTemplate(from, name); template != "" {
			return w.readStandIn(template, text, name)
		}
		if below, text, belowErr := w.readBelow(from, name); !errors.Is(belowErr, fs.ErrNotExist) {
			found, data, err = below, text, belowErr
		}
	}
	if err != nil {
		return found, data, err
	}
	return found, w.fillReferenced(found, data, false), nil
}

// fillReferenced fills in a referenced file. It records the variables, because the filled text no longer shows them.
func (w *Workspace) fillReferenced(name string, text []byte, isSource bool) []byte {
	filled := text
	if isSource || w.config.Variables != nil {
		filled = w.substitute(name, text, isSource).Text
	}
	filled = w.referencedWithSamples(name, filled)

	if !bytes.Equal(filled, text) {
		w.variables.Store(name, w.unsetVariables(placeholder.FindInTemplate(text)))
	}
	return filled
}

// ReferencedVariables is File.Variables for a referenced file whose placeholders were filled in with defaults or samples.
func (w *Workspace) ReferencedVariables(name string) []string {
	value, _ := w.variables.Load(name)
	names, _ := value.([]string)
	return names
}

func (w *Workspace) substitutionOf(name string) (substitution, bool) {
	value, _ := w.substitutions.Load(name)
	s, ok := value.(substitution)
	return s, ok
}

// restoreSources makes the positions and lines of a result refer to the files as they were before substitution.
func (w *Workspace) restoreSources(v *Validation) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(v.Read))) {
		if s, ok := w.substitutionOf(name); ok {
			v.Lines.Add(name, s.source)
			restorePositions(&v.Report, name, s.Filled)
		}
	}
}

func restorePositions(report *validate.Report, file string, filled *placeholder.Filled) {
	for i := range report.Findings {
		if f := &report.Findings[i]; f.File == file {
			if r, ok := filled.Overlap(f.Span); ok && r.Text == k8s.HiddenData && len(f.Path) > 0 {
				f.Message += " (at " + f.Path.String() + ")" // the source line cannot show the place
			}
			f.Span = filled.SourceSpan(f.Span)
		}
	}
	for i := range report.Resources {
		if r := &report.Resources[i]; r.File == file {
			r.Start = filled.SourceSpan(diag.Span{Start: r.Start, End: r.Start}).Start
		}
	}
}
