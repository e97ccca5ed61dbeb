package drift

import (
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/traffic/shares"
)

// State summarizes one proxy.
type State string

// The states. A proxy is in the first one that applies.
const (
	Unreachable  State = "unreachable" // it could not be read
	Disconnected State = "disconnected"
	Rejected     State = "rejected"
	Stale        State = "stale"
	Unknown      State = "unknown" // it was read, but could not be compared, or it hides the evidence
	InSync       State = "in_sync"
)

// Report is the outcome of Run, in the JSON form of the status command.
type Report struct {
	Summary      map[State]int             `json:"summary"` // the number of proxies in each state
	Proxies      []*Proxy                  `json:"proxies"`
	Problems     []*Problem                `json:"problems"`
	Observations []*shares.ObservedCluster `json:"observations,omitempty"`
	Notes        []*Note                   `json:"notes"`
}

// Proxy is the verdict on one proxy.
type Proxy struct {
	Source   string `json:"source"`
	NodeID   string `json:"node_id,omitempty"`
	State    State  `json:"state"`
	Reason   string `json:"reason,omitempty"`
	Compared int    `json:"clusters_compared"`
	Stale    int    `json:"clusters_stale"`
	// Aspects says what was compared with anything, and so what InSync covers.
	Aspects []Aspect `json:"compared"`
	// Reasons and Unchecked are the data from which Reason is written. The first reason with a state decides State.
	Reasons   []*Reason         `json:"reasons,omitempty"`
	Unchecked []admindump.Check `json:"unchecked,omitempty"` // for lack of evidence
	// Served is what the control plane sent to the proxy's node; see ControlPlane.KeepServed.
	Served       *source.Snapshot `json:"-"`
	Names        []string         `json:"-"` // the clusters or assignments that were compared; empty for all
	Unanswered   []string         `json:"-"` // the clusters for which a server sent no assignment
	LacksFiles   bool             `json:"-"` // a file that a config source names was not compared, so Aspects are only partly covered
	FollowsPeers bool             `json:"-"` // its listeners were compared with those of replicas, and so only in their destinations
	// Err is why the proxy or its reference could not be read. Reason includes it.
	Err error `json:"-"`
}

// Aspect is a part of a proxy's configuration.
type Aspect string

// The aspects that can be compared.
const (
	Endpoints       Aspect = "endpoints"
	ClusterSettings Aspect = "cluster_settings"
	Routes          Aspect = "routes"
	Listeners       Aspect = "listeners" // their names and destinations
)

// UncomparedHostFields names what Endpoints leaves out. Dumps respell these fields, and Envoy ignores some of their updates.
const UncomparedHostFields = "hostnames, health-check ports, additional addresses"

// Problem is one set of differences in one cluster, route configuration or listener, with all the proxies that have it.
type Problem struct {
	Cluster     string   `json:"cluster"` // empty for a route configuration or listener
	Listener    string   `json:"listener,omitempty"`
	RouteConfig string   `json:"route_configuration,omitempty"`
	Changes     []Change `json:"changes"`
	// Traffic is the share of a proxy's requests to the cluster that would go elsewhere without the differences. It is nil
	// if that cannot be computed.
	Traffic *Range   `json:"traffic_affected,omitempty"`
	Proxies []string `json:"proxies"`
}

// Range spans the values of several proxies.
type Range struct {
	Min float64 `json:"min"`
	Max float64 `json:"max"`
}

// ChangeKind says how a proxy differs from what is expected.
type ChangeKind string

// The kinds of changes.
const (
	Missing         ChangeKind = "missing"
	Extra           ChangeKind = "extra"
	Changed         ChangeKind = "changed"
	PendingRemoval  ChangeKind = "pending_dynamic_removal"
	MissingCluster  ChangeKind = "missing_cluster"
	ExtraCluster    ChangeKind = "extra_cluster"
	MissingListener ChangeKind = "missing_listener"
	ExtraListener   ChangeKind = "extra_listener"
	Warming         ChangeKind = "warming"
)

// Change is one difference.
type Change struct {
	Kind     ChangeKind `json:"kind"`
	Address  string     `json:"address,omitempty"`
	Locality string     `json:"locality,omitempty"`
	Field    string     `json:"field,omitempty"` // cluster.NAME for a setting
	Actual   string     `json:"actual,omitempty"`
	Expected string     `json:"expected,omitempty"`
}

// Readable returns the change with its localities as they are written for people.
func (c Change) Readable() Change {
	c.Locality = canonical.ReadableLocality(c.Locality)
	if c.Field == fieldPlacement {
		c.Actual = canonical.ReadableLocality(c.Actual)
		c.Expected = canonical.ReadableLocality(c.Expected)
	}
	return c
}

// settingPrefix begins the Field of a change of a cluster's own settings.
const settingPrefix = "cluster."

// isOfCluster reports whether CDS has to deliver the change.
func (c Change) isOfCluster() bool {
	return c.Kind == MissingCluster || c.Kind == ExtraCluster || strings.HasPrefix(c.Field, settingPrefix)
}

func (c Change) isOfEndpoints() bool { return !c.isOfCluster() }

// Note states an assumption or a limit of the comparison.
type Note struct {
	Message       string   `json:"message"`
	Proxies       []string `json:"proxies"`
	IsRemark      bool     `json:"-"` // it says nothing about what was compared
	IsWarning     bool     `json:"-"` // it is about a file that was not compared
	IsMissingFile bool     `json:"-"` // the reference lacks that file
}

// Deviations counts the endpoints whose observed share is flagged.
func (r *Report) Deviations() int {
	n := 0
	for _, o := range r.Observations {
		for _, e := range o.Endpoints {
			if e.Deviates {
				n++
			}
		}
	}
	return n
}
