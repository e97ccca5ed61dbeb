package simulate

import (
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Options are everything that a simulation takes beside the resource. The zero value simulates the resource as it is
// under the newest Envoy, and checks only the API's constraints.
type Options struct {
	// Judge gives both clients' verdicts on a resource; if it is nil, only the API's constraints are checked.
	// edscheck.SimulationOptions sets it. If the caller names some clients, the verdicts of the others may be wrong.
	Judge func(r *eds.Resource, only ...diag.Client) coverage.Decisions
	// AssumeAccepted skips the checks, for a caller that has the verdict already.
	AssumeAccepted bool

	EnvoyVersion int // minor version: 40 is 1.40; 0 is the newest
	// Policy replaces the cluster's load balancing policy: one of Policies.
	Policy string
	// OriginalAPI follows the parts of the original API that validate.Options.AsDocumented accepts. Locality weights count
	// unless a known cluster ignores them.
	OriginalAPI bool
	// AsDocumented implies OriginalAPI. It also uses locality weights in every cluster, and reads a plain number as a
	// drop_percentage.
	AsDocumented bool
	// Force computes the shares of an assignment that the client rejects, as if it did not.
	Force bool
	// Getenv reads gRPC's environment variables; nil is an empty environment.
	Getenv func(string) string
	// Libraries are those that gRPC stands for; by default, grpc-go. The shares are those of the first. See Result.Others.
	Libraries diag.Libraries
	// Advice is added to the notes that more input would resolve.
	Advice diag.Advice

	Changes []Change     // what-if, in order
	Drops   []DropChange // what-if, in order; they apply to every cluster
	// Optional: a change that selects no endpoint changes nothing and is listed in Result.Missed. It is an error without.
	Optional bool

	PanicThreshold         *float64 // percent
	OverprovisioningFactor *uint32  // percent
	LocalityWeighted       *bool
	NodeLocality           *corev3.Locality
	LocalCluster           *endpointv3.ClusterLoadAssignment // of the cluster that local_cluster_name names
	MetadataMatch          map[string]any                    // the route's metadata_match under envoy.lb
	Runtime                map[string]string
	// Resolve has the addresses (IP or IP:port) of host names in DNS clusters.
	Resolve map[string][]string
	// Clusters finds the members of aggregate clusters and the targets of routes. If it is nil, members are looked up in
	// the bootstrap around the aggregate cluster.
	Clusters ClusterSet
	// MayBeElsewhere, if set, reports whether a cluster that a complete ClusterSet lacks may still exist, because the set was
	// generated from only some of the services. Requests to such a cluster are untraced.
	MayBeElsewhere func(cluster string) bool

	HashKeys []string
	Requests int64 // seeded requests; 0 is none
	Seed     uint64
	RPS      float64
	// ManyClients is set if RPS is the total of an unknown number of clients, so that the limits of one do not apply to it.
	ManyClients bool
	Explain     bool
	// Busy computes every figure for hosts under load, so that Endpoint.Share is what Endpoint.BusyShare otherwise is.
	Busy bool
	// Outcome asks for Result.Outcome. An Unreachable change implies it.
	Outcome bool
	// BeforeDetection computes the state in which Envoy has not yet detected any endpoint of an Unreachable change.
	BeforeDetection bool
	// Progress, if set, is called from time to time with the number of Requests simulated since the previous call.
	Progress func(requests int64)

	// Cache, if set, is shared by the simulations of routes with these options or copies of them.
	Cache *Cache
	// Budget, if set, is shared by all simulations of a run.
	Budget *Budget
	// SmallTables makes a large hash ring or Maglev table as small as Maglev's default. It is for callers that ask only whether
	// requests are served, and not for the exact shares of hosts.
	SmallTables bool
	// WithoutSubsets computes the shares of the whole cluster, as if it had no subsets.
	WithoutSubsets bool
	// OnlySubset, if set, lets Envoy's result leave out the hosts that the metadata match does not select. Its shares, verdict and
	// notes stay the same, but it has no hash table, and its priorities and localities do not count every host. It saves the
	// work for a cluster's other subsets.
	OnlySubset *labelindex.Cache

	// tables of one step of a sweep are used again by the next.
	tables *envoy.Tables
}

// Policies are the values of Options.Policy.
func Policies() []string {
	return []string{"round_robin", "least_request", "random", "ring_hash", "maglev", "pick_first", "weighted_round_robin"}
}

// ChangeKind says what a Change does to the endpoints that it selects.
type ChangeKind uint8

// The kinds of changes.
const (
	SetHealth         ChangeKind = iota
	SetWeight                    // load_balancing_weight
	Fail                         // UNHEALTHY
	Unreachable                  // no connection succeeds
	SetAge                       // time since the endpoint became healthy, for slow start (Envoy)
	SetLocalityWeight            // load_balancing_weight of the localities that the endpoints are in
)

// Change is one what-if.
type Change struct {
	Kind     ChangeKind
	Selector selector.Selector
	Health   corev3.HealthStatus // SetHealth
	Weight   uint32              // SetWeight, SetLocalityWeight
	// Count and Percent bound how many of the selected endpoints Fail takes: the first Count, or Percent of them rounded to
	// the nearest. Both nil: all. Serving endpoints come first, then those that an earlier change made unreachable, then
	// draining and then unhealthy ones. Each kind is spread evenly over the localities.
	Count   *int
	Percent *float64
	Age     time.Duration // SetAge
}
