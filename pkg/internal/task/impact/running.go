package impact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// updatedInPlace reports whether a running Envoy applies the new assignment to the hosts that it has. Any change to the
// cluster itself makes it build a new cluster instead, which takes over once its hosts have been checked.
func (r *Result) updatedInPlace(p diff.Pair) bool {
	return !lacksEDS(p.Old) && !lacksEDS(p.New) && !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Cluster })
}

// reviewUpdate asks for one review for each way in which a running Envoy does not do what the new version says.
func (r *Result) reviewUpdate(u *hostload.Update) {
	r.reviewLeftovers(u)

	for _, review := range []struct{ rule, kind, check string }{
		{lint.DropAloneRule, reasonDropAlone, "an endpoint changes in the same update; 'edsctl edit FILE scale-weights all 2' does that without moving traffic"},
		{reasonBlindSpot, reasonBlindSpot, "it can wait until Envoy restarts; to apply it now, change the cluster too"},
	} {
		findings := slices.DeleteFunc(slices.Clone(r.Findings), func(f diag.Finding) bool { return f.Rule != review.rule })
		if len(findings) == 0 {
			continue
		}
		message := "in " + theSubject + ", " + findings[0].Message
		if len(findings) > 1 {
			message += fmt.Sprintf(" (and %d more)", len(findings)-1)
		}
		r.advise(review.kind, r.changeAt(findings[0].Path), message, review.check)
	}
}

// reviewLeftovers asks for a review of the hosts that a running Envoy keeps in service.
func (r *Result) reviewLeftovers(u *hostload.Update) {
	isRuleOn := slices.ContainsFunc(r.Findings, func(f diag.Finding) bool { return f.Rule == reasonKept })
	if !isRuleOn {
		return
	}

	if len(u.Kept) > 0 {
		message := fmt.Sprintf("%s no longer lists %s, but Envoy sends requests to a removed host until it fails its health checks",
			theSubject, phrase.List(u.Kept, phrase.Few))
		advice := "mark it DRAINING in this change and remove it in the next, or set ignore_health_on_host_removal"
		reason := newReason(reasonKept, r.Name, r.changeOfHost(u.Kept[0]), message)
		reason.Display.Advice = advice
		r.addReason(reason.asAdvice("no removed host is stopped while it serves: " + advice))
	}

	if len(u.Doubled) > 0 {
		message := fmt.Sprintf("a running Envoy keeps a second copy of %s in %s, which ignores a drain while it passes its health checks",
			phrase.List(u.Doubled, phrase.Few), theSubject)
		reason := newReason(reasonKept, r.Name, r.changeOfHost(u.Doubled[0]), message)
		r.addReason(reason.asAdvice("Envoy restarts after this change, or set ignore_health_on_host_removal").withCheckShown())
	}
}

// changeAt returns the change that contains a path of the new assignment, or else the first change.
func (r *Result) changeAt(path diag.Path) diff.Change {
	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool {
		return c.NewPath != "" && strings.HasPrefix(path.String()+".", c.NewPath+".")
	})
	return r.Changes[max(i, 0)]
}

// settledTraffic is the traffic once the removed hosts are gone, which is what the gate judges.
func (r *Result) settledTraffic() []diff.Traffic {
	if r.asAccepted != nil {
		return r.asAccepted
	}
	if r.settled != nil {
		return r.settled
	}
	return r.Traffic
}

// whenSettled completes a sentence about the settled traffic.
func (r *Result) whenSettled() string {
	switch {
	case r.settled != nil:
		return " once the removed hosts stop"
	case slices.ContainsFunc(r.Findings, func(f diag.Finding) bool { return f.Rule == lint.DropAloneRule }):
		return " once Envoy applies the change"
	}
	return ""
}

// replacedClusters is a set of clusters in which some have another assignment.
type replacedClusters struct {
	simulate.ClusterSet
	replacement func(cluster string) *eds.Resource // nil for the others
}

func (s replacedClusters) Assignment(cluster string) *eds.Resource {
	return cmp.Or(s.replacement(cluster), s.ClusterSet.Assignment(cluster))
}

// showKeptHosts does for the traffic of a route what hostload.Update.ShowKept does for that of an assignment.
func (c *chainComparison) showKeptHosts(r *Result, flow *route.Flow) error {
	p := c.proxies.New
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && accepted(&t) })
	keepsHosts := func(cluster simulate.ClusterShare) bool { return p.running[cluster.Name] != nil }
	if i < 0 || !slices.ContainsFunc(r.Traffic[i].After.Clusters, keepsHosts) {
		return nil
	}
	options := hostload.WithoutValidation(p.options)
	options.Cache = nil
	options.Clusters = replacedClusters{p.Deployment, func(cluster string) *eds.Resource { return p.running[cluster] }}
	after, err := simulate.FromSplit(flow.Split(diag.Envoy, p.runtime, options), diag.Envoy, options)
	if err != nil {
		return err
	}
	t := diff.Between(diag.Envoy, r.Traffic[i].Before, after)
	t.Notes = nil
	t.AddNotes(append(r.Traffic[i].TypedNotes(), diag.Note{Code: "hosts-kept", Text: hostload.KeptNote})...)
	r.settled = slices.Clone(r.Traffic)
	r.Traffic[i] = t
	return nil
}
