// Package coverage says which parts of a configuration validation checks, and which it leaves to Envoy.
package coverage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Kind is a part of the configuration that a client accepts or rejects as a whole.
type Kind int

// The kinds, in the order of output.
const (
	File Kind = iota // in which nothing could be recognised
	Bootstrap
	Listener
	Routes
	Cluster
	Assignment
	numKinds
)

func (k Kind) String() string {
	return [...]string{"file", "bootstrap", "listener", "route configuration", "cluster", "assignment"}[k]
}

// Counts has a number for each Kind.
type Counts [numKinds]int

// Total returns the sum over all kinds.
func (c Counts) Total() (n int) {
	for _, count := range c {
		n += count
	}
	return n
}

// Owner identifies the bootstrap that holds or references a part. It is zero if there is none.
type Owner struct {
	File string
	Line int
}

func ownerOf(r *eds.Resource) Owner {
	if r.Bootstrap == nil {
		return Owner{}
	}
	owner := Owner{File: r.Bootstrap.File}
	if r.Bootstrap.Node.IsValid() {
		owner.Line = r.Bootstrap.Node.Span().Start.Line
	}
	return owner
}

// Subject is what a verdict applies to. The rejection of a static cluster applies to its whole bootstrap.
type Subject struct {
	Kind  Kind
	Owner Owner
	Parts int // how many of the checked parts share the verdict, unless Kind is Bootstrap
	// Superseded is set for the load_assignment of an EDS cluster, which has another resource too.
	Superseded bool
	// Unselected is set if the resource's file is not for this client, although other files of the run may be.
	Unselected bool

	// Cause is the finding that decided the verdict, whatever the level of its rule. It is nil if none did.
	Cause *diag.Finding
	// Obstacle is the first error that Envoy finds in the bootstrap or CDS response around a resource. If there is one, Own is
	// the verdict without such errors.
	Obstacle *diag.Finding
	Own      Decision
	// OwnIsAboutCluster is set if the verdict without obstacles is decided by the cluster, and not by an assignment from EDS.
	OwnIsAboutCluster bool
	Sibling           Sibling
	IgnoredWeights    IgnoredWeights
	// IsState is set if the entry only carries a fact about a running client.
	IsState bool
}

// Decision is a verdict with the finding that decided it, if there is one.
type Decision struct {
	diag.Verdict
	Cause          *diag.Finding
	Sibling        Sibling
	IgnoredWeights IgnoredWeights
}

// IgnoredWeights says which weights a client does not use as they are written, whatever the levels of the rules. Merged is
// about entries that have the same locality.
type IgnoredWeights struct{ Localities, Endpoints, Merged Reason }

// Reason is a finding in short. It is zero if there is none.
type Reason struct{ Rule, Message string }

// Decisions has one decision for each client.
type Decisions = [len(diag.Clients)]Decision

// Rejection returns the decision of a client that rejects a configuration for a finding.
func Rejection(f *diag.Finding, client diag.Client) Decision {
	return Decision{Verdict: diag.Verdict{Kind: diag.Rejected, Rule: f.Rule, Message: cmp.Or(f.Clients[client].Message, f.Message)}, Cause: f}
}

// OfResource returns the subject of a verdict on a resource. byCluster says that a problem of its cluster decided.
func OfResource(r *eds.Resource, byCluster bool) Subject {
	s := Subject{Owner: ownerOf(r)}
	if hasOwnAssignment(r) {
		s.Parts++
	}

	inEDSFile := r.NamedBy != nil && !r.Source.InLoadAssignment() // which may hold no assignment
	switch {
	case hasOwnAssignment(r) && !byCluster, inEDSFile && !byCluster:
		s.Kind = Assignment
	case r.Bootstrap != nil && cmp.Or(r.NamedBy, r).Shape == eds.ShapeBootstrap:
		s.Kind = Bootstrap
	case r.Cluster != nil:
		s.Kind = Cluster
		s.Superseded = r.Superseded
		s.Parts++
	}
	return s
}

func hasOwnCluster(r *eds.Resource) bool { return r.Cluster != nil && !r.Cluster.FromFlag }

// hasOwnAssignment reports whether a resource has an assignment that is not written inside its cluster.
func hasOwnAssignment(r *eds.Resource) bool {
	inline := hasOwnCluster(r) && r.Source.InLoadAssignment()
	return r.Kind() == eds.KindAssignment && !inline
}

// OfConfig returns the subject of a verdict on a bootstrap, listener or route configuration.
func OfConfig(c *eds.Config) Subject {
	s := Subject{Owner: ownerOf(c.Entry)}
	if c.Message != nil && !c.Inactive {
		s.Parts++
	}
	switch c.Message.(type) {
	case *bootstrapv3.Bootstrap:
		s.Kind = Bootstrap
	case *listenerv3.Listener:
		s.Kind = Listener
	case *routev3.RouteConfiguration:
		s.Kind = Routes
	case *clusterv3.Cluster: // one that is missing
		s.Kind = Cluster
	}
	s.IsState = c.Fact != nil
	return s
}

// Summary describes the input of a validation.
type Summary struct {
	Checked   Counts
	ByOwner   map[Owner]int // the same parts, by their bootstrap
	Unchecked []string      // such as "the Lua script"
	// UncheckedGRPC has those that gRPC may reject too.
	UncheckedGRPC []string
	// HasSocketListeners is set if some listeners are not for gRPC clients, so that gRPC has no verdict on them.
	HasSocketListeners bool
	// HasStateNotes is set if a note, and no finding, says that a running client may not serve requests.
	HasStateNotes bool
}

// Statistics is among the unchecked parts if a running Envoy did not supply them. It may then be rejecting its updates.
const Statistics = "the proxy's statistics"

// HiddenRejections is among the unchecked parts if an Envoy does not count them.
const HiddenRejections = "rejected updates, which its stats_matcher hides"

// MayMissRejections reports whether a proxy could be rejecting updates without any finding.
func MayMissRejections(s Summary) bool {
	return slices.Contains(s.Unchecked, Statistics) || slices.Contains(s.Unchecked, HiddenRejections)
}

// WithUnread returns s with what a live source did not supply, such as "listeners".
func WithUnread(s Summary, types []string) Summary {
	s.Unchecked = slices.Concat(types, s.Unchecked)
	s.UncheckedGRPC = slices.Concat(types, s.UncheckedGRPC)
	return s
}

// Input is a linked file that was validated.
type Input struct {
	*eds.File
	AssignmentsOnly bool
	Generated       bool // by istiod, so only the scripts in it are the user's own
}

// Summarize counts what was checked in some files, and names what was not.
func Summarize(inputs []Input) Summary {
	s := summarizer{Summary: Summary{ByOwner: map[Owner]int{}}, clusters: map[*eds.Cluster]bool{}, gaps: gaps{}}
	var unread []string
	for _, in := range inputs {
		for _, r := range in.Resources {
			s.addResource(r, in)
		}
		for _, list := range UnreadLists(in.File) {
			name := fmt.Sprintf("the content of %q", list.Key)
			if !slices.Contains(unread, name) {
				unread = append(unread, name)
			}
		}
		for _, c := range in.Configs {
			s.addConfig(c, in)
		}
	}
	if slices.ContainsFunc(inputs, func(in Input) bool { return in.State().HidesAnyRejections() }) { // in saved pages
		unread = append(unread, HiddenRejections)
	}
	s.gaps.addParts(s.settings)
	s.gaps.addScripts(s.generated)
	s.Unchecked = slices.Concat(unread, s.gaps.names())
	maps.DeleteFunc(s.gaps, func(g gap, _ map[string]bool) bool { return !g.forGRPC })
	s.UncheckedGRPC = slices.Concat(unread, s.gaps.names())
	return s.Summary
}

type summarizer struct {
	Summary
	clusters  map[*eds.Cluster]bool // those that were counted
	settings  []proto.Message       // that may have unchecked parts
	generated []proto.Message       // likewise, from Generated inputs
	gaps      gaps
}

func (s *summarizer) count(kind Kind, of *eds.Resource, n int) {
	s.Checked[kind] += n
	s.ByOwner[ownerOf(of)] += n
}

func (s *summarizer) addResource(r *eds.Resource, in Input) {
	if hasOwnAssignment(r) {
		s.count(Assignment, r, 1)
	}
	s.gaps.addMissingFiles(cmp.Or(r.NamedBy, r))
	if !hasOwnCluster(r) || r.Superseded || s.clusters[r.Cluster] {
		return
	}
	s.clusters[r.Cluster] = true
	s.count(Cluster, r, 1)
	running := cmp.Or(r.NamedBy, r).Shape == eds.ShapeConfigDump // so Envoy has accepted it
	if !running && !in.AssignmentsOnly && !in.Generated {
		s.settings = append(s.settings, r.Cluster.Message)
	}
}

func (s *summarizer) addConfig(c *eds.Config, in Input) {
	kind := OfConfig(c).Kind
	l, isListener := c.Message.(*listenerv3.Listener)
	isSocketListener := isListener && !c.Inactive && l.GetApiListener() == nil
	isCheckedBootstrap := kind == Bootstrap && !c.Unchecked
	if isSocketListener || isCheckedBootstrap {
		s.HasSocketListeners = true
	}

	switch {
	case c.Unchecked || c.Inactive || kind == File:
	case in.AssignmentsOnly:
		s.gaps.add(gap{noun: "listeners, routes and extensions"}, "")
	case in.Generated:
		s.count(kind, c.Entry, 1)
		s.generated = append(s.generated, c.Message)
	default:
		s.count(kind, c.Entry, 1)
		if b, ok := c.Message.(*bootstrapv3.Bootstrap); ok {
			s.count(Listener, c.Entry, len(b.GetStaticResources().GetListeners()))
		}
		s.settings = append(s.settings, c.Message)
		s.gaps.addMissingFiles(c.Entry)
	}
}
