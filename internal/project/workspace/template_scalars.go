package workspace

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

// withScalars repeats a run with numbers and booleans for the samples in listeners and routes that need them, because a sample that
// does not decode hides the other errors around it. It keeps only the findings that remain when those are 0 and false.
func (w *Workspace) withScalars(f *File, run *sampleRun, filter NameFilter) *sampleRun {
	opposite := slices.Clone(run.samples)
	isChanged := false
	for _, kind := range []struct {
		sample   func(i int) string
		opposite string
	}{
		{func(i int) string { return strconv.Itoa(51000 + i) }, "0"},
		{func(int) string { return "true" }, "false"},
	} {
		undecoded := run.undecodedSamples()
		samples := slices.Clone(run.samples)
		for i := range samples {
			if undecoded[&run.samples[i]] {
				first := slices.IndexFunc(samples, func(s placeholder.Replacement) bool { return s.Text == samples[i].Text })
				samples[i].Value = kind.sample(first)
				opposite[i].Value = kind.opposite
			}
		}

		if len(undecoded) > 0 {
			run = cmp.Or(w.checkSamples(f, samples, filter), run)
			isChanged = true
		}
	}
	if !isChanged {
		return run
	}

	other := cmp.Or(w.checkSamples(f, opposite, filter), run)
	run.report.Findings = slices.DeleteFunc(run.report.Findings, func(finding diag.Finding) bool {
		return !isUndecoded(finding) && !slices.ContainsFunc(other.report.Findings, func(same diag.Finding) bool {
			return same.Rule == finding.Rule && same.Span.Start.Line == finding.Span.Start.Line && same.Message == finding.Message
		})
	})
	return run
}

// undecodedSamples returns the samples that a bootstrap, listener or route configuration cannot take, apart from its clusters.
func (run *sampleRun) undecodedSamples() map[*placeholder.Replacement]bool {
	samples := map[*placeholder.Replacement]bool{}
	for _, f := range run.report.Findings {
		sample, overlaps := run.filled.Overlap(f.Span)
		isAtSample := overlaps && f.File == run.file.Name
		if !isAtSample || !isUndecoded(f) {
			continue
		}

		isInConfig := f.ResourceIndex >= 0 && run.report.Resources[f.ResourceIndex].Kind != ""
		if isInConfig {
			samples[sample] = true
		}
	}
	return samples
}

func isUndecoded(f diag.Finding) bool {
	return f.Severity == diag.Error && lint.Lookup(f.Rule).Producer == lint.ByDecoder
}
