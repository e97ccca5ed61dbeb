package eds

import (
	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Source is how an assignment reaches Envoy.
type Source string

// The sources (--source).
const (
	FromBootstrap Source = "bootstrap"
	FromCDS       Source = "cds"
	FromFile      Source = "file"
	FromSotW      Source = "sotw"
	FromDelta     Source = "delta"
	FromREST      Source = "rest"
)

// InLoadAssignment tells whether an assignment of this source is the load_assignment of a cluster, not an EDS resource.
func (s Source) InLoadAssignment() bool { return s == FromBootstrap || s == FromCDS }

// Origin is where the EDS cluster is defined: OriginBootstrap or OriginCDS (--cluster-origin).
type Origin string

// The origins.
const (
	OriginBootstrap Origin = "bootstrap"
	OriginCDS       Origin = "cds"
)

// Shape is what was found around an assignment (--input-shape).
type Shape string

// The shapes.
const (
	ShapeAssignment    Shape = "assignment"
	ShapeList          Shape = "list"
	ShapeResponse      Shape = "response"
	ShapeDeltaResponse Shape = "delta-response"
	ShapeAny           Shape = "any"
	ShapeResource      Shape = "resource" // Resource wrapper or {name, resource}
	ShapeCluster       Shape = "cluster"
	ShapeCDS           Shape = "cds" // a response whose resources are Clusters
	ShapeBootstrap     Shape = "bootstrap"
	ShapeConfigDump    Shape = "config-dump"
	ShapeEmbedded      Shape = "embedded" // text inside a ConfigMap or the like
)

// Resource is one assignment with all that is known about it.
type Resource struct {
	File       string // as shown to the user
	Name       string // cluster_name, or what stands in for it when that is empty or unreadable
	APIVersion envoyapi.APIVersion
	Shape      Shape
	Source     Source
	// SourceGiven: the source was said by the user, not taken from the shape.
	SourceGiven bool
	Origin      Origin // where the EDS cluster is defined

	// Assignment is the v3 message that all checks and simulations use. It is never nil; where text could not be
	// decoded it holds what could.
	Assignment *endpointv3.ClusterLoadAssignment
	// Original is the message in the resource's own API version: Assignment itself for v3. PGV runs on it.
	Original proto.Message

	Cluster   *Cluster   // nil when there is none at hand
	Bootstrap *Bootstrap // nil when the resource is in no bootstrap
	// Dumped is the bootstrap in the same config dump, which a running Envoy has taken: no rule judges it.
	Dumped *Bootstrap
	// CoarseHealth: the health is that of a config dump, where DRAINING endpoints are UNHEALTHY. Callers should use Shows.
	CoarseHealth bool
	// Hosts is the state of the hosts in /clusters, which tells EDS health from local checks; nil if the input lacks it.
	Hosts    []*adminv3.HostStatus
	Response *Response // nil when the resource stands alone

	// Problems are what the decoder found, in document order.
	Problems []diag.Problem
	// Around are what the decoder found in the text around the assignment (its response, its bootstrap, the whole file).
	// They count for the verdict of every resource of that text; as a finding each is reported once, for the first.
	Around []diag.Problem
	// Unreadable: text that Envoy's reader refuses, so that no client ever gets a resource (gRPC: not_applicable).
	Unreadable bool

	// Absent: there is no assignment. The entry stands for a file or a response that holds none (Name is empty), so that
	// its problems (syntax, eds-empty-update, no-assignment) have a verdict, or for a Cluster without load_assignment
	// (Cluster is set, Name is its EDS name). Only rules about the text, the response and the cluster apply.
	// Callers should use Kind.
	Absent bool
	// Alternative is the same resource read with the other choice where both spellings of a field are present: Envoy
	// chooses at random, and the verdict is that of the worse one. Usually nil.
	Alternative *Resource
	// Unresolved is set if the resource is read as the original API documents it, and is the resource as it was written.
	Unresolved *Resource
	// OldTypeRequested is set if the client asked a server for the v2 or v3alpha type, which is then not among the Problems.
	OldTypeRequested bool
	// Followed: it came from the EDS file that a bootstrap names.
	Followed bool
	// WasFollowed takes the place of Followed if that file is reported on its own.
	WasFollowed bool
	// NamedBy is the entry of the cluster whose EDS file it stands in, with the problems of that cluster's own file; else nil.
	NamedBy *Resource
	// References are the files that the config sources of this bootstrap, listener or cluster name.
	References []xdsfile.Reference
	// Superseded is set for the load_assignment of an EDS cluster, which is checked but gets no traffic. Another resource
	// stands for the cluster.
	Superseded bool
	// Embedded: it stands as text inside another document, such as a ConfigMap.
	Embedded bool
	// host is the string that is its text then, and folder the mapping or list around that.
	host, folder document.Node
	// Suffix is the extension of the file as Envoy sees it (".yaml"; "" for none), for messages about the file itself.
	Suffix string
	// Node is the assignment in its document; invalid for binary and text proto.
	Node document.Node

	text   *textpb.Node           // the assignment in text proto, nil elsewhere
	status *adminv3.ClusterStatus // its cluster in /clusters, or nil
	// stateNotes are the part of ProxyState that limits simulations, but gives no finding.
	stateNotes []diag.Problem
}

// Cluster is the Cluster around an assignment.
type Cluster struct {
	// File that the cluster stands in, as shown; not always that of the assignment.
	File string
	// Message has the fields that edsctl models; Anys of types it does not know stay undecoded.
	Message *clusterv3.Cluster
	// Problems are what the decoder found in the cluster outside its load_assignment; their paths start at the cluster.
	Problems []diag.Problem
	// Unreadable: Envoy's reader refuses the text of the cluster.
	Unreadable bool
	// Index is the position among the static clusters of the bootstrap, or in the CDS response.
	Index int
	// FromFlag: the cluster came from --cluster FILE or flags, not from the resource's own document.
	FromFlag bool
	// Node is the cluster in its document; invalid when not from text.
	Node document.Node

	text       *textpb.Node                   // the cluster in text proto
	grpcPolicy *clusterv3.LoadBalancingPolicy // see GRPCPolicy; nil: that of Message
}

// Surroundings are the bootstrap around the resource, which may stand in a config dump; nil when there is none.
func (r *Resource) Surroundings() *Bootstrap {
	if r.Bootstrap == nil {
		return r.Dumped
	}
	return r.Bootstrap
}

// HasUnknown tells whether the cluster was written with a field of this name, which v3 does not have.
func (c *Cluster) HasUnknown(name string) bool {
	if c == nil {
		return false
	}
	for _, p := range c.Problems {
		if p.Rule == "unknown-field" && len(p.Path) == 1 && p.Path[0].Name == name {
			return true
		}
	}
	return false
}

// Bootstrap holds what edsctl models of the bootstrap around a resource.
type Bootstrap struct {
	// Message is the decoded bootstrap without its static clusters, which are in Clusters.
	Message *bootstrapv3.Bootstrap

	File                string // that it stands in, as shown; not always that of the assignment
	NodeID, NodeCluster string
	nodeIsUnread        bool                       // the text has a value for either that could not be decoded
	NodeLocality        *corev3.Locality           // nil when absent
	LocalClusterName    string                     // cluster_manager.local_cluster_name
	HasADS              bool                       // dynamic_resources.ads_config is present
	ADSIsDelta          bool                       // its api_type is DELTA_GRPC or AGGREGATED_DELTA_GRPC
	HasCDS              bool                       // dynamic_resources.cds_config is present
	CDSFile             string                     // the file of cds_config, if it was read
	CDSClusters         []*Cluster                 // the clusters in that file; nil if they are not known
	StaticLayers        []*structpb.Struct         // layered_runtime.layers[].static_layer, in order (the last wins)
	Clusters            []*Cluster                 // static_resources.clusters, all of them
	named               map[string][]*Cluster      // the same by name, made by the loader
	entries             map[string]*structpb.Value // of the static layers by key, made by the loader
	aggregates          map[string]*Cluster        // the first aggregate cluster over a name, made by the loader
	HasInternalListener bool                       // bootstrap_extensions has envoy.bootstrap.internal_listener
	// Assignments by the name of their cluster, of all static clusters that have one at hand, by EDS file too: the local
	// cluster's is needed for zone awareness.
	Assignments map[string]*Resource
	Node        document.Node // root of the bootstrap
	text        *textpb.Node  // the same in text proto
}

// Response is the response (DiscoveryResponse or DeltaDiscoveryResponse) that a resource came in.
type Response struct {
	TypeURL  string   // of the response; empty when not said
	Count    int      // number of resources in it
	Names    []string // name of each resource as the client takes it (wrapper's name over cluster_name), by index
	Removed  []string // delta: removed_resources
	Index    int      // index of this resource in it
	AnyURL   string   // type URL of this resource's Any
	Wrapped  bool     // in a Resource wrapper or {name, resource}
	WrapName string   // name of the wrapper
	NoBody   bool     // a wrapper without resource, or an empty item
	Version  string   // of the wrapper
	uses     *nameUses

	// Sent, if set, has all resources of a server's response, apart from heartbeats. It is nil for a file.
	Sent []*Resource
	// Unrequested is set if the server sent this resource although the client had not asked for it.
	Unrequested bool
	// Surplus is the encoded size, in bytes, of the other resources that the server sent although the client had not asked for them.
	Surplus int
}

// ResponseID is equal for the resources of one response, and for copies of them.
type ResponseID struct{ uses *nameUses }

// IsValid reports whether the ID is that of a response from NewResponse.
func (id ResponseID) IsValid() bool { return id.uses != nil }

// ID identifies the response, which may be nil.
func (r *Response) ID() ResponseID {
	if r == nil {
		return ResponseID{}
	}
	return ResponseID{r.uses}
}

// nameUses tells of names that occur more than once in a response; all its resources share it.
type nameUses struct {
	repeated map[string]nameUse
	removed  map[string]bool // also among the resources
}

type nameUse struct{ first, count int }

// NewResponse is a response with resources of these names. It finds out once which of them occur more than once.
func NewResponse(typeURL string, names, removed []string) *Response {
	uses := &nameUses{repeated: map[string]nameUse{}, removed: map[string]bool{}}
	first := make(map[string]int, len(names))
	for i, name := range names {
		at, again := first[name]
		if !again {
			first[name] = i
			continue
		}
		use := uses.repeated[name]
		uses.repeated[name] = nameUse{first: at, count: max(use.count, 1) + 1}
	}
	for _, name := range removed {
		if _, ok := first[name]; ok {
			uses.removed[name] = true
		}
	}
	return &Response{TypeURL: typeURL, Count: len(names), Names: names, Removed: removed, uses: uses}
}

// Uses tells how often the name of this resource occurs in the response, the index of the first with it, and whether it
// is removed too.
func (r *Response) Uses() (count, first int, removed bool) {
	if r.Index >= len(r.Names) {
		return 0, 0, false
	}
	name, uses := r.Names[r.Index], r.uses
	if uses == nil { // not made by NewResponse
		uses = NewResponse("", r.Names, r.Removed).uses
	}
	if use, ok := uses.repeated[name]; ok {
		return use.count, use.first, uses.removed[name]
	}
	return 1, r.Index, uses.removed[name]
}

// Named are the static clusters of a name; more than one is an error that others report.
func (b *Bootstrap) Named(name string) []*Cluster {
	if b.named != nil {
		return b.named[name]
	}
	var out []*Cluster
	for _, c := range b.Clusters {
		if c.Message.GetName() == name {
			out = append(out, c)
		}
	}
	return out
}

// AggregateOf is the first aggregate cluster that has a cluster of that name below it, or nil.
func (b *Bootstrap) AggregateOf(name string) *Cluster {
	if b.aggregates == nil {
		return aggregatesOf(b.Clusters)[name]
	}
	return b.aggregates[name]
}

func aggregatesOf(clusters []*Cluster) map[string]*Cluster {
	out := map[string]*Cluster{}
	for _, c := range clusters {
		for _, name := range policy.AggregateMembers(c.Message) {
			if out[name] == nil {
				out[name] = c
			}
		}
	}
	return out
}

// IsLoadedByPath reports whether a bootstrap names the file of an assignment.
func (r *Resource) IsLoadedByPath() bool { return r.Followed || r.WasFollowed }
