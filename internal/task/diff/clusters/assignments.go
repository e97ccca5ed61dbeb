package clusters

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// CompareAssignments compares each pair of assignments, and returns what the later stages need to know about them.
func (c *Comparer) CompareAssignments() (match.ClusterEffects, error) {
	if err := c.checkTables(); err != nil {
		return match.ClusterEffects{}, err
	}

	wait := parallel.Go(c.WorkAhead) // the loop below changes the comparison, and so takes one pair at a time
	defer wait()
	for i, u := range c.updates {
		c.Progress(float64(i) / float64(len(c.updates)))
		r, err := c.compareAssignment(u)
		if err != nil {
			return match.ClusterEffects{}, fmt.Errorf("%s: %w", r.Name, err)
		}
		u.result = r
		if c.Add(r); r.Same() {
			c.Report.Results = append(c.Report.Results, r) // for its notes, and to count it
			continue
		}
		c.ClustersChanged = true
	}
	linkTwins(c.updates)
	return c.collectEffects(), nil
}

// collectEffects says what the compared updates mean for the proxies that use them.
func (c *Comparer) collectEffects() match.ClusterEffects {
	effects := match.ClusterEffects{
		Changed: map[*side.Proxy]bool{}, Regrouped: map[match.ProxyCluster]map[string]bool{},
		Running: map[match.ProxyCluster]*eds.Resource{},
	}
	for _, u := range c.updates {
		if !u.result.Same() {
			for _, p := range slices.Concat(usersOf(c.Old, u.OldUse), usersOf(c.New, u.NewUse)) {
				effects.Changed[p] = true
			}
		}
		for _, cluster := range u.judgedIn {
			effects.Regrouped[cluster] = u.regrouped
			if u.running != nil {
				effects.Running[cluster] = u.running
			}
		}
	}
	return effects
}

// usersOf returns the proxies that use an assignment, which may be nil.
func usersOf(s *side.Index, a *workspace.Assignment) []*side.Proxy {
	if a == nil {
		return nil
	}
	return proxiesUsing(s, a, a.ClusterName())
}

// compareAssignment compares two versions of one assignment and simulates both for each client.
func (c *Comparer) compareAssignment(u *update) (*result.Result, error) {
	u.before, u.after = c.Simulation(u.OldUse), c.Simulation(u.NewUse)
	if u.IgnoresDrops {
		u.after.Clusters = u.before.Clusters
	}

	r, err := c.listChanges(u)
	if u.AbandonedBy != "" {
		reviewAbandoned(r, u.AbandonedBy, u.Pair)
	}
	switch loss, losesTrack := c.Caller.LosesTrack(r.Name); {
	case err != nil:
		return r, err
	case u.New == nil && losesTrack:
		c.explainLostPods(r, loss)
	case u.New == nil && c.movesToServer(u.Old): // the change of its cluster gets a review
	case u.New == nil:
		c.checkUnused(r, u.Old)
	case u.Old == nil:
		c.reviewRivals(r, u.NewUse)
	case r.MayAffectRequests():
		u.proxies = match.ProxyPair{Old: c.Old.ProxyOf[u.OldUse.Deployment], New: c.New.ProxyOf[u.NewUse.Deployment]}
		c.setOldSiblingsAside(u)
		if isUnused, err := c.isUnusedInMesh(r, u); isUnused || err != nil {
			return r, err
		}
		r.IsIdle = c.staysIdle(u)
		c.checkChanges(r, u)
		err = c.simulateUpdate(r, u)
	}
	return r, err
}

// listChanges returns a result with the changes of an assignment, its cluster and what surrounds them.
func (c *Comparer) listChanges(u *update) (*result.Result, error) {
	compared, _ := u.Changes()
	r := &result.Result{Result: compared}
	r.AddNotes(slices.Concat(u.Notes, unclearHealth(u.Pair, r.Result))...)
	if u.New != nil && c.New.Live.Scheme == "" {
		r.AddNotes(workspace.BareFileNotes(u.Clients(), u.New)...)
	}
	if match.IncludesEnvoy(u.Clients()) {
		if err := r.Surroundings(u.Routed, u.after); err != nil {
			return r, err
		}
	}
	shifted, err := aggregateChanges(u.Pair, u.Clients(), u.before, u.after)
	r.Changes = c.completeChanges(r.Changes, u.OtherDifferences(), u.Sent, u.Clients())
	for _, change := range shifted {
		r.Changes = append(r.Changes, c.Located(change, side.Place{}, side.ClusterPlace(u.New)))
	}
	describeExistence(r, u.Pair)
	if !r.MayAffectRequests() && isNewlyIgnored(u) {
		const text = "Envoy no longer loads the assignment from its file"
		r.Changes = append(r.Changes, diff.Change{Kind: result.KindFile, Text: text, Effect: diff.Computed, File: u.New.File, Line: u.New.Start().Line})
	}
	c.reviewLostCDS(r, u)
	return r, err
}

// isNewlyIgnored reports whether Envoy accepts the old version of an assignment, and takes nothing from the text of the new one.
func isNewlyIgnored(u *update) bool {
	if u.Old == nil || u.New == nil || !match.IncludesEnvoy(u.Clients()) {
		return false
	}
	if len(u.New.Problems)+len(u.New.Around) == 0 { // most have none, and need no validation
		return false
	}

	verdictOn := func(a *workspace.Assignment) diag.VerdictKind {
		return a.Validator().Whole(a.Resource, diag.Envoy)[diag.Envoy].Kind
	}
	return verdictOn(u.NewUse) == diag.Ignored && verdictOn(u.OldUse) == diag.Accept
}

// checkChanges adds the reasons that need no simulation.
func (c *Comparer) checkChanges(r *result.Result, u *update) {
	c.checkRename(r, u.Pair, u.proxies)
	checkPorts(r, u.Sent)
	checkLabels(r, u.Sent)
	c.reviewHosts(r, u)
	reviewUnmarked(r, u.Sent)
	c.checkCluster(r, clusterPair{Pair: u.Pair, oldProxy: u.OldUse.Deployment, newProxy: u.NewUse.Deployment, hasAssignments: true})
}

// judgeUpdate adds the reasons and findings that follow from the traffic.
func (c *Comparer) judgeUpdate(r *result.Result, u *update) error {
	measure.ReviewUpstreams(r, u.before.Clusters, u.after.Clusters)
	if lacksShares(r.Traffic) {
		markNotComputed(r)
	}
	isKept := slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && t.Kept })
	u.inPlace = !isKept && u.showsPolicy() && updatedInPlace(r, u.Pair)
	if u.inPlace {
		findings := validate.Update(u.Sent.Old, u.Sent.New, u.OldUse.Validation, u.NewUse.Validation)
		r.Findings = u.NewUse.RelevantUpdateFindings(findings)
	}

	u.isApplied = !isKept && slices.ContainsFunc(r.Traffic, result.EnvoyAcceptsBoth)
	u.routes = c.subsetRoutesOf(u)
	switch {
	case c.routesShowFailures(r, u):
		u.subsets = allRoutes
		u.applySubsets(r)
		reviewSubsetOrder(r, u)
	case c.ComparesAll() && u.routes != nil:
		u.subsets = c.subsetUseOf(u)
		u.applySubsets(r)
		if u.selectsSubsets() && !u.routes.areLent && u.routes.now.FilterChoosesAll() {
			measure.DoubtSubsets(r, result.CheckFilter, func(*diff.Traffic) bool { return measure.LacksOnlySubset(u.New) })
		}
	}

	var err error
	if r.Failover, err = c.findFailover(r, u); err != nil {
		return err
	}
	return c.judgeHosts(r, u)
}

// showsPolicy reports whether both versions show their drops and the labels of their hosts.
func (u *update) showsPolicy() bool { return (u.Old.Shows() & u.New.Shows()).Has(eds.ShowsPolicy) }

func markNotComputed(r *result.Result) {
	for i := range r.Changes {
		if change := &r.Changes[i]; change.Effect == diff.Computed {
			change.Effect = diff.NotComputed
		}
	}
}

func reviewAbandoned(r *result.Result, loader string, pair diff.Pair) {
	text := fmt.Sprintf("%s loaded %s, and nothing loads %s, which replaces it", loader, pair.Old.File, pair.New.File)
	change := diff.Change{Kind: result.KindFile, Field: result.ReasonMissingFile, Text: text, Effect: diff.Computed, File: pair.New.File}
	r.Changes = append(r.Changes, change)
	r.AddReason(result.NewReason(result.ReasonMissingFile, r.Name, change, text).ForReview("Envoy still gets the file"))
}

// linkTwins tells the results of one assignment under several clusters or proxies of each other.
func linkTwins(updates []*update) {
	shared := slices.DeleteFunc(slices.Clone(updates), func(u *update) bool { return u.Old == nil || u.New == nil || side.LacksEDS(u.New) })
	for _, same := range grouping.By(shared, func(u *update) [2]string { return [2]string{u.New.Name, u.New.File} }) {
		if len(same) == 1 {
			continue
		}

		twins := grouping.Map(same, func(u *update) *result.Result { return u.result })
		for _, u := range same {
			u.result.Twins = twins
			u.result.Cluster = cmp.Or(side.ClusterOf(u.New).GetName(), u.Old.ClusterName())
		}
	}
}
