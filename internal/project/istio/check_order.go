package istio

import (
	"cmp"
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file places the generated routes that are never chosen at the lines that they come from. route.Shadowed is the judge.

// writtenMatch is a condition of an HTTP route in an object, from which istiod generates at most one route.
type writtenMatch struct {
	owner        *Object
	route, match document.Node // match is invalid if the route has none
	path         string
	// callers stands for the conditions that istiod evaluates itself, such as sourceLabels.
	callers string
	// root is the object that has the match or delegates to it, and index its position there.
	root  *Object
	index int
}

func (c *checker) checkRouteOrder() {
	for start := 0; start < len(c.uses); {
		host := c.uses[start].virtualHost
		end := start + 1
		for end < len(c.uses) && c.uses[end].virtualHost == host {
			end++
		}
		if host != nil {
			c.checkVirtualHost(c.uses[start:end])
		}
		start = end
	}
}

func (c *checker) checkVirtualHost(uses []use) {
	routes := make([]*routev3.Route, len(uses))
	sources := make([]*writtenMatch, len(uses))
	everything := &routev3.Route{Match: &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: "/"}}}
	next := map[*Object]int{} // the index of the first match of each VirtualService that has no route yet
	for i, u := range uses {
		routes[i] = u.message.(*routev3.Route)
		if len(u.sources) == 0 {
			continue
		}
		root := u.sources[0]
		if root.isRoute() {
			sources[i] = ruleNamed(u.sources, routes[i].GetName())
			continue
		}

		matches := c.cluster.writtenMatches(root)[next[root]:]
		m := routes[i].GetMatch()
		path := cmp.Or(m.GetPrefix(), m.GetPath(), m.GetSafeRegex().GetRegex(), "/")
		at := slices.IndexFunc(matches, func(w *writtenMatch) bool { return w.path == path })
		if at < 0 {
			continue
		}
		sources[i] = matches[at]
		next[root] += at + 1

		// istiod generates nothing after a route that takes every request.
		if len(route.Shadowed([]*routev3.Route{routes[i], everything})) > 0 {
			for _, later := range matches[at+1:] {
				c.reportShadowed(later, sources[i], u)
			}
			next[root] += len(matches[at+1:])
		}
	}

	for _, s := range route.Shadowed(routes) {
		c.reportShadowed(sources[s.Index], sources[s.By], uses[s.By])
	}
}

// reportShadowed reports a match, unless the same route takes its requests or other callers still reach it. taken is the
// route that istiod generates for by.
func (c *checker) reportShadowed(hidden, by *writtenMatch, taken use) {
	if hidden == nil || by == nil || hidden.route == by.route {
		return
	}

	comesFirst := hidden.root == by.root && hidden.index < by.index
	hasOtherCallers := by.callers != "" && by.callers != hidden.callers
	if comesFirst || hasOtherCallers {
		return
	}

	earlier := k8s.PathTo(by.owner.Node, by.route).String()
	if by.owner != hidden.owner {
		earlier += " of " + by.owner.seenFrom(hidden.owner)
	}
	p := hidden.owner.problem(ruleRouteShadowed, diag.Warning, cmp.Or(hidden.match, hidden.route).First(),
		"this route is never chosen, because the earlier route %s matches all of its requests", earlier)
	p.cluster = cmp.Or(taken.clusters...)
	if hidden.root == by.root {
		c.report(p.withHint("put the more specific route first"))
		return
	}

	if !k8s.Child(by.root.Node, "metadata", "creationTimestamp").IsValid() {
		p = p.restingOn(&doubt{"the older object comes first, and their ages are unknown", "put the routes into one object, or remove one"})
	}
	c.reportConflict(p, by.root)
}

// ruleNamed returns the rule of a Gateway API route that a generated route is named after, or nil if several objects have the name.
func ruleNamed(owners []*Object, name string) *writtenMatch {
	if len(owners) != 1 {
		return nil
	}
	o := owners[0]
	index := slices.Index(o.routeNames(), name)
	return &writtenMatch{owner: o, root: o, index: index, route: k8s.Items(k8s.Child(o.spec(), "rules"))[index]}
}

// writtenMatches returns the matches of a VirtualService in order, with those of its delegates in their place.
func (c *cluster) writtenMatches(vs *Object) []*writtenMatch {
	if known, ok := c.matches[vs]; ok {
		return known
	}
	var found []*writtenMatch
	for _, own := range matchesOf(vs, writtenMatch{path: "/"}) {
		if !k8s.Child(own.route, "delegate").IsValid() {
			found = append(found, own)
		} else if delegate := c.delegateOf(vs, own.route); delegate != nil {
			found = append(found, matchesOf(delegate, *own)...)
		}
	}
	for i, m := range found {
		m.root = vs
		m.index = i
	}
	c.matches[vs] = found
	return found
}

// matchesOf returns the matches that a VirtualService has itself. They inherit from the match that leads to it.
func matchesOf(vs *Object, outer writtenMatch) []*writtenMatch {
	var found []*writtenMatch
	for _, r := range k8s.Items(k8s.Child(vs.spec(), "http")) {
		matches := k8s.Items(k8s.Child(r, "match"))
		if len(matches) == 0 {
			matches = []document.Node{{}}
		}
		for _, m := range matches {
			w := &writtenMatch{owner: vs, route: r, match: m, callers: outer.callers}
			w.path = cmp.Or(k8s.Text(m, "uri", "prefix"), k8s.Text(m, "uri", "exact"), k8s.Text(m, "uri", "regex"), outer.path)
			for _, key := range []string{"sourceLabels", "sourceNamespace", "gateways", "port"} {
				if value := k8s.Child(m, key); value.IsValid() {
					w.callers += fmt.Sprint(key, k8s.Value(value))
				}
			}
			found = append(found, w)
		}
	}
	return found
}
