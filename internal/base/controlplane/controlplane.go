// Package controlplane describes the known control planes: how to connect to each, and the conventions of the configuration
// that it generates.
package controlplane

import (
	"slices"
	"strings"
)

// Plane is one control plane. Fields that do not apply to it, or are not known, are empty.
type Plane struct {
	Name string
	Preset

	// Servers has the Kubernetes Services that serve xDS, as NAME:PORT.
	Servers []string
	// Markers identify its proxies. Each is a set of cluster names and stat_prefix values that must all be present.
	Markers [][]string
	// MonitoringClusters lead to the proxy's own readiness, statistics or admin pages. If a user's cluster could have the
	// same name, the value is the prefix of the paths that are routed there.
	MonitoringClusters map[string]string
	// MonitoringStats has the stat_prefix of each listener for those pages.
	MonitoringStats []string

	// PlaceholderCluster is an undefined cluster that gets the share of an unusable backend.
	PlaceholderCluster string
	// PlaceholderStatuses has the empty responses that replace a route which cannot be translated.
	PlaceholderStatuses map[uint32]Placeholder

	// Namespace is that of the controller in a default installation.
	Namespace string
	// RouteKind and ListenerKind are the Kubernetes objects whose status says why a route or a listener was not generated.
	RouteKind, ListenerKind string
}

// Placeholder is the meaning of a response that a control plane has put in place of a route.
type Placeholder struct {
	Reason string
	// Policies lists, for kubectl, the other kinds of object that can cause it without affecting the route's status.
	Policies string
	// MayBeMeant is set if a healthy system has it too, as for a Service that is scaled to zero.
	MayBeMeant bool
}

// NoRouteCluster has no hosts. Envoy Gateway gives it the connections of a TCP or TLS listener to which no route is attached.
const NoRouteCluster = "EmptyCluster"

// Preset is what a control plane expects of its clients. Most fields correspond to those of xds.Preset.
type Preset struct {
	As                 string // the value of --as, or the first word of several
	About              string // empty unless As is a whole value
	Service, Transport string
	Node               string // the default id and cluster
	RawToken           bool
	TokenHeader        string

	// CertificateName is a DNS name in the server's default certificate.
	CertificateName string
	// UniqueNodeID is set if clients with the same id get the same configuration, whichever they ask for.
	UniqueNodeID bool
}

// The control planes that name Kubernetes objects in their configuration.
var (
	Contour = &Plane{
		Name:   "Contour",
		Preset: Preset{As: "contour", About: "a Contour proxy", Service: "eds", Node: "contour", CertificateName: "contour"},

		Servers:            []string{"contour:8001"},
		Markers:            [][]string{{"envoy-admin", "contour"}, {"envoy-admin", "stats"}},
		MonitoringClusters: map[string]string{"envoy-admin": ""},
		MonitoringStats:    []string{"envoy-admin", "stats"},
		PlaceholderStatuses: map[uint32]Placeholder{
			500: {Reason: "an invalid reference"},
			502: {Reason: "an invalid include"},
			503: {Reason: "an unusable backend Service"},
		},
		Namespace:    "projectcontour",
		RouteKind:    "HTTPProxy",
		ListenerKind: "HTTPProxy",
	}
	EnvoyGateway = &Plane{
		Name: "Envoy Gateway",
		Preset: Preset{
			As: "envoy-gateway", About: "an Envoy Gateway proxy: --node-cluster is <namespace>/<gateway>",
			Service: "ads", Transport: "delta", CertificateName: "envoy-gateway", UniqueNodeID: true,
		},

		Servers:            []string{"envoy-gateway:18000"},
		Markers:            [][]string{{"eg-ready-http"}, {"eg-stats-http"}},
		MonitoringClusters: map[string]string{"prometheus_stats": ""},
		MonitoringStats:    []string{"eg-ready-http", "eg-stats-http"},
		PlaceholderCluster: "invalid-backend-cluster",
		PlaceholderStatuses: map[uint32]Placeholder{
			500: {
				Reason:   "an invalid backend, filter or policy",
				Policies: "securitypolicy,backendtrafficpolicy,clienttrafficpolicy,envoyextensionpolicy",
			},
			503: {Reason: "a backend without endpoints", MayBeMeant: true},
		},
		Namespace:    "envoy-gateway-system",
		RouteKind:    "HTTPRoute",
		ListenerKind: "Gateway",
	}
)

// All lists the control planes in the order of help texts.
var All = []*Plane{
	{
		Name:   "Istio",
		Preset: Preset{As: "istio", CertificateName: "istiod.istio-system.svc"},

		Servers:            []string{"istiod:15010", "istiod:15012"},
		Markers:            [][]string{{"xds-grpc"}},
		MonitoringClusters: map[string]string{"prometheus_stats": "", "agent": "/healthz"},
		MonitoringStats:    []string{"stats", "agent"},
		PlaceholderCluster: "UnknownService",
	},
	{Name: "Consul", Preset: Preset{
		As: "consul", About: "a Consul proxy: --node-id is the proxy's service id",
		Service: "ads", Transport: "delta", RawToken: true, TokenHeader: "x-consul-token", CertificateName: "server.dc1.consul",
	}},
	Contour,
	EnvoyGateway,
	{Name: "kgateway", PlaceholderCluster: "blackhole-cluster"},
	{Name: "Kuma", Preset: Preset{
		As: "kuma", About: "a Kuma data plane proxy: --node-id is <mesh>.<name>",
		Service: "ads", Transport: "delta", RawToken: true, CertificateName: "kuma-control-plane.kuma-system",
	}},
	{Name: "Traffic Director", Preset: Preset{
		As: "traffic-director", About: "a client of Google's Traffic Director: --node-id is projects/<number>/networks/<name>/nodes/<id>",
		Service: "ads", Transport: "sotw",
	}},
}

func find(test func(*Plane) bool) *Plane {
	if i := slices.IndexFunc(All, test); i >= 0 {
		return All[i]
	}
	return nil
}

// PresetFor returns the preset for a value of --as, or the zero value if that names no control plane.
func PresetFor(as string) Preset {
	if p := find(func(p *Plane) bool { return as == p.As || strings.HasPrefix(as, p.As+"-") }); p != nil {
		return p.Preset
	}
	return Preset{}
}

// IsServer reports whether NAME:PORT is the xDS port of a control plane. Helm may have put a release's name before it.
func IsServer(address string) bool {
	matches := func(server string) bool { return strings.HasSuffix("-"+address, "-"+server) }
	return slices.ContainsFunc(All, func(p *Plane) bool { return slices.ContainsFunc(p.Servers, matches) })
}

// Identify returns the control plane of a proxy, or nil. has reports whether the proxy has a cluster or stat_prefix.
func Identify(has func(name string) bool) *Plane {
	hasAll := func(names []string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return !has(name) })
	}
	return find(func(p *Plane) bool { return slices.ContainsFunc(p.Markers, hasAll) })
}

// OfPlaceholder returns the control plane whose PlaceholderCluster has the name, or nil.
func OfPlaceholder(cluster string) *Plane {
	return find(func(p *Plane) bool { return cluster != "" && cluster == p.PlaceholderCluster })
}

// IsMonitoringRoute reports whether a route from a path to a cluster leads to one of the proxy's own pages.
func IsMonitoringRoute(path, cluster string) bool {
	return slices.ContainsFunc(All, func(p *Plane) bool {
		prefix, listed := p.MonitoringClusters[cluster]
		return listed && strings.HasPrefix(path, prefix)
	})
}
