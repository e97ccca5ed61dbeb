package editing

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Judged is an edit with the decision on it.
type Judged struct {
	*Planned
	Verdict rewrite.Verdict
	// Report says what changes, how the traffic moves and what that result assumes.
	Report *rewrite.Report
}

// Judge decides whether the edits of one command may be written, and describes them.
func (r *Request) Judge(edits []*Planned) []Judged {
	together := grouping.Map(edits, func(e *Planned) *eds.File { return e.File })
	return grouping.Map(edits, func(e *Planned) Judged { return r.judge(e, together) })
}

func (r *Request) judge(e *Planned, together []*eds.File) Judged {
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
		After: after, Together: together, Settings: t.settings, MaxLoad: r.loadLimit(t.Environments()),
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
	return r.judge(&Planned{Edited: &author.Edited{Data: text, File: t.Parse(text)}, Target: target}, nil)
}
