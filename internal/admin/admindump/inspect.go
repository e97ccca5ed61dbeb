package admindump

import (
	"cmp"
	"encoding/json"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/admin/delivery"
)

// inspection is one run of Inspect.
type inspection struct {
	*State
	dump      *Dump // never nil
	boot      Subscriptions
	hosts     map[string]*adminv3.ClusterStatus
	clusters  map[string]*cluster
	listeners []References
	serverOf  map[Subject]*server // for the subscriptions whose server is known
	// hidden is set if the proxy withholds statistics, as opposed to the user not having saved them.
	hidden   bool
	narrowed bool // see Pages
	filtered bool // likewise
	usedOnly bool // likewise
}

// Inspect finds what the pages of one Envoy say about it: whether it is connected, and whether it has received and accepted
// what it asked for. Any of the pages may be missing. Every command takes the state of a proxy from here.
func Inspect(p *Pages) *State {
	in := &inspection{
		State: &State{
			stats: ParseStats(p.Stats, membershipTotal), statNames: map[string]string{}, RouteVersions: map[string]string{},
			RouteFiles: map[string]string{}, Polled: map[string][]Subject{}, servers: map[string]bool{}, uncounted: map[string]bool{},
		},
		dump: cmp.Or(p.Dump, &Dump{}), hosts: map[string]*adminv3.ClusterStatus{}, clusters: map[string]*cluster{},
		serverOf: map[Subject]*server{}, narrowed: p.Narrowed, filtered: p.Filtered, usedOnly: p.UsedOnly,
	}
	_ = json.Unmarshal(in.dump.Bootstrap, &in.boot) // without it, the checks that need it are skipped
	in.hidden = in.boot.Stats.Matcher != nil && p.Stats != nil
	in.lacksStats = len(in.stats) == 0 && !in.hidden
	if p.UsedOnly && !in.hidden {
		in.stats.restoreZeros()
	}
	if p.UsedOnly {
		in.stats.restoreListenerZeros(in.boot.Stats.Matcher)
	}
	in.listeners = activeListeners(in.dump)
	if p.Hosts != nil {
		for _, status := range p.Hosts.GetClusterStatuses() {
			in.hosts[status.GetName()] = status
		}
	}

	in.Limit = in.limit(p)
	in.Overrides = in.stats.Of(GlobalScope)[AdminOverrides]
	in.ShowsListeners = in.dump.LDS.Present
	in.CDSVersion = cmp.Or(in.stats.Of(CDSScope)["version_text"].Value, in.dump.CDS.Version)

	in.collectClusters()
	in.SeemsFiltered = !in.filtered && in.lacksStaticResources()
	in.filtered = in.filtered || in.SeemsFiltered
	in.connections()
	in.readLink()
	in.explainLostStreams()
	in.startUp()
	in.clusterUpdates()
	in.listenerUpdates()
	in.routeUpdates()
	in.secretUpdates()
	in.filterUpdates()
	in.missingClusters()
	for _, c := range in.clusters {
		in.assignmentUpdates(c)
		in.ejections(c.Name)
	}

	for _, f := range in.Facts {
		f.Message = cmp.Or(f.Message, in.describe(f))
	}
	slices.SortFunc(in.Facts, func(a, b *Fact) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	slices.Sort(in.Unchecked)
	return in.State
}

func (in *inspection) limit(p *Pages) string {
	switch {
	case p.Stats == nil:
		return "no /stats"
	case in.hidden && p.Hosts == nil:
		return "stats_matcher, no /clusters"
	case in.hidden:
		return "stats_matcher"
	case p.Dump == nil:
		return "no /config_dump"
	}
	return ""
}

// startUp looks for a proxy, clusters or listeners that are not in service.
func (in *inspection) startUp() {
	const state, started, preInitializing = "server.state", workersStarted, 2
	global := in.stats.Of(GlobalScope)
	// server.state is 0 until the first flush of the statistics, and lags behind by up to one flush.
	stateSaysStarting := global[started].Name == "" && global[state].Count() >= preInitializing
	if global[started].IsZero() || stateSaysStarting {
		in.Add(Initializing, wholeProxy, statEvidence(global, started, state)...)
	}

	switch some, all := in.stats.Drained(); {
	case all:
		in.Add(AllListenersStopped, wholeProxy, statEvidence(global, ListenersStopped, ListenersActive)...)
	case some:
		in.Add(SomeListenersStopped, wholeProxy, statEvidence(global, ListenersStopped, ListenersActive)...)
	}

	if !in.dump.LDS.Present || in.filtered {
		in.warmingCount(allLDS, listenersWarming)
	}
	if !in.warmingClusters() && !in.dump.CDS.Present && !in.warmingCount(allCDS, clustersWarming) {
		in.skip(CheckWarming)
	}
}

// warmingClusters reports whether a page names any.
func (in *inspection) warmingClusters() (found bool) {
	const gauge = "warming_state"
	if !in.dump.CDS.Present { // /clusters does not list them
		listed := map[string]bool{}
		for name := range in.clusters {
			listed[in.ClusterStats(name)[gauge].Name] = true
		}
		for name, scope := range in.stats[ClusterScope] {
			if scope[gauge].Count() > 0 && !listed[scope[gauge].Name] {
				in.activeCluster(name).active = false
			}
		}
	}

	for name, c := range in.clusters {
		scope := in.ClusterStats(name)
		dumped := Evidence{pageDump, entry("dynamic_warming_clusters", name), ""}
		switch {
		case c.warming && c.active:
			fact := in.Add(WarmingUpdate, clusterNamed(name), dumped)
			if c.isEDS() && c.EDS.Source.IsRemote() && predates(scope[updateTime], c.warmingSince) {
				fact.Why = delivery.NotResent()
			}
		case c.warming:
			in.Add(WarmingCluster, clusterNamed(name), dumped)
		case scope[gauge].Count() == 0:
			continue
		case c.hosts != someHosts && !wasUpdated(scope) && scope[cachedAssignment].Count() == 0:
			in.Add(WarmingCluster, clusterNamed(name), statEvidence(scope, gauge)...) // a dump lists a static one as active
		case !in.dump.CDS.Present:
			in.Add(WarmingUpdate, clusterNamed(name), statEvidence(scope, gauge)...)
		}
		found = true
	}
	return found
}

// warmingCount reads a gauge of warming resources, and reports whether the page has it.
func (in *inspection) warmingCount(of Subject, gauge string) (shown bool) {
	global := in.stats.Of(GlobalScope)
	if global[gauge].Count() > 0 {
		in.Add(WarmingUpdate, of, statEvidence(global, gauge)...)
	}
	return global[gauge].Name != ""
}

// ejections finds hosts that outlier detection has taken out of service.
func (in *inspection) ejections(name string) {
	const gauge = "outlier_detection.ejections_active"
	for _, host := range in.hosts[name].GetHostStatuses() {
		if host.GetHealthStatus().GetFailedOutlierCheck() {
			in.Add(HostsEjected, clusterNamed(name), hostEvidence(name, host, "health_flags", "failed_outlier_check"))
		}
	}
	if scope := in.ClusterStats(name); in.hosts[name] == nil && scope[gauge].Count() > 0 {
		in.Add(HostsEjected, clusterNamed(name), statEvidence(scope, gauge)...)
	}
}
