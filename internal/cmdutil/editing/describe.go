package editing

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/engine/author"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/task/rewrite"
)

// Judged is an edit with the decision on it.
type Judged struct {
	*Planned
	Verdict rewrite.Verdict
	// Report says what changes, how the traffic moves and what that result assumes.
	Report *rewrite.Report
}

// Judge decides whether an edit may be written, and describes it.
func (r *Request) Judge(e *Planned) Judged {
	t := e.Target
	report := &rewrite.Report{File: t.Name, Notes: slices.Concat(workspace.ClientNotes(t.File.File), t.contextNotes)}
	for _, c := range e.Changes {
		report.Changes = append(report.Changes, rewrite.Changes{Name: c.Name, Notes: c.Notes})
	}
	report.AddShares(e.shares)
	if e.IsEmpty() {
		report.Remarks = e.remarks
		return Judged{Planned: e, Report: report}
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
	verdict := judged.Judge(report, rewrite.Proposal{
		After: after, Settings: t.settings, MaxLoad: r.loadLimit(t.Environments()),
		Tolerance: r.Flags.tolerance(), StatesOutage: e.statesOutage, Force: r.Force,
	})

	otherProxies := t.choice.OtherProxyWarnings(t.File, e.File, t.otherBootstraps)
	report.Remarks = slices.Concat(report.Remarks, grouping.Map(otherProxies, rewrite.Warning), e.remarks)
	return Judged{e, verdict, report}
}

func (o *VerbOptions) tolerance() rewrite.Tolerance {
	if o.AllowInvalid {
		return rewrite.OldErrors
	}
	return rewrite.NoErrors
}

// JudgeText is Judge for a text that no verb has made.
func (r *Request) JudgeText(t *OpenFile, text []byte) Judged {
	target := editTarget{OpenFile: t, choice: r.Flags.choice(""), settings: r.settings(r.Simulation)}
	return r.Judge(&Planned{Edited: &author.Edited{Data: text, File: t.Parse(text)}, Target: target})
}
