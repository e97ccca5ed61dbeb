package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file finds the rules, and parts of rules, that istiod does not use for the caller.

func (c *checker) checkDestinationRules() {
	for _, rule := range c.cluster.rulesOfKind("DestinationRule") {
		host := k8s.Child(rule.spec(), "host")
		visible, hidden := c.sidecar.servicesFor(rule.qualify(host.Text()))
		i := slices.IndexFunc(visible, func(s meshService) bool { return slices.Contains(s.Rules, rule.Ref()) })
		switch {
		case i >= 0:
			c.used[rule] = true
			c.checkMerge(rule, visible[i])
		case len(visible) == 0:
			c.explainUnused(func() { c.report(c.noService(rule, host, hidden, "the rule has no effect")) })
		default:
			c.explainUnused(func() { c.reportUnusedRule(rule, host, visible[0]) })
		}
	}
}

// rulesOf returns the DestinationRules that istiod merged for a service.
func (c *checker) rulesOf(s meshService) []*Object {
	var rules []*Object
	for _, ref := range s.Rules {
		if rule := c.cluster.object("DestinationRule", ref); rule != nil {
			rules = append(rules, rule)
		}
	}
	return rules
}

// firstPolicy returns the trafficPolicy that counts among merged rules.
func firstPolicy(rules []*Object) (*Object, document.Node) {
	for _, rule := range rules {
		if policy := k8s.Child(rule.spec(), "trafficPolicy"); policy.IsValid() {
			return rule, policy
		}
	}
	return nil, document.Node{}
}

// firstSubset returns the definition of a subset that counts among merged rules.
func firstSubset(rules []*Object, name string) (*Object, document.Node) {
	for _, rule := range rules {
		for _, subset := range k8s.Items(k8s.Child(rule.spec(), "subsets")) {
			if k8s.Text(subset, "name") == name {
				return rule, subset
			}
		}
	}
	return nil, document.Node{}
}

// checkMerge reports what is lost when istiod merges a rule with older ones for the same host.
func (c *checker) checkMerge(rule *Object, s meshService) {
	const advice = "merge the rules into one; of equally old rules, the first by name wins"
	rules := c.rulesOf(s)
	if winner, _ := firstPolicy(rules); winner != rule {
		if own := k8s.LookUp(rule.spec(), "trafficPolicy"); own.Key.IsValid() {
			p := rule.problem(ruleShadowed, diag.Warning, own.Key,
				"this trafficPolicy is ignored, because the older %s has one for the same host", winner.seenFrom(rule))
			c.reportConflict(p.withHint(advice), winner)
		}
	}
	for _, subset := range k8s.Items(k8s.Child(rule.spec(), "subsets")) {
		name := k8s.Child(subset, "name")
		if winner, _ := firstSubset(rules, name.Text()); winner != rule {
			p := rule.problem(ruleShadowed, diag.Warning, name,
				"subset %q is ignored, because the older %s defines it too", name.Text(), winner.seenFrom(rule))
			c.reportConflict(p.withHint(advice), winner)
		}
	}
}

// reportConflict reports that other rules take the place of one. If they are never applied with it, it was merely not checked.
func (c *checker) reportConflict(p Problem, winners ...*Object) {
	isRival := func(winner *Object) bool { return winner == nil || !c.alternatives(p.File, winner.manifest.File) }
	if c.alternatives != nil && len(winners) > 0 && !slices.ContainsFunc(winners, isRival) {
		p.Severity = diag.Info
		p.Message = fmt.Sprintf("this was not checked, because %s takes its place, although no Kustomization lists both", winners[0].withPlace())
		p.Hint = "use --render 'kustomize build DIR' for each overlay"
	}
	c.report(p.restingOn(doubtOf(append(winners, p.source)...)))
}

// reportUnusedRule explains why istiod does not apply a rule to a service that it names.
func (c *checker) reportUnusedRule(rule *Object, host document.Node, s meshService) {
	caller := c.sidecar.caller.namespace
	switch selector := k8s.LookUp(rule.spec(), "workloadSelector"); {
	case selector.Key.IsValid():
		c.report(rule.problem(ruleNotVisible, diag.Info, selector.Key, "the rule does not apply to the caller, which its workloadSelector does not select"))
	case c.reportNotExported(rule):
	case rule.Namespace != caller && rule.Namespace != s.Namespace && rule.Namespace != c.rootNamespace:
		places := slices.Compact([]string{caller, s.Namespace, c.rootNamespace})
		c.report(rule.problem(ruleNotVisible, diag.Warning, cmp.Or(k8s.Child(rule.Node, "metadata", "namespace"), host),
			"the caller does not see this rule in namespace %s: istiod looks for rules about %s only in %s", rule.Namespace, s.Host, strings.Join(places, ", ")).
			withHint("move the rule to namespace %s", s.Namespace).restingOn(c.cluster.doubtAboutRules(s.Host, "")))
	case len(s.Rules) > 0:
		p := rule.problem(ruleShadowed, diag.Warning, host,
			"the rule has no effect on the caller, because istiod uses only %s for %s", c.describeRival(rule, s.Rules[0]), s.Host)
		c.reportConflict(p, c.rulesOf(s)...)
	default:
		c.report(rule.problem(ruleNotVisible, diag.Warning, host, "istiod does not apply the rule to callers in namespace %s", caller).
			withHint("check defaultDestinationRuleExportTo and discoverySelectors in the mesh settings"))
	}
}

// reportNotExported reports an exportTo that leaves out the caller's namespace, and returns whether there is one.
func (c *checker) reportNotExported(o *Object) bool {
	caller, exportTo := c.sidecar.caller.namespace, k8s.LookUp(o.spec(), "exportTo")
	targets := k8s.Texts(exportTo.Value)
	includesCaller := func(to string) bool {
		isOwnNamespace := to == "." && o.Namespace == caller
		return to == "*" || to == caller || isOwnNamespace
	}
	if len(targets) == 0 || slices.ContainsFunc(targets, includesCaller) {
		return false
	}

	c.report(o.problem(ruleNotVisible, diag.Warning, exportTo.Key, "the caller does not see this rule, because exportTo leaves out its namespace %s", caller))
	return true
}

// describeRival names the object that istiod uses in place of another of the same kind.
func (c *checker) describeRival(loser *Object, ref string) string {
	if o := c.cluster.object(loser.Kind, ref); o != nil {
		return o.seenFrom(loser)
	}
	return fmt.Sprintf("the %s that it derives from Gateway API objects, %s", loser.Kind, ref)
}

// noService returns the problem of a host that names no service that the caller can see.
func (c *checker) noService(o *Object, host document.Node, hidden []meshService, effect string) Problem {
	name := o.qualify(host.Text())
	if len(hidden) > 0 {
		return o.problem(ruleNotVisible, diag.Info, host, "%s for the caller, from which a Sidecar or an exportTo hides %s", effect, name)
	}
	suggestion := c.cluster.suggestHost(name)
	if d := cmp.Or(o.doubt, c.cluster.doubtAboutHost(strings.TrimSuffix(name, "."))); d != nil {
		return o.problem(ruleHostUnknown, diag.Info, host, "%s is not in the input and was not checked", name).
			withHint("%s", d.hint(suggestion))
	}
	return o.problem(ruleHostUnknown, diag.Warning, host, "no Service or ServiceEntry in the input has the host %s, so %s", name, effect).
		withHint("%s", suggestion)
}

func (c *checker) checkVirtualServices() {
	used := map[*Object][]use{}
	for _, u := range c.uses {
		for _, source := range u.sources {
			used[source] = append(used[source], u)
		}
	}
	for _, vs := range c.cluster.rulesOfKind("VirtualService") {
		hosts := k8s.Items(k8s.Child(vs.spec(), "hosts"))
		switch uses := used[vs]; {
		case len(uses) > 0:
			c.used[vs] = true
			c.checkDestinations(vs, uses)
			c.reportShadowedHosts(vs, hosts)
		case len(hosts) == 0 || !c.cluster.isFor(vs, c.sidecar): // a delegate that nothing refers to, or one for other callers
		default:
			c.explainUnused(func() { c.reportUnusedService(vs, hosts) })
		}
	}
}

// reportShadowedHosts reports the hosts whose HTTP routes all come from other VirtualServices, and returns whether there are any.
func (c *checker) reportShadowedHosts(vs *Object, hosts []document.Node) (found bool) {
	if c.sidecar.IsGateway() || !k8s.Child(vs.spec(), "http").IsValid() || !slices.Contains(c.sidecar.VirtualServices, vs.Ref()) {
		return false
	}
	for _, host := range hosts {
		name, winner := vs.qualify(host.Text()), ""
		var sources []*Object
		for _, u := range c.uses {
			if u.host == name && winner != vs.Ref() {
				winner = cmp.Or(u.virtualService, winner)
				sources = append(sources, u.sources...)
			}
		}
		if winner != "" && winner != vs.Ref() {
			found = true
			p := vs.problem(ruleShadowed, diag.Warning, host,
				"these routes are ignored for %s, because istiod uses only %s", name, c.describeRival(vs, winner))
			c.reportConflict(p.withHint("put the routes into one VirtualService; sidecars do not merge them"), sources...)
		}
	}
	return found
}

// reportUnusedService explains why a VirtualService yields no route.
func (c *checker) reportUnusedService(vs *Object, hosts []document.Node) {
	if c.reportNotExported(vs) || c.reportShadowedHosts(vs, hosts) {
		return
	}

	isRefused := func(gateway *Object) bool {
		return c.sidecar.serves(gateway.key()) && c.cluster.byKey[gateway.key()] == nil
	}
	if slices.ContainsFunc(c.cluster.audiences[vs].gateways, isRefused) { // the Gateway has its own finding or note
		return
	}
	if c.sidecar.IsGateway() {
		c.report(vs.problem(ruleNotVisible, diag.Warning, hosts[0], "istiod generates none of these routes for %s", c.sidecar.Callers[0]).
			withHint("check that a server of the Gateway has this host, admits namespace %s and has the routes' protocol", vs.Namespace).
			restingOn(doubtOf(append(slices.Clone(c.sidecar.caller.gateways), vs)...)))
		return
	}

	var hidden []meshService
	for _, host := range hosts {
		visible, others := c.sidecar.servicesFor(strings.TrimSuffix(vs.qualify(host.Text()), "."))
		hidden = append(hidden, others...)
		if len(visible) == 0 {
			continue
		}

		if slices.Contains(c.sidecar.VirtualServices, vs.Ref()) {
			c.report(vs.problem(ruleNotVisible, diag.Warning, host, "istiod generates none of these routes for the caller").
				withHint("check that the ports of %s have the routes' protocol, and that their match conditions allow this caller", visible[0].Host))
		} else {
			c.report(vs.problem(ruleNotVisible, diag.Warning, host, "istiod does not apply these routes to callers in namespace %s", c.sidecar.caller.namespace).
				withHint("check the egress hosts of the caller's Sidecar, and defaultVirtualServiceExportTo in the mesh settings"))
		}
		return
	}

	c.report(c.noService(vs, hosts[0], hidden, "the routes have no effect"))
}

// checkDestinations reports the destinations for which istiod generated a route but no cluster.
func (c *checker) checkDestinations(vs *Object, uses []use) {
	for _, u := range uses {
		for _, d := range c.missingClusters(u) {
			for _, node := range vs.destinations(d) {
				c.reportMissingCluster(vs, node, d)
			}
		}
	}
}

func (c *checker) missingClusters(u use) []destination {
	var missing []destination
	for _, name := range slices.Concat(u.clusters, u.mirrors) {
		if d, ok := parseDestination(name); ok && c.clusters[name].cluster == nil {
			missing = append(missing, d)
		}
	}
	return missing
}

// destinations returns the places where a VirtualService routes or mirrors to a destination.
func (o *Object) destinations(d destination) []document.Node {
	var nodes []document.Node
	for _, route := range o.routes() {
		targets := k8s.Items(k8s.Child(route, "route"))
		if len(targets) > 1 { // istiod leaves out those without a weight
			targets = slices.DeleteFunc(targets, func(target document.Node) bool { return cmp.Or(k8s.Text(target, "weight"), "0") == "0" })
		}
		for _, target := range slices.Concat(targets, k8s.Items(k8s.Child(route, "mirrors"))) {
			nodes = append(nodes, k8s.Child(target, "destination"))
		}
		nodes = append(nodes, k8s.Child(route, "mirror"))
	}

	return slices.DeleteFunc(nodes, func(n document.Node) bool {
		if !n.IsValid() {
			return true
		}
		host := o.qualify(k8s.Text(n, "host"))
		port := cmp.Or(k8s.Text(n, "port", "number"), d.port)
		return host != d.host || port != d.port || k8s.Text(n, "subset") != d.subset
	})
}

func (c *checker) reportMissingCluster(vs *Object, node document.Node, d destination) {
	const effect = "requests to this destination fail"
	visible, hidden := c.sidecar.servicesFor(d.host)
	var p Problem
	switch host := k8s.Child(node, "host"); {
	case len(visible) == 0 && len(hidden) > 0:
		p = vs.problem(ruleHostUnknown, diag.Warning, host, "a Sidecar or an exportTo hides %s from the caller, so %s", d.host, effect)
	case len(visible) == 0:
		p = c.noService(vs, host, nil, effect)
	case c.clusters[destination{d.port, "", d.host}.name()].cluster == nil:
		p = vs.problem(ruleHostUnknown, diag.Warning, cmp.Or(k8s.Child(node, "port", "number"), host),
			"the caller has no cluster for port %s of %s, so %s", d.port, d.host, effect)
	default:
		if rule, subset := firstSubset(c.rulesOf(visible[0]), d.subset); rule != nil { // istiod leaves out a DNS cluster without endpoints
			c.reportEmptySubset(rule, subset, d, true)
			return
		}
		p = vs.problem(ruleSubsetUndefined, diag.Error, k8s.Child(node, "subset"),
			"no DestinationRule that applies to the caller defines subset %q of %s, so %s", d.subset, d.host, effect)
	}
	c.report(p.about(d).restingOn(c.sidecar.doubtAbout(d, c.cluster)))
}
