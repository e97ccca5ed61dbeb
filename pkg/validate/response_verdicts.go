package validate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// judgeResponses corrects Envoy's verdicts on the resources that share a response with an invalid one. If that one is not among
// the resources, its error is reported with the first that it affects.
func judgeResponses(resources []*eds.Resource, judged []Resource, o Options, all *collector) {
	faults, hidden := findFaults(resources, judged, o)
	for i, r := range resources {
		for _, at := range slotsOf(r) {
			to := recipient{index: at.index, source: judged[i].Source, cluster: cmp.Or(o.Cluster, r.Cluster)}
			to.applyFirst(faults[at.responseKey], &judged[i])
			if len(hidden[at.responseKey]) > 0 {
				own := all.forResource(i)
				hidden[at.responseKey] = to.report(hidden[at.responseKey], o, own.add)
				all.merge(own)
			}
		}
	}
}

// findFaults returns the faults in the responses of some resources, and those of them that have yet to be reported because
// they are in none of these resources.
func findFaults(resources []*eds.Resource, judged []Resource, o Options) (faults, hidden map[responseKey][]Fault) {
	var own Responses
	isPresent := own.add(resources, &o)
	known := make(map[*eds.Resource]*Resource, len(resources))
	for i, r := range resources {
		known[r] = &judged[i]
		if r.Unresolved != nil {
			known[r.Unresolved] = &judged[i]
		}
	}

	isForEnvoy := len(o.Clients) == 0 || slices.Contains(o.Clients, diag.Envoy)
	faults, hidden = map[responseKey][]Fault{}, map[responseKey][]Fault{}
	for key, part := range own.byKey {
		whole := cmp.Or(cmp.Or(o.Responses, &own).byKey[key], part)
		if len(whole.members) == 1 && known[whole.members[0].resource] == nil {
			continue // a changed copy of the only member has no siblings
		}
		faults[key] = whole.judge(oldapi.IsResolved(part.members[0].resource), known)
		if isForEnvoy && !o.verdictsOnly {
			hidden[key] = slices.DeleteFunc(slices.Clone(faults[key]), func(f Fault) bool { return isPresent[slot{key, f.Index}] })
		}
	}
	return faults, hidden
}

// recipient is a resource that the faults of its response may affect.
type recipient struct {
	index   int
	source  eds.Source
	cluster *eds.Cluster
}

// reach says whether a fault affects a recipient.
type reach int

const (
	unaffected reach = iota
	affectedIfADS
	affected
)

// reach goes by the clusters, because edsctl may have asked on other streams than Envoy does.
func (r recipient) reach(f *Fault) reach {
	switch {
	case f.Index == r.index:
		return unaffected
	case f.kind == coverage.Cluster && f.Early:
		return affected
	case f.kind == coverage.Cluster: // Envoy goes on with the next cluster
		return unaffected
	case r.source != eds.FromSotW && r.source != eds.FromDelta: // each has the error eds-resource-count
		return unaffected
	case f.Resource.Cluster != nil && !usesADS(f.Resource.Cluster) && !f.Resource.Response.Unrequested:
		return unaffected
	case r.cluster == nil:
		return affectedIfADS
	case f.Resource.Response.Unrequested: // the server would send it on any stream
		return affected
	case !usesADS(r.cluster):
		return unaffected
	case f.Resource.Cluster == nil && !f.Early:
		return affectedIfADS
	}
	return affected
}

func usesADS(c *eds.Cluster) bool {
	return c != nil && envoyapi.UsesADS(c.Message)
}

// applyFirst gives an accepted resource the verdict that follows from the first fault to affect it.
func (r recipient) applyFirst(faults []Fault, judged *Resource) {
	subject := &judged.Subjects[diag.Envoy]
	verdict, cause := &judged.Verdicts[diag.Envoy], &subject.Cause
	if subject.Obstacle != nil {
		verdict, cause = &subject.Own.Verdict, &subject.Own.Cause
	}
	if verdict.Kind != diag.Accept {
		return
	}

	first := func(want reach) int {
		return slices.IndexFunc(faults, func(f Fault) bool { return r.reach(&f) == want })
	}
	if i := first(affected); i >= 0 {
		f := &faults[i]
		subject.Sibling = f.sibling()
		*cause = new(*f.Cause)
		(*cause).Message = subject.Sibling.Reason() + ": " + f.Cause.Message
		*verdict = diag.Verdict{Kind: subject.Sibling.Effect, Rule: f.Cause.Rule, Message: (*cause).Message}
		if f.kind == coverage.Cluster && subject.Kind == coverage.Assignment {
			subject.Kind = coverage.Cluster
			subject.Parts++
		}
	} else if i := first(affectedIfADS); i >= 0 {
		subject.Sibling = faults[i].sibling()
		subject.Sibling.LacksCluster = true
	}
}

func (f *Fault) sibling() coverage.Sibling {
	// Envoy stops at a later error, and the order in which it applies assignments differs from one start to the next.
	s := coverage.Sibling{Kind: f.kind, Name: f.Resource.Name, Effect: diag.Unknown}
	if f.Early {
		s.Effect = diag.Rejected
	}
	if c := f.Resource.Cluster; c != nil && f.kind == coverage.Cluster {
		s.Name = c.Message.GetName()
	}
	return s
}

// report emits the errors of the faults that affect the recipient or that the server sent unasked, and returns the other faults.
func (r recipient) report(faults []Fault, o Options, emit func(found)) (rest []Fault) {
	for _, f := range faults {
		isUnrequested := f.kind == coverage.Assignment && f.Resource.Response.Unrequested
		if reach := r.reach(&f); reach == unaffected || reach == affectedIfADS && !isUnrequested {
			rest = append(rest, f)
			continue
		}

		cause := *f.Cause
		if level, isSet := o.level(cause.File, cause.Rule); isSet {
			cause.Severity = level
		}
		if cause.Severity != diag.Off {
			emit(found{Finding: cause, shared: true})
		}
	}
	return rest
}
