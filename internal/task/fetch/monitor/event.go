package monitor

import (
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Kind is the type of an Event. The values appear in JSON output.
type Kind string

// The kinds of events.
const (
	Updated         Kind = "update"
	Removed         Kind = "removed"
	Failed          Kind = "error"
	Expired         Kind = "expired"
	Stalled         Kind = "stalled"
	Warning         Kind = "warning"
	ClustersChanged Kind = "clusters"
	Connecting      Kind = "connecting"
	Connected       Kind = "connected"
	Disconnected    Kind = "disconnected"
	TimedOut        Kind = "timeout"
)

// Code identifies a fault of a server. The values appear in JSON output.
type Code string

// The codes. docs/reference/codes.md is made of these comments.
const (
	// The server keeps sending the same content, and clients must process it each time. Make it send a response, and change
	// the version, only when the content changes.
	CodeResendLoop Code = "resend_loop"
	// The server sends new content under one of the resource's last eight versions. This is not reported for istiod, which
	// does so by design.
	CodeVersionReused Code = "version_reused"
	// The server sends new content with one of the last eight nonces of that type and stream.
	CodeNonceReused Code = "nonce_reused"
	// The server changes only the order of lists in a cluster, which makes Envoy rebuild it. This does not apply to gRPC.
	CodeReordered Code = "reordered"
	// The server responds with another `type_url`, and what was requested is still missing.
	CodeWrongType Code = "wrong_type"
	// The server responds with other names, and what was requested is still missing.
	CodeWrongName Code = "wrong_name"
	// The server adds or changes a cluster, but does not send its assignment afterwards. The cluster's `initial_fetch_timeout`
	// is 0s, so Envoy waits without a time limit, and does not use the new version until the assignment comes. The `event` is
	// `stalled`. This does not apply to gRPC.
	CodeWarming Code = "warming"
	// The server lets `endpoint_stale_after` pass without sending the assignment again. The `event` is `expired`. This does not
	// apply to gRPC.
	CodeStaleAfter Code = "stale_after"
	// A name that you gave matches no assignment or cluster, one second after the server has answered.
	CodeUnknownName Code = "unknown_name"
	// The server answers no request of the node.
	CodeNoResponse Code = "no_response"
	// The server's first response after a reconnection removes all endpoints of an assignment, or all clusters.
	CodeEmptied Code = "emptied"
	// A watched Envoy or gRPC client has rejected an update. The `event` is `error`.
	CodeProxyRejected Code = "proxy_rejected"
	// A watched Envoy has lost its stream to the server.
	CodeProxyDisconnected Code = "proxy_disconnected"
	// A watched Envoy has a stream to the server again. The `event` is `connected`.
	CodeProxyConnected Code = "proxy_connected"
	// Something else is wrong with a watched Envoy or gRPC client: a resource is warming, missing or expired. The message names the rule.
	CodeClientState Code = "client_state"
)

// Event is a change in what the client holds or in its connection, or a fault of the server.
type Event struct {
	Kind    Kind
	Code    Code   // for Warning, and for other kinds if they have one of these causes
	Rule    string // for a Warning that is a finding
	Time    time.Time
	Name    string
	Version string
	Text    string
	Causes  []delivery.Cause // of a silence, the likeliest first

	// For Updated. ClustersChanged has Rejected and Report if the response has errors.
	First        bool             // the first version of this name, or the first since its cluster had no hosts
	Rejected     bool             // the client does not apply it
	KeepsNothing bool             // a cluster has no previous version to go on with
	InDoubt      bool             // Envoy may or may not apply it, because of a later error in its response
	Change       *Change          // nil if the resource could not be decoded
	Report       *validate.Report // nil if validation is off

	// For ClustersChanged:
	Clusters, Subscriptions int
	NotEDS                  []string // "name: reason"
}

// Change is the effect of a new version of an assignment.
type Change struct {
	Assignment *eds.Resource // the new version
	Endpoints  int           // in the new version
	Changes    []diff.Change
	Problems   []diag.Problem // from the rules that compare two versions
	Move
	// Dropped and Unavailable are fractions of the requests after the change.
	Dropped, Unavailable float64
	// NoCluster is set if the cluster is unknown, so that the fractions assume default settings.
	NoCluster bool
	// HasSubsets is set if the fractions cover only the requests without a metadata match.
	HasSubsets bool
}

// version is one version of an assignment with its traffic.
type version struct {
	resource *eds.Resource
	members  []*eds.Resource  // of an aggregate cluster
	traffic  *simulate.Result // nil if it cannot be simulated
	copies   []*eds.Resource  // see Watcher.copies
}

func (v *version) endpoints() (n int) {
	for _, r := range append([]*eds.Resource{v.resource}, v.members...) {
		for _, group := range r.Assignment.GetEndpoints() {
			n += len(group.GetLbEndpoints())
		}
	}
	return n
}

// clusterIndex finds the members of an aggregate cluster.
type clusterIndex map[string]*eds.Resource

func (c clusterIndex) Assignment(name string) *eds.Resource { return c[name] }

// Complete is true because only a running Envoy supplies aggregate clusters, and its dump has every active cluster.
func (c clusterIndex) Complete() bool { return true }

func (c *Checker) simulationOptions() *simulate.Options {
	// The checker already has the verdict.
	return &simulate.Options{EnvoyVersion: c.Options.EnvoyVersion, Getenv: c.Options.Getenv, Libraries: c.Options.Libraries, Force: true, AssumeAccepted: true}
}

func (c *Checker) simulate(r *eds.Resource) *version { return c.simulateWith(r, c.simulationOptions()) }

func (c *Checker) simulateWith(r *eds.Resource, options *simulate.Options) *version {
	if c.Options.AsDocumented {
		r = oldapi.Resolve(r)
	}
	v := &version{resource: r}
	if r.Dumped != nil && r.IsAggregate() {
		options.Clusters = clusterIndex(r.Dumped.Assignments)
		for _, name := range policy.AggregateMembers(r.Cluster.Message) {
			if member := r.Dumped.Assignments[name]; member != nil {
				v.members = append(v.members, member)
			}
		}
	}
	if result, err := simulate.FromResource(r, c.Client, options); err == nil {
		v.traffic = result
	}
	return v
}

// withoutEndpoints returns the version that stands for an empty cluster.
func (c *Checker) withoutEndpoints(r *eds.Resource) *version {
	empty := *r
	empty.Assignment = &endpointv3.ClusterLoadAssignment{ClusterName: r.Name}
	if limit := r.Assignment.GetPolicy().GetEndpointStaleAfter(); limit != nil {
		empty.Assignment.Policy = &endpointv3.ClusterLoadAssignment_Policy{EndpointStaleAfter: limit}
	}
	empty.Original = empty.Assignment
	return c.simulate(&empty)
}

// compare describes the step from one version to the next, except for its Move. before is nil for the first version.
func compare(before, after *version, o validate.Options) *Change {
	change := &Change{Assignment: after.resource, NoCluster: after.resource.Cluster == nil, HasSubsets: after.hasSubsets(), Endpoints: after.endpoints()}
	if after.traffic != nil {
		change.Dropped, change.Unavailable = after.traffic.Dropped, after.traffic.Unavailable
	}
	if before == nil {
		return change
	}
	change.Changes = diff.Compare(diff.Pair{Old: before.resource, New: after.resource}).Changes
	for _, members := range diff.Match(before.members, after.members) {
		change.Changes = append(change.Changes, diff.Compare(members).Changes...)
	}
	if len(change.Changes) == 0 {
		return change
	}
	if !coverage.OnlyGRPC(o.Clients) {
		change.Problems = lint.UpdateProblems(validate.Context(before.resource, o), validate.Context(after.resource, o))
	}
	return change
}
