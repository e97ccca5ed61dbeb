package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/validate"
)

// addRejections reports whether a client rejects the new version of a file. A client names only its first error, so this
// compares all of them: a new one fails the gate, and those that both versions have are set aside.
func (c *comparison) addRejections(r *Result, p filePair) (rejected bool) {
	report := c.now.Workspace.Check(p.New)
	for _, client := range c.clients() {
		now := errorsOf(p.New, report, client)
		if len(now) == 0 && !p.New.Unevaluated() {
			continue
		}
		rejected = rejected || len(now) > 0
		var before []diag.Finding
		for _, f := range c.oldVersions(p) {
			before = append(before, errorsOf(f, c.was.Workspace.Check(f), client)...)
		}
		added := c.newFindings(before, now)
		certain := slices.DeleteFunc(slices.Clone(added), func(f diag.Finding) bool { return c.hasPrecedent(&f, before, now) })
		for _, f := range certain {
			c.addRejection(r, p, client, &f, Fail)
		}
		for _, f := range slices.Concat(added, c.changedUndecoded(p, before, now)) {
			if !decode.IsFatal(f.Rule) || c.hasChangesIn(f.File) { // otherwise reviewUnparsed reports it
				c.addRejection(r, p, client, &f, Review)
			}
		}
		if len(certain) == 0 && (len(added) > 0 && hasObstacle(report) || p.New.Unevaluated() && p.Old.Unevaluated()) {
			c.doubtRejections(p.New)
		}
		c.report.setAside = slices.DeleteFunc(c.report.setAside, func(e SharedError) bool {
			return slices.ContainsFunc(added, func(f diag.Finding) bool { return f.Rule == e.Rule && f.File == e.File && f.Span.Start.Line == e.Line })
		})
		for _, f := range now {
			if !slices.ContainsFunc(added, func(other diag.Finding) bool { return placeOf(&other) == placeOf(&f) }) {
				c.setAside(client, &f)
			}
		}
	}
	return rejected
}

func (c *comparison) hasChangesIn(file string) bool {
	return slices.ContainsFunc(slices.Concat(c.report.Results, c.report.Other), func(r *Result) bool {
		return slices.ContainsFunc(r.Changes, func(change diff.Change) bool { return change.File == file })
	})
}

// codeClientMessage is the code of the notes that quote a client's own words for a rejection.
const codeClientMessage = "client-message"

// errorsOf returns the findings for which a client rejects something in a file, each resource's deciding one first.
func errorsOf(file *workspace.File, report validate.Report, client diag.Client) []diag.Finding {
	var deciding, others []diag.Finding
	for _, f := range report.Findings {
		switch verdict := report.Resources[f.ResourceIndex].Verdicts[client]; {
		case verdict.Kind != diag.Rejected || f.Clients[client].Effect != diag.Reject:
		case f.Rule == verdict.Rule:
			deciding = append(deciding, f)
		default:
			others = append(others, f)
		}
	}
	return withoutSecrets(file, append(deciding, others...))
}

// withoutSecrets is needed because a message can quote the value that it is about.
func withoutSecrets(file *workspace.File, findings []diag.Finding) []diag.Finding {
	if len(findings) == 0 {
		return nil
	}
	texts := [][]byte{file.Data}
	for _, followed := range file.FollowedDocs {
		texts = append(texts, followed.Source)
	}
	secrets := redact.InText(texts...)
	for i := range findings {
		f := &findings[i]
		for _, text := range []*string{&f.Message, &f.Hint, &f.Clients[diag.Envoy].Message, &f.Clients[diag.GRPC].Message} {
			*text = secrets.Hide(*text)
		}
	}
	return findings
}

// hasPrecedent reports whether a proxy that loads the old version despite its errors may also get past a new error: it replaces
// an old one, repeats an unknown name, belongs to the same removed API, or is another value that is filled in later.
func (c *comparison) hasPrecedent(f *diag.Finding, before, now []diag.Finding) bool {
	count := func(findings []diag.Finding) (n int) {
		for i := range findings {
			if findings[i].Rule == f.Rule {
				n++
			}
		}
		return n
	}
	return count(now) <= count(before) || slices.ContainsFunc(before, func(old diag.Finding) bool {
		sameField := len(f.Path) > 0 && len(old.Path) > 0 && f.Path[len(f.Path)-1] == old.Path[len(old.Path)-1]
		sameText := isUndecoded(f) && c.was.mistakeAt(old.Rule, old.File, old.Span, old.Path) == c.now.mistakeAt(f.Rule, f.File, f.Span, f.Path)
		sameName := sameText || f.MissingCluster != "" && old.MissingCluster == f.MissingCluster
		return old.Rule == f.Rule && (sameName || old.RemovedAPI && f.RemovedAPI || f.Rule == "value-type" && sameField)
	})
}

func hasObstacle(report validate.Report) bool {
	return slices.ContainsFunc(report.Resources, func(r validate.Resource) bool { return r.Subjects[diag.Envoy].Obstacle != nil })
}

// doubtRejections keeps the traffic from failing the gate for errors that have a precedent, or for one more placeholder.
func (c *comparison) doubtRejections(f *workspace.File) {
	for _, r := range c.report.Results {
		inFile := r.NewFile == f.Name || slices.Contains(f.Followed, r.NewFile)
		if inFile && slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return newlyRefused(&t) }) {
			r.doubt = checkLoads
		}
	}
}

// clientError identifies an error of the new side that has a reason.
type clientError struct {
	client diag.Client
	position
}

// addRejection gives an error one reason for each client, unless the traffic gives it already.
func (c *comparison) addRejection(r *Result, p filePair, client diag.Client, f *diag.Finding, level Level) {
	key := clientError{client, placeOf(f)}
	if c.rejections[key] {
		return
	}
	c.rejections[key] = true
	showsIt := func(t diff.Traffic) bool {
		isCause := t.NewCause == nil || placeOf(t.NewCause) == placeOf(f)
		return t.Client == client.String() && isCause && (newlyRefused(&t) || level == Review && !accepted(&t))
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
