package simulateview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const subsetPanic = "subset-panic"

// objections are the notes that take the place of the claim, by code, because the shares are not those of the traffic.
var objections = map[string]objection{
	"circuit-breaker": {
		kind: breakerIsClosed, statement: "a circuit breaker of 0 rejects traffic", status: "a circuit breaker is 0", premise: "without it",
	},
	"static-cluster-wins": {
		kind: sharesDoNotApply, statement: "Envoy ignores this cluster", status: "ignored by Envoy", premise: "if Envoy used it",
	},
	admindump.DropsMayDiffer: {
		kind: sharesDoNotApply, statement: "the proxy may still drop requests", status: "may still drop", premise: "without drops",
	},
	"leds": {
		kind: sharesDoNotApply, statement: "the input lacks the endpoints from LEDS", status: "endpoints are missing", premise: "without them",
	},
}

var withoutListedHosts = objection{kind: sharesDoNotApply, statement: "no endpoints are listed", status: "no endpoints listed"}

// caveatCodes are those of the notes that must be read before the table.
var caveatCodes = []string{"locality-weights-unknown", "fails-none", "dns-order"}

// placeNotes makes each note of the result a fact, keeps it as a note, or leaves it out.
func (a *answer) placeNotes(o layout.Options) {
	for _, n := range a.Notes.WithAdvice(nil) {
		isCovered := a.refusal != nil && a.refusal.covers(n)
		if isCovered || a.takeAsFact(n) {
			continue
		}
		if o.Verbose || !a.isRedundant(n) {
			a.notes = append(a.notes, n)
		}
	}

	if at := a.context.BeforeDetection; at != nil {
		for _, n := range at.Notes.WithAdvice(nil) {
			if scenario.IsAboutOutcome(n) {
				a.notes.Add(n)
			}
		}
	}
	if summary := shares.BusySummary(a.Result); summary != "" {
		a.notes.Add(diag.Note{Code: "under-load", Text: summary})
	}
	if a.refusal != nil {
		a.notes = append(a.notes, a.refusal.notes...)
	}
}

// isRedundant reports whether a note only repeats the place, or denies a failover where requests fail in any case.
func (a *answer) isRedundant(n diag.Note) bool {
	if scenario.IsAboutUnnoticedFailure(n) {
		return a.claim.kind.isLoss()
	}
	return n.Code == "no-cluster" && lacksCluster(a.Result)
}

// takeAsFact reports whether a note belongs above the table, and puts it there.
func (a *answer) takeAsFact(n diag.Note) bool {
	if !hasShares(a.Result) {
		return false
	}

	switch f, isObjection := objections[n.Code]; {
	case n.Code == admindump.DropsMayDiffer && a.claim.kind < f.kind: // a certain loss says more
		return false
	case isObjection:
		a.object(f, n.Format(nil))
	case slices.Contains(caveatCodes, n.Code):
		a.caveats = append(a.caveats, n.Format(nil))
	case n.Code == "max-failed" && n.Routine && a.Dropped > 0: // "failing" has its figure without the drops
	case n.Code == subsetPanic:
		a.reasons = append(a.reasons, n.Format(nil))
	case scenario.IsAboutUnnoticedFailure(n) && a.untilMarked().share > 0:
		reason := whyUnnoticed(n)
		if a.IsAboutCluster(n) {
			reason = n.Subject + ": " + reason
		}
		a.reasons = append(a.reasons, reason)
	default:
		return false
	}
	return true
}

// whyUnnoticed returns a note about an unnoticed failure without the consequence, which "failing" has.
func whyUnnoticed(n diag.Note) string {
	reason, _, _ := strings.Cut(n.Text, ", so ")
	return reason
}

// object puts an objection in the place of the claim. If something more serious has that place, its reason becomes a caveat.
func (a *answer) object(f objection, reason string) {
	if a.refusal != nil || a.claim.kind.isBrokenLimit() {
		a.caveats = append(a.caveats, reason)
		return
	}
	f.reasons = []string{reason}
	a.refusal = &f
}

// panicReason explains why requests go to unhealthy endpoints or find none, if the health of a priority is the reason.
func panicReason(r *simulate.Result) string {
	i := slices.IndexFunc(r.Priorities, func(p simulate.Priority) bool {
		return p.Panic && p.Share+p.Unavailable > 0 && p.Healthy+p.Degraded < p.Hosts
	})
	if i < 0 || hasSubsetPanic(r) {
		return ""
	}

	p := &r.Priorities[i]
	where := layout.Labelled("cluster", p.Cluster)
	if slices.ContainsFunc(r.Priorities, func(other simulate.Priority) bool { return other.Cluster == p.Cluster && other.Priority != p.Priority }) {
		where = layout.JoinNonEmpty(" of ", report.PriorityName(p.Priority), where)
	}
	effect, state := "ignores health", "healthy"
	if p.Share == 0 {
		effect = "fails the requests"
	}
	if p.Degraded > 0 {
		state = "healthy or degraded"
	}

	count := healthOfPriority(r, p)
	count.healthy += p.Degraded
	noun := "endpoints"
	if count.counted == 1 {
		noun = "endpoint"
	}
	return fmt.Sprintf("Envoy panics and %s with %s%s", effect, count.text(noun+" "+state), layout.Labelled(" in", where))
}

const panicIgnoresHealth = "Envoy panics and ignores health"

// panicAfterFailure explains why the first of the ranked failures sends requests to unhealthy endpoints. Unreachable ones may
// get requests without a panic.
func panicAfterFailure(r *simulate.Result) string {
	if len(r.Failures) == 0 || r.Failures[0].ToDead == 0 {
		return ""
	}
	if r.Client != diag.Envoy.String() || len(detections(r)) > 0 {
		return ""
	}
	return panicIgnoresHealth
}

// hasSubsetPanic reports whether a note explains a panic by the hosts of a subset. The counts of the priorities would mislead then.
func hasSubsetPanic(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Notes, func(n diag.Note) bool { return n.Code == subsetPanic })
}

// undetectedReasons say why Envoy goes on using unreachable endpoints.
func undetectedReasons(r *simulate.Result) (reasons []string) {
	for _, d := range detections(r) {
		isUsed := func(e simulate.Endpoint) bool { return e.Cluster == d.Cluster && e.Unreachable && e.Attempts > 0 }
		if d.Why != "" && slices.ContainsFunc(r.Endpoints, isUsed) {
			reasons = append(reasons, layout.JoinNonEmpty(": ", layout.Labelled("cluster", d.Cluster), d.Why))
		}
	}
	return reasons
}

func notedAnswers(answers []*answer, o layout.Options) []report.NotedPart {
	parts := grouping.Map(answers, func(a *answer) report.NotedPart {
		notes := grouping.Map(a.notes, func(n diag.Note) report.PartNote {
			own := report.PartNote{Note: n, OwnSubject: n.Subject, OfCluster: a.IsAboutCluster(n)}
			own.Subject = ""
			return own
		})
		return report.NotedPart{Name: a.name(), Place: filePlace(a.Result), File: a.File, Notes: notes}
	})
	if !o.Verbose {
		report.OmitExpectedSources(parts)
	}
	return parts
}

// withNotesOnce returns a copy of the sweeps for people, and the notes that several share.
func (s *Sweeps) withNotesOnce(o layout.Options) (*Sweeps, []string) {
	parts := make([]report.NotedPart, len(s.Sweeps))
	for i, sweep := range s.Sweeps {
		_, notes := splitSweepNotes(sweep)
		parts[i] = report.NotedPart{Name: sweep.Name, Place: sweep.File, File: sweep.File, Notes: report.PartNotes(notes)}
	}
	if !o.Verbose {
		report.OmitExpectedSources(parts)
	}
	own, shared := report.NotesOnce(parts, o.ShowAll)
	out := *s
	out.Sweeps = make([]*simulate.Sweep, len(s.Sweeps))
	for i, sweep := range s.Sweeps {
		out.Sweeps[i] = new(*sweep)
		out.Sweeps[i].Notes = own[i]
	}
	return &out, shared.Format(nil)
}
