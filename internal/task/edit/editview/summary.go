package editview

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/diffview"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
)

// editSummary gives each assignment that changes in a file one line.
func editSummary(r *rewrite.Report) (page layout.Blocks) {
	for _, same := range layout.GroupBy(r.Changes, func(c rewrite.Changes) string { return c.Name }) {
		name := same[0].Name
		changes := slices.Concat(grouping.Map(same, func(c rewrite.Changes) diag.Notes { return c.Notes })...)
		parts := append(grouping.Map(layout.GroupBy(changes, diag.Note.Kind), countChangesOfKind), effectInBrief(name, r.Effects)...)
		text := layout.Spans{{Text: r.File + ": "}, layout.Strong(name), {Text: ": " + strings.Join(parts, "; ")}}
		page.Add(layout.Paragraph{Text: text, Hang: 2, Wrap: layout.WrapOnTerminal})
	}
	return page
}

// effectInBrief says how much of an assignment's traffic moves and fails, for the client and subset that are affected most.
func effectInBrief(name string, effects []rewrite.Effect) (parts []string) {
	var moved float64
	var worst outage.Loss
	for _, e := range layout.PointersTo(effects) {
		if e.Assignment != name || e.NewVerdict != diag.Accept {
			continue
		}
		for _, t := range e.Modes() {
			moved = max(moved, diffview.MovedTraffic(t))
			if t.Before == nil || t.After == nil || !outage.CompareFailures(t.Before, t.After).Rise() {
				continue
			}
			if loss := outage.LossOf(t.After); loss.Total() > worst.Total() {
				worst = loss
			}
		}
	}
	if moved > 0 {
		parts = append(parts, phrase.Share(moved)+" of requests move")
	}
	if worst.Total() > 0 {
		parts = append(parts, phrase.Share(worst.Total())+" of requests "+worst.Fate())
	}
	return parts
}

// joinWarnings returns the warnings and remarks of several files, each once. Those about an assignment name its file.
func joinWarnings(files []*rewrite.Report) *rewrite.Report {
	joined := &rewrite.Report{}
	for _, r := range files {
		for _, f := range r.Unapplied {
			f.Resource = layout.JoinNonEmpty(": ", r.File, f.Resource)
			joined.Unapplied = append(joined.Unapplied, f)
		}
		for _, remark := range r.Remarks {
			if remark.Subject != "" {
				remark.File = r.File
			}
			if !slices.Contains(joined.Remarks, remark) {
				joined.Remarks = append(joined.Remarks, remark)
			}
		}
	}
	return joined
}
