package simulateview

import (
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type jsonSimulation struct {
	FormatVersion string             `json:"format_version"`
	Incomplete    []outcome.Gap      `json:"incomplete,omitempty"` // what was not read or answered
	Results       []*simulate.Result `json:"results"`              // one for each assignment and client
	Before        []*simulate.Result `json:"before,omitempty"`     // with --compare: without the what-ifs
	Notes         []string           `json:"notes,omitempty"`      // what the input lacks, and failed checks
}

// simulationJSON writes the document described in docs/reference/json.md.
func simulationJSON(w io.Writer, s *Simulation, o layout.Options) error {
	return report.WriteJSON(w, jsonSimulation{report.FormatVersion, o.Gaps(), s.Results, s.Before, withUnread(s.Notes, o)})
}

// withUnread adds the unread inputs to the notes, which are documented to say what the input lacks.
func withUnread(notes []string, o layout.Options) []string {
	notes = slices.Clip(notes)
	for _, g := range o.Gaps() {
		if g.Kind == outcome.Unread {
			notes = append(notes, "not read: "+g.Message)
		}
	}
	return notes
}

// simulationYAML is the same document in YAML.
func simulationYAML(w io.Writer, s *Simulation, o layout.Options) error {
	return report.WriteYAML(w, func(w io.Writer) error { return simulationJSON(w, s, o) })
}
