package routes

import (
	"cmp"
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
)

// checkDomains reports the domains that another virtual host serves afterwards, or none.
func (c *chainComparison) checkDomains(r *result.Result, was, now node, hosts []nodePair) error {
	before, _ := was.Message.(*routev3.RouteConfiguration)
	after, _ := now.Message.(*routev3.RouteConfiguration)
	if before == nil || after == nil {
		return nil
	}
	before, after = was.outline.Spare().RemoveFrom(before), now.outline.Spare().RemoveFrom(after)

	pairOf := map[*routev3.VirtualHost]nodePair{}
	var domains []string
	for _, p := range hosts {
		unchanged := p.Old != nil && p.New != nil && p.Old.Selector == p.New.Selector
		for _, n := range []*node{p.Old, p.New} {
			if n == nil {
				continue
			}
			host := n.virtualHost()
			pairOf[host] = p
			if !unchanged {
				domains = append(domains, host.GetDomains()...)
			}
		}
	}

	slices.Sort(domains)
	for _, domain := range slices.Compact(domains) {
		from, to := pairOf[route.HostFor(before, domain)], pairOf[route.HostFor(after, domain)]
		if from.Old == nil || from == to || !c.concerns(*from.Old, *cmp.Or(to.New, &node{})) {
			continue
		}

		change := diff.Change{Kind: diff.Route, Field: "domains", Old: domain, Effect: diff.Computed}
		isListed := slices.Contains(from.Old.virtualHost().GetDomains(), domain)
		switch {
		case !servesRequests(from.Old):
			if !isListed || to.New == nil || !servesRequests(to.New) {
				continue
			}
			change.Text = fmt.Sprintf("virtual host %s refused the requests for %s, and %s serves them", from.Old.Name, domain, to.New.Name)
			change = c.Located(change, side.Place{}, to.New.at.Field("domains"))
			r.AskReview(result.ReasonUnblocked, change, change.Text, checkUnblocked)
		case to.New == nil:
			change.Text = "no virtual host matches " + domain + " any more"
			change = c.Located(change, from.Old.at.Field("domains"), side.Place{})
			r.Fail(result.ReasonFailures, change, "requests for %s no longer match a virtual host of %s", domain, result.TheSubject)
		case refusesInstead(from.Old, to.New):
			change.Text = fmt.Sprintf("requests for %s go from virtual host %s to %s, which answers with an error",
				domain, from.Old.Name, to.New.Name)
			change = c.Located(change, from.Old.at.Field("domains"), cmp.Or(from.New, &node{}).at.Field("domains"))
			r.Fail(result.ReasonFailures, change, "%s", change.Text)
		default:
			change.Effect, change.Text = diff.NotComputed, fmt.Sprintf("requests for %s go from virtual host %s to %s",
				domain, from.Old.Name, to.New.Name)
			change = c.Located(change, side.Place{}, to.New.at.Field("domains"))
			if err := c.followDomain(domain, domainMove{from: from.Old, to: to.New, isListed: isListed}); err != nil {
				return err
			}
		}
		r.Changes = append(r.Changes, change)
	}
	return nil
}

func servesRequests(host *node) bool {
	routes := host.children()
	return host.virtualHost().GetMatcher() != nil || slices.ContainsFunc(routes, func(n *node) bool { return !answersWithError(n) })
}

// refusesInstead reports whether a virtual host answers with errors what another one served. A catch-all host that forwards
// nothing often has a page for health checks beside its error.
func refusesInstead(from, to *node) bool {
	if !servesRequests(to) {
		return true
	}

	routes := to.children()
	redirects := func(n *node) bool { return n.route().GetRedirect() != nil }
	if slices.ContainsFunc(routes, forwards) || slices.ContainsFunc(routes, redirects) {
		return false
	}
	return slices.ContainsFunc(from.children(), forwards) && slices.ContainsFunc(routes, answersWithError)
}
