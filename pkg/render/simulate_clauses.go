package render

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// These clauses follow the figure in the first line. Each is empty if it does not apply.

// describePlaces says where the requests go, if one priority gets them all.
func (a *answer) describePlaces() string {
	used, unused := partition(a.Priorities, func(p simulate.Priority) bool { return p.Share > 0 })
	if len(used) != 1 {
		return ""
	}

	localities := a.describeLocalities(&used[0])
	isStandby := func(p simulate.Priority) bool { return p.Priority > used[0].Priority && p.Hosts > 0 }
	if !slices.ContainsFunc(unused, isStandby) {
		return localities
	}
	return joinNonEmpty("; ", localities, fmt.Sprintf("only priority %d is used", used[0].Priority))
}

// describeLocalities returns a clause such as "eu/a gets 60% and eu/b 40%". The share of a locality that has a weight does not
// follow from that of a host.
func (a *answer) describeLocalities(p *simulate.Priority) string {
	serving, _ := partition(p.Localities, func(l simulate.Locality) bool { return l.Share > 0 })
	haveWeights := slices.ContainsFunc(serving, func(l simulate.Locality) bool { return l.Weight > 0 })
	if !haveWeights || len(serving) < 2 || len(serving) > phrase.Few {
		return ""
	}

	clauses := make([]string, len(serving))
	for i, l := range serving {
		part := figurePart{name: localityLabel(l.LocalityID), share: l.Share}
		if i == 0 {
			part.name += " gets"
		}
		if a.isCompared() {
			part.before = new(shareOf(a.before, func(e *simulate.Endpoint) bool { return e.Locality == l.LocalityID }))
		}
		clauses[i] = part.name + " " + loadText(a.Result, part.share) + part.was(a.Result)
	}
	return joinWithAnd(clauses)
}

// describeInFull returns the consequence for a line about one subject. A summary leaves out the keys and the detection,
// which would seem to hold for all subjects.
func (a *answer) describeInFull() string {
	if len(a.Failures) > 0 || a.LocalityWeighted != nil {
		return a.consequence.details
	}
	return joinNonEmpty("; ", a.consequence.details, a.describeKeys(), describeDetection(a.Result))
}

// describeKeys counts the hash keys that move, which can be most of them while the shares hardly change, and names the host
// of a single key. It is empty if a route or a subset has a say.
func (a *answer) describeKeys() string {
	decidesAlone := a.HasPick() && a.Route == nil && a.Subset == nil
	if !decidesAlone || !scenario.DependsOnHashes(a.Result) {
		return ""
	}

	var moved, host string
	if a.before != nil && a.before.HasPick() && !a.isBystander() {
		moved = phrase.Percent(a.before.KeysMoved(a.Result)) + " of the hash keys change their host"
	}
	if len(a.Keys) == 1 {
		host = labelled(fmt.Sprintf("the key %q maps to", a.Keys[0].Key), a.Keys[0].Address)
	}
	return joinNonEmpty("; ", moved, host)
}

// describeDetection says that the shares hold only after some time, if Envoy finds all unreachable hosts.
func describeDetection(r *simulate.Result) string {
	isPartial := func(d simulate.Detection) bool { return d.Detected < d.Unreachable }
	if r.Outcome == nil || len(r.Outcome.Detection) == 0 || slices.ContainsFunc(r.Outcome.Detection, isPartial) {
		return ""
	}

	const clause = "this holds once Envoy has detected the failure"
	times := slices.Compact(grouping.Map(r.Outcome.Detection, func(d simulate.Detection) string { return detectionTime(d, r) }))
	if len(times) > 1 {
		return clause
	}
	return clause + ", within about " + times[0]
}
