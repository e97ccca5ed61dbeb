package routes

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// hiddenRoute is a route that a client used before a change, and whose requests all go to an earlier route afterwards.
type hiddenRoute struct {
	nodePair
	by *node
}

// failHiddenRoutes fails each route of a virtual host that newly hides others, and sends their requests elsewhere.
func (c *chainComparison) failHiddenRoutes(before, after []*node, pairs []nodePair) error {
	var harmed []hiddenRoute
	alike := func(h hiddenRoute) [2]any { return [2]any{h.by, treatmentOf(h.Old)} }
	for _, group := range grouping.By(c.newlyHidden(before, after, pairs), alike) {
		isElsewhere, err := c.goesElsewhere(group[0])
		if err != nil {
			return fmt.Errorf("%s: %w", group[0].New.Path, err)
		}
		if isElsewhere {
			harmed = append(harmed, group...)
		}
	}

	for _, group := range grouping.By(harmed, func(h hiddenRoute) *node { return h.by }) {
		c.Add(c.describeHiding(group))
	}
	return nil
}

func (c *chainComparison) newlyHidden(before, after []*node, pairs []nodePair) (hidden []hiddenRoute) {
	shadows := route.Shadowed(grouping.Map(after, (*node).route))
	if len(shadows) == 0 {
		return nil
	}

	oldShadows := route.Shadowed(grouping.Map(before, (*node).route))
	for _, client := range match.ClientsOfProxies(c.proxies) {
		wasHiddenBy, isHiddenBy := hidersFor(client, before, oldShadows), hidersFor(client, after, shadows)
		for _, p := range pairs {
			h := hiddenRoute{p, isHiddenBy[p.New]}
			isNew := h.by != nil && p.Old != nil && wasHiddenBy[p.Old] == nil
			if isNew && c.tookRequests(p.Old, client) && c.concerns(*p.Old, *h.by) && !c.isUncertain(h) {
				hidden = append(hidden, h)
			}
		}
	}
	return grouping.Distinct(hidden)
}

// hidersFor returns, for each route that a client never chooses, the earlier one that it chooses instead.
func hidersFor(client diag.Client, routes []*node, shadows []route.Shadow) map[*node]*node {
	hiders := map[*node]*node{}
	for _, s := range shadows {
		if s.HoldsFor(client) {
			hiders[routes[s.Index]] = routes[s.By]
		}
	}
	return hiders
}

// tookRequests is false for a route that a client skips, and for one that only does what Envoy does without a route.
func (c *chainComparison) tookRequests(n *node, client diag.Client) bool {
	if n.Settings[route.FractionSetting].Never || isNotFoundPage(n) {
		return false
	}
	return client == diag.Envoy || len(c.proxies.Old.TargetsOf(n.Flow, client)) > 0
}

// isUncertain reports whether a placeholder, or a condition that could not be read, may decide where the requests go.
func (c *chainComparison) isUncertain(h hiddenRoute) bool {
	at := h.by.at
	if at.Resource != nil && coverage.LacksValueIn(at.Resource, "match") {
		return true
	}
	return c.New.HasVariable(at.File, h.by.Selector+destination(*h.by)) || c.Old.HasVariable(h.Old.at.File, destination(*h.Old))
}

// goesElsewhere compares the traffic too, because another destination may be only a new name or spelling of the old one.
func (c *chainComparison) goesElsewhere(h hiddenRoute) (bool, error) {
	if !forwards(h.Old) && !forwards(h.by) {
		was, now := h.Old.route(), h.by.route()
		return was.GetDirectResponse().GetStatus() != now.GetDirectResponse().GetStatus() || !proto.Equal(was.GetRedirect(), now.GetRedirect()), nil
	}
	if destination(*h.Old) == destination(*h.by) {
		return false, nil
	}

	was := withFraction(*h.Old)
	traffic, err := c.between(was, h.by.Flow)
	if err != nil {
		return false, err
	}
	betweenSubsets, err := c.subsetShift(was, h.by.Flow, traffic)

	changesCluster := func(t diff.Traffic) bool {
		return result.IsAccepted(&t) && result.MovesOf(&t).BetweenClusters() > result.Negligible
	}
	return betweenSubsets > result.Negligible || slices.ContainsFunc(traffic, changesCluster), err
}

// describeHiding returns the result for the routes that one route hides.
func (c *chainComparison) describeHiding(hidden []hiddenRoute) *result.Result {
	first := hidden[0]
	r := first.by.newResult(first.Old.at.File, first.by.at.File)

	var names []string
	for _, h := range hidden {
		names = append(names, routeName(h.New)+" ("+actionOf(h.Old)+")")
		r.Hides = append(r.Hides, c.RecordLines(h.New.at.Field("match")))
		r.HidesNamed = r.HidesNamed || c.leadsToNamed(*h.Old)
	}
	noun := "route"
	if len(names) > 1 {
		noun = "routes"
	}
	text := fmt.Sprintf("hides the later %s %s, whose requests now go to %s", noun, phrase.List(names, phrase.Few), actionOf(first.by))

	change := c.Located(diff.Change{Kind: diff.Route, Field: "rerouted", Text: text, Effect: diff.Computed}, first.Old.at, first.by.at)
	r.Changes = []diff.Change{change}
	reason := result.NewReason(result.ReasonShadowed, r.Name, change, result.TheSubject+" "+text)
	reason.Display.Advice = "put the more specific route first, or remove it if it should get no requests"
	r.AddReason(reason.CausedBy(r.Edit))
	return r
}
