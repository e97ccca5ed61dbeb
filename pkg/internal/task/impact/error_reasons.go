package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
)

// reportErrors gives each error of a changed file what its label calls for.
func (c *fileComparer) reportErrors(r *Result, p filePair, errors []labelledError) {
	for _, e := range errors {
		switch {
		case e.label == newError:
			c.addRejection(r, p, e.client, &e.Finding, Fail)
		case decode.IsFatal(e.Rule) && !hasChangesIn(&c.report, e.File): // reviewUnparsed reports a change to such a file
		case e.label == doubtfulError, e.hidesChange:
			c.addRejection(r, p, e.client, &e.Finding, Review)
		}
		if e.label == oldError {
			setAside(&c.report, e.client, &e.Finding)
		}
	}
}

// reportedError identifies an error of the new side that has a reason.
type reportedError struct {
	client diag.Client
	file   string
	at     diag.Position
}

// codeClientMessage is the code of the notes that quote a client's own words for a rejection.
const codeClientMessage = "client-message"

// addRejection gives an error one reason for each client, unless the traffic gives it already.
func (c *fileComparer) addRejection(r *Result, p filePair, client diag.Client, f *diag.Finding, level Level) {
	key := reportedError{client, f.File, f.Span.Start}
	if c.rejections[key] {
		return
	}
	c.rejections[key] = true

	showsIt := func(t diff.Traffic) bool {
		if t.Client != client.String() {
			return false
		}
		hasOtherCause := t.NewCause != nil && (t.NewCause.File != f.File || t.NewCause.Span.Start != f.Span.Start)
		if hasOtherCause {
			return false
		}
		staysRejected := level == Review && !accepted(&t)
		return newlyRejected(t) || staysRejected
	}
	if slices.ContainsFunc(c.report.Results, func(other *Result) bool {
		return other.NewFile == f.File && slices.ContainsFunc(other.Traffic, showsIt)
	}) {
		return
	}

	version := newVersion
	if level == Review {
		version = bothVersions
	}
	text := rejection(client.String(), string(diag.Rejected), version, f.Message)
	change := diff.Change{Kind: kindFile, Field: reasonRejected, Text: text, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}

	reason := newReason(reasonRejected, f.File, change, text)
	reason.Display.Advice = f.Hint
	if logged := f.Clients[client].Message; logged != "" && r.Same() {
		c.note(codeClientMessage, "%s reports: %s", client, phrase.ClientMessage(logged))
	}
	if level == Review {
		reason = reason.forReview(checkLoads)
	}
	if level == Review && f.Rule == ruleUnknownField {
		reason.Display.Advice = "what lies below that field is not compared"
	}
	if f.Rule == ruleSyntax && p.Old != nil && f.File == p.New.Name {
		reason.Display.Unparsed = p.Old.Name
	}

	r.Changes = append(r.Changes, change)
	r.addReason(reason)
}

// SharedError is an error that both versions have. The change is judged as if neither had it.
type SharedError struct {
	Rule    string `json:"rule"`
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line,omitempty"`
	Advice  string `json:"-"`
}

// setAside lists an old error in the report. The first of each file also gets a note.
func setAside(report *Report, client diag.Client, f *diag.Finding) {
	shared := SharedError{f.Rule, rejection(client.String(), string(diag.Rejected), bothVersions, f.Message), f.File, f.Span.Start.Line, obstacle.Advice(f)}
	if !slices.ContainsFunc(report.setAside, func(other SharedError) bool { return other.File == f.File }) {
		report.Notes.Add(obstacle.Note(f))
	}
	if !slices.Contains(report.setAside, shared) {
		report.setAside = append(report.setAside, shared)
	}
}

// SetAsideSummary names the first of the errors that both versions have, and counts the rest. It is empty if there are none.
func (v *Verdict) SetAsideSummary() string {
	if len(v.SetAside) == 0 {
		return ""
	}
	first := v.SetAside[0]
	place := fmt.Sprintf("%s:%d", first.File, max(first.Line, 1))
	if n := len(v.SetAside) - 1; n > 0 {
		place += fmt.Sprintf(", and %d more", n)
	}
	return fmt.Sprintf("set aside: %s (%s); %s", first.Message, place, first.Advice)
}
