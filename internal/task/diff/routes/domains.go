package routes

import (
	"cmp"
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// hostSwitch says that the requests for a name go from one virtual host to another, or to none.
type hostSwitch struct {
	name     string // a domain or a gRPC target, in words
	from, to nodePair
	isListed bool // see domainMove
	isTarget bool
}

// checkDomains reports the gRPC targets and the domains that another virtual host serves afterwards, or none.
func (c *chainComparison) checkDomains(r *result.Result, was, now node, hosts []nodePair) error {
	ofTargets := c.targetSwitches(was, now, hosts)
	ofDomains := slices.DeleteFunc(domainSwitches(was, now, hosts), func(s hostSwitch) bool {
		return slices.ContainsFunc(ofTargets, s.hasHostsOf)
	})

	for _, s := range slices.Concat(ofTargets, ofDomains) {
		if !c.concerns(*s.from.Old, *cmp.Or(s.to.New, &node{})) {
			continue
		}
		if err := c.judgeSwitch(r, s); err != nil {
			return err
		}
	}
	return nil
}

func (s hostSwitch) hasHostsOf(other hostSwitch) bool {
	return s.from == other.from && s.to == other.to
}

func pairsByHost(hosts []nodePair) map[*routev3.VirtualHost]nodePair {
	pairOf := map[*routev3.VirtualHost]nodePair{}
	for _, p := range hosts {
		for _, n := range []*node{p.Old, p.New} {
			if n != nil {
				pairOf[n.virtualHost()] = p
			}
		}
	}
	return pairOf
}

// domainSwitches looks up the domains of the edited virtual hosts as Envoy does.
func domainSwitches(was, now node, hosts []nodePair) (switches []hostSwitch) {
	before, _ := was.Message.(*routev3.RouteConfiguration)
	after, _ := now.Message.(*routev3.RouteConfiguration)
	if before == nil || after == nil {
		return nil
	}
	before, after = was.outline.Spare().RemoveFrom(before), now.outline.Spare().RemoveFrom(after)

	var domains []string
	for _, p := range hosts {
		if p.Old == nil || p.New == nil || p.Old.Selector != p.New.Selector {
			domains = append(domains, cmp.Or(p.Old, &node{}).virtualHost().GetDomains()...)
			domains = append(domains, cmp.Or(p.New, &node{}).virtualHost().GetDomains()...)
		}
	}
	slices.Sort(domains)

	pairOf := pairsByHost(hosts)
	for _, domain := range slices.Compact(domains) {
		from, to := pairOf[route.HostFor(before, domain)], pairOf[route.HostFor(after, domain)]
		if from.Old != nil && from != to {
			isListed := slices.Contains(from.Old.virtualHost().GetDomains(), domain)
			switches = append(switches, hostSwitch{name: domain, from: from, to: to, isListed: isListed})
		}
	}
	return switches
}

// targetSwitches looks up the target of an API listener as each library of gRPC does, because they rank wildcards differently.
func (c *chainComparison) targetSwitches(was, now node, hosts []nodePair) (switches []hostSwitch) {
	if was.outline == nil || now.outline == nil || !slices.Contains(match.ClientsOfProxies(c.proxies), diag.GRPC) {
		return nil
	}

	selected, pairOf := c.proxies.New.Options.Libraries.Selected(), pairsByHost(hosts)
	switchOf := func(library diag.Library) hostSwitch {
		oldHost, _ := was.outline.TargetHost(library)
		host, target := now.outline.TargetHost(library)
		return hostSwitch{name: target, from: pairOf[oldHost], to: pairOf[host], isListed: true, isTarget: true}
	}

	for _, libraries := range grouping.By(selected, switchOf) {
		s := switchOf(libraries[0])
		if s.name == "" || s.from.Old == nil || s.from == s.to {
			continue
		}
		if len(libraries) < len(selected) {
			s.name += " with " + diag.LibrariesOf(libraries...).String()
		}
		switches = append(switches, s)
	}
	return switches
}

// judgeSwitch adds a switch to the result of its chain, unless it is of no interest.
func (c *chainComparison) judgeSwitch(r *result.Result, s hostSwitch) error {
	domain, from, to := s.name, s.from, s.to
	change := diff.Change{Kind: diff.Route, Field: "domains", Old: domain, Effect: diff.Computed}
	switch {
	case c.LeavesWithService(domain):
		return nil
	case !servesRequests(from.Old):
		if !s.isListed || to.New == nil || !servesRequests(to.New) {
			return nil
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
		move := domainMove{from: from.Old, to: to.New, isListed: s.isListed, isTarget: s.isTarget}
		if err := c.followDomain(domain, move); err != nil || c.Caller.IsRoutineDomain(domain) {
			return err
		}
	}

	r.Changes = append(r.Changes, change)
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
