package admindump

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/controlplane"
)

// activeListeners returns what each listener in service refers to. A draining listener may refer to what has been removed.
func activeListeners(dump *Dump) []References {
	var out []References
	for _, l := range dump.StaticListeners {
		out = append(out, l.References())
	}
	for _, l := range dump.Listeners {
		if l.Active != nil {
			out = append(out, l.Active.References())
		}
	}
	return out
}

// lacksStaticResources reports whether the dump lacks a static cluster or listener of its bootstrap. That shows a name_regex, which
// does not apply to the bootstrap.
func (in *inspection) lacksStaticResources() bool {
	type resource struct{ Name string }
	var boot struct {
		Static struct{ Clusters, Listeners []resource } `json:"static_resources"`
	}
	_ = json.Unmarshal(in.dump.Bootstrap, &boot) // without it, nothing shows a filter

	isLeftOut := func(c resource) bool { return !in.exists(c.Name) || !in.clusters[c.Name].defined }
	lacksClusters := in.dump.CDS.Present && slices.ContainsFunc(boot.Static.Clusters, isLeftOut)
	return lacksClusters || in.dump.LDS.Present && len(in.dump.StaticListeners) < len(boot.Static.Listeners)
}

// findRoutesInUse needs a whole dump. Without an active listener from LDS, it may be one from which those were left out.
func (in *inspection) findRoutesInUse() {
	isActive := func(l Listener) bool { return l.Active != nil }
	in.knowsRouteUse = in.dump.Bootstrap != nil && slices.ContainsFunc(in.dump.Listeners, isActive)
	in.routesInUse = map[string]bool{}
	for _, l := range in.listeners {
		in.knowsRouteUse = in.knowsRouteUse && !l.HidesRoutes
		for _, route := range l.Routes {
			in.routesInUse[route.Name] = true
		}
		for _, name := range l.InlineRoutes {
			in.routesInUse[name] = true
		}
	}
}

// missingClusters finds the clusters that requests are sent to, but that the proxy does not have.
func (in *inspection) missingClusters() {
	// If CDS itself has failed, that is the cause to report.
	if !in.dump.CDS.Present || in.filtered || in.Find(allCDS, NotReceived) != nil {
		return
	}
	subscribed := map[string]bool{}
	for _, l := range in.listeners {
		if l.OnDemand {
			continue
		}
		in.require(l.Clusters, "listeners")
		for _, route := range l.Routes {
			subscribed[route.Name] = true
		}
	}
	spare := in.spareHosts()
	for _, route := range in.dump.Routes {
		if subscribed[route.Config.Name] {
			in.require(route.Config.Clusters(spare), entry("dynamic_route_configs", route.Config.Name))
		}
	}
}

func (in *inspection) spareHosts() controlplane.SpareHosts {
	var hosts []controlplane.VirtualHost
	for _, route := range in.dump.Routes {
		for _, host := range route.Config.Hosts {
			hosts = append(hosts, controlplane.VirtualHost{RouteConfig: route.Config.Name, Name: host.Name, Domains: host.Domains, Clusters: host.clusters})
		}
	}
	return controlplane.FindSpareHosts(hosts, func() []string { return slices.Collect(maps.Keys(in.clusters)) }, nil)
}

// require reports those of the clusters that do not exist. An aggregate cluster needs at least one of its members.
func (in *inspection) require(clusters []string, place string) {
	for _, name := range clusters {
		candidates := []string{name}
		if c := in.clusters[name]; c != nil {
			candidates = c.candidates()
		}
		if !slices.ContainsFunc(candidates, in.exists) {
			for _, missing := range candidates {
				in.Add(ClusterMissing, clusterNamed(missing), Evidence{pageDump, place, name})
			}
		}
	}
}

// exists reports whether any page shows the cluster.
func (in *inspection) exists(cluster string) bool {
	return in.clusters[cluster] != nil
}

// filterUpdates checks the filters whose configuration comes from ECDS.
func (in *inspection) filterUpdates() {
	required := map[string]bool{}
	for _, l := range in.listeners {
		for name, needed := range l.Filters {
			required[name] = required[name] || needed
		}
	}
	for name, scope := range in.stats[FilterScope] {
		in.failedUpdates(Subject{OfFilter, name}, scope, "")
		if _, listed := required[name]; !listed && neverUpdated(scope) { // a cluster or a warming listener may ask for it
			required[name] = true
		}
	}
	for name, needed := range required {
		switch of := (Subject{OfFilter, name}); {
		case !needed || slices.Contains(in.dump.Filters, name):
		case in.dump.ECDS.Present:
			in.Add(NotReceived, of, Evidence{pageDump, entry("ecds_filters", name), "absent"})
		case !in.subscription(of, in.stats[FilterScope][name], ""):
			in.skip(CheckDelivery)
		}
	}
}
