package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checker compares the objects with the resources of one sidecar. A problem is reported only if the resources show it.
type checker struct {
	*Translation
	sidecar *Sidecar

	clusters map[string]upstream // by name
	uses     []use
	problems []Problem
	// unused holds the problems that say why a rule has no effect on this caller, and used the rules that have one.
	unused []Problem
	used   map[*Object]bool
}

// upstream is a cluster that istiod generated for a port of a service, or for a subset of it.
type upstream struct {
	destination
	cluster    *clusterv3.Cluster
	assignment *endpointv3.ClusterLoadAssignment // nil if the endpoints are unknown
}

// destination is the name of a cluster, outbound|PORT|SUBSET|HOST, in its parts.
type destination struct{ port, subset, host string }

func parseDestination(cluster string) (destination, bool) {
	parts := strings.Split(cluster, "|")
	if len(parts) != 4 || parts[0] != "outbound" {
		return destination{}, false
	}
	return destination{parts[1], parts[2], parts[3]}, true
}

func (d destination) name() string {
	return strings.Join([]string{"outbound", d.port, d.subset, d.host}, "|")
}

// String describes the destination in a message.
func (d destination) String() string {
	text := strings.TrimSuffix(d.host, serviceSuffix) + ":" + d.port
	if d.subset != "" {
		return "subset " + d.subset + " of " + text
	}
	return text
}

// Check returns the problems of the objects. files holds each sidecar's Config, loaded. A problem that several sidecars have is
// returned once, with its highest severity.
func (t *Translation) Check(files []*eds.File) []Problem {
	var found findings
	t.hostClusters = map[string][]string{}
	t.affected = map[string][]string{}
	for _, p := range slices.Concat(t.Invalid, t.conditions, t.cluster.unmatched, t.unexposedPorts()) {
		found.add(p, nil)
	}

	used := map[*Object]bool{}
	var checkers []*checker
	for i, s := range t.Sidecars {
		c := &checker{Translation: t, sidecar: s, clusters: map[string]upstream{}, uses: t.cluster.usesIn(s, files[i]), used: used}
		c.readClusters(files[i])
		c.checkDestinationRules()
		c.checkVirtualServices()
		c.checkRouteOrder()
		c.checkBackends()
		c.checkPolicies()
		for _, p := range c.problems {
			found.add(p, s.Callers)
			if p.cluster != "" {
				id := p.Finding().Fingerprint
				t.affected[id] = append(t.affected[id], p.cluster)
			}
		}
		checkers = append(checkers, c)
	}

	explainer := chooseExplainers(checkers)
	for _, c := range checkers {
		for _, p := range c.unused {
			if !used[p.source] && explainer[p.source] == c {
				found.add(p, nil)
			}
		}
	}
	return found.list(t.several)
}

// chooseExplainers returns the caller for which each unused rule is explained, if possible one in its namespace. Rules are often
// meant for only some callers, so one explanation is enough.
func chooseExplainers(checkers []*checker) map[*Object]*checker {
	explainer := map[*Object]*checker{}
	for _, c := range checkers {
		for _, p := range c.unused {
			first, namespace := explainer[p.source], p.source.Namespace
			isNearer := first != nil && !first.sidecar.isIn(namespace) && c.sidecar.isIn(namespace)
			if first == nil || isNearer {
				explainer[p.source] = c
			}
		}
	}
	return explainer
}

// ClustersOf returns the clusters whose requests a finding of Check affects, or nil if it is not about clusters.
func (s *Sidecar) ClustersOf(f *diag.Finding) []string { return s.translation.affected[f.Fingerprint] }

func (s *Sidecar) isIn(namespace string) bool {
	return !s.IsGateway() && slices.ContainsFunc(s.Callers, func(w Workload) bool { return w.Namespace == namespace })
}

// findings merges the problems of all callers.
type findings struct {
	problems []Problem
	callers  [][]Workload
	index    map[string]int
}

func (f *findings) add(p Problem, callers []Workload) {
	key := fmt.Sprint(p.Rule, p.File, p.Object, p.Path, p.Span.Start)
	if p.Rule == ruleGatewayCondition || p.Rule == ruleObjectInvalid { // one place can have several
		key += p.Message
	}
	if f.index == nil {
		f.index = map[string]int{}
	}
	switch i, ok := f.index[key]; {
	case !ok:
		f.index[key] = len(f.problems)
		f.problems = append(f.problems, p)
		f.callers = append(f.callers, callers)
	case p.Severity > f.problems[i].Severity:
		f.problems[i] = p
		f.callers[i] = callers
	case p.Severity == f.problems[i].Severity:
		f.callers[i] = slices.Concat(f.callers[i], callers)
	}
}

func (f *findings) list(nameCallers bool) []Problem {
	for i, callers := range f.callers {
		if nameCallers && len(callers) > 0 && f.problems[i].Severity > diag.Info {
			f.problems[i].Message += " (callers: " + phrase.List(callerNames(callers), phrase.Few) + ")"
		}
	}
	return f.problems
}

// callerNames returns the distinct names of callers, in the given order.
func callerNames(callers []Workload) []string {
	var names []string
	for _, w := range callers {
		if !slices.Contains(names, w.String()) {
			names = append(names, w.String())
		}
	}
	return names
}

// explainUnused runs the checks that say why a rule has no effect on the caller.
func (c *checker) explainUnused(check func()) {
	before := len(c.problems)
	check()
	c.unused = append(c.unused, c.problems[before:]...)
	c.problems = c.problems[:before]
}

func (c *checker) report(p Problem) { c.problems = append(c.problems, p) }

func (c *checker) readClusters(f *eds.File) {
	for _, r := range f.Resources {
		if r.Cluster == nil {
			continue
		}
		name := r.Cluster.Message.GetName()
		if d, ok := parseDestination(name); ok {
			u := upstream{destination: d, cluster: r.Cluster.Message}
			if r.Kind() == eds.KindAssignment {
				u.assignment = r.Assignment
			}
			c.clusters[name] = u
			if !slices.Contains(c.hostClusters[d.host], name) {
				c.hostClusters[d.host] = append(c.hostClusters[d.host], name)
			}
		}
	}
}

// routed returns the existing clusters that requests are sent to, in order of name. The TCP proxy behind a port whose protocol is
// detected does not count if the service has HTTP routes, since these take all HTTP requests.
func (c *checker) routed() []upstream {
	servesHTTP := map[string]bool{}
	for _, u := range c.uses {
		servesHTTP[u.host] = servesHTTP[u.host] || u.virtualService != ""
	}

	var out []upstream
	for _, u := range c.uses {
		isDefaultTCP := u.host == "" && u.virtualService == "" && !c.sidecar.IsGateway()
		for _, name := range u.clusters {
			target, exists := c.clusters[name]
			bypassed := isDefaultTCP && servesHTTP[target.host]
			if exists && !bypassed {
				out = append(out, target)
			}
		}
	}

	slices.SortFunc(out, func(a, b upstream) int { return cmp.Compare(a.cluster.GetName(), b.cluster.GetName()) })
	return slices.Compact(out)
}

// qualify completes a host name as istiod does: only one without a dot is relative, and to the object's namespace.
func (o *Object) qualify(host string) string {
	if host == "*" || strings.ContainsAny(host, ".:") {
		return host
	}
	return host + "." + o.Namespace + serviceSuffix
}

// covers reports whether a host name, which may start with a wildcard, includes another.
func covers(pattern, name string) bool {
	if suffix, wildcard := strings.CutPrefix(pattern, "*"); wildcard {
		return strings.HasSuffix(name, suffix)
	}
	return pattern == name
}

// servicesFor returns the services that a host name, which may start with a wildcard, refers to.
func (s *Sidecar) servicesFor(host string) (visible, hidden []meshService) {
	for _, service := range s.Services {
		switch {
		case !covers(host, service.Host) && !covers(service.Host, host):
		case service.Visible:
			visible = append(visible, service)
		default:
			hidden = append(hidden, service)
		}
	}
	return visible, hidden
}
