package diagnose

import (
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// walk follows traffic from routes to hosts.
type walk struct {
	*diagnosis
	reached          map[*eds.Resource]bool
	routesKnown      map[*deployment.Deployment]bool // a cluster that no route leads to gets no requests
	endpointsMissing map[string]bool                 // by cluster
	shownByProxies   map[string]bool                 // by cluster: whether every running proxy that has it shows its endpoints
	weightKeys       map[weightedCluster]string      // see findWeightKeys
	needed           map[string]bool                 // the clusters without which a filter refuses the requests of the question
	servedSubsets    examinedSubsets
	labels           labelindex.Cache
	emptyUnused      []string
	elsewhere        []string // clusters whose Services may be defined outside the input

	routes, clusters, hosts checkTally
}

// origin is where the requests of a simulation come from.
type origin struct {
	proxy string
	flow  *route.Flow // nil if no route leads to the cluster
	call  *call       // set if the requests are those of a filter
	facts outage.Facts

	chains []*deployment.Chain   // of the proxy that has the flow
	limits map[string]routeLimit // by cluster

	lacksBootstrap bool // the input does not show the static clusters
	lacksCDS       bool // see subscription.LacksCDS
}

// isNeeded reports whether requests reach the cluster, or may do so by routes that are not known.
func (o origin) isNeeded() bool { return outage.Why.Counts(o.facts) }

// failure is the effect of a cluster's failure.
func (o origin) failure() Effect {
	switch {
	case o.call != nil:
		return o.call.effect
	case o.isNeeded():
		return Failing
	}
	return Warning
}

// failureOf is the effect of the failure of a share of a cluster's requests.
func (o origin) failureOf(share float64) Effect { return weaker(o.failure(), effectOfShare(share)) }

func (o origin) evidence() []Evidence {
	if c := o.call; c != nil {
		return []Evidence{{File: c.chain.Parts[0].File, Name: "filter", Value: c.chain.Name + " > " + c.filter}}
	}
	if o.flow == nil {
		return nil
	}
	return []Evidence{{File: o.flow.File(), Name: "route", Value: o.flow.Name}}
}

// followTraffic examines the routes and clusters that the question leads to.
func (d *diagnosis) followTraffic() error {
	inv := d.inv
	if len(inv.Sidecars) > 0 {
		inv = workspace.JoinSidecars(d.callers())
	}
	w := &walk{diagnosis: d, reached: map[*eds.Resource]bool{}, routesKnown: map[*deployment.Deployment]bool{}, endpointsMissing: map[string]bool{}}
	w.shownByProxies = map[string]bool{}
	w.needed = map[string]bool{}
	w.weightKeys = map[weightedCluster]string{}
	w.servedSubsets = examinedSubsets{}
	w.routes, w.clusters, w.hosts = newCheckTally(), newCheckTally(), newCheckTally()

	if err := w.checkTables(inv.Assignments); err != nil {
		return err
	}

	follow := w.followRoutes
	if d.Request != nil {
		follow = w.followRequest
	}
	for _, p := range inv.Proxies() {
		w.findWeightKeys(p)
		if err := follow(p); err != nil {
			return err
		}
		w.examineTargets(p)
	}

	if d.Request == nil {
		if err := w.examineUnrouted(inv.Assignments); err != nil {
			return err
		}
	} else if !d.path.followed {
		if err := d.explainNoListener(); err != nil {
			return err
		}
	}

	w.addUnreachedClusters()
	w.pointToIdleHosts()
	w.summarize()
	return w.checkQuestion(inv.Assignments)
}

// options returns those of a simulation without verdicts, which validation has already given.
func (d *diagnosis) options(o *simulate.Options) *simulate.Options {
	o.Advice, o.Force, o.AssumeAccepted = d.Advice, true, true
	o.Budget = &d.budget
	return o
}

// withCluster is a ClusterSet that also has an assignment without a cluster.
type withCluster struct {
	*deployment.Deployment
	resource *eds.Resource
}

func (s withCluster) Assignment(name string) *eds.Resource {
	if name == s.resource.ClusterName() {
		return s.resource
	}
	return s.Deployment.Assignment(name)
}

// examineUnrouted examines the clusters that no route has led to. Aggregate clusters come first, and account for their members.
func (w *walk) examineUnrouted(all []workspace.Assignment) error {
	followed := maps.Clone(w.examined)
	for _, aggregates := range []bool{true, false} {
		for i := range all {
			a := &all[i]
			name := a.ClusterName()
			if w.reached[a.Resource] || a.Resource.IsAggregate() != aggregates {
				continue
			}

			o := w.options(a.SimulationOptions(nil))
			o.Clusters = withCluster{a.Deployment, a.Resource}
			from := origin{proxy: w.runningProxy(a.File), facts: w.factsOfUnreached(a, followed[name])}
			if err := w.examineTarget(simulate.Target{Cluster: name, Share: 1}, o, from); err != nil {
				return err
			}
		}
	}
	return nil
}

// factsOfUnreached is for an assignment that no route has led to. Routes may have led to its cluster, which then has several.
func (w *walk) factsOfUnreached(a *workspace.Assignment, isClusterFollowed bool) outage.Facts {
	if isClusterFollowed && len(w.proxies) == 0 { // a running proxy shows which of them it has
		c := outage.Cluster{Proxy: a.Deployment, Hosts: a.Resource, Fault: outage.FaultOf(a.Resource), Clients: []diag.Client{w.Client}}
		if facts := outage.Of(c); facts.Reach != outage.Assumed {
			return facts
		}
	}

	if w.routesKnown[a.Deployment] {
		return outage.Facts{Reach: outage.Unused}
	}
	return outage.Facts{Reach: outage.Assumed}
}

func (w *walk) examineTarget(t simulate.Target, o *simulate.Options, from origin) error {
	r := o.Clusters.Assignment(t.Cluster)
	w.explainMaintenance(t, r, from)
	switch {
	case r == nil:
	case r.IsAggregate():
		w.reached[r] = true
	case !w.asksAbout(t.Cluster, r) && !w.isNeededCall(from):
		w.reached[r] = true
		return nil
	case !w.needsSimulation(t, r, o.Clusters): // most clusters of a large proxy
		w.visit(&part{ClusterShare: simulate.ClusterShare{Name: t.Cluster, Share: 1}, origin: from, resource: r})
		return nil
	}
	t.RandomHash = false // the target stands for every route to the cluster
	if subset := w.findServedSubset(t, r, *o, from); subset != nil {
		if w.servedSubsets.hasLike(subset) {
			return nil
		}
		w.servedSubsets.add(subset)
	}
	return w.examineSplit(&simulate.Split{Name: t.Cluster, Targets: []simulate.Target{t}}, o, from)
}

func (w *walk) needsSimulation(t simulate.Target, r *eds.Resource, clusters simulate.ClusterSet) bool {
	return w.narrowed() || !w.plainlyHealthy(r) || mayHaveIneffectiveSettings(t, r, clusters)
}

// checkTables refuses clusters whose hash tables exceed the budget, before the first is built. A request reaches only a few.
func (w *walk) checkTables(all []workspace.Assignment) error {
	if w.Request != nil {
		return nil
	}

	var entries int64
	for i := range all {
		a := &all[i]
		t := simulate.Target{Cluster: a.ClusterName()}
		if !w.asksAbout(t.Cluster, a.Resource) || !w.needsSimulation(t, a.Resource, a.Deployment) {
			continue
		}

		entries += simulate.TableCost(a.Resource, w.Client, w.options(a.SimulationOptions(nil)))
		if err := w.budget.Check(entries); err != nil {
			return fmt.Errorf("%s: %w", t.Cluster, err)
		}
	}
	return nil
}

// plainlyHealthy reports whether every request to a cluster gets a healthy host, so that it need not be simulated.
func (w *walk) plainlyHealthy(r *eds.Resource) bool {
	hosts := 0
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			hosts++
			if e.GetHealthStatus() > corev3.HealthStatus_HEALTHY {
				return false
			}
		}
	}

	losesRequests := len(r.Assignment.GetPolicy().GetDropOverloads()) > 0 || w.findings.losesTraffic[resourceKey{r.File, r.Name}]
	if hosts == 0 || losesRequests {
		return false
	}

	hasConnectionOptions := r.Cluster != nil && r.Cluster.Message.GetUpstreamConnectionOptions() != nil
	return !r.HasSubsets() && !hasConnectionOptions
}

// mayHaveIneffectiveSettings reports whether a route and its cluster may not fit together, which only a simulation shows.
func mayHaveIneffectiveSettings(t simulate.Target, r *eds.Resource, clusters simulate.ClusterSet) bool {
	if r.Cluster == nil {
		return false
	}
	if len(t.MetadataMatch) > 0 {
		return true
	}

	routes, known := clusters.(interface{ Usage(string) deployment.Usage })
	if !known {
		return false
	}
	balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
	clusterHashes := balancing.Picker().Hash != nil
	return routes.Usage(t.Cluster).Hashed != clusterHashes
}

func (w *walk) examineSplit(split *simulate.Split, o *simulate.Options, from origin) error {
	result, err := simulate.FromSplit(split, w.Client, o)
	if err != nil {
		return fmt.Errorf("%s: %w", split.Name, err)
	}

	before := len(w.Causes)
	for _, share := range result.Clusters {
		p := &part{ClusterShare: share, origin: from, result: result, resource: o.Clusters.Assignment(share.Name)}
		p.elsewhere = p.resource == nil && o.MayBeElsewhere != nil && o.MayBeElsewhere(share.Name)
		p.earlierMembers = earlierMembers(share, o.Clusters)
		asksAboutAggregate := share.Aggregate != "" && w.named[share.Aggregate]
		if asksAboutAggregate || w.asksAbout(share.Name, p.resource) || w.isNeededCall(from) {
			d, _ := o.Clusters.(*deployment.Deployment)
			p.retriesOtherPriorities = w.Endpoints != nil && d.RetriesOtherPriorities(share.Name)
			p.collect(split)
			w.examine(p)
			w.noteSessions(p, o)
		} else if p.resource != nil {
			w.reached[p.resource] = true
		}
	}

	if result.Unavailable > split.Unavailable && (w.Name == "" || w.named[split.Name]) {
		w.explainAggregates(result.Notes, from)
	}
	isAskedRequest := w.Request != nil && from.call == nil
	if isAskedRequest || len(w.Causes) > before {
		w.addAssumptions(result)
	}

	for _, n := range result.Notes { // ignored weights are findings, and so causes
		if w.needsNote(n) {
			w.addNotes(n)
		}
	}
	return nil
}

// noteSessions says if sessions pin requests to the hosts in the question, whatever their shares.
func (w *walk) noteSessions(p *part, o *simulate.Options) {
	if w.Endpoints != nil && p.resource != nil && len(w.matching(p.Name, p.resource)) > 0 {
		w.addNotes(route.FrontOf(p.Name, w.Client, o).FilterNotes(fieldclass.Pins)...)
	}
}

// needsNote reports whether a note of a simulation belongs in the answer to the question.
func (q *Question) needsNote(n diag.Note) bool {
	switch n.Code {
	case "no-effect", "hash-ineffective":
		return true
	case "unresolved":
		return q.Endpoints != nil || q.Name != ""
	}
	return false
}

// explainAggregates adds the aggregate clusters that can serve no request.
func (w *walk) explainAggregates(notes diag.Notes, from origin) {
	fixes := map[string]string{
		"aggregate-empty":    "give a member of the aggregate cluster a host",
		"aggregate-unusable": "list only clusters that exist and have hosts as its members",
	}
	for _, n := range notes {
		if fix, isCause := fixes[n.Code]; isCause {
			w.add(Cause{Code: noHosts, Effect: from.failure(), stage: atCluster, proxy: from.proxy, Evidence: from.evidence(), Message: n.Text, Fix: fix})
		}
	}
}

// noteText returns the text of the note with a code, or "".
func noteText(notes diag.Notes, code string) string {
	if i := slices.IndexFunc(notes, func(n diag.Note) bool { return n.Code == code }); i >= 0 {
		return notes[i].Text
	}
	return ""
}

// addAssumptions adds the assumptions of a result, without those that have become causes or gaps.
func (w *walk) addAssumptions(result *simulate.Result) {
	covered := []string{
		"cluster-source", "node-source", "cluster-missing", "endpoints-unknown", "aggregate-empty", "no-route", "connection-closed", "cluster_header",
		"upgrade_configs", "subset-fallback", "partial-input", "ignored-text", "circuit-breaker", "weights-ignored", "unresolved", "invalid-header", "socket-option",
		"aggregate-unusable",
	}
	for _, n := range result.Notes {
		if n.Code == "no-cluster" && result.UsesPanic() { // the cluster may have another threshold
			n.Routine = false
		}
		switch {
		case n.Code == "untraced":
			w.gap("the way of the request: "+n.Text, "")
		case n.Code == "filters" && w.Endpoints == nil: // a gap, unless the question is about shares
		case n.Code == admindump.DropsMayDiffer, n.Code == admindump.DropRateShown: // the fix of the cause says so too
			n.Routine = true
			w.addNotes(n)
		case !admindump.IsStateRule(n.Code) && !slices.Contains(covered, n.Code):
			w.addNotes(n)
		}
	}
}

// visit records that the question leads to a cluster.
func (w *walk) visit(p *part) {
	w.examined[p.Name], w.examined[p.Aggregate] = true, true
	if state := w.proxies[p.proxy]; state != nil {
		state.recordUse(p)
		p.stats = state.clusterCounts(p.Name)
		if shown, seen := w.shownByProxies[p.Name]; shown || !seen {
			w.shownByProxies[p.Name] = p.resource != nil && p.Untraced == 0
		}
	}
	if r := p.resource; r != nil && !w.reached[r] {
		w.reached[r], w.examined[r.Name], w.inQuestion = true, true, append(w.inQuestion, r)
		w.clusters.Add(p.proxy, p.Name, 1)
		w.hosts.Add(p.proxy, p.Name, countHosts(r.Assignment))
		w.addRemovedHosts(p)
		if w.narrowed() && slices.ContainsFunc(r.ProxyState(), func(s diag.Problem) bool { return s.Rule == admindump.SecretMissing }) {
			w.lacksSecret = true
		}
	}
}

// summarize says once what applies to many clusters.
func (w *walk) summarize() {
	w.Checked.Routes += w.routes.Total()
	w.Checked.Clusters += w.clusters.Total()
	w.Checked.Hosts += w.hosts.Total()
	if len(w.emptyUnused) > 0 && len(w.inv.Sidecars) == 0 { // in a mesh, another caller may have a route
		slices.Sort(w.emptyUnused)
		w.note("empty-unused", "no route leads to these clusters without hosts: %s", phrase.List(slices.Compact(w.emptyUnused), phrase.Few))
	}
	if len(w.elsewhere) > 0 {
		slices.Sort(w.elsewhere)
		w.gap("requests to "+phrase.List(slices.Compact(w.elsewhere), phrase.Few)+
			", which fail unless a chart, a patch or other files define the Service or subset", "")
	}
	w.explainUntraced()
	maps.DeleteFunc(w.endpointsMissing, func(cluster string, _ bool) bool { return w.shownByProxies[cluster] })
	if len(w.endpointsMissing) > 0 {
		w.Unchecked = slices.DeleteFunc(w.Unchecked, func(g Gap) bool { return g.What == endpointsNotDumped })
		w.gapForEndpoints(slices.Sorted(maps.Keys(w.endpointsMissing))...)
	}
}
