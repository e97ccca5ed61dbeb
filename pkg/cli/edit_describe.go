package cli

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// describe says what changes, how the traffic moves and what that result assumes.
func (r *editRequest) describe(e *plannedEdit) *rewrite.Report {
	t := e.file
	report := &rewrite.Report{File: t.Name, Notes: slices.Clone(t.contextNotes)}
	for _, c := range e.Changes {
		report.Changes = append(report.Changes, rewrite.Changes{Name: c.Name, Notes: c.TypedNotes()})
	}
	report.AddShares(e.shares)
	if e.isEmpty() {
		report.Remarks = e.remarks
		return report
	}

	judged, after := t.File, e.File
	if t.linked != nil {
		judged = t.linked
		after = judged.Parse(e.Data)
	}

	report.Remarks = t.OldAPIWarning(e.File)
	if isRejected := len(report.Remarks) > 0; !isRejected { // or a running Envoy applies no part of the edit
		report.Unapplied = r.unapplied(judged, after)
	}
	judged.Judge(report, after, t.settings, r.flags.sync.limit())

	otherProxies := t.choice.OtherProxyWarnings(t.File, e.File, t.otherBootstraps)
	report.Remarks = slices.Concat(report.Remarks, grouping.Map(otherProxies, rewrite.Warning), e.remarks)
	return report
}

// describeText is describe for a text that no verb has made.
func (r *editRequest) describeText(t *editedFile, text []byte, parsed *eds.File) *rewrite.Report {
	target := editTarget{editedFile: t, choice: r.flags.choice(""), settings: r.settings(r.simulation)}
	return r.describe(&plannedEdit{Edited: &author.Edited{Data: text, File: parsed}, file: target})
}
