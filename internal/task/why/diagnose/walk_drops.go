package diagnose

import (
	"fmt"
	"maps"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// explainAborts adds a cause for each fault filter that aborts requests of a split, and returns their total share.
func (w *walk) explainAborts(split *simulate.Split, from origin) (total float64) {
	if len(split.Drops) == 0 {
		return 0
	}
	shares := map[string]float64{} // a filter has an entry for each weighted cluster
	for _, drop := range split.Drops {
		shares[drop.Filter] += drop.Share
		total += drop.Share
	}
	if !w.asksAboutRoute(split) {
		return total
	}
	for _, filter := range slices.Sorted(maps.Keys(shares)) {
		w.add(Cause{
			Code: dropped, Effect: effectOfShare(shares[filter]), Subject: filter, stage: atRoute, proxy: from.proxy, Evidence: from.evidence(),
			Message: fmt.Sprintf("fault filter %q aborts %s of a route's requests", filter, phrase.Percent(shares[filter])),
			Fix:     "remove the abort from the filter or the route, or lower its percentage; in Istio, it is the fault of the VirtualService",
		})
	}
	return total
}

// explainOverloadDrops accounts for the drop_overloads of an assignment.
func (w *walk) explainOverloadDrops(p *part) {
	total := 0.0
	for _, drop := range p.result.Drops {
		if drop.Cluster == p.Name && drop.Category != "maintenance_mode" {
			total += drop.Share
		}
	}
	if total > 0 {
		share := phrase.Percent(total / p.Share)
		fix := "remove policy.drop_overloads from the assignment"
		if w.Client == diag.Envoy {
			fix += "; " + admindump.DropsNeedEndpointChange
		}
		w.add(p.cause(dropped, p.failureOf(total/p.Share), atCluster, fmt.Sprintf("the assignment of cluster %q drops %s of its requests", p.Name, share),
			fix, p.place(diag.Path{}.Field("policy").Field("drop_overloads"), "drop_overloads", share)))
		return
	}
	configured := func(drop *endpointv3.ClusterLoadAssignment_Policy_DropOverload) bool {
		return drop.GetDropPercentage().GetNumerator() > 0
	}
	if p.proxy != "" && p.Share > 0 && slices.ContainsFunc(p.resource.Assignment.GetPolicy().GetDropOverloads(), configured) {
		w.add(p.cause(dropped, Warning, atCluster,
			fmt.Sprintf("the assignment of cluster %q has drop_overloads, but the proxy does not apply them to these requests", p.Name),
			"check the runtime key load_balancing_policy.drop_overload_limit; only the cluster that an HTTP route names drops requests",
			p.place(nil, "drop_overloads", "")))
	}
}

// explainMaintenance accounts for maintenance mode, which the router checks only for the cluster that an HTTP route names.
func (w *walk) explainMaintenance(t simulate.Target, r *eds.Resource, from origin) {
	passesRouter := w.Client == diag.Envoy && !t.TCP && t.Share != 0
	if r == nil || !passesRouter || !w.asksAbout(t.Cluster, r) {
		return
	}

	var bootstrap *bootstrapv3.Bootstrap
	if b := r.Surroundings(); b != nil {
		key := admindump.MaintenanceKey(t.Cluster)
		if n, _ := eds.RuntimeInteger(b.Runtime()[key]); n > 0 {
			c := maintenanceCause(t.Cluster, from.proxy, from.failureOf(float64(n)/100), fmt.Sprintf("is in maintenance mode, so %d%% of its requests are refused", min(n, 100)))
			c.Evidence = []Evidence{{File: b.File, Name: "layered_runtime " + key, Value: fmt.Sprint(n)}}
			w.add(c)
			return
		}
		bootstrap = b.Message
	}

	if p := w.proxies[from.proxy]; p != nil {
		w.addCountedMaintenance(p, t.Cluster, p.ClusterStats(t.Cluster)[admindump.MaintenanceRefused], bootstrap, from.failure())
	}
}

// addCountedMaintenance accounts for requests that were refused although the bootstrap, which may be nil, does not say so.
func (d *diagnosis) addCountedMaintenance(p *proxy, cluster string, refused admindump.Stat, bootstrap *bootstrapv3.Bootstrap, effect Effect) {
	if refused.Count() == 0 || !admindump.RuntimeMayDiffer(p.Overrides, bootstrap) {
		return
	}
	c := maintenanceCause(cluster, p.Name, effect, "has refused requests in maintenance mode")
	c.counted, c.gap = true, Gap{runtimeNotShown, showRuntime}
	c.Evidence = []Evidence{{File: p.fileOf("/stats"), Name: refused.Name, Value: refused.Value}}
	if p.Overrides.Count() > 0 {
		c.Evidence = append(c.Evidence, Evidence{File: p.fileOf("/stats"), Name: p.Overrides.Name, Value: p.Overrides.Value})
	} else if effect == Failing {
		c.Effect = Possible
	}
	d.add(c)
}

func maintenanceCause(cluster, proxy string, effect Effect, what string) Cause {
	return Cause{
		Code: maintenance, Effect: effect, Subject: cluster, kind: admindump.OfCluster, stage: atCluster, proxy: proxy,
		Message: fmt.Sprintf("cluster %q %s", cluster, what),
		Fix:     fmt.Sprintf("remove the runtime key %s, or set it to 0", admindump.MaintenanceKey(cluster)),
	}
}
