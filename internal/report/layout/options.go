package layout

import "github.com/edsctl/edsctl/internal/base/outcome"

// Gaps returns what the run did not read or was not sent.
func (o Options) Gaps() []outcome.Gap {
	if o.Outcome == nil {
		return nil
	}
	return o.Outcome.Gaps
}

func (o Options) IsIncomplete() bool { return len(o.Gaps()) > 0 }

// HasFailed reports whether a check of the run has failed.
func (o Options) HasFailed() bool { return o.Outcome != nil && o.Outcome.Failure != "" }

// Options say how a format is written.
type Options struct {
	Color bool
	// Terminal: the output is a terminal, which shows bars and charts.
	Terminal bool
	Width    int    // in columns; 0 if it is not known, as in a pipe
	Rows     int    // the height of the terminal; 0 if it is not known
	ShowAll  bool   // do not fold repeated rows
	Quiet    bool   // show only findings that fail the run
	Verbose  bool   // show the whole message of a client, every host and every note
	Version  string // of edsctl, for formats that name the tool
	FailOn   string // the value of --fail-on, for formats that tell failures
	// Outcome, if set, is how the run ended. Every format names its gaps.
	Outcome *outcome.Run
}
