package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// answer is a result as people read it.
type answer struct {
	// Result has the shares that are shown. They are those of a substitute if the client's own result has none.
	*simulate.Result
	before   *simulate.Result // without the what-ifs; nil if there are none
	alias    string           // the name of the cluster, if several use assignments of one name
	question scenario.Question
	context  scenario.ResultContext

	refusal *objection // nil if the shares are those of the client's traffic
	claim   claim      // about the shares
	reasons []string   // for a panic or an undetected failure
	caveats []string   // without which the shares would mislead
	notes   diag.Notes // without those that the facts state
}

func (s *Simulation) answers(o layout.Options) []*answer {
	answers := make([]*answer, len(s.Results))
	for i, r := range s.Results {
		context := s.Context.Of(i)
		if s.Before != nil {
			context.Before = s.Before[i]
		}
		question := cmp.Or(s.Context.Question, &scenario.Question{WhatIfs: r.WhatIfs, Compares: s.Before != nil})
		answers[i] = newAnswer(r, *question, context, o)
	}

	for _, namesakes := range layout.GroupBy(answers, (*answer).name) {
		if len(layout.GroupBy(namesakes, (*answer).clusterName)) > 1 {
			for _, a := range namesakes {
				a.alias = a.clusterName()
			}
		}
	}
	return answers
}

func newAnswer(r *simulate.Result, question scenario.Question, context scenario.ResultContext, o layout.Options) *answer {
	a := &answer{Result: r, question: question, context: context, refusal: refusalOf(r, context, o), claim: claim{kind: notSimulated}}
	if substitute := context.Substitute; substitute != nil && hasShares(substitute.Result) {
		a.Result, a.context = substitute.Result, substitute.Context
	}
	a.before = a.context.Before

	if context.MayNeedNoHosts && a.refusal == nil {
		a.Result, a.before = asUntraced(a.Result), asUntraced(a.before)
	}
	if hasShares(a.Result) {
		a.claim = a.chooseClaim()
		a.reasons = append([]string{cmp.Or(panicReason(a.Result), panicAfterFailure(a.Result))}, undetectedReasons(a.Result)...)
	}
	if context.MayNeedNoHosts {
		a.object(withoutListedHosts, "requests fail unless the cluster's type is ORIGINAL_DST or aggregate")
	}

	a.placeNotes(o)
	return a
}

// answerFor returns the answer for a result that was computed outside a run of simulate.
func answerFor(r *simulate.Result) *answer {
	return newAnswer(r, scenario.Question{}, scenario.ResultContext{}, layout.Options{})
}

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

func (a *answer) isWhatIf() bool {
	return len(a.question.WhatIfs) > 0 || a.before != nil || len(a.Failures) > 0
}

// weightedBefore returns the result before the what-ifs if a missing cluster uses locality weights, or nil if that makes no difference.
func (a *answer) weightedBefore() *simulate.Result {
	if a.before == nil || a.context.SetsLocalityMode {
		return nil
	}
	return a.before.LocalityWeighted
}

func (a *answer) isEdited() bool { return len(a.question.Edits) > 0 }

func (a *answer) asksForLoad() bool { return a.isWhatIf() || a.RPS > 0 }

// isPlain reports whether the run has no what-if, rate or limit.
func (a *answer) isPlain() bool {
	hasLimit := len(a.question.Assertions) > 0 || a.question.MaxFailed != nil
	return !hasLimit && !a.asksForLoad()
}

// isUnchanged reports whether there are what-ifs, and they leave the endpoints and their traffic as they are.
func (a *answer) isUnchanged() bool {
	if a.before == nil || len(a.Failures) > 0 {
		return false
	}
	weighted, weightedBefore := cmp.Or(a.LocalityWeighted, a.Result), cmp.Or(a.before.LocalityWeighted, a.before)
	return isSameState(a.before, a.Result) && isSameState(weightedBefore, weighted)
}

func isSameState(a, b *simulate.Result) bool {
	if a.Policy != b.Policy || !a.SameShares(b) || !hasSameLabels(a, b) {
		return false
	}
	if !slices.EqualFunc(a.Clusters, b.Clusters, func(x, y simulate.ClusterShare) bool { return isSameShare(x.Share, y.Share) }) {
		return false
	}
	return slices.EqualFunc(a.Endpoints, b.Endpoints, func(x, y simulate.Endpoint) bool {
		if identityOf(&x) != identityOf(&y) || scenario.IsDead(&x) != scenario.IsDead(&y) {
			return false
		}
		return x.Health == y.Health && x.Weight == y.Weight && x.Unreachable == y.Unreachable
	})
}
