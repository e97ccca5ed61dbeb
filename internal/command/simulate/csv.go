package simulate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// noteBesideCSV prints what the rows of CSV cannot show, unless a report on standard output has it.
func (o *simulateOptions) noteBesideCSV(env *console.Process, results []*simulate.Result) {
	hasCSV := slices.ContainsFunc(o.outputs, func(t output.Target) bool { return t.Format == "csv" })
	isShown := slices.ContainsFunc(o.outputs, func(t output.Target) bool { return t.Format != "csv" && t.File == "" })
	if !hasCSV || isShown {
		return
	}

	for _, r := range results {
		for _, note := range redact.HideConfidential(csvNotes(r), env.Confidential) {
			console.PrintLine(env.Stderr, "note: %s (%s): %s", r.Name, r.Client, note)
		}
	}
}

// csvNotes accounts for the requests that are in no endpoint's row, and adds the result's own notes.
func csvNotes(r *simulate.Result) (notes []string) {
	if !r.Accepted() {
		verdict := string(r.Verdict) + ": " + eventview.Reason(obstacle.Describe(r))
		return append([]string{strings.TrimSuffix(verdict, ": ")}, r.Notes.Format(nil)...)
	}

	add := func(share float64, fate string) {
		if share > 0 {
			notes = append(notes, fmt.Sprintf("%s of requests %s", phrase.Percent(share), fate))
		}
	}
	add(r.Dropped, "are dropped")
	add(r.Unavailable, "find no endpoint")
	add(r.LocalReply, "are answered by the proxy")
	add(r.Untraced, "are untraced")
	return append(notes, r.Notes.Format(nil)...)
}
