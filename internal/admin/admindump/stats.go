package admindump

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

const (
	workersStarted   = "listener_manager.workers_started"
	listenersWarming = "listener_manager.total_listeners_warming"
	clustersWarming  = "cluster_manager.warming_clusters"
)

// statNames are the statistics that ParseStats keeps, without their scope.
var statNames = append([]string{
	updateAttempt, "update_success", "update_rejected", "update_failure", "update_empty", "update_time", "init_fetch_timeout", "version_text",
	"control_plane.connected_state", "assignment_stale", "assignment_use_cached", "warming_state", "outlier_detection.ejections_active",
	"upstream_rq_active", "upstream_rq_pending_active", "upstream_cx_active", "upstream_cx_connect_fail",
	"server.state", workersStarted, listenersWarming, clustersWarming,
	AdminOverrides, ListenersStopped, ListenersActive, restartEpoch, closedByServer, goAways, requestTimeouts, uptime,
	connectionsTried, connectionsHTTP1, handshakes, handshakeErrors, untrustedIssuers, wrongNames, answered, answeredOK,
}, Outcomes()...)

// StatsPage requests the statistics that ParseStats keeps. It does not pass usedonly, which would hide those that are 0.
var StatsPage = statsPage(append(slices.Clip(statNames), prefixedCounters))

// UsedStatsPage requests the statistics that have ever been written. A large proxy produces it much faster than a filtered page.
const UsedStatsPage = "/stats?usedonly"

// restoreZeros adds the statistics about connections that UsedStatsPage omits, wherever a related one shows that they exist.
func (s Stats) restoreZeros() {
	implied := map[string][]string{connectionsTried: {activeStreams, requestTimeouts}, updateAttempt: {updateFailure}}
	for _, scopes := range s {
		for _, scope := range scopes {
			for shown, names := range implied {
				scope.addZeros(nil, shown, names...)
			}
		}
	}
}

// restoreListenerZeros does the same for the statistics that show whether listeners serve, unless the matcher hides them.
func (s Stats) restoreListenerZeros(m *StatsMatcher) {
	for _, kind := range []ScopeKind{LDSScope, RouteScope, SecretScope, FilterScope} {
		for _, scope := range s[kind] {
			scope.addZeros(m, updateAttempt, updateSuccess)
		}
	}

	global := s.Of(GlobalScope)
	global.addZeros(m, clustersWarming, workersStarted) // Envoy writes that gauge with its first cluster
	global.addZeros(m, workersStarted, ListenersActive)
}

func (s Scope) addZeros(m *StatsMatcher, beside string, names ...string) {
	prefix, isShown := strings.CutSuffix(s[beside].Name, beside)
	for _, name := range names {
		if isShown && s[name].Name == "" && m.keeps(prefix+name) {
			s[name] = Stat{prefix + name, "0"}
		}
	}
}

func statsPage(patterns []string) string {
	return "/stats?filter=" + url.QueryEscape("("+strings.Join(patterns, "|")+")$")
}

// Stat is one statistic, named as on the page. The zero value is a statistic that the page does not have.
type Stat struct{ Name, Value string }

// Count returns the value, or 0 if there is no number.
func (s Stat) Count() uint64 {
	if s.Value == "" { // most are absent, and an error is slow to make
		return 0
	}
	n, _ := strconv.ParseFloat(s.Value, 64) // Prometheus allows 1.0 and 1e+06
	return uint64(max(n, 0))
}

// IsZero reports whether the page has the statistic and it is 0.
func (s Stat) IsZero() bool { return s.Name != "" && s.Count() == 0 }

// Scope holds the statistics of one cluster or subscription, by their names within it.
type Scope map[string]Stat

// ScopeKind is the kind of thing that statistics describe.
type ScopeKind string

// The kinds. The first three have one scope each, without a name.
const (
	GlobalScope  ScopeKind = ""
	CDSScope     ScopeKind = "cluster_manager.cds"
	LDSScope     ScopeKind = "listener_manager.lds"
	ClusterScope ScopeKind = "cluster"
	RouteScope   ScopeKind = "rds"
	SecretScope  ScopeKind = "sds"
	FilterScope  ScopeKind = "extension_config_discovery"

	ManagerScope  ScopeKind = "http"     // a connection manager, by its stat_prefix
	ListenerScope ScopeKind = "listener" // by its stat_prefix or address
	OtherScope    ScopeKind = "other"    // a filter with a prefix of its own
)

// Stats holds the scopes of a /stats page by kind and name.
type Stats map[ScopeKind]map[string]Scope

// Of returns the only scope of a kind.
func (s Stats) Of(kind ScopeKind) Scope { return s[kind][""] }

// Names returns the names of the scopes of a kind, sorted.
func (s Stats) Names(kind ScopeKind) []string { return slices.Sorted(maps.Keys(s[kind])) }

var (
	sanitizer     = strings.NewReplacer("://", "_", ":/", "_", ":", "_")
	notPrometheus = lazy.Regexp(`[^a-zA-Z0-9_]`)
)

// Cluster returns the statistics of the cluster with this alt_stat_name or, without one, this name.
func (s Stats) Cluster(name string) Scope { return s[ClusterScope][s.ScopeName(ClusterScope, name)] }

// ScopeName returns how the page spells a name from the configuration.
func (s Stats) ScopeName(kind ScopeKind, name string) string {
	scopes := s[kind]
	name = trimScopeName(sanitizer.Replace(name))
	if scopes[name] != nil || len(scopes) == 0 {
		return name
	}
	// Envoy's default Prometheus label ends at the first dot. What no label takes becomes part of the metric's name.
	if label, rest, ok := strings.Cut(name, "."); ok {
		if spelled := label + "." + notPrometheus().ReplaceAllString(rest, "_"); scopes[spelled] != nil {
			return spelled
		}
	}
	if spelled := "." + notPrometheus().ReplaceAllString(name, "_"); scopes[spelled] != nil {
		return spelled
	}
	return name
}

// trimScopeName removes the dots that Envoy drops, and the delimiter that Istio appends but leaves out of labels.
func trimScopeName(name string) string { return strings.TrimSuffix(strings.Trim(name, "."), ";") }

var statsStart = lazy.Regexp(`^\s*(\{\s*"stats"\s*:|# (TYPE|HELP) |envoy_\w+[{ ]|[a-z_]+\.\S+: (\d+|"[^"\n]*")[ \t\r]*(\n|$))`)

// IsStats reports whether data begins like a /stats page in any format.
func IsStats(data []byte) bool { return statsStart().Match(data[:min(len(data), 4096)]) }
