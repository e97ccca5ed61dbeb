package outcome

// Ending is what has become of the problems by the end of a recording.
type Ending struct {
	Errors, Warnings int      // that are over
	Stalled          []string // the assignments that failed to arrive or expired, and still have no endpoints
	IsLooping        bool     // the server still resends the same content
}

// IsCalm reports whether there is nothing to add to the final findings.
func (e Ending) IsCalm() bool { return e.Errors+e.Warnings+len(e.Stalled) == 0 && !e.IsLooping }
