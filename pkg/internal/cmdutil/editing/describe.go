package editing

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// Describe says what changes, how the traffic moves and what that result assumes.
func (r *Request) Describe(e *Planned) *rewrite.Report {
	t := e.Target
	report := &rewrite.Report{File: t.Name, Notes: slices.Concat(workspace.ClientNotes(t.File.File), t.contextNotes)}
	for _, c := range e.Changes {
		report.Changes = append(report.Changes, rewrite.Changes{Name: c.Name, Notes: c.TypedNotes()})
	}
	report.AddShares(e.shares)
	if e.IsEmpty() {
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
	judged.Judge(report, after, t.settings, r.Flags.sync.limit())

	otherProxies := t.choice.OtherProxyWarnings(t.File, e.File, t.otherBootstraps)
	report.Remarks = slices.Concat(report.Remarks, grouping.Map(otherProxies, rewrite.Warning), e.remarks)
	return report
}

// DescribeText is describe for a text that no verb has made.
func (r *Request) DescribeText(t *OpenFile, text []byte, parsed *eds.File) *rewrite.Report {
	target := editTarget{OpenFile: t, choice: r.Flags.choice(""), settings: r.settings(r.Simulation)}
	return r.Describe(&Planned{Edited: &author.Edited{Data: text, File: parsed}, Target: target})
}
