package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// part is one cluster in the result of a simulation.
type part struct {
	simulate.ClusterShare
	origin
	result     *simulate.Result
	resource   *eds.Resource // nil if the cluster is not in the input
	elsewhere  bool          // it is not, but its Service may be defined outside the input
	priorities []*simulate.Priority
	hosts      []host
	stats      counts         // of a running proxy
	match      map[string]any // of a route to the cluster
	targets    int            // how many of the route's targets lead to it

	earlierMembers         []string // of its aggregate cluster
	retriesOtherPriorities bool     // a route to it does
}

// collect takes the cluster's priorities and hosts from the result.
func (p *part) collect(split *simulate.Split) {
	for _, t := range split.Targets {
		if t.Cluster == p.Name {
			p.match = t.MetadataMatch
			p.targets++
		}
	}
	for i := range p.result.Priorities {
		if priority := &p.result.Priorities[i]; priority.Cluster == p.Name {
			p.priorities = append(p.priorities, priority)
		}
	}
	if p.resource != nil {
		p.hosts = hostsOf(p.result, p.Name, p.resource)
	}
}

// findsSubsets reports whether the cluster has every subset that the requests ask for.
func (p *part) findsSubsets() bool {
	fallsBack := slices.ContainsFunc(p.result.Notes, func(n diag.Note) bool { return n.Code == "subset-fallback" })
	return p.flow != nil && p.resource.HasSubsets() && !fallsBack
}

// pool names what a share of lost requests refers to. Without any usable host, that is the whole cluster.
func (p *part) pool() string {
	isOneSubset := p.targets == 1 && len(p.match) > 0 && p.findsSubsets()
	if isOneSubset && slices.ContainsFunc(p.hosts, host.isUsable) {
		return fmt.Sprintf("subset %s of cluster %q", describeMatch(p.match), p.Name)
	}
	return fmt.Sprintf("cluster %q", p.Name)
}

func countHosts(cla *endpointv3.ClusterLoadAssignment) (n int) {
	for _, group := range cla.GetEndpoints() {
		n += len(group.GetLbEndpoints())
	}
	return n
}

func usesLEDS(cla *endpointv3.ClusterLoadAssignment) bool {
	return slices.ContainsFunc(cla.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLedsClusterLocalityConfig() != nil })
}

// cause returns a cause about the cluster.
func (p *part) cause(code Code, effect Effect, at stage, message, fix string, evidence ...Evidence) Cause {
	return Cause{Code: code, Effect: effect, Subject: p.Name, Message: message, Fix: fix, Evidence: evidence, kind: admindump.OfCluster, stage: at, proxy: p.proxy}
}

// place returns evidence at a path in the assignment. Hosts from /clusters have no place in the text.
func (p *part) place(path diag.Path, name, value string) Evidence {
	if len(p.resource.Hosts) > 0 {
		path = nil
	}
	return Evidence{File: p.resource.File, Line: p.resource.Span(path).Start.Line, Name: name, Value: value}
}

func (w *walk) examine(p *part) {
	w.visit(p)

	r := p.resource
	switch {
	case p.elsewhere:
		w.elsewhere = append(w.elsewhere, p.Name)
	case p.Untraced > 0:
		w.explainUnknownHosts(p)
	case r == nil:
		w.explainMissing(p)
	case w.findings.rejected[resourceKey{r.File, r.Name}]:
	case countHosts(r.Assignment) == 0 && w.lacksLEDSEndpoints(p):
		w.endpointsMissing[p.Name] = true
	case countHosts(r.Assignment) == 0:
		w.explainEmpty(p)
	default:
		named := w.explainLosses(p)
		if w.Endpoints != nil {
			w.explainShares(p)
		} else {
			w.explainHealth(p, named)
		}
	}
}

// lacksLEDSEndpoints reports whether a cluster is in a file, and Envoy would get its hosts from LEDS.
func (w *walk) lacksLEDSEndpoints(p *part) bool {
	return p.proxy == "" && w.Client == diag.Envoy && usesLEDS(p.resource.Assignment)
}

// explainUnknownHosts accounts for a cluster whose hosts the input does not show.
func (w *walk) explainUnknownHosts(p *part) {
	r := p.resource
	findsOwnHosts := r != nil && simulate.WithoutEndpoints(r)
	if findsOwnHosts {
		if w.narrowed() {
			w.gap(fmt.Sprintf("the hosts of cluster %q, which it finds at run time", p.Name), saveAccessLog)
		}
		return
	}

	if w.isGRPCClient(p.proxy) && w.find(p.proxy, admindump.OfCluster, p.Name, rejected, notReceived) != nil { // that is why
		return
	}
	if c := w.find(p.proxy, admindump.OfCluster, p.Name, notReceived); c != nil {
		c.raise(p.failure())
	}
	w.endpointsMissing[p.Name] = true
}

// explainMissing accounts for a cluster that the deployment lacks.
func (w *walk) explainMissing(p *part) {
	switch {
	case p.call != nil:
		w.add(p.cause(clusterMissing, p.failure(), atCluster, fmt.Sprintf("the proxy does not have cluster %q", p.Name), "define the cluster, or correct its name in the filter"))
	case w.Client == diag.GRPC && w.find(p.proxy, admindump.OfCluster, p.Name, rejected, notReceived) != nil: // that is why
	case p.Share > 0 && p.flow != nil && !w.findings.unknownCluster[p.flow.File()]:
		w.explainMissingTarget(p)
	}
}

// explainMissingTarget accounts for a route to a cluster that its deployment lacks.
func (w *walk) explainMissingTarget(p *part) {
	c := p.cause(clusterMissing, p.failure(), atCluster, fmt.Sprintf("a route leads to cluster %q, which %s does not have", p.Name, clientNoun(w.Client)),
		"define the cluster, or correct its name in the route", p.evidence()...)
	if p.lacksCDS {
		c.Fix = subscription.AddCDS
	}

	inEnvoyFile := p.proxy == "" && w.Client == diag.Envoy
	mayBeStatic := p.lacksBootstrap && controlplane.OfPlaceholder(p.Name) == nil
	if inEnvoyFile && mayBeStatic {
		for _, running := range w.proxies {
			if running.hasStaticCluster(p.Name) {
				return
			}
		}
		if len(w.proxies) == 0 {
			c.Effect = weaker(c.Effect, Possible)
			c.Message = fmt.Sprintf("a route leads to cluster %q, which CDS lacks, so its requests fail unless the bootstrap defines it", p.Name)
			c.gap = Gap{What: "the static clusters; pass the proxy or its bootstrap too (for a control plane, with --bootstrap)"}
		}
	}
	w.add(c)
}

// explainEmpty accounts for a cluster without hosts.
func (w *walk) explainEmpty(p *part) {
	r, effect := p.resource, p.failure()
	if p.Unavailable == 0 { // a member of an aggregate cluster, or the target of a weight of 0
		effect = Warning
	}

	if c := w.find(p.proxy, admindump.OfCluster, p.Name, warming, rejected, notReceived, expired); c != nil {
		c.raise(effect)
		if c.Code == warming && selector.UsesDNS(r) && !c.namesLookup { // several routes may lead here
			c.namesLookup = true
			c.Message += "; it looks up " + dnsLookupOf(r.Cluster).String()
		}
		return
	}

	state := w.proxies[p.proxy]
	idle := state != nil && state.ShowsListeners && !state.listens
	isUnused := !p.isNeeded() && w.weightKey(p) == ""
	if (idle || isUnused) && !w.narrowed() {
		w.emptyUnused = append(w.emptyUnused, p.Name)
		return
	}

	w.explainOverloadDrops(p)
	c := p.cause(noHosts, effect, atCluster, fmt.Sprintf("cluster %q has no hosts, because its assignment lists none", p.Name),
		"add endpoints; in Kubernetes, check that the Service's selector and port, and the labels of any subset, match ready pods",
		append([]Evidence{p.place(nil, "hosts", "0")}, p.evidence()...)...)
	kind := ""
	if r.Cluster != nil {
		kind = policy.ClusterType(r.Cluster.Message)
	}
	switch {
	case state == nil:
	case selector.UsesDNS(r):
		lookup := dnsLookupOf(r.Cluster)
		c.Message = fmt.Sprintf("cluster %q has no hosts, because DNS has returned no address for %s", p.Name, lookup)
		c.Fix = lookup.Fix()
	case kind == "" && (r.Shape.ListsHosts() || r.Shape == eds.ShapeConfigDump):
		c.Message = fmt.Sprintf("cluster %q has no hosts, so requests to it fail unless it is an aggregate or ORIGINAL_DST cluster", p.Name)
		if w.Name == "" {
			c.Effect = Warning
		}
	case kind != policy.TypeStatic && !state.ShowsDelivery(p.Name):
		c.Message = fmt.Sprintf("cluster %q has no hosts: its assignment is empty, was rejected or has never arrived", p.Name)
		w.gap("whether the assignments of clusters without hosts have arrived", saveLog)
	}

	if key := w.weightKey(p); key != "" && !p.isNeeded() {
		c.Message += "; it gets requests whenever the runtime key " + key + " is above 0"
	}

	asksAboutWholeProxy := state != nil && !state.narrowed && !w.narrowed()
	if c.Effect != Warning && asksAboutWholeProxy && state.isUnused(p.Name) {
		c.Effect = Warning
		c.Message += "; it has never had a request"
	}
	w.add(c)
}

// explainLosses adds the causes for requests that get no host, or an unhealthy one. It reports whether one of them says why
// hosts are not healthy.
func (w *walk) explainLosses(p *part) (named bool) {
	w.explainOverloadDrops(p)
	if p.Unavailable > 0 {
		named = w.explainUnavailable(p)
	}
	for _, n := range p.result.Notes {
		if n.Code == "socket-option" && (n.Subject == "" || n.Subject == "cluster "+p.Name) {
			w.add(p.cause(socketOption, p.failure(), atCluster, fmt.Sprintf("cluster %q: %s", p.Name, n.Text), "lower the value; the times are in seconds",
				Evidence{File: p.resource.Cluster.File, Line: p.resource.Cluster.Node.Span().Start.Line, Name: "upstream_connection_options.tcp_keepalive"}))
		}
	}

	var loss outage.Loss
	for _, h := range p.hosts {
		loss.AddHost(h.Endpoint)
	}
	if loss.Total() > 0 {
		w.explainPanic(p, loss)
	}
	return named || loss.Total() > 0
}

// assumesPanicThreshold reports whether the hosts come from an admin page that does not show the cluster's settings.
func (p *part) assumesPanicThreshold() bool { return p.proxy != "" && p.resource.Cluster == nil }

func (w *walk) explainPanic(p *part, loss outage.Loss) {
	share := loss.Total() / p.Share
	fate := phrase.Percent(share) + " of its requests go to " + p.downHosts(loss)
	c := p.cause(panicMode, p.failureOf(share), atCluster,
		fmt.Sprintf("%s has too few healthy hosts and is in panic, so %s", p.pool(), fate),
		"restore the hosts", p.priorityEvidence()...)
	c.relief = w.panicRelief(p)
	c.Fix += c.relief
	switch {
	case !p.assumesPanicThreshold():
	case !slices.ContainsFunc(p.hosts, host.isUsable):
		c.Message = fmt.Sprintf("cluster %q has no healthy host, so its requests are refused or, if it is in panic, go to unhealthy ones", p.Name)
	default:
		c.Message = fmt.Sprintf("cluster %q has so few healthy hosts that, if it has the default panic threshold, %s", p.Name, fate)
		if c.Effect == Failing {
			c.Effect = Possible
		}
	}
	w.add(w.withHealth(p, c))
}

// downHosts names the hosts behind a loss. A running proxy's unchecked hosts are simulated as draining, but are unhealthy.
func (p *part) downHosts(loss outage.Loss) string {
	switch {
	case loss.Draining == 0:
		return "unhealthy ones"
	case loss.Failed == 0 && p.proxy == "":
		return "draining ones"
	}
	return "unhealthy or draining ones"
}

// panicRelief returns the advice to turn off panic, as the end of a fix. It helps only if there are healthy hosts that work.
func (w *walk) panicRelief(p *part) string {
	_, healthyHostsFail := w.proxies[p.proxy].attemptsAfterFix(p.Name, func(h hostCounts) bool { return h.inService })
	if healthyHostsFail || !slices.ContainsFunc(p.hosts, func(h host) bool { return h.isUsable() && h.Share > 0 }) {
		return ""
	}
	return "; if the healthy hosts can take all the load, lower " + remedy.PanicThreshold(p.resource)
}

// explainUnavailable reports whether its cause says why hosts are not healthy.
func (w *walk) explainUnavailable(p *part) (named bool) {
	share := phrase.Percent(p.Unavailable / p.Share)
	healthy := slices.ContainsFunc(p.hosts, func(h host) bool { return h.Class == simulate.ClassHealthy })
	isSubsetDown := p.findsSubsets() && !p.flow.FilterMayChooseSubset()
	if !healthy || isSubsetDown || !p.resource.HasSubsets() || w.Client == diag.GRPC {
		c := w.withHealth(p, p.noUsableHostCause())
		if w.Client == diag.GRPC {
			c.Fix = "gRPC uses only HEALTHY or UNKNOWN hosts in a locality with a load_balancing_weight; give the cluster such a host"
		}
		if len(c.Because) == 0 {
			c.Message += ": " + p.hosts[0].Why
		}
		w.add(c)
		return true
	}
	if p.flow == nil { // what the requests ask for is not known
		if !w.trustsOutage(resourceKey{p.resource.File, p.resource.Name}) {
			w.gap(fmt.Sprintf("the subsets of cluster %q, because no route to it is in the input", p.Name), saveDump)
		}
		return false
	}
	c := p.cause(outsideSubset, p.failure(), atCluster,
		fmt.Sprintf("%s of the requests to cluster %q with %s find no host in a subset", share, p.Name, describeMatch(p.match)),
		"make the route's metadata_match equal the keys of a subset selector and the envoy.lb metadata of a host; or "+remedy.SubsetFallback(envoyPolicy(p.resource)), p.evidence()...)
	c.Fix = cmp.Or(w.labels.Of(p.resource.Assignment).NearMiss(p.resource, p.match), c.Fix)
	if p.flow.FilterMayChooseSubset() {
		c.Effect, c.Message = Warning, c.Message+", unless a filter sets other metadata"
	}
	w.add(c)
	return false
}

// noUsableHostCause is for the requests to which the load balancer gives no host.
func (p *part) noUsableHostCause() Cause {
	share := p.Unavailable / p.Share
	message := fmt.Sprintf("%s of the requests to %s find no usable host", phrase.Percent(share), p.pool())
	fix := "restore the hosts; Envoy uses unhealthy ones only in panic, and only without fail_traffic_on_panic"

	if slices.ContainsFunc(p.hosts, p.isRefusedInPanic) {
		threshold, _ := hostload.PanicThreshold(p.resource.Cluster.Message, p.resource.Surroundings().Runtime())
		message += fmt.Sprintf(", because fail_traffic_on_panic refuses every host of a priority below the panic threshold of %d%%", threshold)
		fix = "restore the hosts; if the healthy hosts can take all the load, lower " + remedy.PanicThreshold(p.resource)
	}
	return p.cause(noUsableHost, p.failureOf(share), atCluster, message, fix, p.priorityEvidence()...)
}

// isRefusedInPanic reports whether only fail_traffic_on_panic keeps requests from a host.
func (p *part) isRefusedInPanic(h host) bool {
	if p.resource.Cluster == nil || !h.isUsable() || h.Share > 0 {
		return false
	}
	mixesSubsets := p.resource.HasSubsets() && p.result.Subset == nil
	if mixesSubsets || p.excludesBySubset(h) {
		return false
	}

	priority, _ := p.placeOf(h)
	return priority != nil && priority.Panic && priority.Unavailable > 0
}

func describeMatch(match map[string]any) string {
	return cmp.Or(phrase.List(redact.Pairs(match), phrase.Few), "no metadata_match")
}

func (p *part) priorityEvidence() []Evidence {
	var out []Evidence
	for _, priority := range p.priorities {
		why := priority.Why
		if priority.Panic && p.assumesPanicThreshold() {
			why = ""
		}
		if priority.Hosts > 0 {
			out = append(out, p.place(nil, fmt.Sprintf("priority %d", priority.Priority), cmp.Or(why, fmt.Sprintf("%d of %d healthy", priority.Healthy, priority.Hosts))))
		}
	}
	return out
}
