package files

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reportErrors gives each error of a changed file what its age calls for.
func (c *Comparer) reportErrors(r *result.Result, p result.FilePair, errors []match.AgedError) {
	for _, e := range errors {
		switch {
		case e.Age == match.AgeNew:
			c.addRejection(r, p, e.Client, &e.Finding, result.Fail)
		case decode.IsFatal(e.Rule) && !hasChangesIn(&c.Report, e.File): // reviewUnparsed reports a change to such a file
		case e.Age == match.AgeDoubtful, e.HidesChange:
			c.addRejection(r, p, e.Client, &e.Finding, result.Review)
		}
		if e.Age == match.AgeOld {
			match.SetAside(&c.Report, e.Client, &e.Finding)
		}
	}
}

// ReportNewErrors is what a narrowed comparison takes from Compare: it reports the new errors that isWanted selects. A file that
// the old side may just not include has none.
func (c *Comparer) ReportNewErrors(isWanted func(diag.Client, *diag.Finding) bool) {
	for _, p := range c.Files.Changed {
		hasOldVersion := p.Old != nil || c.BothWhole() || c.HasServedSide()
		if !hasOldVersion || !match.CanValidate(p) {
			continue
		}

		r := result.New(p.New.Name, "", p.New.Name)
		for _, e := range c.Errors[p.New]().Errors {
			if e.Age == match.AgeNew && isWanted(e.Client, &e.Finding) {
				c.addRejection(r, p, e.Client, &e.Finding, result.Fail)
			}
		}
		c.Add(r)
	}
}

// CodeClientMessage is the code of the notes that quote a client's own words for a rejection.
const CodeClientMessage = "client-message"

// addRejection gives an error one reason for each client, unless the traffic gives it already.
func (c *Comparer) addRejection(r *result.Result, p result.FilePair, client diag.Client, f *diag.Finding, level result.Level) {
	key := match.ReportedError{Client: client, File: f.File, At: f.Span.Start}
	if c.Rejections[key] {
		return
	}
	c.Rejections[key] = true

	showsIt := func(t diff.Traffic) bool {
		if t.Client != client.String() {
			return false
		}
		hasOtherCause := t.NewCause != nil && (t.NewCause.File != f.File || t.NewCause.Span.Start != f.Span.Start)
		if hasOtherCause {
			return false
		}
		staysRejected := level == result.Review && !result.IsAccepted(&t)
		return result.IsNewlyRejected(t) || staysRejected
	}
	if slices.ContainsFunc(c.Report.Results, func(other *result.Result) bool {
		return other.NewFile == f.File && slices.ContainsFunc(other.Traffic, showsIt)
	}) {
		return
	}

	version := result.TheNewVersion
	if level == result.Review {
		version = result.BothVersions
	}
	text := result.RejectionText(client.String(), diag.Rejected, version, f.Message)
	change := diff.Change{
		Kind: result.KindFile, Field: result.ReasonRejected, Text: text,
		Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line,
	}

	reason := result.NewReason(result.ReasonRejected, f.File, change, text)
	reason.Display.Advice = f.Hint
	if logged := f.Clients[client].Message; logged != "" && r.Same() {
		c.Notef(CodeClientMessage, "%s reports: %s", client, phrase.Whole(phrase.ClientMessage(logged)))
	}
	if level == result.Review {
		reason = reason.ForReview(result.CheckProxiesAccept)
	}
	if level == result.Review && f.Rule == side.RuleUnknownField {
		reason.Display.Advice = "what lies below that field is not compared"
	}
	if f.Rule == ruleSyntax && p.Old != nil && f.File == p.New.Name {
		reason.Display.Unparsed = p.Old.Name
	}

	r.Changes = append(r.Changes, change)
	r.AddReason(reason)
}
