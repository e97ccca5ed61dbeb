package impact

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// addTraffic simulates both versions of a route if that shows the effect of one of its changes, and marks those changes.
func (c *chainComparison) addTraffic(r *Result, was, now node) error {
	changed := func(field string) bool { return was.Settings[field] != now.Settings[field] }
	before, after, widened := was.Flow, now.Flow, false
	if changed(route.FractionSetting) && !changed(route.MatchSetting) {
		if a, b := before.WithRivals(), after.WithRivals(); a != nil && b != nil {
			before, after, widened = a, b, true
		}
	}

	shown := func(change diff.Change) bool {
		showsFraction := widened && change.Field == route.FractionSetting
		return r.settings[change.Field].Splits() || showsFraction
	}
	if !slices.ContainsFunc(r.Changes, shown) {
		return c.checkClusters(was, now)
	}

	var err error
	r.Traffic, err = c.between(before, after)
	if err != nil {
		return err
	}
	r.subsetShift, err = c.subsetShift(before, after, r.Traffic)
	if err != nil {
		return err
	}

	c.editedTargets = append(c.editedTargets, c.newTargetsOf(&now, c.proxies, r)...)
	for _, id := range after.IDs() {
		c.comparedFlows[id] = true
	}
	for i, change := range r.Changes {
		if shown(change) && !c.losesTrack(r.Traffic) {
			r.Changes[i].Effect = diff.Computed
		}
	}

	c.qualifyTraffic(r, &was, after)
	r.destinations = destinationChange(&was, &now)
	c.reviewRename(r)
	r.reviewUpstreams(c.proxies.Old.Deployment, c.proxies.New.Deployment)
	r.hasFactors = c.hasFactors(r)
	c.addRouteLoads(r, before, after)
	return c.showKeptHosts(r, after)
}

// hasFactors reports whether the load factors of a route's clusters describe all moves within them.
func (c *chainComparison) hasFactors(r *Result) bool {
	for _, t := range r.Traffic {
		if slices.ContainsFunc(t.After.Clusters, func(s simulate.ClusterShare) bool { return c.proxies.New.lacksFactors[s.Name] }) {
			return false
		}
	}
	return !slices.ContainsFunc(r.Changes, r.reweights)
}

// between simulates a flow of each side for each client. If now is nil, the requests match no route.
func (c *chainComparison) between(was, now *route.Flow) ([]diff.Traffic, error) {
	return c.trafficFrom(c.simulateFlows, was, now)
}

func (c *chainComparison) trafficFrom(run flowSimulator, was, now *route.Flow) (traffic []diff.Traffic, err error) {
	c.simulationsUsed++
	for _, client := range clientsOfProxies(c.proxies) {
		if client == diag.GRPC && now.IsHTTPOnly() {
			continue
		}
		before, after, err := run(was, now, client)
		if err != nil {
			return nil, err
		}
		c.followRenames(before, after)
		t := diff.Between(client, before, after)
		t.AddNotes(viewNote(c.proxies.New.Bootstrap, &t, c.proxies.New.options)...)
		traffic = append(traffic, t)
	}
	return traffic, nil
}

// renamed returns the two versions of a cluster if the first name is gone and the second is new, and otherwise nil.
func (c *chainComparison) renamed(from, to string) (was, now *eds.Resource) {
	was, now = c.proxies.Old.Assignment(from), c.proxies.New.Assignment(to)
	isGone := clusterOf(was) != nil && c.proxies.New.Assignment(from) == nil
	isNew := clusterOf(now) != nil && c.proxies.Old.Assignment(to) == nil
	if !isGone || !isNew {
		return nil, nil
	}
	return was, now
}

// renameChanges names what else differs in a renamed cluster, apart from changes that would pass the gate.
func renameChanges(was, now *eds.Resource) (fields []string) {
	for _, d := range clusterDifferences(was.Cluster.Message, now.Cluster.Message) {
		if d.Name() != "name" && needsReview(diff.Change{Effect: effectOf(&d), Limit: limitOf(&d)}) {
			field, _, _ := strings.Cut(d.Name(), ".")
			fields = append(fields, field)
		}
	}
	if len(protodiff.Compare(was.Assignment, now.Assignment, "ClusterLoadAssignment.cluster_name")) > 0 {
		fields = append(fields, "endpoints")
	}
	return slices.Compact(fields)
}

// followRenames gives the old endpoints of a cluster that was only renamed its new name, so that their traffic does not
// count as moved.
func (c *chainComparison) followRenames(before, after *simulate.Result) {
	for _, old := range before.Clusters {
		for _, renamed := range after.Clusters {
			if was, now := c.renamed(old.Name, renamed.Name); was != nil && len(renameChanges(was, now)) == 0 {
				renameCluster(before, old.Name, renamed.Name)
			}
		}
	}
}

func renameCluster(r *simulate.Result, from, to string) {
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Cluster == from {
			e.Cluster = to
		}
	}
}

// reviewRename turns a shift into a review if the only cluster of a route gets another name together with other changes,
// and those would be no shift under the old name.
func (c *chainComparison) reviewRename(r *Result) {
	if len(r.Traffic) == 0 || len(r.Traffic[0].Before.Clusters) != 1 || len(r.Traffic[0].After.Clusters) != 1 {
		return
	}
	t := r.Traffic[0]
	from, to := t.Before.Clusters[0].Name, t.After.Clusters[0].Name
	was, now := c.renamed(from, to)
	if was == nil {
		return
	}
	t.Before = new(*t.Before)
	t.Before.Endpoints = slices.Clone(t.Before.Endpoints)
	renameCluster(t.Before, from, to)
	oldHosts, _ := socketsOf(was)
	hosts, _ := socketsOf(now)
	if overlap(oldHosts, hosts) && r.movedShare(&t) <= negligible {
		fields := phrase.List(renameChanges(was, now), phrase.Many)
		r.reviewedShift = &shiftReview{
			cause: fmt.Sprintf("%s goes to %s instead of %s, which keeps its hosts but differs in %s", theSubject, to, from, fields),
			check: "the hosts work with these differences",
		}
	}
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
		return unattributed > negligible
	})
}

// affectedRoutes are unchanged routes with the same destination.
type affectedRoutes struct {
	result *Result // nil if their traffic does not change
	count  int
}

// checkClusters reports a route with unchanged shares if a change in its clusters has an effect that the clusters' own
// shares do not show: it selects a subset, or one of its clusters was added or removed.
func (c *chainComparison) checkClusters(was, now node) error {
	if c.AssignmentsOnly {
		return nil
	}

	targets := now.Flow.Split(diag.Envoy, c.proxies.New.runtime, c.proxies.New.options).Targets
	if !slices.ContainsFunc(targets, c.isAffectedByClusters) {
		return nil
	}

	key := destination(now)
	if known := c.affected[key]; known != nil {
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

	edited, isServed := c.servedEdits(targets)
	if isServed && len(edited) == 0 && !slices.ContainsFunc(traffic, failsMore) {
		return nil // hosts that only one side shows are no shift
	}

	change := diff.Change{Kind: diff.Route, Field: "clusters", Text: "its clusters changed", Effect: diff.Computed}
	r := now.newResult(was.at.file, now.at.file)
	r.Changes = []diff.Change{c.located(change, was.at, now.at)}
	r.Traffic = traffic
	if len(edited) == 1 {
		r.assignment = edited[0]
	}
	c.qualifyTraffic(r, &was, now.Flow)
	if i := slices.IndexFunc(targets, func(t simulate.Target) bool { return c.proxies.New.Assignment(t.Cluster) == nil }); i >= 0 {
		r.edit = c.proxies.New.removalOf(targets[i].Cluster)
	}
	r.hasFactors = c.hasFactors(r)
	lacksFactors := func(t simulate.Target) bool { return c.proxies.New.lacksFactors[t.Cluster] } // it may be an aggregate
	if !r.hasFactors || slices.ContainsFunc(targets, lacksFactors) {
		c.addRouteLoads(r, was.Flow, now.Flow)
	}
	c.affected[key].result = r
	c.add(r)
	return c.showKeptHosts(r, now.Flow)
}

// isAffectedByClusters reports whether a target's subset may have changed, or its cluster is known to be added or removed.
func (c *chainComparison) isAffectedByClusters(t simulate.Target) bool {
	if c.clustersChanged && len(t.MetadataMatch) > 0 {
		return true
	}

	existed := c.proxies.Old.Assignment(t.Cluster) != nil
	exists := c.proxies.New.Assignment(t.Cluster) != nil
	if existed == exists {
		return false
	}
	if c.whole() {
		return true
	}
	return c.proxies.Old.Complete() && c.proxies.New.Complete()
}

// destination is equal for routes that divide their requests in the same way.
func destination(n node) string {
	splitting := maps.Clone(n.Settings)
	maps.DeleteFunc(splitting, func(_ string, s route.Setting) bool { return !s.Kind.Splits() })
	return fmt.Sprint(splitting)
}

// doubtMissingClusters asks for a review of a served route whose new failures are all due to clusters that an absent bootstrap
// may define. A cluster that CDS had before is not one of them.
func (c *chainComparison) doubtMissingClusters(r *Result) {
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && accepted(&t) })
	if i < 0 || !c.now.isServed() || c.proxies.New.Bootstrap != nil {
		return
	}
	old := c.proxies.Old
	failures := hostload.CompareFailures(r.Traffic[i].Before, r.Traffic[i].After)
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
		r.failureChecks[diag.Envoy] = "the bootstrap defines " + phrase.List(names, phrase.Few)
	}
}
