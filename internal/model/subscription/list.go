// Package subscription lists what an xDS client asks for: the types, the names, and the server and stream of each. Every
// command that requests or compares served resources does so by this list.
package subscription

import (
	"maps"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/pkg/eds"
)

// List holds the subscriptions of one client. It starts with those of the bootstrap, and grows as clusters and listeners arrive.
type List struct {
	Clusters, Listeners Entry
	Assignments, Routes []Entry
	Overrides
	// LacksListeners is set if the bootstrap has neither static listeners nor a source of listeners.
	LacksListeners bool

	ads    *corev3.ApiConfigSource
	static map[string]*clusterv3.Cluster
	asked  string // the address of the server that edsctl asks, as the bootstrap has it; empty if unknown
}

// Overrides are the user's choices that take precedence over the client's configuration.
type Overrides struct {
	OneStream    bool // no subscription has its own stream
	OneTransport bool // an own stream ignores its api_type
}

// WithoutBootstrap returns the list of a client that is assumed to ask for all clusters and listeners, and to have static
// clusters with the given names.
func WithoutBootstrap(staticClusters ...string) *List {
	l := &List{Clusters: Assume(""), Listeners: Assume(""), static: map[string]*clusterv3.Cluster{}}
	for _, name := range staticClusters {
		l.static[name] = &clusterv3.Cluster{Name: name}
	}
	return l
}

// FromBootstrap returns what Envoy asks for when it starts with a bootstrap and its static clusters.
func FromBootstrap(b *bootstrapv3.Bootstrap, static []*clusterv3.Cluster) *List {
	dynamic := b.GetDynamicResources()
	l := &List{
		Clusters: Entry{Source: dynamic.GetCdsConfig()}, Listeners: Entry{Source: dynamic.GetLdsConfig()},
		ads: dynamic.GetAdsConfig(), static: map[string]*clusterv3.Cluster{},
	}
	l.AddStatic(static...)
	l.AddListeners(b.GetStaticResources().GetListeners()...)
	l.LacksListeners = l.Listeners.Source == nil && len(b.GetStaticResources().GetListeners()) == 0
	l.asked = l.address(l.MainServer())
	return l
}

// Clone returns a list that can grow independently.
func (l *List) Clone() *List {
	clone := *l
	clone.Assignments = slices.Clone(l.Assignments)
	clone.Routes = slices.Clone(l.Routes)
	clone.static = maps.Clone(l.static)
	return &clone
}

// AddCDS is the advice for a missing cluster if LacksCDS is true.
const AddCDS = "the bootstrap has no cds_config, so Envoy gets no clusters from its control plane; add one, or define the cluster in the bootstrap"

// LacksCDS reports whether a bootstrap, which may be nil, gets listeners or routes from a server, but has no source of clusters.
func LacksCDS(b *eds.Bootstrap) bool {
	if b == nil || b.HasCDS {
		return false
	}
	l := FromBootstrap(b.Message, nil)
	return l.Listeners.IsRemote() || slices.ContainsFunc(l.Routes, Entry.IsRemote)
}

// AddStatic adds clusters that CDS cannot replace.
func (l *List) AddStatic(clusters ...*clusterv3.Cluster) {
	for _, c := range clusters {
		l.AddClusters(c)
		l.static[c.GetName()] = c
	}
}

// IsStatic reports whether the bootstrap has a cluster, so that Envoy ignores a served one of the same name.
func (l *List) IsStatic(cluster string) bool { return l.static[cluster] != nil }

// Static returns a cluster of the bootstrap, or nil.
func (l *List) Static(cluster string) *clusterv3.Cluster { return l.static[cluster] }

// AddClusters adds the assignments of clusters from CDS.
func (l *List) AddClusters(clusters ...*clusterv3.Cluster) {
	for _, c := range clusters {
		if e, usesEDS := OfCluster(c); usesEDS && !l.IsStatic(c.GetName()) {
			l.Assignments = append(l.Assignments, e)
		}
	}
}

// AddListeners adds the route configurations of listeners.
func (l *List) AddListeners(listeners ...*listenerv3.Listener) {
	for _, listener := range listeners {
		l.Routes = append(l.Routes, OfListener(listener)...)
	}
}

// WantsAllAssignments reports whether assignments are requested without names.
func (l *List) WantsAllAssignments() bool { return slices.Contains(l.Assignments, Assume("")) }

// Stream says how edsctl requests a subscription.
type Stream int

// The streams.
const (
	NotAsked Stream = iota // the source is a file or another server
	Shared                 // ADS, or else one stream for all names of the type
	Own                    // a stream to the type's own service, for this subscription alone
)

// Stream returns the stream of a subscription.
func (l *List) Stream(e Entry) Stream {
	switch api := e.API().GetApiType(); {
	case !e.IsRemote() || l.OtherServer(e) != "":
		return NotAsked
	case !l.OneStream && (api == corev3.ApiConfigSource_GRPC || api == corev3.ApiConfigSource_DELTA_GRPC):
		return Own
	}
	return Shared
}

// Asks reports whether edsctl requests a subscription.
func (l *List) Asks(e Entry) bool { return l.Stream(e) != NotAsked }

// IsDelta reports whether a subscription uses delta xDS, given whether the shared stream does.
func (l *List) IsDelta(e Entry, sharedIsDelta bool) bool {
	if l.OneTransport || l.Stream(e) != Own {
		return sharedIsDelta
	}
	return e.API().GetApiType() == corev3.ApiConfigSource_DELTA_GRPC
}

// On returns the entries that use a kind of stream.
func (l *List) On(stream Stream, entries []Entry) []Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return l.Stream(e) != stream })
}

// Names returns the distinct names that edsctl requests for some entries, in their order.
func (l *List) Names(entries []Entry) (names []string) {
	seen := map[string]bool{"": true}
	for _, e := range entries {
		if !seen[e.Name] && l.Asks(e) {
			seen[e.Name] = true
			names = append(names, e.Name)
		}
	}
	return names
}
