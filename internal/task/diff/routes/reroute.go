package routes

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// reroute reports the requests of a virtual host that another route takes afterwards, or none, because routes were added,
// removed or reordered or match other requests. Nothing says how many there are, so the shares are fractions of them.
func (c *chainComparison) reroute(before, after []*node, pairs []nodePair) error {
	origins := originsOf(before, after, pairs)
	isPair := grouping.Set(pairs, func(p nodePair) nodePair { return p })
	successors := map[int]*node{}
	for j, i := range origins {
		successors[i] = after[j]
	}

	kinds := c.newHandoverKinds()
	ofKind, reported := map[handoverKind]*result.Result{}, map[string]*result.Result{}
	lines := map[*node]result.FileLine{}
	oldRoutes, newRoutes := grouping.Map(before, (*node).route), grouping.Map(after, (*node).route)
	for _, h := range route.Handovers(oldRoutes, newRoutes, origins, match.ClientsOfProxies(c.proxies), c.proxies.New.Bootstrap) {
		was, now := before[h.From], &node{}
		if h.To >= 0 {
			now = after[h.To]
		}
		isReported := isPair[nodePair{Old: was, New: now}]
		losesNothing := answersWithError(was) && (!forwards(now) || isNotFoundPage(was))
		if isReported || losesNothing || !c.concerns(*was, *now) {
			continue
		}

		kind := kinds.of(was, now, h)
		if ofKind[kind] == nil {
			r, err := c.describeReroute(was, now, h, origins, pairs)
			if err != nil {
				return err
			}

			key := fmt.Sprint(r.Name, h.To, h.Undecided, destination(*was), len(r.Changes))
			if reported[key] == nil {
				reported[key] = r
				if now.Node != nil {
					c.addRouteLoads(r, withFraction(*was), withFraction(*now))
				}
				c.Add(r)
			}
			ofKind[kind] = reported[key]
		}

		if successor := successors[h.From]; successor != nil && successor.at.Resource != nil {
			if _, isKnown := lines[successor]; !isKnown {
				lines[successor] = c.RecordLines(successor.at)
			}
			ofKind[kind].TakesFrom = append(ofKind[kind].TakesFrom, lines[successor])
		}
	}
	return nil
}

// describeReroute returns the result for one handover.
func (c *chainComparison) describeReroute(was, now *node, h route.Handover, origins []int, pairs []nodePair) (*result.Result, error) {
	if answersWithError(was) { // such requests are not traffic that could be lost
		return c.unblock(*was, *now), nil
	}

	r, err := c.handOver(*was, *now, h)
	if err != nil {
		return nil, err
	}
	describeHandover(r, was, now, pairs)

	isNewMatch := h.To >= 0 && origins[h.To] < 0
	isNarrower := isNewMatch && !h.All && slices.Contains(origins, h.From)
	if isNarrower && now.Flow.MayBeHTTPOnly() {
		r.FailureChecks[diag.GRPC] = "none of your gRPC methods matches " + now.Selector
	}
	if isNarrower && destination(*was) != destination(*now) {
		r.ReviewedShift = &result.ShiftReview{
			Cause: fmt.Sprintf("%s sends some requests of route %s elsewhere: %s -> %s",
				result.TheSubject, displayNames(was), actionOf(was), actionOf(now)),
			Check: "its match (" + now.Selector + ") takes only the requests that are meant for it",
		}
	}
	return r, nil
}

// originsOf returns, for each new route, the index of its old version if that matches the same requests, and otherwise -1.
func originsOf(before, after []*node, pairs []nodePair) []int {
	same := map[*node]*node{}
	for _, p := range pairs {
		if p.Old != nil && p.New != nil && p.Old.Settings[route.MatchSetting] == p.New.Settings[route.MatchSetting] {
			same[p.New] = p.Old
		}
	}
	return grouping.Map(after, func(n *node) int { return slices.Index(before, same[n]) })
}

// actionOf names the clusters of a route, or else what it does.
func actionOf(n *node) string {
	var names []string
	for name, setting := range n.Settings {
		if setting.Kind == route.ClusterTarget || setting.Kind == route.SubsetTarget {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return cmp.Or(phrase.List(names, phrase.Many), n.Settings["action"].Text)
}

// destinationChange says from what to what the action of a route changes, or is empty if only weights do.
// If its requests are no longer traced, it says why instead.
func (c *Comparer) destinationChange(was, now *node, traffic []diff.Traffic) string {
	if actionOf(was) == actionOf(now) {
		return ""
	}

	for _, u := range slices.Backward(c.Untraced) {
		isIt := func(s simulate.ClusterShare) bool { return s.Name == u.Cluster }
		if slices.ContainsFunc(traffic, func(t diff.Traffic) bool { return slices.ContainsFunc(t.After.Clusters, isIt) }) {
			return u.Text
		}
	}
	return actionOf(was) + " -> " + actionOf(now)
}

func forwards(n *node) bool { return n.route().GetRoute() != nil }

// isNotFoundPage reports whether a route only does what Envoy does for requests without a route.
func isNotFoundPage(n *node) bool {
	return n.route().GetDirectResponse().GetStatus() == http.StatusNotFound && n.CatchAll
}

const checkUnblocked = "these requests are meant to reach the hosts"

// unblock describes requests that one route refused and that another forwards.
func (c *chainComparison) unblock(was, now node) *result.Result {
	r := now.newResult(was.at.File, now.at.File)
	text := fmt.Sprintf("forwards requests that route %s refused: %s -> %s", displayNames(&was), actionOf(&was), actionOf(&now))
	change := c.Located(diff.Change{Kind: diff.Route, Field: "rerouted", Text: text, Effect: diff.Computed}, was.at, now.at)
	r.Changes = []diff.Change{change}
	reason := result.NewReason(result.ReasonUnblocked, r.Name, change, result.TheSubject+" "+text).ForReview(checkUnblocked)
	r.AddReason(reason.CausedBy(result.NewEdit(result.EditRefusalEnded, was.Node, "")))
	return r
}

func answersWithError(n *node) bool { return isErrorResponse(n.route()) }

func isErrorResponse(r *routev3.Route) bool {
	return r.GetDirectResponse().GetStatus() >= http.StatusBadRequest
}

// checkAnswer judges the errors that the proxy itself answers with, which the shares count as local replies.
func checkAnswer(r *result.Result, was, now node) {
	if r.Same() {
		return
	}
	fail := func(format string) {
		r.AddReason(result.NewReason(result.ReasonFailures, r.Name, r.Changes[0], fmt.Sprintf(format, result.TheSubject)).CausedBy(r.Edit))
	}

	// A runtime fraction can move requests between a route and one that follows, either of which may refuse them.
	precedesError := forwards(&now) && slices.ContainsFunc(now.later, isErrorResponse)
	mayRefuse := answersWithError(&now) || precedesError
	refusals := 0.0
	if mayRefuse && was.Settings[route.FractionSetting] != now.Settings[route.FractionSetting] && len(r.Traffic) > 0 {
		refusals = r.Traffic[0].LocalReply.Delta
	}

	switch {
	case answersWithError(&now) && !answersWithError(&was):
		fail("%s answers with an error where requests were served before")
	case refusals > result.Negligible:
		fail("more requests that match %s are answered with an error")
	case refusals < -result.Negligible, answersWithError(&was) && forwards(&now):
		r.ReviewedShift = &result.ShiftReview{
			Cause: "requests that match " + result.TheSubject + " are forwarded instead of refused",
			Check: checkUnblocked,
		}
	}
}

// handOver describes what happens to requests that go from one route to another, or to none.
func (c *chainComparison) handOver(was, now node, h route.Handover) (*result.Result, error) {
	r := was.newResult(was.at.File, now.at.File)
	change := diff.Change{Kind: diff.Route, Field: "rerouted", Text: "some of its requests may no longer match any route", Effect: diff.Computed}
	var after *route.Flow
	if now.Node != nil {
		r = now.newResult(was.at.File, now.at.File)
		r.WholeEdit = true
		change.Text = "takes requests from route " + displayNames(&was)
		r.TakenFrom = displayNames(&was)
		after = withFraction(now)
		if was.route().GetMatch().GetSafeRegex() != nil || now.route().GetMatch().GetSafeRegex() != nil {
			change.Text = "may take requests from route " + displayNames(&was) // not every expression can be compared
		}
	}
	if h.Undecided {
		r.Doubt = "the new conditions accept every request that the old ones did"
	}

	traffic, err := c.between(withFraction(was), after)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.Name, err)
	}
	r.SubsetShift, err = c.subsetShift(withFraction(was), after, traffic)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.Name, err)
	}

	if slices.ContainsFunc(traffic, differs) || r.SubsetShift > result.Negligible {
		if c.losesTrack(traffic) {
			change.Effect = diff.NotComputed
		}
		r.Traffic, r.Changes = traffic, []diff.Change{c.Located(change, was.at, now.at)}
		r.AddNotes(diag.Notef("rerouted",
			"the shares of rerouted requests are fractions of those requests, because the configuration does not say how many there are"))
	}
	if now.Node == nil {
		return r, nil
	}

	r.Destinations = c.destinationChange(&was, &now, r.Traffic)
	for _, d := range c.effectiveDifferences(was, now) {
		other := measure.ChangeOf(c.Comparison, diff.Route, &d, was.at, now.at)
		other.Text = fmt.Sprintf("%s differs for the requests that it takes from route %s", other.Field, displayNames(&was))
		if other.Old != "" || other.New != "" {
			other.Text += ": " + cmp.Or(other.Old, "(unset)") + " -> " + cmp.Or(other.New, "(unset)")
		}
		other.Summary = result.ExtendSummary(other.Summary, ", for the requests that it takes from route "+routeName(&was))
		r.Changes = append(r.Changes, other)
	}

	c.qualifyTraffic(r, &was, after)
	checkAnswer(r, was, now)
	measure.ReviewUpstreams(r, c.proxies.Old.Deployment, c.proxies.New.Deployment)
	return r, nil
}

// withFraction returns the flow of a route. If the route takes only a fraction of the requests that it matches, the flow
// includes the others where possible.
func withFraction(n node) *route.Flow {
	if _, partial := n.Settings[route.FractionSetting]; partial {
		if wide := n.Flow.WithRivals(); wide != nil {
			return wide
		}
	}
	return n.Flow
}
