package routes

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// newTarget is a cluster or subset to which an added or edited route sends requests. A TCP proxy counts as a route.
type newTarget struct {
	simulate.Target
	client  diag.Client
	proxies match.ProxyPair // Old is nil for a new proxy
	route   *node
	result  *result.Result // of the route, or of its new listener
}

// newTargetsOf returns the targets of a route, or of all routes below another node.
// It leaves out mirrors, destinations with a weight of 0 and the routes that istiod generates, so those get neither
// dead-route nor empty-subset.
func (c *Comparer) newTargetsOf(n *node, p match.ProxyPair, r *result.Result) (targets []newTarget) {
	if c.AssignmentsOnly || c.IsGenerated() || !c.concerns(*n) {
		return nil
	}
	for _, child := range n.children() {
		targets = append(targets, c.newTargetsOf(child, p, r)...)
	}
	if n.Flow == nil || n.Settings[route.FractionSetting].Never {
		return targets
	}

	for _, client := range p.New.Clients {
		for _, t := range p.New.TargetsOf(n.Flow, client) {
			if !c.New.HasVariable(n.at.File, t.Cluster+" "+route.SubsetName(t.MetadataMatch)) {
				targets = append(targets, newTarget{Target: t, client: client, proxies: p, route: n, result: r})
			}
		}
	}
	return targets
}

// groupByOutcome collects the targets that need to be judged only once.
func groupByOutcome(targets []newTarget) [][]newTarget {
	type key struct {
		side.TargetKey
		chain *deployment.Chain
	}
	return grouping.By(targets, func(t newTarget) key { return key{side.KeyOfTarget(t.Target, t.client), t.route.Flow.Chain()} })
}

// reviewTarget adds a review at the route of a target. Its subject is the cluster, which many routes may share.
func (c *Comparer) reviewTarget(t newTarget, kind, message, check string) {
	at := diff.Change{File: t.route.at.File, Line: c.SpanOf(t.route.at).Start.Line}
	t.result.AddReason(result.NewReason(kind, t.Cluster, at, message).ForReview(check).CausedBy(t.result.Edit))
}

// ReviewEmptySubsets asks for a review of each newly selected subset whose requests fall back to other hosts.
func (c *Comparer) ReviewEmptySubsets() error {
	for _, group := range groupByOutcome(slices.Concat(c.editedTargets, c.addedTargets)) {
		t := group[0]
		if len(t.MetadataMatch) == 0 || t.proxies.Old.RoutesTo(t.Target) {
			continue
		}
		outcome, err := t.proxies.New.SimulateTarget(t.Target, t.client)
		if err != nil {
			return err
		}
		if !fallsBack(t, outcome) || c.mayFindSubset(t, outcome) {
			continue
		}

		message := fmt.Sprintf("%s selects %s, but cluster %s has no such subset, so the traffic falls back to other endpoints",
			result.TheSubject, side.LabelText(t.Target), t.Cluster)
		c.reviewTarget(t, result.ReasonEmptySubset, message, "a subset selector has these keys, and the new hosts have these values")
	}
	return nil
}

// fallsBack reports whether a target is served by other hosts than those that it selects.
func fallsBack(t newTarget, outcome *simulate.Result) bool {
	if outcome.Subset == nil || outcome.Subset.Hosts == 0 {
		return false
	}

	balancing := policy.ForEnvoy(side.ClusterOf(t.proxies.New.Assignment(t.Cluster)), envoyapi.NewestEnvoy)
	if balancing.Subset != nil && balancing.Subset.AllowRedundantKeys {
		return result.SubsetKeysUsed(outcome.Subset) == 0
	}
	return result.SubsetKeysUsed(outcome.Subset) < len(t.MetadataMatch)
}

// mayFindSubset reports whether a target that matches no subset may do so in a real proxy: a filter adds the keys that it lacks,
// or the label of a host is a variable.
func (c *Comparer) mayFindSubset(t newTarget, outcome *simulate.Result) bool {
	hasUnknownFilters := t.route.Flow.Chain().Listener == nil
	mayGetKeys := hasUnknownFilters || route.HasMetadataFilter(t.route.Flow.Chain())

	for _, r := range t.proxies.New.ReachedBy(outcome) {
		isVariable := func(label string) bool { return c.New.HasVariable(r.File, label) }
		mayServe := func(h hostload.Host) bool {
			labels := route.SubsetCriteria(h.GetMetadata())
			isOpen := mayGetKeys
			for key, value := range t.MetadataMatch {
				if isVariable(fmt.Sprint(labels[key])) {
					isOpen = true
				} else if !reflect.DeepEqual(labels[key], value) {
					return false
				}
			}
			return isOpen
		}
		if measure.LacksOnlySubset(r) && slices.ContainsFunc(hostload.HostsOf(r), mayServe) {
			return true
		}
	}
	return false
}
