package simulate

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// The codes of the notes that this package looks for again.
const (
	codeOutcome        = "outcome" // an assumption of the outcome, which is stated once for all clusters
	codeRPCsFail       = "rpcs-fail"
	codeSelectsNothing = "selects-nothing"
	codeSubsetPanic    = "subset-panic"
)

// AddNotes adds the notes that the result does not have yet, with Options.Advice for their inputs.
func (r *Result) AddNotes(notes ...diag.Note) {
	r.Notes = slices.Clip(r.Notes) // copies of a result share the list
	for _, n := range notes {
		n.Advice = r.advice[n.Needs]
		r.Notes.Add(n)
	}
}

// IsAboutCluster reports whether the subject of a note is one of the result's Clusters.
func (r *Result) IsAboutCluster(n diag.Note) bool {
	return n.Subject != "" && slices.ContainsFunc(r.Clusters, func(c ClusterShare) bool { return n.Subject == clusterSubject(c.Name) })
}

func (r *Result) note(code, format string, args ...any) { r.ask("", code, format, args...) }

// ask adds a note that more input would resolve.
func (r *Result) ask(needs diag.Input, code, format string, args ...any) {
	n := diag.Notef(code, format, args...)
	n.Needs = needs
	r.AddNotes(n)
}

// noteSource says that the result took some of its settings from another file.
func (r *Result) noteSource(code, what, file string) {
	r.AddNotes(diag.Note{Code: code, Text: "using " + what + " from " + file, Source: file})
}

func (r *Result) noteMissed() {
	for _, m := range r.Missed {
		r.AddNotes(diag.Note{Code: codeSelectsNothing, Text: m.Err.Error(), Routine: true}) // it may select endpoints of other clusters
	}
}

func clusterSubject(name string) string { return "cluster " + name }

// mergeCommonNotes replaces a note that every cluster has with one that names none of them.
func (r *Result) mergeCommonNotes() {
	notes := r.Notes
	subjects := make(map[string]bool, len(r.Clusters))
	for _, c := range r.Clusters {
		subjects[clusterSubject(c.Name)] = true
	}
	common := func(n diag.Note) diag.Note {
		n.Subject = "all clusters"
		return n
	}
	clusters := map[diag.Note]int{}
	for _, n := range notes {
		if subjects[n.Subject] {
			clusters[common(n)]++
		}
	}
	r.Notes = diag.Notes{}
	for _, n := range notes {
		if n.Subject != "" && len(r.Clusters) > 1 && clusters[common(n)] == len(r.Clusters) {
			n = common(n)
		}
		r.AddNotes(n)
	}
}
