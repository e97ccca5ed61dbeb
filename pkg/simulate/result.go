package simulate

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Result is the expected traffic of one assignment under one client, in the JSON shape of the simulate command. All
// shares are fractions of all requests that reach the cluster: dropped, unavailable and the endpoints' shares add up to 1.
//
// The result of a route or an aggregate cluster spans several clusters. Clusters lists them, and each priority, endpoint
// and drop names its own. Shares are then fractions of the requests to the route or aggregate, and LocalReply and
// Untraced are part of the sum.
type Result struct {
	Name    string   `json:"name"`
	File    string   `json:"file"`
	Line    int      `json:"line,omitempty"`
	Client  string   `json:"client"`
	Cluster *Cluster `json:"cluster,omitempty"`
	// Environments are those of a project's settings that deploy it.
	Environments []string `json:"environments,omitempty"`
	// APIVersion that the assignment is written in; it is simulated after the upgrade to v3.
	APIVersion string `json:"api_version,omitempty"`
	// Policy picks the endpoints. It starts with "load_aware_locality > " if that chooses the locality.
	Policy string `json:"policy"`
	// Unit is "connections" if shares are of a TCP proxy's new connections, and "mixed" if routes use the cluster too.
	Unit Unit `json:"unit,omitempty"`

	Verdict diag.VerdictKind `json:"verdict"`
	Message string           `json:"message"` // the client's; empty for accept
	// Cause is the finding that decided the verdict. It is nil unless Options.Judge found one.
	Cause *diag.Finding `json:"-"`
	// Method says how the shares were found: analytic, exact enumeration or exact hash space.
	Method string     `json:"method"`
	Notes  diag.Notes `json:"notes"` // what was assumed

	// WhatIfs states how the simulation departs from the input. The caller sets it, in its own terms.
	WhatIfs []string `json:"what_ifs,omitempty"`

	Dropped float64 `json:"dropped"`
	Drops   []Drop  `json:"drops"`
	// DroppedAsWritten is the sum of Drops if the client does not take the assignment, and so drops nothing.
	DroppedAsWritten float64 `json:"dropped_as_written,omitempty"`
	Unavailable      float64 `json:"unavailable"` // the share that finds no endpoint
	Panic            bool    `json:"panic"`       // every priority is in panic

	Route    *Route         `json:"route,omitempty"`
	Clusters []ClusterShare `json:"clusters,omitempty"`
	// LocalReply is the share that the proxy answers itself with a redirect or a direct response.
	LocalReply float64 `json:"local_reply,omitempty"`
	// Untraced is the share that cannot be followed to an endpoint with the given input. Notes says why.
	Untraced float64 `json:"untraced,omitempty"`

	ZoneAware ZoneAware `json:"zone_aware"`
	Subset    *Subset   `json:"subset"` // nil without subsets

	Priorities []Priority `json:"priorities"`
	Endpoints  []Endpoint `json:"endpoints"`      // in document order
	Keys       []Key      `json:"keys,omitempty"` // with hash keys

	Labels []Label `json:"labels,omitempty"` // for the envoy.lb keys that have two to five values

	RPS    float64 `json:"rps,omitempty"`
	Sample *Run    `json:"sample,omitempty"` // with --requests
	Steps  []Step  `json:"steps,omitempty"`  // with --explain

	Outcome  *Outcome  `json:"outcome,omitempty"` // with --unreachable or --max-failed
	Fleet    *Fleet    `json:"fleet,omitempty"`
	Failures []Failure `json:"failures,omitzero"` // worst first
	Capacity *Capacity `json:"capacity,omitempty"`

	// Others are the results of the further libraries of Options.Libraries whose shares differ, or of those that accept
	// what another rejects. Their Client is the library.
	Others []*Result `json:"-"`

	// LocalityWeighted is the result if the cluster uses locality weights. The simulate command sets it when the cluster is
	// not in the input and the shares differ.
	LocalityWeighted *Result `json:"locality_weighted,omitempty"`

	// HealthyInCluster is the fraction of all hosts that are healthy. It is set if Options.OnlySubset left some out of Endpoints.
	HealthyInCluster *float64 `json:"-"`

	// Missed are the changes that select no endpoint (Options.Optional), in their order.
	Missed []Missed `json:"-"`

	advice  diag.Advice
	routing *routing // see Rerun

	// cla is what was simulated, with the what-ifs in it; Group and Index of the endpoints are places in it.
	cla *endpointv3.ClusterLoadAssignment
	// pick is the index of the endpoint that a request hash goes to, -1 for none; nil for policies without hash.
	pick func(hash uint64) int
	ring *lb.Ring // set if this ring alone determines pick
	// hashNames has, if pick is set, the text that is hashed for each endpoint in place of its address, or "".
	hashNames []string

	tableEntries int64
}

// Missed is a change that selects no endpoint of the assignment, and why. A list has one for each member that selects none.
type Missed struct {
	Change int // index in Options.Changes
	Err    error
}

// Cluster is what a result says about the Cluster around the assignment.
type Cluster struct {
	Name string `json:"name"`
	Type string `json:"type"`           // EDS, STATIC, ..., or the name of a cluster_type
	File string `json:"file,omitempty"` // set if the cluster is not in the assignment's file
}

// Route describes how requests get from a listener to their clusters.
type Route struct {
	Request     string `json:"request,omitempty"` // "GET example.com/"; empty when no particular request was followed
	Listener    string `json:"listener,omitempty"`
	RouteConfig string `json:"route_config,omitempty"`
	VirtualHost string `json:"virtual_host,omitempty"`
	// Matches are the routes that take the requests. There is more than one only with runtime_fraction.
	Matches []RouteMatch `json:"matches"`
}

// RouteMatch is one route of a virtual host, or a TCP proxy.
type RouteMatch struct {
	Name   string  `json:"name"`   // the route's name, or its position: "routes[2]"
	Match  string  `json:"match"`  // "prefix /api"
	Action string  `json:"action"` // "cluster web", "redirect"
	Share  float64 `json:"share"`
}

// ClusterShare is one cluster behind a route or an aggregate cluster. Each name appears once in a result, and an
// aggregate cluster is represented by its members.
type ClusterShare struct {
	Name      string `json:"name"`
	Aggregate string `json:"aggregate,omitempty"` // the aggregate cluster through which it is reached
	Policy    string `json:"policy,omitempty"`
	// Share is everything that is sent to the cluster, including Dropped, Unavailable and Untraced.
	Share       float64 `json:"share"`
	Dropped     float64 `json:"dropped"`
	Unavailable float64 `json:"unavailable"`
	Untraced    float64 `json:"untraced,omitempty"`
	Rate        float64 `json:"rate,omitempty"`
	Why         string  `json:"why"`
}

// Drop is one category of drop_overloads. Configured is its own fraction, Share what it takes of all requests.
type Drop struct {
	Cluster    string  `json:"cluster,omitempty"` // set if the result has Clusters
	Category   string  `json:"category"`
	Configured float64 `json:"configured"`     // the rate for the requests that reach it
	Share      float64 `json:"share"`          // of all requests
	Rate       float64 `json:"rate,omitempty"` // Share times rps
	Filter     string  `json:"-"`              // the name of the filter that aborts the requests, if one does
}

// ZoneAware is how priority 0 is routed by zone: off, none (a condition is missing), direct or residual.
type ZoneAware struct {
	// Mode is off, none, direct or residual, or mixed if it differs between callers or clusters.
	Mode   string `json:"mode"`
	Reason string `json:"reason"`
}

// Subset is which endpoints a request is balanced over when the cluster has subsets.
type Subset struct {
	Kind   string         `json:"kind"` // "mixed" if a route divides the requests among several subsets
	Match  map[string]any `json:"match,omitempty"`
	Hosts  int            `json:"hosts"`
	Reason string         `json:"reason"`

	// Route names the route that selects the subsets, in the result of a cluster that follows one.
	Route string `json:"-"`
	// Parts are the subsets of the kind "mixed".
	Parts []Subset `json:"-"`
}

// Percents are integers in percent, one for each health class that gets traffic.
type Percents struct {
	Healthy  uint32 `json:"healthy"`
	Degraded uint32 `json:"degraded"`
}

// Priority is one level.
type Priority struct {
	Cluster      string     `json:"cluster,omitempty"` // set if the result has Clusters
	Priority     uint32     `json:"priority"`
	Availability *Percents  `json:"availability"` // null for gRPC, which has none
	Load         Percents   `json:"load"`
	Panic        bool       `json:"panic"`
	Share        float64    `json:"share"`
	Unavailable  float64    `json:"unavailable"` // sent here, and no endpoint took it
	Rate         float64    `json:"rate,omitempty"`
	Hosts        int        `json:"hosts"`
	Healthy      int        `json:"healthy"`
	Degraded     int        `json:"degraded"`
	Excluded     int        `json:"excluded"`
	Localities   []Locality `json:"localities"`
	Why          string     `json:"why,omitempty"`
}

// Locality is one locality of a priority. EffectiveWeight is what the weight counts for after health; 0 where locality
// weights are not used.
type Locality struct {
	LocalityID
	Weight          uint32  `json:"weight"`
	EffectiveWeight float64 `json:"effective_weight"`
	Share           float64 `json:"share"`
	Rate            float64 `json:"rate,omitempty"`
	Hosts           int     `json:"hosts"`
	Healthy         int     `json:"healthy"`
	// ZoneReason says why zone-aware routing gives the locality its share. It is empty if no request is routed by zone.
	ZoneReason string `json:"-"`
}

// Endpoint is one endpoint; every endpoint of the assignment is listed, in document order.
type Endpoint struct {
	Cluster  string     `json:"cluster,omitempty"` // set if the result has Clusters
	Address  string     `json:"address"`
	Hostname string     `json:"hostname,omitempty"`
	Path     string     `json:"path"`
	Priority uint32     `json:"priority"`
	Locality LocalityID `json:"locality"`
	Health   string     `json:"health_status"`
	// Class is healthy, degraded, unhealthy, excluded, duplicate or ignored.
	Class  string  `json:"class"`
	Weight uint32  `json:"weight"`
	Share  float64 `json:"share"`
	// BusyShare is what Share approaches under load, if Envoy's least_request makes that differ. Hosts are assumed to be
	// equally fast.
	BusyShare float64 `json:"busy_share,omitempty"`
	// PeakShare is an upper bound for a host of a middle weight that can exceed both shares at moderate load.
	PeakShare float64 `json:"peak_share,omitempty"`
	Rate      float64 `json:"rate,omitempty"`
	// Attempts is the mean number of attempts that the endpoint gets per request, including retries. It and Unreachable are
	// set if the result has an Outcome.
	Attempts    float64 `json:"attempts,omitempty"`
	Unreachable bool    `json:"unreachable,omitempty"`
	// Failed is set if a Fail change took the endpoint. It then refuses connections, even if its Health stays DRAINING.
	Failed bool `json:"-"`
	*Sampled
	Why string `json:"why"`
	// IdleReason is Why in a few words, if the load balancer has a reason to pass over the endpoint.
	IdleReason string `json:"-"`
	// SlowStart is the factor by which slow start multiplies the weight. It is 0 unless the endpoint is warming up.
	SlowStart float64 `json:"-"`

	// Group and Index are the endpoint's place: endpoints[Group].lb_endpoints[Index].
	Group int `json:"-"`
	Index int `json:"-"`
	// Name is the host name that Address was resolved from; empty unless --resolve was used.
	Name string `json:"resolved_from,omitempty"`
}

// Label is the traffic to the endpoints that have one value of an envoy.lb label. Package edscheck sets
// Result.Labels; the functions of this package leave it empty.
type Label struct {
	Key       string  `json:"key"`
	Value     string  `json:"value"`
	Endpoints int     `json:"endpoints"`
	Share     float64 `json:"share"` // of all requests
}

// The classes of endpoints.
const (
	ClassHealthy   = "healthy"
	ClassDegraded  = "degraded"
	ClassUnhealthy = "unhealthy"
	ClassExcluded  = "excluded"
	ClassDuplicate = "duplicate"
	ClassIgnored   = "ignored"
)

// Sampled is what seeded requests gave an endpoint.
type Sampled struct {
	Requests      int64   `json:"requests"`
	SampledShare  float64 `json:"sampled_share"`
	StandardError float64 `json:"standard_error"` // of SampledShare around Share
}

// Run is the whole of the seeded requests.
type Run struct {
	Requests    int64  `json:"requests"`
	Seed        uint64 `json:"seed"`
	Dropped     int64  `json:"dropped"`
	Unavailable int64  `json:"unavailable"`
	LocalReply  int64  `json:"local_reply,omitempty"`
	Untraced    int64  `json:"untraced,omitempty"`
}

// Key is where the requests with one hash key go. Address is empty when no endpoint takes them.
type Key struct {
	Cluster string `json:"cluster,omitempty"` // set if the result has Clusters
	Key     string `json:"key"`
	Hash    uint64 `json:"hash,string"`
	Address string `json:"address"` // empty if there is no endpoint
}

// Step is one line of the computation, in the client's order.
type Step struct {
	Stage string `json:"stage"`
	Text  string `json:"text"`
}

// Accepted tells whether the client takes the assignment, so that the shares are those of its traffic.
func (r *Result) Accepted() bool { return r.Verdict == diag.Accept }

// UsesPanic reports whether some requests go to the endpoints of a priority that is in panic.
func (r *Result) UsesPanic() bool {
	return slices.ContainsFunc(r.Priorities, func(p Priority) bool { return p.Panic && p.Share > 0 })
}
