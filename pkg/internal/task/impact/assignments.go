package impact

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/internal/base/stage"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// pairAssignments matches the assignments of the sides. A version without a cluster or a bootstrap is given that of the other,
// which decides what errors it has.
func (c *comparison) pairAssignments() (updates []*assignmentPair) {
	before, after, notes := comparedAssignments(c.was.Side, c.now.Side, c.Name)
	c.report.Notes = append(c.report.Notes, notes...)
	before, after = c.withoutUnreached(before, c.was, c.now), c.withoutUnreached(after, c.now, c.was)
	before, after = c.now.withoutUnasked(before), c.was.withoutUnasked(after)

	for _, a := range slices.Concat(before, after) { // a use that is skipped has the same text as one that is compared
		if a.ContextFile() != "" {
			c.compared[oldapi.Written(a.Resource).Assignment] = true
		}
	}

	groups := map[*eds.Resource]useGroup{}
	firstUses := func(side []useGroup) (first []workspace.Assignment) {
		for _, g := range side {
			groups[g[0].Resource] = g
			first = append(first, *g[0])
		}
		return first
	}
	was, now := c.groupUses(c.was, c.now, before, after), c.groupUses(c.now, c.was, after, before)
	for _, pair := range c.matchAssignments(firstUses(was), firstUses(now)) {
		if pair.New == nil && c.clusterOutlivesProxy(pair.Old) {
			c.compared.recordAssignment(c.was, pair.Old, nil)
			continue
		}
		updates = append(updates, c.pairUses(groups[pair.Old], groups[pair.New])...)
	}

	for _, u := range updates {
		c.dropLookedUpCluster(u.Pair)
		c.compared.recordAssignment(c.was, u.Old, u.New)
		c.compared.recordAssignment(c.now, u.New, u.Old)
		u.rest = c.remainingDifferences(u.Pair)
		u.abandonedBy = abandonedLoader(u.was, u.now, c.whole())
		u.ignoresDrops = !c.whole() && u.staysBehindTCP() // ShareContext may forget a proxy
		source.AlignClusters(u.Old, u.New)
		workspace.ShareContext(u.was, u.now, c.Profile)
		lendCluster(u.Pair, c.Profile)
		u.views = viewsOf(u.Pair)
		u.groundwork = groundworkFor(u)
	}
	return updates
}

// matchAssignments pairs assignments by their names and files, and by the clusters that use them.
func (c *comparison) matchAssignments(before, after []workspace.Assignment) []diff.Pair {
	resource := func(a workspace.Assignment) *eds.Resource { return a.Resource }
	matched := matchSides(grouping.Map(before, resource), grouping.Map(after, resource), c.was.keyAgainst(after), c.now.keyAgainst(before))
	pairs := grouping.Map(matched, func(p pairing.Pair[eds.Resource]) diff.Pair { return diff.Pair(p) })

	bothDefine := slices.ContainsFunc(before, workspace.Assignment.HasOwnCluster) && slices.ContainsFunc(after, workspace.Assignment.HasOwnCluster)
	if c.whole() || bothDefine && len(c.proxies) > 1 {
		pairs = c.followClusters(pairs, c.usesIn(c.was, before), c.usesIn(c.now, after))
	}
	return slices.DeleteFunc(c.joinRenamed(pairs), c.isHiddenByTemplate)
}

// compareAssignments compares each pair of assignments.
func (c *clusterComparer) compareAssignments() error {
	wait := parallel.Go(c.workAhead) // the loop below changes the comparison, and so takes one pair at a time
	defer wait()
	for i, u := range c.updates {
		c.Progress(float64(i) / float64(len(c.updates)))
		r, err := c.compareAssignment(u)
		if err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
		u.result = r
		if c.add(r); r.Same() {
			c.report.Results = append(c.report.Results, r) // for its notes, and to count it
			continue
		}
		c.clustersChanged = true
		c.was.markChanged(u.was)
		c.now.markChanged(u.now)
	}
	linkTwins(c.updates)
	return nil
}

// keyAgainst returns the key of diff.Match, with a path that includes the ConfigMap. Against mere EDS files, the assignments of
// a proxy go by the paths that it loads.
// A lone west.yaml or west/eds.yaml thus goes with the copy in the directory west.
func (s *side) keyAgainst(others []workspace.Assignment) func(*eds.Resource) pairing.Key {
	byLoadedPath := !s.Whole && !slices.ContainsFunc(others, workspace.Assignment.HasOwnCluster)
	return func(r *eds.Resource) pairing.Key {
		key := pairing.Key{Name: r.Name, Owner: clusterOf(r).GetName(), File: s.pathOf(r)}
		if byLoadedPath {
			key.File = cmp.Or(s.sourceOf(r).path, key.File)
		}
		return key
	}
}

// isHiddenByTemplate reports whether an assignment only seems to be added or removed, because the other version of its file is
// a template that was not evaluated. That file gets a review.
func (c *comparison) isHiddenByTemplate(p diff.Pair) bool {
	switch {
	case p.New == nil:
		return c.now.isUnevaluated(c.files.newNames[p.Old.File])
	case p.Old == nil:
		return c.was.isUnevaluated(c.files.oldNames[p.New.File])
	}
	return false
}

// markChanged records that an assignment, which may be nil, differs.
func (s *side) markChanged(a *workspace.Assignment) {
	if a == nil {
		return
	}
	for _, p := range s.proxiesUsing(a, a.ClusterName()) {
		p.changed = true
	}
}

// joinRenamed pairs a removed and an added assignment if they belong to clusters of one name in versions of one file.
func (c *comparison) joinRenamed(pairs []diff.Pair) []diff.Pair {
	keyOf := func(s *side, r *eds.Resource) [2]string {
		if c.hasServedSide() {
			return [2]string{r.Cluster.Message.GetName()}
		}
		return [2]string{r.Cluster.Message.GetName(), s.pairedName(r.Cluster.File)}
	}
	added := map[[2]string]*diff.Pair{}
	for i, p := range pairs {
		if p.Old == nil && p.New.Cluster != nil && !p.New.Cluster.FromFlag {
			added[keyOf(c.now, p.New)] = &pairs[i]
		}
	}
	return slices.DeleteFunc(pairs, func(p diff.Pair) bool { // the removed ones come last, so the pointers stay valid
		if p.New != nil || p.Old.Cluster == nil {
			return false
		}
		successor := added[keyOf(c.was, p.Old)]
		if successor == nil || successor.Old != nil {
			return false
		}
		successor.Old = p.Old
		return true
	})
}

// compareAssignment compares two versions of one assignment and simulates both for each client.
func (c *clusterComparer) compareAssignment(u *update) (*Result, error) {
	u.before, u.after = c.Simulation(u.was), c.Simulation(u.now)
	if u.ignoresDrops {
		u.after.Clusters = u.before.Clusters
	}

	r, err := c.listChanges(u)
	if u.abandonedBy != "" {
		r.reviewAbandoned(u.abandonedBy, u.Pair)
	}
	mayAffectRequests := slices.ContainsFunc(r.Changes, func(ch diff.Change) bool { return ch.Effect != diff.NoEffect })
	switch {
	case err != nil:
		return r, err
	case u.New == nil && c.movesToServer(u.Old): // the change of its cluster gets a review
	case u.New == nil:
		c.checkUnused(r, u.Old)
	case u.Old != nil && mayAffectRequests:
		u.proxies = proxyPair{Old: c.was.proxyOf[u.was.Deployment], New: c.now.proxyOf[u.now.Deployment]}
		c.setOldSiblingsAside(u)
		c.checkChanges(r, u)
		err = c.simulateUpdate(r, u)
	}
	return r, err
}

// assignmentPair has the two versions of an assignment under one cluster and proxy. One is nil if it is added or removed.
type assignmentPair struct {
	diff.Pair
	views
	groundwork

	was, now     *workspace.Assignment         // the versions with their deployments
	rest         func() []protodiff.Difference // finds what diff.Compare does not look at
	abandonedBy  string                        // a file that loaded the old version, if nothing loads the renamed one
	ignoresDrops bool                          // only TCP proxies lead to it
}

// update is a pair of assignments with what its comparison has found out about the requests that reach them.
type update struct {
	*assignmentPair

	proxies       proxyPair // either may be nil
	before, after *simulate.Options
	result        *Result
	routes        *subsetRoutes
	subsets       subsetUse
	isApplied     bool // Envoy has shares for both versions, and changes to the new one
	inPlace       bool // Envoy accepts the new version and applies it to its existing hosts
}

// newUpdate pairs two versions, one of which may be nil.
func newUpdate(was, now *workspace.Assignment) *assignmentPair {
	none := &workspace.Assignment{}
	return &assignmentPair{Pair: diff.Pair{Old: cmp.Or(was, none).Resource, New: cmp.Or(now, none).Resource}, was: was, now: now}
}

// staysBehindTCP reports whether only TCP proxies, which ignore drops, lead to the old version, and the new one shows nothing else.
func (u *assignmentPair) staysBehindTCP() bool {
	if u.was == nil || u.now == nil {
		return false
	}

	switch {
	case !u.was.Deployment.Usage(u.Old.ClusterName()).OnlyTCP():
		return false
	case u.now.Deployment == nil:
		return true
	}
	return !u.now.HasOwnCluster() && !u.now.Deployment.HasHTTPUser(u.New)
}

// listChanges returns a result with the changes of an assignment, its cluster and what surrounds them.
func (c *clusterComparer) listChanges(u *update) (*Result, error) {
	compared, _ := u.changes()
	r := &Result{Result: compared}
	r.AddNotes(slices.Concat(u.notes, unclearHealth(u.Pair, r.Result))...)
	if u.New != nil && c.now.Live.Scheme == "" {
		r.AddNotes(workspace.BareFileNotes(u.clients(), u.New)...)
	}
	if includesEnvoy(u.clients()) {
		if err := r.Surroundings(u.routed, u.after); err != nil {
			return r, err
		}
	}
	shifted, err := aggregateChanges(u.Pair, u.clients(), u.before, u.after)
	r.Changes = c.completeChanges(r.Changes, u.rest(), u.sent, u.clients())
	for _, change := range shifted {
		r.Changes = append(r.Changes, c.located(change, place{}, clusterPlace(u.New)))
	}
	r.describeExistence(u.Pair)
	return r, err
}

// checkChanges adds the reasons that need no simulation.
func (c *clusterComparer) checkChanges(r *Result, u *update) {
	c.checkRename(r, u.Pair, u.proxies)
	r.checkPorts(u.sent)
	r.checkLabels(u.sent)
	c.reviewHosts(r, u)
	r.reviewUnmarked(u.sent)
	r.checkAffinity(u.Pair, u.was.Deployment, u.now.Deployment)
}

// judgeUpdate adds the reasons and findings that follow from the traffic.
func (c *clusterComparer) judgeUpdate(r *Result, u *update) error {
	r.reviewUpstreams(u.before.Clusters, u.after.Clusters)
	if lacksShares(r.Traffic) {
		r.markNotComputed()
	}
	isKept := slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && t.Kept })
	u.inPlace = !isKept && u.showsPolicy() && r.updatedInPlace(u.Pair)
	if u.inPlace {
		findings := validate.Update(u.sent.Old, u.sent.New, u.was.Validation, u.now.Validation)
		r.Findings = u.now.RelevantUpdateFindings(findings)
	}

	u.isApplied = !isKept && slices.ContainsFunc(r.Traffic, envoyAcceptsBoth)
	u.routes = c.subsetRoutesOf(u)
	switch {
	case c.routesShowFailures(r, u):
		u.subsets = allRoutes
		r.applySubsets(u.subsets)
		r.reviewSubsetOrder(u)
	case c.comparesAll() && u.routes != nil:
		u.subsets = c.subsetUseOf(u)
		r.applySubsets(u.subsets)
		if !u.routes.areLent && u.routes.now.FilterChoosesAll() {
			r.doubtSubsets(func(*diff.Traffic) bool { return lacksOnlySubset(u.New) })
		}
	}

	var err error
	if r.failover, err = c.findFailover(r, u); err != nil {
		return err
	}
	return c.judgeHosts(r, u)
}

func envoyAcceptsBoth(t diff.Traffic) bool {
	return t.Client == diag.Envoy.String() && t.OldVerdict == string(diag.Accept) && t.NewVerdict == string(diag.Accept)
}

// showsPolicy reports whether both versions show their drops and the labels of their hosts.
func (u *update) showsPolicy() bool { return (u.Old.Shows() & u.New.Shows()).Has(eds.ShowsPolicy) }

// judgeHosts adds the load of the hosts, and what happens before Envoy reaches the final state.
func (c *clusterComparer) judgeHosts(r *Result, u *update) error {
	r.judged = &c.now.sharedHostsOf(u.New).judged
	groups, err := c.hostGroups(r, u)
	if err != nil {
		return err
	}
	if u.subsets == subsetsUnknown || u.subsets == routesNearby { // the cluster's shares may be those of no real request
		groups = slices.DeleteFunc(groups, func(g hostGroup) bool { return g.subset == "" })
	}

	if c.staysIdle(u) {
		r.noteIdle(groups)
		r.hasFactors = true // no move among the hosts needs one
	} else {
		if len(r.Changes) > 0 && c.skipsSubsets(u, groups) {
			r.loadGap = gapSubsets
		}
		r.hasFactors = c.addLoads(r, groups)
	}

	groups = slices.DeleteFunc(groups, func(g hostGroup) bool { return g.isLent })
	r.reviewReplacements(groups)
	name := clusterOf(u.routed.New).GetName()
	proxies := c.now.proxiesUsing(u.now, name)
	for _, p := range proxies {
		p.lacksFactors[name] = !r.hasFactors
	}
	if !u.inPlace {
		return nil
	}

	model := hostload.NewUpdate(u.sent.Old, u.routed.New, c.Profile.Validation.EnvoyVersion)
	if len(model.Kept) > 0 {
		for _, p := range proxies {
			p.running[name] = model.Running
		}
	}
	r.reviewUpdate(model)
	if err := c.reviewWarmUp(r, model, groups); err != nil {
		return err
	}
	r.settled, err = model.ShowKept(r.Result, u.routed.Old, u.before, u.after)
	return err
}

// setTraffic simulates an update for each client.
func setTraffic(r *Result, u *update, clients []diag.Client) error {
	pair, before, after := u.routed, u.before, u.after
	r.Traffic = []diff.Traffic{}
	for _, client := range clients {
		if err := r.Impact(pair, client, before, after); err != nil {
			return err
		}
		t := &r.Traffic[len(r.Traffic)-1]
		t.AddNotes(viewNote(pair.New.Surroundings(), t, after)...)
		if client == diag.Envoy && t.Kept && storesDrops(pair, t.NewCause) {
			t.AddNotes(diag.Notef("drops-stored", "Envoy stores drop_overloads before it rejects the update, and applies them the next time the endpoints change"))
		}
	}
	return nil
}

// lacksShares reports whether the new version cannot be simulated for Envoy, or for the only client, as with a third-party
// load balancer.
func lacksShares(traffic []diff.Traffic) bool {
	return slices.ContainsFunc(traffic, func(t diff.Traffic) bool {
		return t.NewVerdict == string(diag.NotApplicable) && (t.Client == diag.Envoy.String() || len(traffic) == 1)
	})
}

func (r *Result) markNotComputed() {
	for i := range r.Changes {
		if change := &r.Changes[i]; change.Effect == diff.Computed {
			change.Effect = diff.NotComputed
		}
	}
}

// applySubsets accounts for the fact that the shares of a cluster are those of requests without metadata.
func (r *Result) applySubsets(use subsetUse) {
	switch use {
	case allRoutes: // the routes show the effect
		r.Traffic = slices.DeleteFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && accepted(&t) })
	case subsetsUnknown:
		r.markNotComputed()
		r.AddNotes(diag.Notef("subsets-unknown", "no route in the input says which subsets requests select; use --metadata-match KEY=VALUE").About(r.Name))
	case routesNearby:
		r.markNotComputed()
		const text = "the routes that select its subsets are not compared; compare the directories or the whole proxy, or use --metadata-match KEY=VALUE"
		r.AddNotes(diag.Notef("subsets-unknown", text).About(r.Name))
	case noSubsets, someRoutes:
	}
}

// storesDrops tells whether an update that Envoy refuses changes what it drops: endpoints are looked at after the drops,
// which reach the workers with the next change of the hosts (eds.cc, update).
func storesDrops(pair diff.Pair, cause *diag.Finding) bool {
	was, now := pair.Old.Assignment.GetPolicy().GetDropOverloads(), pair.New.Assignment.GetPolicy().GetDropOverloads()
	if cause == nil || pair.New.Source == eds.FromCDS || slices.EqualFunc(was, now, func(a, b *endpointv3.ClusterLoadAssignment_Policy_DropOverload) bool { return proto.Equal(a, b) }) {
		return false
	}
	rule := lint.Lookup(cause.Rule)
	isAfterDrops := func(at string) bool { return stage.Stage(at) == stage.Host || stage.Stage(at) == stage.AllHosts }
	return rule != nil && slices.ContainsFunc(rule.Stages[diag.Envoy], isAfterDrops)
}

// lendCluster gives a side without a cluster that of the other side: a bootstrap compared with an EDS file, or a running
// Envoy with a management server. Both are balanced alike then, and only the change moves traffic.
func lendCluster(pair diff.Pair, p workspace.Profile) {
	switch {
	case pair.Old == nil || pair.New == nil:
	case pair.Old.Cluster == nil && pair.New.Cluster != nil:
		workspace.AttachCluster(pair.Old, pair.New, p)
	case pair.New.Cluster == nil && pair.Old.Cluster != nil:
		workspace.AttachCluster(pair.New, pair.Old, p)
	}
}

// aggregateChanges reports an aggregate cluster whose members get other shares, which a change in a member can cause.
func aggregateChanges(p diff.Pair, clients []diag.Client, before, after *simulate.Options) ([]diff.Change, error) {
	if !p.Old.IsAggregate() || !p.New.IsAggregate() {
		return nil, nil
	}
	if before.Clusters == nil || after.Clusters == nil { // a lent cluster has no members
		return nil, nil
	}

	for _, client := range clients {
		was, oldErr := simulate.FromResource(p.Old, client, before)
		now, err := simulate.FromResource(p.New, client, after)
		if err := errors.Join(oldErr, err); err != nil {
			return nil, err
		}
		known := was.Accepted() && now.Accepted() && was.Untraced+now.Untraced == 0
		if known && len(diff.Between(client, was, now).Clusters) > 0 {
			return []diff.Change{{Kind: diff.Cluster, Field: "shares of its members", Effect: diff.Computed}}, nil
		}
	}
	return nil, nil
}
