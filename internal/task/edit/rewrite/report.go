package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Report is what edit tells the user about one file.
type Report struct {
	File    string
	Changes []Changes
	Effects []Effect
	Notes   diag.Notes // besides those of the effects
	// Unapplied are the parts of the edit that a running Envoy does not apply. In a summary, they include the new warnings.
	Unapplied []diag.Finding
	Remarks   []Remark
	// Files is set instead of the other fields for an edit of several files that is to be summarized.
	Files []*Report
}

// Remark is something that the report of an edit says after the changes.
type Remark struct {
	diag.Note
	IsWarning bool
}

// Warning returns a remark that warns.
func Warning(n diag.Note) Remark { return Remark{n, true} }

func withRemark(all []Remark, r Remark) []Remark {
	isRepeated := func(known Remark) bool { return known.Subject == r.Subject && known.Text == r.Text }
	if slices.ContainsFunc(all, isRepeated) {
		return all
	}
	return append(all, r)
}

// Changes describes the edit of one assignment or route.
type Changes struct {
	Name  string
	Notes diag.Notes
}

const exactUnderLoad = "to make the share exact under load, use round_robin, or set " +
	"active_request_bias: {default_value: 0, runtime_key: least_request.bias} in the cluster's least_request_lb_config or LeastRequest policy"

// AddShares puts the shares that a shift has reached before the changes that it took.
func (r *Report) AddShares(outcomes []Traffic) {
	var reached []Changes
	for _, t := range outcomes {
		result, move := t.Result, t.Moves[0]
		under := phrase.Client(result.Client) + ", " + result.Policy
		if result.Cluster != nil && result.Cluster.Name != result.Name {
			under += ", cluster " + result.Cluster.Name
		}
		if t.Mode != "" {
			under += ", " + string(t.Mode)
		}
		after := phrase.Share(move.After)
		if shares.BusyDiffer(move.After, move.Busy) {
			after = shares.BusyRange(move.After, move.Busy)
			r.Notes.Add(diag.Note{Code: "exact-under-load", Text: exactUnderLoad})
		}
		share := diag.Notef("share", "share of %s: %s -> %s (%s)", move.Of, phrase.Share(move.Before), after, under)
		reached = append(reached, Changes{result.Name, diag.Notes{share}})
		if t.Mode != WeightedMode { // which repeats them
			r.Notes = append(r.Notes, result.Notes.WithAdvice(nil)...)
		}
	}
	r.Changes = append(reached, r.Changes...)
}
