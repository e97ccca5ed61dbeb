package render

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// answer is a result as people read it.
type answer struct {
	// Result has the shares that are shown. They are those of a substitute if the client's own result has none.
	*simulate.Result
	before  *simulate.Result // may be nil
	alias   string           // the name of the cluster, if several use assignments of one name
	context scenario.ResultContext
	refusal *objection // nil if the client accepts the configuration
	// consequence describes the shares, and is empty without them. It is notable unless it only says where the requests go.
	consequence problem
	notable     bool
	figure      figure
	reasons     []string   // sentences that follow the headline
	notes       diag.Notes // without those that the headline states
}

func (s *Simulation) answers(o Options) []*answer {
	answers := make([]*answer, len(s.Results))
	for i, r := range s.Results {
		var before *simulate.Result
		if s.Before != nil {
			before = s.Before[i]
		}
		answers[i] = newAnswer(r, before, s.Context.Of(i), o)
	}
	for _, namesakes := range groupBy(answers, (*answer).name) {
		if len(groupBy(namesakes, (*answer).clusterName)) > 1 {
			for _, a := range namesakes {
				a.alias = a.clusterName()
			}
		}
	}
	return answers
}

func newAnswer(r, before *simulate.Result, context scenario.ResultContext, o Options) *answer {
	a := &answer{Result: r, before: before, context: context, refusal: refusalOf(r, context, o)}
	if substitute := context.Substitute; substitute != nil && hasShares(substitute.Result) {
		a.Result, a.before = substitute.Result, substitute.Before
		a.context.Weighted = substitute.Weighted
	}
	if a.mayNeedNoHosts() {
		a.Result, a.before = asUntraced(a.Result), asUntraced(a.before)
	}
	if hasShares(a.Result) {
		a.describe()
	}
	typed := a.TypedNotes()
	for i, n := range a.AdvisedNotes() {
		if !a.statesElsewhere(typed[i]) {
			a.notes = append(a.notes, n)
		}
	}
	if a.refusal != nil {
		a.notes = append(a.notes, a.refusal.notes...)
	}
	return a
}

// mayNeedNoHosts reports whether the input does not show what becomes of the requests to a cluster without hosts.
func (a *answer) mayNeedNoHosts() bool { return a.context.MayNeedNoHosts && a.refusal == nil }

// asUntraced returns a copy of a result, which may be nil, that does not claim to lose the requests without an endpoint.
func asUntraced(r *simulate.Result) *simulate.Result {
	if r == nil {
		return nil
	}
	out := *r
	out.Untraced, out.Unavailable, out.Outcome = r.Unavailable, 0, nil
	return &out
}

func hasShares(r *simulate.Result) bool { return r.Accepted() || len(r.Endpoints)+len(r.Clusters) > 0 }

func (a *answer) name() string { return cmp.Or(a.alias, a.Name, "(no name)") }

func (a *answer) clusterName() string { return cmp.Or(a.Cluster, &simulate.Cluster{}).Name }

// problem is the worst fact, which is the refusal if there is one.
func (a *answer) problem() problem {
	if a.refusal == nil {
		return a.consequence
	}
	p := a.refusal.problem
	p.severity += a.consequence.severity / refused
	return p
}

func (a *answer) hasProblem() bool { return a.problem().severity > 0 }

const subsetPanic = "subset-panic"

// caveats are the notes without which the shares would mislead, by code. The first line begins with their clause, if they have one.
var caveats = map[string]problem{
	"circuit-breaker":          {fails + 1, "a circuit breaker is 0", "a circuit breaker of 0 rejects traffic; without it,"},
	"static-cluster-wins":      {0, "ignored by Envoy", "Envoy ignores this cluster; if it did not,"},
	"leds":                     {0, "endpoints are missing", "the input lacks the endpoints from LEDS; without them,"},
	"locality-weights-unknown": {0, "locality weights are missing", "the input lacks the locality weights; without them,"},
	"fails-none":               {0, "no host fails", "the percentage rounds to no host; without that failure,"},
	"dns-order":                {0, "not predictable", "the shares depend on the order of DNS responses; in one order,"},
	subsetPanic:                {},
}

// deniesFailover reports whether a note says that the client would not notice the failure of a what-if.
func (a *answer) deniesFailover(n diag.Note) bool {
	return a.context.DeniesFailover(n) && len(a.Failures) == 0
}

// statesElsewhere reports whether the headline or its reasons already say what a note says.
func (a *answer) statesElsewhere(n diag.Note) bool {
	_, isCaveat := caveats[n.Code]
	switch {
	case n.Needs == diag.NeedsLocalityMode:
		return a.LocalityWeighted != nil
	case a.refusal != nil && a.refusal.covers(n):
		return true
	}
	return hasShares(a.Result) && (isCaveat || a.deniesFailover(n))
}

const unlessHostless = "unless the type is ORIGINAL_DST or aggregate"

// describe sets the consequence and its reasons.
func (a *answer) describe() {
	r := a.Result
	a.figure = a.chooseFigure()
	a.consequence = worstFailure(r).and(a.present())
	if a.mayNeedNoHosts() {
		a.consequence = problem{status: "no hosts listed", details: "no hosts are listed, so requests fail " + unlessHostless}
	}
	a.notable = a.consequence.details != "" || a.figure.kind == ofWeighted
	if a.consequence.details == "" {
		a.consequence.details = a.figure.describeAlone(r)
	}

	a.consequence.status = cmp.Or(a.consequence.status, detours(r), escape.Count(len(r.Endpoints), "endpoint"))
	if reason := lossReason(r); reason != "" {
		a.reasons = append(a.reasons, reason)
	}
	a.addCaveats()
	for _, violation := range a.context.Violations {
		a.consequence = a.consequence.and(problem{violates + a.consequence.severity/refused, cmp.Or(violation, a.consequence.status), violation})
	}
	if summary := busyshare.Summary(r); summary != "" {
		a.reasons = append(a.reasons, sentence(summary))
	}
}

// present describes the traffic without any of the ranked failures. It is empty if nothing but the figure is notable.
func (a *answer) present() problem {
	r := a.Result
	if len(r.Failures) > 0 {
		return a.beforeFailures()
	}

	p := worstProblem(r)
	p.details = joinNonEmpty("; ", p.details, detours(r))
	pendingFigure := a.figure.describe(r)
	hasOnlyFigure := a.figure.kind != noFigure && detours(r) == "" && !isDisrupted(r)
	switch {
	case a.before == nil || !hasShares(a.before):
	case hasOnlyFigure && r.LocalityWeighted == nil:
		p.details = cmp.Or(p.details, a.figure.describeAlone(r)) + "; " + a.describeMoved(phrase.Percent(a.moved())+" move")
		pendingFigure = ""
	default:
		p.details = a.comparedWithBefore()
	}

	p.details = a.withZones(p.details)
	if r.LocalityWeighted != nil {
		p.details = joinNonEmpty("; ", p.details, labelled("by default,", pendingFigure))
		return p.and(a.localityMode())
	}
	if p.details != "" {
		p.details = joinNonEmpty("; ", p.details, pendingFigure)
	}
	return p
}

// beforeFailures is what follows the worst of the ranked failures.
func (a *answer) beforeFailures() problem {
	r := a.Result
	p := worstProblem(r)
	p.details = labelled("already,", joinNonEmpty("; ", p.details, describePortions(r, []portion{untraced(r)})))
	if a.figure.kind == ofWeighted {
		p.details = joinNonEmpty("; ", p.details, "before any failure, "+a.figure.describe(r))
	}
	if r.LocalityWeighted != nil {
		p.details = joinNonEmpty("; ", p.details, "this differs if the cluster uses locality weights")
	}
	return p
}

// withZones adds how many requests leave the zone of their caller, if that is known.
func (a *answer) withZones(details string) string {
	r := a.Result
	if r.Fleet != nil {
		crossing := describePortions(r, []portion{{r.Fleet.CrossZone, "cross zones"}})
		return joinNonEmpty("; ", details, cmp.Or(crossing, "no "+unitOf(r)+" cross zones"))
	}

	local := keptInZone(r, a.context.NodeLocality)
	if local != "" && details == "" && len(r.Clusters) > 1 {
		details = destinations(r)
	}
	return joinNonEmpty("; ", details, local)
}

// comparedWithBefore puts the requests that move in front of the losses and detours, if the what-ifs do not change those.
func (a *answer) comparedWithBefore() string {
	r := a.Result
	details := joinNonEmpty("; ", describePortions(r, losses(r)), detours(r))
	overloaded := overload(r).details
	isUnchanged := slices.Equal(notablePortions(a.before), notablePortions(r))
	if details != "" && !isUnchanged {
		return joinNonEmpty("; ", details, overloaded)
	}

	moved := ""
	if a.moved() > 0 || a.LocalityWeighted == nil {
		moved = a.describeMoved(describePortions(r, []portion{{a.moved(), "move to other endpoints"}}))
	}
	return joinNonEmpty("; ", moved, overloaded, labelled("as before,", details))
}

func (a *answer) moved() float64 { return diff.MovedTraffic(a.before, a.Result) }

// describeMoved completes a clause about the requests that move, or replaces it if none do.
func (a *answer) describeMoved(clause string) string {
	if a.moved() == 0 {
		clause = "no " + unitOf(a.Result) + " move"
	}
	if scenario.DependsOnHashes(a.Result) { // many more keys can change their host
		clause += " on balance"
	}
	if a.before.LocalityWeighted != nil && a.LocalityWeighted == nil { // otherwise localityMode says so
		clause += ", unless the cluster is locality-weighted"
	}
	return clause
}

// localityMode says that the missing cluster decides the split, and names a loss that only locality weights cause.
func (a *answer) localityMode() problem {
	p := problem{status: "depends on whether locality weights are used", details: "the split depends on whether the cluster uses locality weights"}
	if weighted := worstProblem(a.LocalityWeighted); weighted.severity > worstProblem(a.Result).severity+roundingError {
		p.details += ", with which " + weighted.details
	} else if len(a.context.Weighted) > 0 && len(a.LocalityWeighted.Endpoints) == len(a.Endpoints) {
		alternative := answer{Result: a.LocalityWeighted, context: a.context}
		p.details += ", with which " + alternative.weightedFigure().describe(a.LocalityWeighted)
	}
	p.details += "; pass --cluster FILE"
	return p
}

func (a *answer) addCaveats() {
	isAdded := map[string]bool{} // by code, because each cluster of a route may have the note
	for i, n := range a.TypedNotes() {
		caveat, isCaveat := caveats[n.Code]
		if a.deniesFailover(n) {
			caveat, isCaveat = a.undetected(a.context.FailUndetected), true
			n.Code = "undetected"
		}
		if !isCaveat {
			continue
		}
		a.reasons = append(a.reasons, sentence(capitalized(a.Notes[i])))
		if caveat.details == "" || isAdded[n.Code] {
			continue
		}
		isAdded[n.Code] = true
		a.notable = true
		a.consequence.details = caveat.details + " " + a.consequence.details
		if caveat.severity >= a.consequence.severity {
			a.consequence.severity, a.consequence.status = caveat.severity, caveat.status
		}
	}
}

// undetected is the caveat for the share of requests that fail while the client does not know of a failure. It is empty if
// the shares lose as many.
func (a *answer) undetected(failed float64) problem {
	if failed <= a.Dropped+a.Unavailable+deadShare(a.Result)+roundingError {
		return problem{}
	}
	const until = "fail until the hosts are marked down"
	details := describePortions(a.Result, []portion{{failed, until}}) + ", which Envoy will not do by itself; then"
	return problem{mayFailUnreported + failed, phrase.PercentColumn(failed) + " " + until, details}
}
