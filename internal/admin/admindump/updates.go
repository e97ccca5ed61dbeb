package admindump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// The statistics of a subscription.
const (
	updateAttempt  = "update_attempt"
	updateSuccess  = "update_success"
	updateEmpty    = "update_empty" // successful, but without the resource
	updateRejected = "update_rejected"
	updateFailure  = "update_failure"
	updateTime     = "update_time"
	fetchTimeout   = "init_fetch_timeout"

	cachedAssignment = "assignment_use_cached"
)

// failedUpdates reads the counters of updates that the proxy did not apply. file is empty unless they come from one.
func (in *inspection) failedUpdates(of Subject, scope Scope, file string) {
	if scope[updateRejected].Count() > 0 {
		in.Add(RejectionCounted, of, statEvidence(scope, updateRejected)...)
	}
	// For a stream, update_failure counts lost connections instead.
	if file != "" && scope[updateFailure].Count() > 0 {
		in.Add(FileUnparsable, of, statEvidence(scope, updateFailure)...).File = file
	}
}

// isUncounted reports whether a stats_matcher hides the rejections of a subscription.
func (in *inspection) isUncounted(scope Scope) bool {
	mayBeZero := in.usedOnly && scope[updateAttempt].Name != ""
	return in.hidden && scope[updateRejected].Name == "" && !mayBeZero
}

// wasUpdated reports whether the statistics show that an update was accepted. /reset_counters clears the count of updates,
// but not the time and version of the last one.
func wasUpdated(scope Scope) bool {
	return scope[updateSuccess].Count() > 0 || scope[updateTime].Count() > 0 || scope["version_text"].Value != ""
}

// neverUpdated reports whether the statistics show that nothing was accepted. A page saved with usedonly omits zeros.
func neverUpdated(scope Scope) bool {
	shown := scope[updateSuccess].IsZero() || scope[fetchTimeout].Count() > 0
	return shown && !wasUpdated(scope)
}

// subscription checks the statistics of one subscription, and reports whether they show if anything arrived.
func (in *inspection) subscription(of Subject, scope Scope, file string) (shown bool) {
	in.failedUpdates(of, scope, file)
	if !neverUpdated(scope) {
		return scope[updateSuccess].Name != ""
	}

	fact := in.Add(NotReceived, of, statEvidence(scope, updateSuccess, fetchTimeout)...)
	waitsForClusters := of == allLDS || of.Kind == OfRoutes
	if waitsForClusters && scope[updateAttempt].IsZero() && in.Find(wholeProxy, Initializing) != nil {
		fact.Why = delivery.NotRequested(in.warmingNames())
	}
	return true
}

// warmingNames returns the clusters that have not started yet, sorted.
func (in *inspection) warmingNames() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(in.clusters)), func(name string) bool { return in.Find(clusterNamed(name), WarmingCluster) == nil })
}

// wildcard checks CDS or LDS. held says whether the proxy has any resource from it.
func (in *inspection) wildcard(of Subject, source ConfigSource, scope Scope, section Section, held bool, list string) {
	if source.isSet() && in.isUncounted(scope) {
		in.hidesOthers = true
	}

	shown := in.subscription(of, scope, source.FilePath())
	if held {
		if scope[updateRejected].Count()+scope[fetchTimeout].Count() == 0 { // the counters may have been reset
			in.remove(NotReceived, of)
		}
		return
	}
	if shown || section.Version != "" || !source.IsRemote() {
		return
	}

	if section.Present && !in.filtered {
		in.Add(NotReceived, of, Evidence{pageDump, list, "no entries and no version_info"})
	} else {
		in.skip(CheckDelivery)
	}
}

func (in *inspection) clusterUpdates() {
	scope := in.stats.Of(CDSScope)
	in.wildcard(allCDS, in.boot.Dynamic.CDS, scope, in.dump.CDS, len(in.dump.Active)+len(in.dump.Warming) > 0, "dynamic_active_clusters")

	sourceIsUnknown := len(in.stats) == 0 && in.dump.Bootstrap == nil
	mayUseCDS := in.boot.Dynamic.CDS.isSet() || sourceIsUnknown
	if mayUseCDS && scope[updateRejected].Name == "" {
		in.skip(CheckRejections)
	}
}

func (in *inspection) listenerUpdates() {
	scope := in.stats.Of(LDSScope)
	in.wildcard(allLDS, in.boot.Dynamic.LDS, scope, in.dump.LDS, len(in.dump.Listeners) > 0, "dynamic_listeners")

	recorded := false
	for _, l := range in.dump.Listeners {
		if l.ErrorState != nil { // Envoy repeats the error in an entry without a name
			name := cmp.Or(l.Name, l.ErrorState.Failed.Name)
			in.recordedRejection(Subject{OfListener, name}, "dynamic_listeners", l.ErrorState, l.Active != nil)
			recorded = true
		}
		if l.Warming != nil {
			code := WarmingListener
			if l.Active != nil {
				code = WarmingUpdate
			}
			in.Add(code, Subject{OfListener, l.Name}, Evidence{pageDump, entry("dynamic_listeners", l.Name) + ".warming_state", ""})
		}
	}
	for _, other := range in.dump.OtherRejected {
		in.recordedRejection(other.subject(), "configs", other.ErrorState, false)
	}

	// Envoy clears error_state at the next update. It never sets it for a listener that violates a constraint of the API.
	switch counted := in.Find(allLDS, RejectionCounted); {
	case recorded:
		in.remove(RejectionCounted, allLDS)
		in.remove(NotReceived, allLDS)
	case counted != nil && in.dump.LDS.Present && scope[updateSuccess].Count() > 0:
		in.remove(RejectionCounted, allLDS)
		in.Add(RejectedEarlier, allLDS, counted.Evidence...)
	case scope[updateRejected].Name == "" && !in.dump.LDS.Present && in.boot.Dynamic.LDS.isSet():
		in.skip(CheckRejections)
	}

	in.LDSVersion = cmp.Or(scope["version_text"].Value, in.dump.LDS.Version)
	isAnswered := scope[updateSuccess].Count() > 0 || in.LDSVersion != ""
	if isAnswered && !recorded {
		in.noListeners()
	}
}

// noListeners looks for a proxy without an active or warming listener. One that is draining accepts no connections.
func (in *inspection) noListeners() {
	global := in.stats.Of(GlobalScope)
	isHeld := func(l Listener) bool { return l.Active != nil || l.Warming != nil }
	switch {
	case len(in.dump.StaticListeners) > 0, slices.ContainsFunc(in.dump.Listeners, isHeld), in.Find(allLDS, WarmingUpdate) != nil:
	case global[ListenersActive].IsZero():
		in.Add(NoListeners, allLDS, statEvidence(global, ListenersActive)...)
	case global[ListenersActive].Name == "" && in.dump.LDS.Present && in.dump.Bootstrap != nil:
		if global[workersStarted].Name != "" && in.boot.Stats.Matcher.keeps(ListenersActive) { // as on a page saved with usedonly
			in.Add(NoListeners, allLDS, Evidence{pageStats, ListenersActive, "absent"})
		}
		in.Add(NoListeners, allLDS, Evidence{pageDump, "dynamic_listeners", "none is active"})
	}
}

// recordedRejection adds the error_state, if any, of an entry of the config dump. held says whether the entry has a previous version.
func (in *inspection) recordedRejection(of Subject, list string, state *ErrorState, held bool) {
	if state == nil {
		return
	}
	fact := in.Add(Rejected, of, Evidence{pageDump, entry(list, of.Name) + ".error_state", ""})
	switch {
	case held:
		fact.Detail = Reason(state.Details)
		fact.Message = fmt.Sprintf("the proxy rejected an update of %s and keeps the previous version: %s", of, phrase.Whole(fact.Detail))
	case fact.Message == "":
		fact.Detail = Reason(state.Details)
		fact.Message = fmt.Sprintf("the proxy rejected %s: %s", of, phrase.Whole(fact.Detail))
	}
}

// addRouteSource records where a route configuration comes from.
func (in *inspection) addRouteSource(route RouteSubscription) {
	switch {
	case route.Source.IsFile():
		in.RouteFiles[route.Name] = route.Source.FilePath()
	case route.Source.IsRemote():
		in.RouteVersions[route.Name] = in.stats[RouteScope][route.Name]["version_text"].Value
	}
}

func (in *inspection) routeUpdates() {
	in.findRoutesInUse()
	sources := map[string]ConfigSource{}
	for _, l := range in.listeners {
		for _, route := range l.Routes {
			sources[route.Name] = route.Source
			in.hidesOthers = in.hidesOthers || in.isUncounted(in.stats[RouteScope][in.stats.ScopeName(RouteScope, route.Name)])
			in.addRouteSource(route)
		}
	}
	for _, l := range in.dump.Listeners {
		if l.Warming != nil {
			for _, route := range l.Warming.References().Routes {
				in.addRouteSource(route)
			}
		}
	}

	shown := false
	for name, scope := range in.currentRouteScopes() {
		if in.subscription(Subject{OfRoutes, name}, scope, sources[name].FilePath()) {
			shown = true
		}
		if _, used := sources[name]; used && scope[updateRejected].Name == "" {
			in.skip(CheckRejections)
		}
	}

	for _, route := range in.dump.Routes {
		name := route.Config.Name
		if route.ErrorState != nil {
			name = cmp.Or(name, route.ErrorState.Failed.Name)
		}
		in.recordedRejection(Subject{OfRoutes, name}, "dynamic_route_configs", route.ErrorState, route.Config.Name != "")
	}
	if shown || len(sources) == 0 {
		return
	}

	// Without statistics, only the dump can show which route configurations have arrived.
	in.skip(CheckRejections)
	if !in.dump.RDS.Present || in.filtered {
		in.skip(CheckDelivery)
		return
	}
	for _, route := range in.dump.Routes {
		delete(sources, route.Config.Name)
	}
	for name := range sources {
		in.Add(NotReceived, Subject{OfRoutes, name}, Evidence{pageDump, entry("dynamic_route_configs", name), "absent"})
	}
}

func (in *inspection) secretUpdates() {
	for name, scope := range in.stats[SecretScope] {
		if of := (Subject{OfSecret, name}); len(in.dump.WarmingSecrets) == 0 {
			in.subscription(of, scope, "")
		} else { // the dump has the exact names
			in.failedUpdates(of, scope, "")
		}
	}
	for _, secret := range in.dump.WarmingSecrets {
		in.Add(NotReceived, Subject{OfSecret, secret.Name}, Evidence{pageDump, entry("dynamic_warming_secrets", secret.Name), ""})
	}
}

// assignmentUpdates checks the EDS subscription of a cluster.
func (in *inspection) assignmentUpdates(c *cluster) {
	of := clusterNamed(c.Name)
	scope := in.ClusterStats(c.Name)
	// Every cluster has update_success, but only a subscription has these.
	subscribed := scope[updateRejected].Name != "" || scope[fetchTimeout].Name != ""
	if !c.isEDS() && !subscribed {
		return
	}

	in.failedUpdates(of, scope, c.EDS.Source.FilePath())
	if !c.active {
		return
	}

	leds := in.stats.Cluster(in.StatName(c.Name) + ".leds")
	in.failedUpdates(of, leds, "")
	if neverUpdated(leds) {
		in.Add(NoLEDSEndpoints, of, statEvidence(leds, updateSuccess, fetchTimeout)...)
	}

	in.uncounted[c.Name] = in.isUncounted(scope)

	mayHaveBrokenFile := !c.defined && scope[updateFailure].Count() > 0
	if scope[updateRejected].Name == "" || mayHaveBrokenFile {
		in.skip(CheckRejections)
	}
	if !c.warming && c.hosts != someHosts { // both versions of a cluster share the statistics
		in.explainEmpty(c, scope)
	}
}

// explainEmpty checks a cluster that has no hosts, or may have none. That is right only if its assignment says so.
func (in *inspection) explainEmpty(c *cluster, scope Scope) {
	const stale = "assignment_stale"
	of := clusterNamed(c.Name)
	timeout, err := time.ParseDuration(c.EDS.Source.Timeout)
	timesOut := err != nil || timeout > 0 // otherwise it would still be warming
	successes := scope[updateSuccess].Count()
	onlyEmptyUpdates := successes > 0 && successes == scope[updateEmpty].Count()
	nothingArrived := neverUpdated(scope) || onlyEmptyUpdates

	switch {
	case nothingArrived && scope[cachedAssignment].Count() == 0:
		in.Add(NoAssignment, of, statEvidence(scope, updateSuccess, updateEmpty, fetchTimeout)...)
	case c.hosts == hostsUnknown && in.narrowed: // the question is about other clusters
	case c.hosts == hostsUnknown:
		if !wasUpdated(scope) || scope[stale].Count() > 0 {
			in.skip(CheckDelivery)
		}
	case scope[stale].Count() > 0:
		in.Add(Expired, of, statEvidence(scope, stale)...)
	case in.rebuiltWithoutAssignment(c, scope):
		evidence := Evidence{pageDump, entry("dynamic_active_clusters", c.Name) + ".last_updated", c.lastUpdated}
		in.Add(NoAssignment, of, append(statEvidence(scope, fetchTimeout, updateTime), evidence)...).Why = delivery.NotResent()
	case wasUpdated(scope):
	case in.hidden && timesOut:
		in.Add(AssignmentUnknown, of, Evidence{pageDump, "bootstrap.stats_config.stats_matcher", ""})
	default:
		in.skip(CheckDelivery)
	}
}

// rebuiltWithoutAssignment reports whether CDS changed the cluster after its last assignment, and its wait for another timed
// out. The counters do not show that, because they continue from the cluster's previous version.
func (in *inspection) rebuiltWithoutAssignment(c *cluster, scope Scope) bool {
	if scope[fetchTimeout].Count() <= scope[cachedAssignment].Count() {
		return false
	}
	if _, err := time.Parse(time.RFC3339, c.lastUpdated); err != nil || scope[updateTime].Name == "" {
		in.skip(CheckDelivery)
		return false
	}
	return predates(scope[updateTime], c.lastUpdated)
}

// predates reports whether a statistic shows a time, in milliseconds, before a timestamp of the config dump.
func predates(stat Stat, timestamp string) bool {
	t, err := time.Parse(time.RFC3339, timestamp)
	return err == nil && stat.Name != "" && int64(stat.Count()) < t.UnixMilli()
}
