package diffview

import (
	"io"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

type jsonDiff struct {
	FormatVersion string        `json:"format_version"`
	Incomplete    []outcome.Gap `json:"incomplete,omitempty"` // what was not read or answered
	Old           string        `json:"old"`
	New           string        `json:"new"`
	Same          bool          `json:"same"` // false after an incomplete run
	Gate          *gate.Verdict `json:"gate,omitempty"`
	// Assignments has each assignment, cluster, listener, route or file with a change that can affect requests.
	Assignments  []jsonDiffAssignment `json:"assignments"`
	OtherChanges []jsonOtherChange    `json:"other_changes"` // those that cannot affect requests
	Notes        []string             `json:"notes,omitempty"`
}

type jsonDiffAssignment struct {
	*diff.Result
	Findings []jsonDiffFinding `json:"findings"` // parts of the update that Envoy does not apply
}

type jsonOtherChange struct {
	Name string `json:"name"`
	diff.Change
}

type jsonDiffFinding struct {
	Rule     string `json:"rule"`
	Severity string `json:"severity"`
	Path     string `json:"path,omitempty"`
	Message  string `json:"message"`
	Hint     string `json:"hint,omitempty"`
}

// diffJSON writes the difference for machines: assignments without changes are left out.
func diffJSON(w io.Writer, d *Diff, o layout.Options) error {
	doc := jsonDiff{FormatVersion: report.FormatVersion, Old: d.Old, New: d.New, Incomplete: o.Gaps(), Notes: d.Notes(), Assignments: []jsonDiffAssignment{}}
	doc.Same = d.Same() && !o.IsIncomplete()
	doc.Gate, doc.OtherChanges = d.Gate, []jsonOtherChange{}
	for _, a := range d.Other {
		for _, c := range a.Changes {
			doc.OtherChanges = append(doc.OtherChanges, jsonOtherChange{a.Name, c})
		}
	}
	for _, a := range d.Assignments {
		if a.Same() {
			continue
		}
		out := jsonDiffAssignment{Result: a.Result, Findings: []jsonDiffFinding{}}
		for _, f := range a.Findings {
			out.Findings = append(out.Findings, jsonDiffFinding{f.Rule, f.Severity.String(), f.Path, f.Message, f.Hint})
		}
		doc.Assignments = append(doc.Assignments, out)
	}
	return report.WriteJSON(w, doc)
}
