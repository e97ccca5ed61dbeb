package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// These clauses follow the figure in the first line. Each is empty if it does not apply.

// describePlaces says where the requests of a result without a spillover go.
func describePlaces(r *simulate.Result) string {
	isStandby := func(p simulate.Priority) bool { return p.Priority > 0 && p.Hosts > 0 && p.Share == 0 }
	if slices.ContainsFunc(r.Priorities, isStandby) {
		return joinNonEmpty("; ", describeLocalities(r), "nothing spills over")
	}
	return describeLocalities(r)
}

// describeLocalities returns a clause such as "eu/a gets 60% and eu/b 40%". The share of a locality that has a weight does not
// follow from that of a host.
func describeLocalities(r *simulate.Result) string {
	priorities, _ := partition(r.Priorities, func(p simulate.Priority) bool { return p.Share > 0 })
	if len(priorities) != 1 {
		return ""
	}

	serving, _ := partition(priorities[0].Localities, func(l simulate.Locality) bool { return l.Share > 0 })
	haveWeights := slices.ContainsFunc(serving, func(l simulate.Locality) bool { return l.Weight > 0 })
	if !haveWeights || len(serving) < 2 || len(serving) > phrase.Few {
		return ""
	}

	clauses := make([]string, len(serving))
	for i, l := range serving {
		subject := localityLabel(l.LocalityID)
		if i == 0 {
			subject += " gets"
		}
		clauses[i] = subject + " " + loadText(r, l.Share)
	}
	return joinWithAnd(clauses)
}

// describeKey names the endpoint of the only hash key.
func describeKey(r *simulate.Result) string {
	if len(r.Keys) != 1 || len(r.Clusters) > 1 || r.LocalityWeighted != nil {
		return ""
	}
	return fmt.Sprintf("the key %q goes to %s", r.Keys[0].Key, cmp.Or(r.Keys[0].Address, "no endpoint"))
}

// describeDetection says that the shares hold only once Envoy has found the unreachable hosts.
func describeDetection(r *simulate.Result) string {
	if r.Outcome == nil {
		return ""
	}

	clause := "this holds once the failure is detected"
	if r.Outcome.Failed == 0 && r.Untraced == 0 {
		clause = "no " + unitOf(r) + " fail once the failure is detected"
	}

	detected, _ := partition(r.Outcome.Detection, func(d simulate.Detection) bool { return d.Detected > 0 })
	times := slices.Compact(grouping.Map(detected, func(d simulate.Detection) string { return detectionTime(d, r) }))
	switch len(times) {
	case 0:
		return ""
	case 1:
		return clause + ", after about " + times[0]
	}
	return clause
}
