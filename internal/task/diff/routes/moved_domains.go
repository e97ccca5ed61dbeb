package routes

import (
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// domainMove is equal for the domains that go from one virtual host to another in the same way.
type domainMove struct {
	from, to *node
	isListed bool // the old virtual host named the domain, and did not just match it by a wildcard
	isTarget bool // they are all calls of an API listener, so their shifts count too
}

// canFollow is false if the lists of routes do not decide what happens to the requests. A stricter require_tls redirects them.
func (m domainMove) canFollow() bool {
	from, to := m.from.virtualHost(), m.to.virtualHost()
	if slices.ContainsFunc(slices.Concat(from.GetRoutes(), to.GetRoutes()), testsAuthority) {
		return false
	}
	return from.GetMatcher() == nil && to.GetMatcher() == nil && to.GetRequireTls() <= from.GetRequireTls()
}

func testsAuthority(r *routev3.Route) bool {
	return slices.ContainsFunc(r.GetMatch().GetHeaders(), func(h *routev3.HeaderMatcher) bool { return h.GetName() == ":authority" })
}

// canLose reports whether the requests between two routes count. A new site may lack or refuse the paths of a wildcard.
func (m domainMove) canLose(was, now *node) bool {
	isRefused := now.Node == nil || now.route().GetDirectResponse().GetStatus()/100 == 4
	return !answersWithError(was) && (m.isListed || !isRefused)
}

// followDomain reports the requests for a domain that its old virtual host served, and that its new one loses.
func (c *chainComparison) followDomain(domain string, m domainMove) error {
	leavesPassthrough := c.IsGenerated() && !m.isListed // as the names of every new Service do
	if c.followedDomains[m] || leavesPassthrough || !m.canFollow() {
		return nil
	}
	c.followedDomains[m] = true

	before, after := m.from.children(), m.to.children()
	seen := map[string]bool{}
	for _, h := range c.allHandovers(before, after) {
		was, now := before[h.From], &node{}
		if h.To >= 0 && !isNotFoundPage(after[h.To]) {
			now = after[h.To]
		}

		key := fmt.Sprintln(treatmentOf(was), treatmentOf(now), h.Undecided)
		if seen[key] || !m.canLose(was, now) || !c.concerns(*was, *now) || c.New.HasVariable(now.at.File, treatmentOf(now)) {
			continue
		}
		seen[key] = true

		r, err := c.handOver(*was, *now, h)
		if err != nil {
			return err
		}
		if losesRequests(r) || m.isTarget && len(r.Traffic) > 0 {
			describeMovedDomain(r, domain, m.to, now)
			c.Add(r)
		}
	}
	return nil
}

// allHandovers compares the routes of two virtual hosts. Unlike route.Handovers, it includes those with equal conditions.
func (c *chainComparison) allHandovers(before, after []*node) []route.Handover {
	origins := originsOf(before, after, pairNodes(before, after))
	oldRoutes, newRoutes := grouping.Map(before, (*node).route), grouping.Map(after, (*node).route)
	handovers := route.Handovers(oldRoutes, newRoutes, origins, match.ClientsOfProxies(c.proxies), c.proxies.New.Bootstrap)

	index := func(s route.Shadow) int { return s.Index }
	wasHidden, isHidden := grouping.Set(route.Shadowed(oldRoutes), index), grouping.Set(route.Shadowed(newRoutes), index)
	for to, from := range origins {
		if from >= 0 && !wasHidden[from] && !isHidden[to] {
			handovers = append(handovers, route.Handover{From: from, To: to, All: true})
		}
	}
	return handovers
}

// treatmentOf is equal for routes that serve the same share of their requests.
func treatmentOf(n *node) string {
	if n.Node == nil {
		return ""
	}
	if _, isPartial := n.Settings[route.FractionSetting]; isPartial { // the share depends on the routes after it
		return n.Path
	}
	return fmt.Sprint(destination(*n), n.Aborted)
}

// losesRequests reports whether the result of a route shows that more of its requests fail.
func losesRequests(r *result.Result) bool {
	return slices.ContainsFunc(r.Traffic, result.FailsMore) || slices.ContainsFunc(r.Reasons, result.Reason.IsFailure)
}

// describeMovedDomain words the result for requests that a route of another virtual host takes, or none.
func describeMovedDomain(r *result.Result, domain string, host, now *node) {
	r.Rerouted = true
	r.ForDomain = " for " + domain
	if now.Node == nil {
		r.Unmatched = "requests of " + result.TheSubject + " may match no route of virtual host " + host.Name + " and fail"
	}
}
