// Package diff compares two versions of an assignment without regard to order: what changed, and what the change does to
// the traffic.
package diff

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Kind says what a Change is about.
type Kind string

// The kinds of changes.
const (
	AssignmentAdded   Kind = "assignment_added"
	AssignmentRemoved Kind = "assignment_removed"
	Renamed           Kind = "name"
	Added             Kind = "added"    // endpoint
	Removed           Kind = "removed"  // endpoint
	Moved             Kind = "moved"    // endpoint, to another priority or locality
	Weight            Kind = "weight"   // endpoint
	Health            Kind = "health"   // endpoint
	Metadata          Kind = "metadata" // endpoint
	Hostname          Kind = "hostname" // endpoint
	Endpoint          Kind = "endpoint" // another field of an endpoint, named in Field
	LocalityWeight    Kind = "locality_weight"
	Locality          Kind = "locality"  // another field of a locality, named in Field
	Policy            Kind = "policy"    // drop_overloads, overprovisioning_factor, ..., named in Field
	Cluster           Kind = "cluster"   // what the cluster around the assignment says, named in Field
	Bootstrap         Kind = "bootstrap" // what is around the cluster, named in Field
	Route             Kind = "route"     // a setting of a route or TCP proxy, named in Field
	RouteAdded        Kind = "route_added"
	RouteRemoved      Kind = "route_removed"
)

// Change is one difference. Old and New are values as a reader would write them; empty when there is none.
type Change struct {
	Kind     Kind                 `json:"kind"`
	Field    string               `json:"field,omitempty"`
	Address  string               `json:"address,omitempty"`
	Priority *uint32              `json:"priority,omitempty"` // after the change, or before it for what was removed
	Locality *simulate.LocalityID `json:"locality,omitempty"` // likewise
	Old      string               `json:"old,omitempty"`
	New      string               `json:"new,omitempty"`
	OldPath  string               `json:"old_path,omitempty"`
	NewPath  string               `json:"new_path,omitempty"`
	// CountsHosts is set for a locality's weight that equals the number of its hosts in both versions, as it does in Istio.
	CountsHosts bool `json:"-"`

	// Compare leaves the remaining fields empty. The diff command, which sees the whole configuration, sets them.
	Effect Effect `json:"effect,omitempty"`
	Limit  Limit  `json:"limit,omitempty"` // set for a timeout or a circuit breaker's limit
	Text   string `json:"text,omitempty"`  // describes a change that Old and New cannot
	File   string `json:"file,omitempty"`
	Line   int    `json:"line,omitempty"`
	InOld  bool   `json:"in_old,omitempty"` // File and Line are those of the old version
	// OldFile and OldLine are the position in the old version. They are set only in a template.
	OldFile string `json:"-"`
	OldLine int    `json:"-"`
	// Summary describes the change for people, if it can say more than the other fields. It may have several lines.
	Summary string `json:"-"`
}

// Effect says what is known about the effect of a change on requests.
type Effect string

// The effects.
const (
	Computed    Effect = "computed"     // the shares show it
	NotComputed Effect = "not_computed" // it can affect requests in ways that the shares do not show
	NoEffect    Effect = "none"         // it concerns only logs, statistics or tracing
)

// Limit says in which direction a timeout or a circuit breaker's limit changes.
type Limit string

// The directions.
const (
	Raised    Limit = "raised"
	Lifted    Limit = "lifted" // a timeout is turned off, or raised more than tenfold
	Lowered   Limit = "lowered"
	SameLimit Limit = "same" // one version spells out the default
)

// Result is the difference of one assignment.
type Result struct {
	Name    string   `json:"name"`
	OldFile string   `json:"old_file,omitempty"`
	NewFile string   `json:"new_file,omitempty"`
	Changes []Change `json:"changes"`
	// Traffic is what the changes do, by client; empty when nothing changed, or there is only one version.
	Traffic []Traffic `json:"traffic"`
	// Notes name what could not be compared, because the form of one input does not show it, and the state of a running proxy.
	Notes diag.Notes `json:"notes,omitempty"`
	// Callers are the sidecars and gateways of a mesh that have these changes. The diff command sets it if it compares several.
	Callers []string `json:"callers,omitempty"`

	compared *comparison // nil when one side does not exist
}

// AddNotes appends to Notes.
func (r *Result) AddNotes(notes ...diag.Note) { r.Notes = append(slices.Clip(r.Notes), notes...) }

// Same tells whether nothing differs.
func (r *Result) Same() bool { return len(r.Changes) == 0 }

// Pair is an assignment on both sides; one of them is nil when it exists on the other side only.
type Pair struct{ Old, New *eds.Resource }

// Compare lists the changes of a pair.
func Compare(p Pair) *Result {
	out := &Result{Changes: []Change{}, Traffic: []Traffic{}}
	if p.Old != nil {
		out.Name, out.OldFile = p.Old.Name, p.Old.File
	}
	if p.New != nil {
		out.Name, out.NewFile = p.New.Name, p.New.File
	}
	switch {
	case p.Old == nil:
		out.Changes = append(out.Changes, Change{Kind: AssignmentAdded, New: p.New.Name})
	case p.New == nil:
		out.Changes = append(out.Changes, Change{Kind: AssignmentRemoved, Old: p.Old.Name})
	default:
		c := &comparison{redacted: map[string]string{}}
		c.compare(p)
		out.AddNotes(notCompared(p)...)
		out.Changes, out.compared = append(out.Changes, c.changes...), c
		out.maskUndecoded(p)
	}
	for _, side := range []*eds.Resource{p.Old, p.New} {
		if side != nil {
			for _, state := range side.ProxyState() {
				out.AddNotes(diag.Note{Code: state.Rule, File: side.File, Text: state.Message})
			}
		}
	}
	return out
}
