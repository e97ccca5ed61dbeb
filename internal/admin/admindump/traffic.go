package admindump

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/code"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// MeshScope holds the series of istio_requests_total. A scope is named after the destination service, or is MeshInbound for the
// requests that the workload receives. The names within it are read by ParseMeshSeries.
const MeshScope ScopeKind = "istio"

// MeshTCPScope is like MeshScope for the connections that have ended. Their series have no status.
const MeshTCPScope ScopeKind = "istio_tcp"

// CertificateScope holds the times at which the certificates of listeners expire, in Unix seconds, by listener and certificate.
const CertificateScope ScopeKind = "certificate"

// MeshInbound is the scope of the requests that a sidecar passes to its own workload.
const MeshInbound = "inbound"

const (
	meshRequests     = "istio_requests_total"
	meshConnections  = "istio_tcp_connections_closed_total"
	expirationTime   = "expiration_unix_time_seconds"
	statusCounter    = `upstream_rq_[1-5]\d\d`
	prefixedCounters = `(rbac|ext_authz|ratelimit)\.[^.]+\.(denied|error|failure_mode_allowed|over_limit)`
)

// StatusCounters returns the names of a cluster's counters for each HTTP status.
func StatusCounters() (names []string) {
	for status := 100; status < 600; status++ {
		names = append(names, fmt.Sprint("upstream_rq_", status))
	}
	return names
}

// TrafficPage requests what ParseTraffic needs for the same names.
func TrafficPage(names []string) string {
	return statsPage(slices.Concat(names, []string{statusCounter, prefixedCounters, expirationTime, meshRequests + ".*", meshConnections + ".*"}))
}

var (
	// A cluster counts its responses again by their origin and zone, and a listener its connections by thread.
	clusterPart  = lazy.Regexp(`[._](internal|external|canary|retry|zone([._].*)?)$`)
	listenerPart = lazy.Regexp(`(^|\.)(worker(_\d+)?|main_thread|admin([._].*)?)$`)
)

// ParseTraffic is ParseStats for the named counters of requests and connections, and for those of statuses and of Istio.
func ParseTraffic(data []byte, names []string) Stats {
	p := newStatsParser(slices.Concat(names, StatusCounters(), []string{membershipTotal}))
	for name, value := range statLines(data) {
		switch {
		case strings.Contains(name, meshRequests):
			p.addMeshSeries(MeshScope, labelOf(meshStatus(), name), name, value)
		case strings.Contains(name, meshConnections):
			p.addMeshSeries(MeshTCPScope, "0", name, value)
		case strings.Contains(name, expirationTime):
			p.addCertificate(name, value)
		default:
			p.read(name, value)
		}
	}
	maps.DeleteFunc(p.Stats[ClusterScope], func(name string, scope Scope) bool {
		return scope[membershipTotal].Name == "" && clusterPart().MatchString(name)
	})
	maps.DeleteFunc(p.Stats[ListenerScope], func(name string, _ Scope) bool { return listenerPart().MatchString(name) })
	return p.Stats
}

var (
	dottedCertificate = lazy.Regexp(`^listener\.(.+?)\.ssl\.certificate\.(.+)\.` + expirationTime + `$`)
	certificateLabel  = labelPattern(`envoy_tls_certificate`)
)

func (s Stats) addCertificate(name, value string) {
	if m := dottedCertificate().FindStringSubmatch(name); m != nil {
		s.add(CertificateScope, m[1], m[2], name, value)
	} else if listener := labelOf(listenerLabel(), name); listener != "" {
		s.add(CertificateScope, listener, labelOf(certificateLabel(), name), name, value)
	}
}

// meshLabel matches a label as Prometheus shows it, and in the two forms that versions of Istio give it in the name of a statistic.
func meshLabel(name, value string) func() *regexp.Regexp {
	return lazy.Regexp(`(?:^|[.;,{])` + name + `(?:=\.=|="|\.)` + value)
}

var (
	meshReporter = meshLabel("reporter", `(\w+)`)
	meshService  = meshLabel("destination_service", `(.*?)(?:;|"|\.destination_\w+\.|$)`)
	meshStatus   = meshLabel("response_code", `(\d+)`)
	meshGRPC     = meshLabel("grpc_response_status", `(\d+)`)
	meshFlags    = meshLabel("response_flags", `([A-Z][A-Z,]*)`)
)

func (s Stats) addMeshSeries(kind ScopeKind, status, name, value string) {
	if status == "" {
		return
	}
	service := cmp.Or(labelOf(meshService(), name), "unknown")
	if labelOf(meshReporter(), name) == "destination" {
		service = MeshInbound
	}
	outcome := []string{status, cmp.Or(labelOf(meshGRPC(), name), "0"), cmp.Or(labelOf(meshFlags(), name), "-")}
	s.add(kind, service, strings.Join(outcome, " "), name, value)
}

// MeshSeries is how the requests that a series counts have ended.
type MeshSeries struct {
	Status int
	GRPC   code.Code
	Flags  []string
}

// ParseMeshSeries reads a name in a MeshScope.
func ParseMeshSeries(name string) (s MeshSeries) {
	var flags string
	_, _ = fmt.Sscan(name, &s.Status, &s.GRPC, &flags) // addMeshSeries has written it
	s.Flags = strings.FieldsFunc(flags, func(r rune) bool { return r == ',' || r == '-' })
	return s
}

func (s MeshSeries) String() string {
	status := fmt.Sprint(s.Status)
	if s.GRPC != code.Code_OK {
		status += ", gRPC status " + s.GRPC.String()
	}
	return fmt.Sprintf("%s with status %s and flags %s", meshRequests, status, cmp.Or(strings.Join(s.Flags, ","), "-"))
}
