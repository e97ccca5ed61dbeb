package routes

import (
	"fmt"
	"slices"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// blackHole matches the names of clusters that are meant to lose their requests.
var blackHole = lazy.Regexp(`(?i)black[-_]?hole`)

// targetLoss is what the requests for a target lose.
type targetLoss struct {
	outage.Loss
	isUndefined bool
	cause       *diag.Finding // why the client has no assignment for the cluster, or nil
}

// deadTarget is a target of an added route that loses requests.
type deadTarget struct {
	newTarget
	loss targetLoss
}

// ReviewDeadRoutes asks for one review for each cluster that loses requests of added routes. It leaves out what another reason
// says, so that the approval of that reason suffices.
func (c *Comparer) ReviewDeadRoutes() error {
	isReported := c.reportedRoutes()
	var dead []deadTarget
	for _, group := range groupByOutcome(c.addedTargets) {
		loss, err := c.newLoss(group[0])
		if err != nil {
			return err
		}
		for _, t := range group {
			if loss.Total() > result.Negligible && !isReported(t) {
				dead = append(dead, deadTarget{t, loss})
			}
		}
	}

	for _, group := range grouping.By(dead, func(t deadTarget) [2]any { return [2]any{t.proxies.New, t.Cluster} }) {
		routes := grouping.Set(group, func(t deadTarget) *node { return t.route })
		c.reviewTarget(group[0].newTarget, result.ReasonDeadRoute, group[0].describe(len(routes)),
			"the cluster can serve this traffic before clients send it")
	}

	unseen := slices.DeleteFunc(slices.Clone(c.addedTargets), func(t newTarget) bool { return !c.namesUnseenCluster(t) || isReported(t) })
	for _, group := range grouping.By(unseen, func(t newTarget) string { return t.Cluster }) {
		t := group[0]
		message := fmt.Sprintf("in %s, new requests go to cluster %s, which is not in the input", result.TheSubject, t.Cluster)
		c.reviewTarget(t, result.ReasonUnknownCluster, message, "its name is right, and the proxies have it")
	}

	guessed := grouping.Where(slices.Concat(c.editedTargets, c.addedTargets), func(t newTarget) bool { return c.startsOnGuess(t) && !isReported(t) })
	for _, group := range grouping.By(guessed, func(t newTarget) [2]any { return [2]any{t.proxies.New, t.Cluster} }) {
		t := group[0]
		message := fmt.Sprintf("in %s, new requests go to cluster %s, but that cluster or its hosts may belong to another environment",
			result.TheSubject, t.Cluster)
		c.reviewTarget(t, result.ReasonUnknownCluster, message, "these proxies get both, or declare the environments in .edsctl.yaml")
	}
	return nil
}

// startsOnGuess reports whether a proxy sends its first requests to a cluster or to hosts that it has only as a last resort.
func (c *Comparer) startsOnGuess(t newTarget) bool {
	if !t.proxies.New.ReachesAsLastResort(t.Cluster) || blackHole().MatchString(t.Cluster) {
		return false
	}

	former := c.formerProxies(t)
	return len(former) > 0 && !slices.ContainsFunc(former, func(was *side.Proxy) bool { return was.SendsTo(t.Cluster) })
}

// namesUnseenCluster reports whether the input has only some of a proxy's clusters, and nothing shows that this one exists.
func (c *Comparer) namesUnseenCluster(t newTarget) bool {
	now := t.proxies.New
	if t.Cluster == "" || blackHole().MatchString(t.Cluster) || now.Assignment(t.Cluster) != nil || now.Lacks(t.Cluster) {
		return false
	}

	former := c.formerProxies(t)
	return len(former) > 0 && !slices.ContainsFunc(former, func(was *side.Proxy) bool { return len(was.Senders(t.Cluster)) > 0 })
}

// formerProxies returns the old version of a target's proxy. Served routes without one may replace those of the same name.
func (c *Comparer) formerProxies(t newTarget) []*side.Proxy {
	if t.proxies.Old != nil {
		return []*side.Proxy{t.proxies.Old}
	}
	if t.proxies.New.Bootstrap != nil {
		return nil
	}

	now := t.route.Flow.Chain()
	return grouping.Where(c.Old.AllProxies, func(was *side.Proxy) bool {
		return slices.ContainsFunc(was.Chains(), func(chain *deployment.Chain) bool { return areNamesakes(chain, now) })
	})
}

// areNamesakes compares the names of two listeners, or those of the route configurations if the input has neither listener.
func areNamesakes(a, b *deployment.Chain) bool {
	if a.Listener == nil && b.Listener == nil {
		return a.Config.GetName() == b.Config.GetName()
	}
	return a.ListenerName() == b.ListenerName()
}

// newLoss returns what a target loses, unless that is meant, uncertain, or reported for its cluster.
func (c *Comparer) newLoss(t newTarget) (targetLoss, error) {
	p := t.proxies.New
	if blackHole().MatchString(t.Cluster) || mayExistElsewhere(t) {
		return targetLoss{}, nil
	}

	outcome, err := p.SimulateTarget(t.Target, t.client)
	if err != nil {
		return targetLoss{}, err
	}
	loss := lossAt(p, outcome, t.client)
	if loss.Total() <= result.Negligible {
		return targetLoss{}, nil
	}

	isEmpty := len(outcome.Endpoints) == 0 && !loss.isUndefined
	isStub := isEmpty && measure.IsOneMoreStub(t.proxies, t.Cluster)
	hasNewError := !outcome.Accepted() && loss.cause != nil && c.Errors.AgeOf(t.client, loss.cause) > match.AgeOld
	isPlaceholder := loss.cause != nil && t.proxies.Old.RoutesToCluster(t.Cluster) // routes use it already, so something fills it in
	if isStub || hasNewError || isPlaceholder {
		return targetLoss{}, nil
	}
	if t.proxies.Old.RoutesTo(t.Target) { // a loss of the old routes fails the gate
		if isWorse, err := measure.TargetFailsMore(t.proxies, t.Target, t.client); isWorse || err != nil {
			return targetLoss{}, err
		}
	}

	reached := p.ReachedBy(outcome)
	if slices.ContainsFunc(reached, c.warnsOfLoss) || c.mayFindSubset(t, outcome) {
		loss.Failed, loss.Draining = 0, 0
	}
	if loss.Dropped < 1-result.Negligible && !slices.ContainsFunc(reached, c.isNewAssignment) {
		loss.Dropped = 0
	}
	return loss, nil
}

// lossAt also counts the requests to a cluster with an empty EDS file, which a simulation leaves untraced.
func lossAt(p *side.Proxy, outcome *simulate.Result, client diag.Client) targetLoss {
	if outcome.Verdict == diag.Unknown {
		return targetLoss{}
	}

	loss := targetLoss{Loss: outage.LossOf(outcome), isUndefined: p.Lacks(outcome.Name), cause: outcome.Cause}
	for _, cluster := range outcome.Clusters {
		if cluster.Untraced == 0 || cluster.Aggregate != "" { // another member may take over
			continue
		}
		if f := clusterError(p, cluster.Name, client); measure.IsAboutEmptyFile(f) {
			loss.Failed += cluster.Untraced
			loss.cause = f
		}
	}
	return loss
}

// mayExistElsewhere reports whether a proxy may have a cluster that is not in the input, or may fetch it on demand.
func mayExistElsewhere(t newTarget) bool {
	chain := t.route.Flow.Chain()
	isOnDemand := func(f *hcmv3.HttpFilter) bool {
		return fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.http.on_demand"
	}

	switch {
	case !t.proxies.New.Lacks(t.Cluster):
		return t.proxies.New.Assignment(t.Cluster) == nil
	case chain.TCP.GetOnDemand() != nil, slices.ContainsFunc(chain.HTTP.GetHttpFilters(), isOnDemand):
		return true
	case t.proxies.New.Bootstrap == nil: // it may be static
		return t.route.Flow.IsMonitoring() || t.proxies.Old.RoutesToCluster(t.Cluster)
	}
	return false
}

func isSameAssignment(a, b *eds.Resource) bool {
	return a != nil && a.File == b.File && a.Name == b.Name
}

func (c *Comparer) warnsOfLoss(r *eds.Resource) bool {
	return slices.ContainsFunc(c.Report.Warnings, func(w result.Warning) bool {
		return isSameAssignment(w.About, r) && result.IsLossRule(w.Rule)
	})
}

func (c *Comparer) isNewAssignment(r *eds.Resource) bool {
	uses := slices.DeleteFunc(slices.Clone(c.Updates), func(u *match.Update) bool { return !isSameAssignment(u.New, r) })
	return len(uses) > 0 && !slices.ContainsFunc(uses, func(u *match.Update) bool { return u.Old != nil })
}

// reportedRoutes returns a function that reports whether a reason already says that the route of a target loses requests.
func (c *Comparer) reportedRoutes() func(newTarget) bool {
	edits := map[result.Edit]bool{}
	isAboutCluster := func(r result.Reason) bool {
		return r.Kind == result.ReasonUnknownCluster || r.Kind == result.ReasonRejected
	}
	for _, r := range c.Report.Results {
		if r.Edit.Kind() == result.EditDestination && (losesRequests(r) || slices.ContainsFunc(r.Reasons, isAboutCluster)) {
			edits[r.Edit] = true
		}
	}

	findings := map[string][]diag.Position{}
	for e := range c.Rejections {
		findings[e.File] = append(findings[e.File], e.At)
	}
	for _, w := range c.Report.Warnings {
		if result.IsLossRule(w.Rule) {
			findings[w.File] = append(findings[w.File], w.Span.Start)
		}
	}

	return func(t newTarget) bool {
		span := c.SpanOf(t.route.at)
		isInRoute := func(at diag.Position) bool { return side.SpanHasLine(span, at.Line) }
		return edits[t.result.Edit] || slices.ContainsFunc(findings[t.route.at.File], isInRoute)
	}
}

// describe words the loss of the first of some routes to a cluster.
func (t deadTarget) describe(routes int) string {
	sender, unit := "route "+routeName(t.route), "requests"
	if t.TCP {
		sender, unit = "TCP proxy", "connections"
	}
	if routes > 1 {
		sender += fmt.Sprintf(" (and %d more)", routes-1)
	}
	if t.client == diag.GRPC {
		unit = "gRPC requests"
	}

	text := fmt.Sprintf("in %s, the new %s sends %s to cluster %s, ", result.TheSubject, sender, unit, t.Cluster)
	switch {
	case t.loss.isUndefined:
		return text + "which is not defined"
	case measure.IsAboutEmptyFile(t.loss.cause):
		return text + "whose EDS file has no assignment"
	case t.loss.cause != nil:
		return text + "which is rejected [" + t.loss.cause.Rule + "]"
	}
	return text + fmt.Sprintf("where %s of them %s", phrase.Percent(t.loss.Total()), t.loss.Fate())
}
