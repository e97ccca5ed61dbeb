package workspace

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Sampled is a template that was loaded with a sample value in place of each placeholder; see Config.Sample. A placeholder
// gets the same sample in every version of a file, so two versions can be compared like plain files.
type Sampled struct {
	*placeholder.Filled
	Samples []placeholder.Replacement
	Source  []byte // with the placeholders
	// Declared is set if the name, place or language of the file shows that it is a template.
	Declared bool
}

// Sampled returns the samples of an input or a referenced file, or nil if it has none.
func (w *Workspace) Sampled(name string) *Sampled {
	value, _ := w.sampled.Load(name)
	s, _ := value.(*Sampled)
	return s
}

// HasSamples reports whether any file is Sampled.
func (w *Workspace) HasSamples() bool {
	for range w.sampled.Range {
		return true
	}
	return false
}

// withSamples returns a template with samples for its placeholders, if they allow that, and any other file as it is.
func (w *Workspace) withSamples(f *File) *File {
	t := f.template
	if t == nil || !w.maySample(f.Name) {
		return f
	}
	if t.unevaluated && t.hasOnlyValues(f) {
		if filled, s := w.fitSamples(f); filled != nil {
			w.sampled.Store(f.Name, s)
			filled.Named, filled.template, t.unevaluated = f.Named, t, false
			f = filled
		}
	}
	t.besideOutput = !t.unevaluated
	return f
}

// maySample is false for a file that cannot be read again without samples, such as a pipe.
func (w *Workspace) maySample(name string) bool {
	if w.config.Sample == nil || !w.config.Sample(name) {
		return false
	}
	info, err := w.config.Input.Tree.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// referencedWithSamples is withSamples for the text of a referenced file.
func (w *Workspace) referencedWithSamples(name string, text []byte) []byte {
	if w.config.Sample == nil || w.isSampling || len(placeholder.Find(text)) == 0 {
		return text
	}
	if w.Sampled(name) == nil {
		alone := w.derive() // it samples no further files, because references can form a cycle
		alone.isSampling = true
		alone.withSamples(alone.parseText(name, text, false))
	}
	if s := w.Sampled(name); s != nil {
		return s.Text
	}
	return text
}

// hasOnlyValues reports whether a template is YAML or JSON in which no placeholder can stand for more than a scalar.
func (t *template) hasOnlyValues(f *File) bool {
	return !t.isGenerator && !t.isStructural() && t.isData(f.Name, f.Data)
}

// fitSamples loads a template with samples that Envoy accepts, trying another kind of value for each one that it rejects. It
// returns nil if there are none.
func (w *Workspace) fitSamples(f *File) (*File, *Sampled) {
	s := &Sampled{Source: f.Data, Declared: f.template.isSource}
	var candidates [][]string
	for _, m := range f.template.marks {
		if !m.IsImport() {
			s.Samples = append(s.Samples, placeholder.Replacement{Mark: m})
			candidates = append(candidates, m.Candidates())
		}
	}

	for len(s.Samples) > 0 {
		for i := range s.Samples {
			if len(candidates[i]) == 0 {
				return nil, nil
			}
			s.Samples[i].Value = candidates[i][0]
		}

		s.Filled = placeholder.Replace(f.Data, s.Samples)
		filled := w.parseRendered(f.Name, s.Text, false, f.template)
		if !hasContent(filled.File) || unparsed(filled.File) {
			return nil, nil
		}
		findings := findingsAlone(filled)
		if slices.ContainsFunc(findings, s.hidesCluster) {
			return nil, nil
		}

		fits := true
		for i := range s.Samples {
			if s.isRejected(&s.Samples[i], f.Name, findings) {
				candidates[i], fits = candidates[i][1:], false
			}
		}
		if fits {
			return filled, s
		}
	}
	return nil, nil
}

// findingsAlone validates a file that is not linked to other inputs yet.
func findingsAlone(f *File) []diag.Finding {
	options := f.Profile.Validation
	options.RuleLevels, options.MaxFindings, options.CustomTypes = nil, 0, []string{"*"}
	return validate.RunFile(f.File, options).Findings
}

func (s *Sampled) isRejected(sample *placeholder.Replacement, file string, findings []diag.Finding) bool {
	return slices.ContainsFunc(findings, func(f diag.Finding) bool {
		at, overlaps := s.Overlap(f.Span)
		isAtSample := overlaps && at == sample && f.File == file
		return isAtSample && f.Clients[diag.Envoy].Effect >= diag.Reject
	})
}

// hidesCluster reports whether a finding is about a missing cluster that a placeholder may stand for. Nothing then shows where
// the requests go.
func (s *Sampled) hidesCluster(f diag.Finding) bool {
	return f.MissingCluster != "" && slices.ContainsFunc(s.Samples, func(sample placeholder.Replacement) bool {
		return strings.Contains(f.MissingCluster, sample.Value) || isName(sample.Key)
	})
}

// isName reports whether a key can hold the name of a resource.
func isName(key string) bool {
	return slices.Contains([]string{"name", "clustername", "servicename"}, strings.ToLower(strings.ReplaceAll(key, "_", "")))
}
