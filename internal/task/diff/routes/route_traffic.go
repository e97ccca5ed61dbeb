package routes

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// addTraffic simulates both versions of a route if that shows the effect of one of its changes, and marks those changes.
func (c *chainComparison) addTraffic(r *result.Result, was, now node) error {
	changed := func(field string) bool { return was.Settings[field] != now.Settings[field] }
	before, after, widened := was.Flow, now.Flow, false
	if changed(route.FractionSetting) && !changed(route.MatchSetting) {
		if a, b := before.WithRivals(), after.WithRivals(); a != nil && b != nil {
			before, after, widened = a, b, true
		}
	}

	shown := func(change diff.Change) bool {
		showsFraction := widened && change.Field == route.FractionSetting
		return r.Settings[change.Field].Splits() || showsFraction
	}
	if !slices.ContainsFunc(r.Changes, shown) {
		return c.checkClusters(was, now)
	}

	var err error
	r.Traffic, err = c.between(before, after)
	if err != nil {
		return err
	}
	r.SubsetShift, err = c.subsetShift(before, after, r.Traffic)
	if err != nil {
		return err
	}

	if !widened {
		if err := c.markCanaryStep(r, before, after); err != nil {
			return err
		}
	}

	c.editedTargets = append(c.editedTargets, c.newTargetsOf(&now, c.proxies, r)...)
	for _, id := range after.IDs() {
		c.ComparedFlows[id] = !slices.ContainsFunc(r.Traffic, hidesShares)
	}
	for i, change := range r.Changes {
		if shown(change) && !c.losesTrack(r.Traffic) {
			r.Changes[i].Effect = diff.Computed
		}
	}

	c.qualifyTraffic(r, &was, after)
	r.Destinations = c.destinationChange(&was, &now, r.Traffic)
	c.reviewRename(r)
	c.failUnknownClusters(r, before, after)
	measure.ReviewUpstreams(r, c.proxies.Old.Deployment, c.proxies.New.Deployment)
	c.addRouteLoads(r, before, after)
	return c.showKeptHosts(r, after)
}

// between simulates a flow of each side for each client. If now is nil, the requests match no route.
func (c *chainComparison) between(was, now *route.Flow) ([]diff.Traffic, error) {
	return c.trafficFrom(c.simulateFlows, was, now)
}

func (c *chainComparison) trafficFrom(run flowSimulator, was, now *route.Flow) (traffic []diff.Traffic, err error) {
	c.simulationsUsed++
	for _, client := range match.ClientsOfProxies(c.proxies) {
		if client == diag.GRPC && now.IsHTTPOnly() {
			continue
		}
		before, after, err := run(was, now, client)
		if err != nil {
			return nil, err
		}
		measure.FollowRenames(c.proxies, before, after)
		t := diff.Between(client, before, after)
		t.AddNotes(measure.ZoneNote(c.proxies.New.Bootstrap, &t, c.proxies.New.Options)...)
		traffic = append(traffic, t)
		traffic = append(traffic, diff.OfOtherLibraries(before, after, diff.Between)...)
	}
	return traffic, nil
}

// losesTrack reports whether requests now go where the input cannot tell whether they are served: to a cluster that may not
// exist, or to one that is chosen in a way that is not modelled.
func (c *chainComparison) losesTrack(traffic []diff.Traffic) bool {
	return slices.ContainsFunc(traffic, func(t diff.Traffic) bool {
		unattributed := t.After.Untraced
		for _, cluster := range t.After.Clusters {
			unattributed -= cluster.Untraced
			isNew := !slices.ContainsFunc(t.Before.Clusters, func(old simulate.ClusterShare) bool { return old.Name == cluster.Name })
			if isNew && cluster.Untraced > 0 && c.proxies.New.Assignment(cluster.Name) == nil {
				return true
			}
		}
		return unattributed > result.Negligible
	})
}

// fieldChangedClusters marks the change of a route that was not edited itself.
const fieldChangedClusters = "clusters"

// affectedRoutes are unchanged routes with the same destination.
type affectedRoutes struct {
	result      *result.Result // nil if their traffic does not change
	count       int
	hidesShares bool
}

// checkClusters reports a route with unchanged shares if a change in its clusters has an effect that the clusters' own
// shares do not show: it selects a subset, or one of its clusters was added or removed.
func (c *chainComparison) checkClusters(was, now node) error {
	if !c.ComparesAll() {
		return nil
	}

	targets := now.Flow.Split(diag.Envoy, c.proxies.New.Runtime, c.proxies.New.Options).Targets
	if !slices.ContainsFunc(targets, c.isAffectedByClusters) {
		return nil
	}

	key := destination(now)
	if known := c.affected[key]; known != nil {
		c.ComparedFlows[now.Flow.ID()] = !known.hidesShares
		c.simulationsUsed++
		known.count++
		if known.result != nil {
			known.result.Changes[0].Text = fmt.Sprintf("its clusters changed; the same applies to %d more", known.count-1)
		}
		return nil
	}

	c.affected[key] = &affectedRoutes{count: 1}
	traffic, err := c.trafficFrom(c.simulateUnchanged, was.Flow, now.Flow)
	if err != nil || !slices.ContainsFunc(traffic, differs) {
		return err
	}
	c.affected[key].hidesShares = slices.ContainsFunc(traffic, hidesShares)
	c.ComparedFlows[now.Flow.ID()] = !c.affected[key].hidesShares

	if !slices.ContainsFunc(traffic, showsEffect) && !slices.ContainsFunc(targets, c.mayHaveChanged) {
		return nil // an old error hides the shares, but the change is in other clusters
	}

	if grouping.Every(traffic, c.becomesTraced) {
		return nil
	}

	edited, isServed := c.servedEdits(targets)
	if isServed && len(edited) == 0 && !slices.ContainsFunc(traffic, result.FailsMore) {
		return nil // hosts that only one side shows are no shift
	}

	change := diff.Change{Kind: diff.Route, Field: fieldChangedClusters, Text: "its clusters changed", Effect: diff.Computed}
	r := now.newResult(was.at.File, now.at.File)
	r.Changes = []diff.Change{c.Located(change, was.at, now.at)}
	r.Traffic = traffic
	if len(edited) == 1 {
		r.Assignment = edited[0]
	}
	c.qualifyTraffic(r, &was, now.Flow)
	if i := slices.IndexFunc(targets, func(t simulate.Target) bool { return c.proxies.New.Assignment(t.Cluster) == nil }); i >= 0 {
		r.Edit = c.proxies.New.RemovalOf(targets[i].Cluster)
		if loss := c.Caller.Removal(targets[i].Cluster); loss != nil {
			r.Edit, r.Doubt = match.EditOfRemoval(loss), loss.Check
		}
	}
	r.SubsetShift = c.regroupedShare(targets, traffic)
	isAggregate := func(t simulate.Target) bool { return c.proxies.New.Assignment(t.Cluster).IsAggregate() }
	if r.SubsetShift > 0 || slices.ContainsFunc(targets, isAggregate) { // otherwise the subsets have the same factors
		c.addRouteLoads(r, was.Flow, now.Flow)
	}
	c.affected[key].result = r
	c.Add(r)
	return c.showKeptHosts(r, now.Flow)
}

// becomesTraced reports whether the Service of an unchanged route moves into the input, and serves its requests.
func (c *chainComparison) becomesTraced(t diff.Traffic) bool {
	wasOutside := func(s simulate.ClusterShare) bool { return slices.Contains(c.Old.OutsideClusters, s.Name) }
	getsWorse := !result.IsAccepted(&t) || t.Unavailable.Delta > result.Negligible || t.After.Untraced > t.Before.Untraced
	return !getsWorse && slices.ContainsFunc(t.Before.Clusters, wasOutside)
}

// isAffectedByClusters reports whether a target's subset may have changed, or its cluster is known to be added or removed.
func (c *chainComparison) isAffectedByClusters(t simulate.Target) bool {
	if c.ClustersChanged && len(t.MetadataMatch) > 0 {
		return true
	}

	existed := c.proxies.Old.Assignment(t.Cluster) != nil
	exists := c.proxies.New.Assignment(t.Cluster) != nil
	if existed == exists {
		return false
	}
	if c.BothWhole() {
		return true
	}
	return c.proxies.Old.Complete() && c.proxies.New.Complete()
}

// hidesShares reports whether an error in both versions keeps Envoy's traffic from showing what a route's requests lose.
func hidesShares(t diff.Traffic) bool {
	return t.Client == diag.Envoy.String() && !result.IsAccepted(&t) && t.NewVerdict == t.OldVerdict
}

// showsEffect is differs, except for a route that the client refuses alike in both versions.
func showsEffect(t diff.Traffic) bool {
	return differs(t) && (result.IsAccepted(&t) || t.NewVerdict != t.OldVerdict)
}

// mayHaveChanged is false if both sides have a target's cluster and hosts alike. An aggregate cluster changes with its members.
func (c *chainComparison) mayHaveChanged(t simulate.Target) bool {
	was, now := c.proxies.Old.Assignment(t.Cluster), c.proxies.New.Assignment(t.Cluster)
	if was == nil || now == nil {
		return was != now
	}
	return now.IsAggregate() || !proto.Equal(side.ClusterOf(was), side.ClusterOf(now)) || !proto.Equal(was.Assignment, now.Assignment)
}

// destination is equal for routes that divide their requests in the same way.
func destination(n node) string {
	splitting := maps.Clone(n.Settings)
	maps.DeleteFunc(splitting, func(_ string, s route.Setting) bool { return !s.Kind.Splits() })
	return fmt.Sprint(splitting)
}

// doubtMissingClusters asks for a review of a served route whose new failures are all due to clusters that an absent bootstrap
// may define. A cluster that CDS had before is not one of them.
func (c *chainComparison) doubtMissingClusters(r *result.Result) {
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && result.IsAccepted(&t) })
	if i < 0 || !c.New.IsServed() || c.proxies.New.Bootstrap != nil {
		return
	}
	old := c.proxies.Old
	failures := outage.CompareFailures(r.Traffic[i].Before, r.Traffic[i].After)
	var names []string
	for _, cluster := range r.Traffic[i].After.Clusters {
		mayBeStatic := old.Assignment(cluster.Name) == nil
		if old.Bootstrap != nil {
			mayBeStatic = len(old.Bootstrap.Named(cluster.Name)) > 0
		}
		if mayBeStatic && c.proxies.New.Assignment(cluster.Name) == nil {
			names = append(names, cluster.Name)
			failures.After -= cluster.Share
		}
	}
	for _, cluster := range r.Traffic[i].Before.Clusters {
		if slices.Contains(names, cluster.Name) {
			failures.Before -= cluster.Unavailable
		}
	}
	if len(names) > 0 && !failures.Rise() {
		r.FailureChecks[diag.Envoy] = "the bootstrap defines " + phrase.List(names, phrase.Few)
	}
}

// servedEdits names the assignments of some targets that are edited, as opposed to added or removed. ok reports whether the
// targets differ only in assignments whose clusters come from their folder.
func (c *chainComparison) servedEdits(targets []simulate.Target) (names []string, ok bool) {
	if len(c.Old.Unnamed)+len(c.New.Unnamed) == 0 {
		return nil, false
	}

	for _, t := range targets {
		was, now := c.proxies.Old.Assignment(t.Cluster), c.proxies.New.Assignment(t.Cluster)
		if was == nil || now == nil || !proto.Equal(side.ClusterOf(was), side.ClusterOf(now)) {
			return nil, false
		}
		if proto.Equal(was.Assignment, now.Assignment) {
			continue
		}

		ok = c.Old.HasUnnamedCluster(was) || c.New.HasUnnamedCluster(now)
		if !ok {
			return nil, false
		}
		if was.Kind() == now.Kind() && !slices.Contains(names, now.Name) {
			names = append(names, now.Name)
		}
	}
	return names, ok
}

// addRouteLoads gives a route load factors over the hosts that it reaches.
func (c *chainComparison) addRouteLoads(r *result.Result, was, now *route.Flow) {
	if len(r.Traffic) == 0 {
		return
	}
	g := measure.HostGroup{
		Old: &measure.Dispatch{Side: c.Old, Proxy: c.proxies.Old.Deployment, Targets: c.proxies.Old.TargetsOf(was, diag.Envoy)},
		New: &measure.Dispatch{Side: c.New, Proxy: c.proxies.New.Deployment, Targets: c.proxies.New.TargetsOf(now, diag.Envoy)},
	}
	if name := g.OnlyCluster(); name != "" && !mayHaveSubsets(g.New.Proxy.Assignment(name)) {
		return // the cluster's own result has the same factors
	}

	var groups []measure.HostGroup
	for i := range r.Traffic {
		g.Traffic = &r.Traffic[i]
		groups = append(groups, g)
	}
	measure.AddLoads(c.Comparison, r, groups)

	if slices.ContainsFunc(r.Reasons, result.Reason.IsRoutedLoad) {
		for _, cluster := range append(g.New.Clusters(), measure.ServingClusters(r.Traffic[0].After)...) {
			hosts := c.New.SharedHostsOf(g.New.Proxy.Assignment(cluster))
			hosts.Judged.Results = append(hosts.Judged.Results, r)
		}
	}
}

// showKeptHosts does for the traffic of a route what hostload.Update.ShowKept does for that of an assignment.
func (c *chainComparison) showKeptHosts(r *result.Result, flow *route.Flow) error {
	p := c.proxies.New
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && result.IsAccepted(&t) })
	running := func(cluster string) *eds.Resource {
		return c.effects.Running[match.ProxyCluster{Proxy: p, Name: cluster}]
	}
	keepsHosts := func(cluster simulate.ClusterShare) bool { return running(cluster.Name) != nil }
	if i < 0 || !slices.ContainsFunc(r.Traffic[i].After.Clusters, keepsHosts) {
		return nil
	}
	options := hostload.WithoutValidation(p.Options)
	options.Cache = nil
	options.Clusters = measure.ReplacedClusters{ClusterSet: p.Deployment, Replacement: running}
	after, err := simulate.FromSplit(flow.Split(diag.Envoy, p.Runtime, options), diag.Envoy, options)
	if err != nil {
		return err
	}
	t := diff.Between(diag.Envoy, r.Traffic[i].Before, after)
	t.Notes = append(slices.Clone(r.Traffic[i].Notes), hostload.KeptNote)
	r.Settled = slices.Clone(r.Traffic)
	r.Traffic[i] = t
	return nil
}

// differs reports whether any request has another outcome.
func differs(t diff.Traffic) bool {
	hostsDiffer := slices.ContainsFunc(t.Endpoints, func(e diff.EndpointShift) bool { return e.Delta != 0 })
	if !result.IsAccepted(&t) || hostsDiffer || len(t.Clusters)+t.Others.Count > 0 {
		return true
	}

	failureChange := math.Abs(outage.LossOf(t.After).Total() - outage.LossOf(t.Before).Total())
	return result.MovesOf(&t).Total() > result.Negligible || failureChange > result.Negligible
}

// qualifyTraffic adds what the input leaves open about the new destination of a flow, which is nil if there is no route.
func (c *chainComparison) qualifyTraffic(r *result.Result, was *node, now *route.Flow) {
	c.doubtMissingClusters(r)
	c.reviewRejectedClusters(r, was)
	if now == nil {
		return
	}

	p := c.proxies.New
	onlyFailsIn := func(isDoubtful func(*eds.Resource) bool) func(*diff.Traffic) bool {
		return func(t *diff.Traffic) bool {
			return !slices.ContainsFunc(t.After.Clusters, func(s simulate.ClusterShare) bool {
				return s.Unavailable > 0 && !isDoubtful(p.Assignment(s.Name))
			})
		}
	}

	matches := grouping.Map(p.TargetsOf(now, diag.Envoy), func(t simulate.Target) map[string]any { return t.MetadataMatch })
	hasOpenLabels := func(cluster *eds.Resource) bool { return measure.HasOpenLabels(cluster, matches...) }
	if now.FilterMayChooseSubset() {
		measure.DoubtSubsets(r, result.CheckFilter, onlyFailsIn(measure.LacksOnlySubset))
	} else if slices.ContainsFunc(matches, func(labels map[string]any) bool { return len(labels) > 0 }) {
		measure.DoubtSubsets(r, result.CheckLabels, onlyFailsIn(hasOpenLabels))
	}
}
