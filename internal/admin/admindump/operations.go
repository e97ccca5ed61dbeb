package admindump

import (
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
)

// The statistics that show what was done to a proxy through its admin interface, of which a dump has no trace.
const (
	AdminOverrides     = "runtime.admin_overrides_active"
	MaintenanceRefused = "upstream_rq_maintenance_mode"
	ListenersStopped   = "listener_manager.listener_stopped"
	ListenersActive    = "listener_manager.total_listeners_active"
	restartEpoch       = "server.hot_restart_epoch"
)

// MaintenanceKey is the runtime key for the percentage of a cluster's requests that the router refuses.
func MaintenanceKey(cluster string) string { return "upstream.maintenance_mode." + cluster }

// RuntimeMayDiffer reports whether a proxy may have runtime values besides the static ones of its bootstrap, which is nil if it
// is not known.
func RuntimeMayDiffer(overrides Stat, b *bootstrapv3.Bootstrap) bool {
	return !overrides.IsZero() || !ShowsRuntime(b)
}

// ShowsRuntime reports whether a bootstrap, which may be nil, has all the runtime values that a proxy starts with.
func ShowsRuntime(b *bootstrapv3.Bootstrap) bool {
	return b != nil && !slices.ContainsFunc(b.GetLayeredRuntime().GetLayers(), func(l *bootstrapv3.RuntimeLayer) bool {
		return l.GetDiskLayer() != nil || l.GetRtdsLayer() != nil
	})
}

// Drained reports whether /drain_listeners or a shutdown has stopped some listeners, and whether it has stopped all. They never
// start again, but still count as active. After a hot restart nothing is known, because the counter includes the old process.
func (s Stats) Drained() (some, all bool) {
	global := s.Of(GlobalScope)
	stopped := global[ListenersStopped].Count()
	some = stopped > 0 && global[restartEpoch].Count() == 0
	return some, some && global[ListenersActive].Name != "" && stopped >= global[ListenersActive].Count()
}
