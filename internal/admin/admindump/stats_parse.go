package admindump

import (
	"bytes"
	"encoding/json"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// ParseStats reads the text, JSON or Prometheus form of /stats. It skips what it does not understand. more names further
// statistics to keep.
func ParseStats(data []byte, more ...string) Stats {
	p := newStatsParser(slices.Concat(statNames, more))
	for name, value := range statLines(data) {
		p.read(name, value)
	}
	maps.DeleteFunc(p.Stats[ClusterScope], func(_ string, scope Scope) bool { return hasOnlyResponses(scope) })
	return p.Stats
}

// hasOnlyResponses reports whether a scope is no cluster, but one such as "web.internal", in which a cluster counts its responses again.
func hasOnlyResponses(scope Scope) bool {
	for stat := range scope {
		if stat != answered && stat != answeredOK {
			return false
		}
	}
	return true
}

// statLines yields the names and values of a page. A Prometheus name includes its labels.
func statLines(data []byte) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		if bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
			var page struct {
				Stats []struct {
					Name  string
					Value json.RawMessage
				}
			}
			_ = json.Unmarshal(data, &page) // a damaged page shows nothing, and callers report what they lack
			for _, stat := range page.Stats {
				if !yield(stat.Name, string(stat.Value)) {
					return
				}
			}
			return
		}
		for line := range strings.Lines(string(data)) {
			if name, value, ok := cutStat(strings.TrimSpace(line)); ok && !yield(name, value) {
				return
			}
		}
	}
}

func cutStat(line string) (name, value string, ok bool) {
	end := strings.IndexAny(line, "{ ")
	if end < 0 || !isPrometheus(line[:end]) {
		return strings.Cut(line, ": ")
	}
	end = max(end, strings.LastIndexByte(line, '}')+1)
	value, _, _ = strings.Cut(strings.TrimSpace(line[end:]), " ")
	return strings.TrimSuffix(line[:end], "{}"), value, value != ""
}

func isPrometheus(name string) bool {
	metric, _, _ := strings.Cut(name, "{")
	return (strings.HasPrefix(metric, "envoy_") || strings.HasPrefix(metric, "istio_")) && !strings.Contains(metric, ".")
}

// statsParser sorts statistics into their scopes.
type statsParser struct {
	Stats
	wanted map[string]string // the names to keep, by their dotted and their Prometheus spelling
}

func newStatsParser(names []string) *statsParser {
	p := &statsParser{Stats{}, map[string]string{}}
	for _, name := range names {
		p.wanted[name] = name
		p.wanted[strings.ReplaceAll(name, ".", "_")] = name
	}
	return p
}

// split finds the longest wanted name at the end of a full one. stat is empty if there is none.
func (p *statsParser) split(name, separator string) (scope, stat string) {
	for rest, more := name, true; more; _, rest, more = strings.Cut(rest, separator) {
		if stat := p.wanted[rest]; stat != "" {
			return strings.TrimSuffix(name[:len(name)-len(rest)], separator), stat
		}
	}
	return "", ""
}

func (p *statsParser) read(name, value string) {
	if isPrometheus(name) {
		p.addPrometheus(name, value)
	} else {
		p.addDotted(name, value)
	}
}

func (s Stats) add(kind ScopeKind, scope, stat, name, value string) {
	if s[kind] == nil {
		s[kind] = map[string]Scope{}
	}
	if s[kind][scope] == nil {
		s[kind][strings.Clone(scope)] = Scope{}
	}

	next := Stat{strings.Clone(name), strings.Clone(strings.Trim(value, `"`))}
	old, known := s[kind][scope][stat]
	isRepeated := old.Name == name && kind != RouteScope
	switch {
	case !known || isRepeated: // it is stored as it is
	case kind == RouteScope && next.Count() <= old.Count(): // several listeners can subscribe to one route configuration
		return
	case kind == ManagerScope, kind == ListenerScope, kind == MeshScope, stat == authzDenials: // of several filters, filter chains or callers
		next = Stat{old.Name, strconv.FormatUint(old.Count()+next.Count(), 10)}
	}
	s[kind][scope][stat] = next
}

// filterCounters tell the counters of a filter from those of a cluster such as "outbound|80||ratelimit.ratelimit.svc".
var filterCounters = []string{"denied", "error", "failure_mode_allowed", "over_limit"}

// withoutFilterPrefix removes the optional prefix that an authorization or rate limit filter puts before the name of a counter.
func withoutFilterPrefix(name string) string {
	for _, owned := range [...][2]string{{"http.", ".rbac."}, {"http.", ".ext_authz."}, {"cluster.", ".ratelimit."}, {"cluster.", ".ext_authz."}} {
		owner, filter := owned[0], owned[1]
		i := strings.LastIndex(name, filter)
		if i < len(owner) || !strings.HasPrefix(name, owner) {
			continue
		}
		if _, counter, ok := strings.Cut(name[i+len(filter):], "."); ok && slices.Contains(filterCounters, counter) {
			return name[:i] + filter + counter
		}
	}
	return name
}

func (p *statsParser) addDotted(name, value string) {
	scope, stat := p.split(withoutFilterPrefix(name), ".")
	if stat == "" {
		return
	}
	first, rest, _ := strings.Cut(scope, ".")
	_, route, isRoute := strings.Cut(strings.Replace(scope, ".scoped_rds.", ".rds.", 1), ".rds.")
	switch kind := ScopeKind(first); {
	case scope == "", scope == string(CDSScope), scope == string(LDSScope):
		p.add(ScopeKind(scope), "", stat, name, value)
	case kind == ManagerScope && isRoute:
		p.add(RouteScope, route, stat, name, value)
	case kind == ClusterScope, kind == SecretScope, kind == ManagerScope:
		p.add(kind, trimScopeName(rest), stat, name, value)
	case kind == FilterScope:
		_, filter, _ := strings.Cut(rest, ".") // after the kind of filter
		p.add(kind, filter, stat, name, value)
	case kind == ListenerScope:
		listener, _, _ := strings.Cut(rest, ".http.")
		p.add(kind, listener, stat, name, value)
	default:
		p.add(OtherScope, scope, stat, name, value)
	}
}

func labelPattern(names string) func() *regexp.Regexp {
	return lazy.Regexp(`[{,](?:` + names + `)="([^"]*)"`)
}

func labelOf(pattern *regexp.Regexp, name string) string {
	if m := pattern.FindStringSubmatch(name); m != nil {
		return m[1]
	}
	return ""
}

// Envoy's and Istio's labels for the names of scopes and for statuses.
var (
	resourceLabel = labelPattern(`envoy_cluster_name|cluster_name|envoy_rds_route_config|envoy_scoped_rds_config|envoy_xds_resource_name`)
	managerLabel  = labelPattern(`(?:envoy_)?http_conn_manager_prefix`)
	listenerLabel = labelPattern(`(?:envoy_)?listener_address`)
	filterLabel   = labelPattern(`envoy_\w+_prefix`)
	statusLabel   = labelPattern(`(?:envoy_)?response_code(?:_class)?`)
)

// prometheusScopes are the beginnings of metrics, of which the first that fits counts.
var prometheusScopes = []struct {
	prefix string
	kind   ScopeKind
	label  func() *regexp.Regexp // nil if any label is one that the user has added to every metric
}{
	{"cluster_manager_cds", CDSScope, nil}, {"listener_manager_lds", LDSScope, nil}, {"cluster", ClusterScope, resourceLabel},
	{"http_rds", RouteScope, resourceLabel}, {"http_scoped_rds", RouteScope, resourceLabel}, {"sds", SecretScope, resourceLabel},
	{"http", ManagerScope, managerLabel}, {"listener_http", ListenerScope, listenerLabel}, {"listener", ListenerScope, listenerLabel},
}

// withStatus puts the status of a series back into its metric, as in upstream_rq_503 and upstream_rq_5xx.
func withStatus(metric, name string) string {
	base := strings.TrimSuffix(metric, "_xx")
	if !strings.HasSuffix(base, "stream_rq") {
		return metric
	}
	status := labelOf(statusLabel(), name)
	if len(status) == 1 {
		status += "xx"
	}
	return base + "_" + status
}

func (p *statsParser) addPrometheus(name, value string) {
	metric, _, _ := strings.Cut(strings.TrimPrefix(name, "envoy_"), "{")
	scope, stat := p.split(withStatus(metric, name), "_")
	if stat == "" || stat == "version_text" {
		return
	}
	for _, known := range prometheusScopes {
		if rest, ok := strings.CutPrefix(scope+"_", known.prefix+"_"); ok {
			label := ""
			if known.label != nil {
				label = trimScopeName(labelOf(known.label(), name))
			}
			p.add(known.kind, strings.TrimSuffix(label+"."+strings.TrimSuffix(rest, "_"), "."), stat, name, value)
			return
		}
	}
	switch manager := labelOf(managerLabel(), name); {
	case scope == "" && slices.Contains(statNames, stat):
		p.add(GlobalScope, "", stat, name, value)
	case manager != "": // the labels of an RBAC filter take "http" out of the metric
		p.add(ManagerScope, trimScopeName(manager), stat, name, value)
	default:
		p.add(OtherScope, strings.Trim(scope+"."+labelOf(filterLabel(), name), "."), stat, name, value)
	}
}
