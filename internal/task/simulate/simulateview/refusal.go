package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// objection says why a client does not use a configuration, or why it cannot be simulated.
type objection struct {
	kind      claimKind
	statement string // the claim
	status    string // the claim in a row of an overview
	client    string
	cause     *diag.Finding // may be nil
	premise   string        // under which the shares hold, if there are any
	reasons   []string
	notes     diag.Notes
}

// refusalOf returns nil if the client accepts the configuration of a result.
func refusalOf(r *simulate.Result, context scenario.ResultContext, o layout.Options) *objection {
	switch {
	case r.Verdict == diag.NotApplicable:
		statement := report.VerdictSentence(r.Client, r.Verdict, "this configuration", "")
		return &objection{kind: notSimulated, statement: statement, status: "not simulated", reasons: []string{r.Message}}
	case !r.Accepted():
		return rejection(r, context, o)
	case context.Obstacle != nil:
		cause := context.Obstacle
		return &objection{
			kind: clientRejects, statement: obstacle.Effect(cause), status: "rejected", client: r.Client, cause: cause,
			premise: "without that error", reasons: []string{cause.Message}, notes: hintNotes(cause),
		}
	}
	return nil
}

func rejection(r *simulate.Result, context scenario.ResultContext, o layout.Options) *objection {
	object := "this assignment"
	if r.Route != nil || len(r.Clusters) > 0 || context.InBootstrap {
		object = "this configuration"
	}
	f := &objection{
		kind: clientRejects, statement: report.VerdictSentence(r.Client, r.Verdict, object, ""), status: RefusalStatus(r.Verdict), client: r.Client, cause: r.Cause,
		premise: "if " + report.ClientTitle(r.Client) + " accepted it", reasons: []string{phrase.ClientMessage(causeText(r))}, notes: hintNotes(r.Cause),
	}

	grpcDiffers := ""
	isOwnError := r.Cause != nil && r.Verdict != diag.Unknown
	if isOwnError && r.Cause.Rule == "drop-overloads-multiple" { // its hint recommends the shares that follow
		f.reasons = []string{"it supports only one drop category"}
		f.notes, grpcDiffers = nil, "gRPC supports several categories"
	}
	if o.Verbose && r.Message != causeText(r) {
		f.reasons = append(f.reasons, report.ClientTitle(r.Client)+" reports: "+r.Message)
	}

	way := ""
	switch substitute := context.Substitute; {
	case substitute == nil:
		way = wayToShares(r, "--force")
	case !hasShares(substitute.Result):
		next := layout.JoinNonEmpty(" ", causeText(substitute.Result), layout.Affixes{Before: "(", After: ")"}.Around(obstacle.Place(substitute.Result.Cause)))
		f.reasons = append(f.reasons, "there is another error: "+next)
		way = wayToShares(substitute.Result, "--as-documented --force")
	case substitute.AsDocumented:
		f.premise = "as the API documents it"
	default:
		f.premise = "with a name"
	}

	if text := layout.JoinNonEmpty("; ", afterRejection(r, context), grpcDiffers, way); text != "" {
		f.notes.Add(diag.Note{Code: "after-rejection", Text: text})
	}
	return f
}

func RefusalStatus(verdict diag.VerdictKind) string {
	if verdict == diag.Rejected {
		return "rejected"
	}
	return "verdict: " + string(verdict)
}

// hintNotes returns the hint of a finding, which may be nil, with its place.
func hintNotes(f *diag.Finding) diag.Notes {
	if f == nil || f.Hint == "" {
		return nil
	}
	return diag.Notes{{Code: f.Rule, File: f.File, At: f.Span.Start, Text: f.Hint}}
}

// causeText is the message of the finding behind a verdict, or else the end of the client's message.
func causeText(r *simulate.Result) string {
	if r.Cause == nil {
		return phrase.LastClause(r.Message)
	}
	return r.Cause.Message
}

func afterRejection(r *simulate.Result, context scenario.ResultContext) string {
	client := report.ClientTitle(r.Client)
	switch {
	case r.Verdict != diag.Rejected:
		return ""
	case r.Client == diag.GRPC.String():
		client += " client"
	case context.InBootstrap:
		return "Envoy does not start with this bootstrap"
	}
	kept := "endpoints"
	if r.Route != nil {
		kept = "configuration"
	}
	return "a running " + client + " keeps its last " + kept + ", and a new one has none"
}

// wayToShares names the flags that give shares to a result that has none.
func wayToShares(r *simulate.Result, flags string) string {
	switch {
	case hasShares(r), r.Verdict == diag.Unknown:
		return ""
	case slices.ContainsFunc(r.Notes, func(n diag.Note) bool { return n.Code == "undecoded" }):
		return "even --force needs values that can be decoded"
	}
	return flags + " shows the shares"
}

// covers reports whether a note of the result says the same as the refusal.
func (f *objection) covers(n diag.Note) bool {
	rule := cmp.Or(f.cause, &diag.Finding{}).Rule
	switch n.Code {
	case "old-api", "api-upgraded":
		return f.cause != nil && (f.cause.RemovedAPI || rule == "response-type-not-subscribed")
	case "undecoded":
		return rule == "value-type" || rule == "yaml-scalar-type"
	}
	return rule != "" && (n.Rule == rule || n.Code == rule)
}

// is reports whether another refusal, which may be nil, has the same cause.
func (f *objection) is(other *objection) bool {
	if other == nil || f.cause == nil || other.cause == nil {
		return false
	}
	isSamePlace := f.cause.File == other.cause.File && f.cause.Span == other.cause.Span
	isSameVerdict := f.client == other.client && f.status == other.status
	return isSameVerdict && isSamePlace && obstacle.SameRuleAndField(f.cause, other.cause)
}

// String returns the refusal with its place.
func (f *objection) String() string {
	return layout.OneLine(layout.JoinNonEmpty(": ", f.statement, f.reasons[0])) + layout.Affixes{Before: " (", After: ")"}.Around(obstacle.Place(f.cause))
}

// readsLike reports whether another refusal, which may be nil, has the same words and place.
func (f *objection) readsLike(other *objection) bool {
	return other != nil && f.String() == other.String()
}
