package validate

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Report is what validation found, in the order of output. It holds no messages and no document, so that the reports
// of many files can be kept and joined.
type Report struct {
	Resources []Resource
	Findings  []diag.Finding // by resource and file, then position, then rule
	Ignored   int            // findings that ignore comments took out
	Omitted   []Omitted      // findings beyond Options.MaxFindings
}

// Omitted stands for the findings of one rule that were counted but not kept.
type Omitted struct {
	File     string
	Rule     string
	Severity diag.Severity
	Lines    []int // one for each finding; 0 if it has no position
}

// Count returns the number of findings with a severity, including omitted ones.
func (r *Report) Count(severity diag.Severity) (n int) {
	for i := range r.Findings {
		if r.Findings[i].Severity == severity {
			n++
		}
	}
	for _, o := range r.Omitted {
		if o.Severity == severity {
			n += len(o.Lines)
		}
	}
	return n
}

// Notes says what the verdicts of some clients leave out.
func (r *Report) Notes(clients []diag.Client) (notes diag.Notes) {
	for i := range r.Resources {
		for _, client := range clients {
			for _, note := range r.Resources[i].Subjects[client].Sibling.Notes() {
				notes.Add(note)
			}
		}
	}
	return notes
}

// Resource is one judged assignment, or the entry of a file or a cluster that holds none.
type Resource struct {
	File       string
	Start      diag.Position
	Name       string
	Absent     bool                // there is no assignment: a file that holds none, or a cluster without one
	APIVersion envoyapi.APIVersion // empty when nothing could be read
	Source     eds.Source
	Cluster    *Cluster      // nil when there is none at hand
	Clients    []diag.Client // that read it; see Options.For
	Verdicts   [len(diag.Clients)]diag.Verdict
	// Kind is the short name of the message, such as "Listener", if the entry is for an eds.Config; otherwise empty.
	Kind string
	// Subjects say what each verdict applies to and which finding decided it.
	Subjects [len(diag.Clients)]coverage.Subject

	// AsDocumented is set if Verdicts are those of clients that implement all of the original API.
	AsDocumented bool
	// Today has the verdicts of today's clients if they may differ from Verdicts: with Options.AsDocumented, or for a response
	// in an old API version that was requested. Otherwise it is nil.
	Today *Resource
}

// Cluster is what a report says about the Cluster around an assignment, in the words of the API.
type Cluster struct {
	Name     string
	Type     string // "STATIC", "EDS", or the name of a cluster_type
	LBPolicy string // "ROUND_ROBIN"
}
