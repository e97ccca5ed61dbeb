package istio

import (
	"maps"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file finds the traffic policies and subsets whose clusters do not behave as written.

// policyLevel is a trafficPolicy or one of its portLevelSettings.
type policyLevel struct {
	rule    *Object
	node    document.Node
	forPort bool // it replaces the less specific levels instead of overriding single fields
}

// policyLevels returns the policies that are written for a cluster, most specific first.
func policyLevels(rules []*Object, d destination) []policyLevel {
	var levels []policyLevel
	add := func(rule *Object, policy document.Node) {
		settings := k8s.Items(k8s.Child(policy, "portLevelSettings"))
		if i := slices.IndexFunc(settings, func(s document.Node) bool { return k8s.Text(s, "port", "number") == d.port }); i >= 0 {
			levels = append(levels, policyLevel{rule, settings[i], true})
		}
		levels = append(levels, policyLevel{rule, policy, false})
	}
	if rule, subset := firstSubset(rules, d.subset); rule != nil {
		add(rule, k8s.Child(subset, "trafficPolicy"))
	}
	add(firstPolicy(rules))
	return levels
}

// decidingLevel returns the index of the level that sets a field or that discards the levels below it, or -1.
func decidingLevel(levels []policyLevel, key string) int {
	return slices.IndexFunc(levels, func(l policyLevel) bool { return l.forPort || k8s.Child(l.node, key).IsValid() })
}

func (c *checker) checkPolicies() {
	rules := map[string][]*Object{}
	for _, s := range c.sidecar.Services {
		if s.Visible {
			rules[s.Host] = c.rulesOf(s)
		}
	}

	routed := c.routed()
	for _, u := range routed {
		c.checkTrafficPolicy(u, policyLevels(rules[u.host], u.destination))
	}

	for _, name := range slices.Sorted(maps.Keys(c.clusters)) {
		u := c.clusters[name]
		if !c.isEmpty(u) {
			continue
		}
		if rule, subset := firstSubset(rules[u.host], u.subset); rule != nil {
			c.reportEmptySubset(rule, subset, u.destination, slices.Contains(routed, u))
		}
	}
}

// checkTrafficPolicy checks the port-level and locality settings of a cluster that gets requests.
func (c *checker) checkTrafficPolicy(u upstream, levels []policyLevel) {
	dropped := c.checkPortLevel(u, levels)

	owner, setting := c.cluster.mesh.lookUp("localityLbSetting")
	if i := decidingLevel(levels, "loadBalancer"); i >= 0 && k8s.Child(levels[i].node, "loadBalancer", "localityLbSetting").IsValid() {
		owner, setting = levels[i].rule, k8s.LookUp(k8s.Child(levels[i].node, "loadBalancer"), "localityLbSetting")
	}
	if !setting.Key.IsValid() || k8s.Value(k8s.Child(setting.Value, "enabled")) == false {
		return
	}

	if distribute := k8s.Child(setting.Value, "distribute"); len(k8s.Items(distribute)) > 0 {
		c.checkDistribute(u, owner, distribute)
	} else if !dropped {
		c.checkFailover(u, owner, setting)
	}
}

// isEmpty reports whether a cluster has no endpoints, as far as the input shows.
func (c *checker) isEmpty(u upstream) bool {
	if u.assignment != nil {
		return len(u.assignment.GetEndpoints()) == 0
	}
	// The translation has no assignment for an EDS cluster whose emptiness is only a guess.
	return u.cluster.GetEdsClusterConfig() != nil && !c.cluster.podless[u.host]
}

// checkPortLevel reports port-level settings that leave a cluster without the outlier detection of the policy around them.
func (c *checker) checkPortLevel(u upstream, levels []policyLevel) (reported bool) {
	i := decidingLevel(levels, "outlierDetection")
	if i < 0 || u.cluster.GetOutlierDetection() != nil || k8s.Child(levels[i].node, "outlierDetection").IsValid() {
		return false
	}
	outer := levels[i+1:]
	if j := decidingLevel(outer, "outlierDetection"); j < 0 || !k8s.Child(outer[j].node, "outlierDetection").IsValid() {
		return false
	}
	c.report(levels[i].rule.problem(rulePortDropsOutlier, diag.Warning, k8s.LookUp(levels[i].node, "port").Key,
		"these settings replace the whole trafficPolicy for port %s, so %s has neither outlier detection nor locality failover", u.port, u.destination).
		withHint("repeat outlierDetection here"))
	return true
}

// checkFailover reports locality settings for a cluster whose endpoints istiod left in one priority.
func (c *checker) checkFailover(u upstream, owner *Object, setting k8s.Field) {
	groups := u.assignment.GetEndpoints()
	if u.cluster.GetOutlierDetection() != nil || slices.ContainsFunc(groups, func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() > 0 }) {
		return
	}
	// Istio's default mesh settings enable locality load balancing too, so only more specific ones show an intention.
	specific := k8s.Child(setting.Value, "failover").IsValid() || k8s.Child(setting.Value, "failoverPriority").IsValid()
	if !owner.isRule() && (!specific || len(groups) < 2) {
		return
	}
	c.report(owner.problem(ruleLocalityWithoutOutlier, diag.Warning, setting.Key,
		"localityLbSetting has no effect on %s, which has no outlierDetection: all localities get the same priority", u.destination).
		withHint("add outlierDetection to the trafficPolicy of a DestinationRule for %s", u.host))
}

// checkDistribute reports the targets without endpoints in the entry that applies to the caller.
func (c *checker) checkDistribute(u upstream, owner *Object, distribute document.Node) {
	entries := k8s.Items(distribute)
	i := slices.IndexFunc(entries, func(entry document.Node) bool { return matchesLocality(k8s.Text(entry, "from"), c.sidecar.Locality) })
	if i < 0 {
		return
	}

	targets := k8s.Fields(k8s.Child(entries[i], "to"))
	populated, placed := map[string]bool{}, false
	for _, g := range u.assignment.GetEndpoints() {
		l := simulate.LocalityOf(g.GetLocality())
		placed = placed || l != simulate.LocalityID{}
		targeted := false
		for _, target := range targets {
			if matchesLocality(target.Key.Text(), l) {
				populated[target.Key.Text()], targeted = true, true
			}
		}
		if !targeted && len(g.GetLbEndpoints()) > 0 { // istiod would have removed them, so another setting is in force
			return
		}
	}
	if !placed { // a note says what the input lacks
		return
	}

	for _, target := range targets {
		switch pattern := target.Key.Text(); {
		case populated[pattern]:
			continue
		case len(populated) == 0:
			c.report(owner.problem(ruleDistributeTargetEmpty, diag.Error, target.Key,
				"%s has no endpoint in %q or in any other target, so all requests from %s fail", u.destination, pattern, phrase.Place(c.sidecar.Locality)).
				about(u.destination).restingOn(c.cluster.doubtAboutEndpoints(u.host)))
		default:
			c.report(owner.problem(ruleDistributeTargetEmpty, diag.Warning, target.Key,
				"%s has no endpoint in %q, so its %s%% go to the other targets", u.destination, pattern, target.Value.Text()))
		}
	}
}

// matchesLocality matches a pattern such as "east/east-a/*".
func matchesLocality(pattern string, l simulate.LocalityID) bool {
	p := splitLocality(pattern)
	matches := func(want, got string) bool { return want == "" || want == "*" || want == got }
	inRegion := p.Region == "*" || p.Region == l.Region
	return inRegion && matches(p.Zone, l.Zone) && matches(p.SubZone, l.SubZone)
}

func (c *checker) reportEmptySubset(rule *Object, subset document.Node, d destination, routed bool) {
	var pairs []string
	for _, f := range k8s.Fields(k8s.Child(subset, "labels")) {
		pairs = append(pairs, f.Key.Text()+"="+f.Value.Text())
	}
	severity, effect := diag.Info, "no route uses it"
	services := c.cluster.routesTo[d.host]
	user := slices.IndexFunc(services, func(vs *Object) bool { return len(vs.destinations(d)) > 0 })
	switch {
	case routed:
		severity, effect = diag.Error, "the requests that are routed to it fail"
	case user >= 0:
		severity, effect = diag.Warning, "the requests that "+services[user].seenFrom(rule)+" routes or mirrors to it fail"
	case len(c.cluster.unread) > 0:
		effect = "no route outside the unrendered templates uses it"
	}
	c.report(rule.problem(ruleSubsetEmpty, severity, k8s.Child(subset, "name"),
		"%s has no ready endpoint with the labels {%s}; %s", d, strings.Join(pairs, ", "), effect).
		about(d).restingOn(c.cluster.doubtAboutEndpoints(d.host)))
}
