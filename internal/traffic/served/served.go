// Package served holds the resources of a control plane, a gRPC client or a snapshot, follows the references between them as a
// client does, and turns them into the form of a loaded file. It does not judge their content.
package served

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Type is the type URL of a resource.
type Type string

// The types.
const (
	Listeners   Type = "type.googleapis.com/envoy.config.listener.v3.Listener"
	Routes      Type = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
	Clusters    Type = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	Assignments Type = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
)

// Noun names one resource of the type.
func (t Type) Noun() string {
	return map[Type]string{Listeners: "listener", Routes: "route configuration", Clusters: "cluster", Assignments: "assignment"}[t]
}

func (t Type) newMessage() proto.Message {
	switch t {
	case Listeners:
		return &listenerv3.Listener{}
	case Routes:
		return &routev3.RouteConfiguration{}
	case Clusters:
		return &clusterv3.Cluster{}
	case Assignments:
		return &endpointv3.ClusterLoadAssignment{}
	}
	return nil
}

// Resource is one resource as it was sent.
type Resource struct {
	Name, Version string
	Any           *anypb.Any
	Message       proto.Message // nil if Any cannot be decoded
	FromJSON      *eds.Resource // see xds.Resource
	// Problems are those of a cluster that only its response shows, such as another type.
	Problems []diag.Problem
}

// Decode returns the resource that was sent under a name.
func Decode(t Type, name, version string, body *anypb.Any) Resource {
	r := Resource{Name: name, Version: version, Any: body}
	if m := t.newMessage(); m != nil && proto.Unmarshal(body.GetValue(), m) == nil {
		r.Message = m
	}
	return r
}

// Names returns the names of resources.
func Names(resources []Resource) []string {
	names := make([]string, len(resources))
	for i, r := range resources {
		names[i] = r.Name
	}
	return names
}

// Messages returns the resources that could be decoded.
func Messages[M proto.Message](resources []Resource) (messages []M) {
	for _, r := range resources {
		if m, ok := r.Message.(M); ok {
			messages = append(messages, m)
		}
	}
	return messages
}

// Set is what a source has for one client, apart from the assignments.
type Set struct {
	Listeners, Routes, Clusters []Resource
	// AllClusters is set if the source has no further cluster that the routes could name.
	AllClusters bool
	Missing     []Missing
	// Shadowed has a problem for each cluster that is left out because a static one with other endpoints has its name.
	Shadowed map[string]diag.Problem
	// Unrequested are the clusters that the routes of a bootstrap need, although it asks no server for clusters.
	Unrequested []string
}

// File links the set with its assignments and with the client's bootstrap, which may be nil.
func (s *Set) File(loader *eds.Loader, name string, bootstrap *eds.Bootstrap, assignments []*eds.Resource) *eds.File {
	f := loader.LoadServed(name, eds.Served{
		Listeners: bodies(s.Listeners), Routes: bodies(s.Routes), Clusters: bodies(s.Clusters), Assignments: assignments, Bootstrap: bootstrap,
	})
	f.AllClusters = s.AllClusters
	s.addJSONProblems(f)
	s.addResponseProblems(f)
	report := func(t Type, resource string, p diag.Problem) {
		f.Configs = append(f.Configs, reported(name, t, resource, p))
	}
	for _, m := range s.Missing {
		f.Configs = append(f.Configs, m.Config(name))
	}
	for _, cluster := range slices.Sorted(maps.Keys(s.Shadowed)) {
		report(Clusters, cluster, s.Shadowed[cluster])
	}
	for _, cluster := range s.Unrequested {
		report(Clusters, cluster, diag.Problem{
			Rule: "route-cluster-unknown", Message: fmt.Sprintf("the bootstrap's routes lead to cluster %q, which it does not define", cluster),
			Hint: subscription.AddCDS, MissingCluster: cluster, Envoy: stage.Never.With(diag.Drop),
		})
	}
	return f
}

// reported returns the entry of a file for a problem with a resource that the client cannot use.
func reported(file string, t Type, resource string, p diag.Problem) *eds.Config {
	c := eds.ReportedConfig(file, resource, p)
	c.Entry.Shape = eds.ShapeResponse // the source is not a running Envoy
	c.Message = t.newMessage()
	return c
}

func (s *Set) addResponseProblems(f *eds.File) {
	if len(s.Clusters) == 0 {
		return
	}

	cds := cmp.Or(f.Resources[0].NamedBy, f.Resources[0]).Response.ID() // the clusters come first
	for _, r := range f.Resources {
		if entry := cmp.Or(r.NamedBy, r); entry.Response.ID() == cds {
			sent := s.Clusters[entry.Response.Index]
			entry.Around = sent.Problems
			if version, ok := envoyapi.ClusterVersionOfURL(sent.Any.GetTypeUrl()); ok && version != envoyapi.V3 {
				entry.APIVersion = version
				entry.OldTypeRequested = len(sent.Problems) == 0 // a type that was not requested is among them
			}
		}
	}
}

// addJSONProblems gives the resources that came as JSON the problems of their text, in place of those of the decoded message.
func (s *Set) addJSONProblems(f *eds.File) {
	clusters, listeners, routes := fromJSON(s.Clusters), fromJSON(s.Listeners), fromJSON(s.Routes)
	take := func(r, read *eds.Resource) {
		r.Problems = withoutSpans(slices.Concat(read.Around, read.Problems))
		r.Unreadable = read.Unreadable
	}
	for _, r := range f.Resources {
		if r.Cluster == nil || clusters[r.Cluster.Message.GetName()] == nil {
			continue
		}
		read := clusters[r.Cluster.Message.GetName()]
		r.Cluster.Problems = withoutSpans(read.Cluster.Problems)
		r.Cluster.Unreadable = read.Cluster.Unreadable
		if r.Shape == eds.ShapeCDS { // otherwise it is an assignment from EDS
			take(r, read)
		}
	}
	for _, c := range f.Configs {
		read := routes[c.Entry.Name]
		if _, isListener := c.Message.(*listenerv3.Listener); isListener {
			read = listeners[c.Entry.Name]
		}
		if read != nil {
			duplicateName := slices.DeleteFunc(c.Entry.Problems, func(p diag.Problem) bool { return p.Rule != "config-file-invalid" })
			take(c.Entry, read)
			c.Entry.Problems = append(c.Entry.Problems, duplicateName...)
		}
	}
}

func fromJSON(resources []Resource) map[string]*eds.Resource {
	byName := map[string]*eds.Resource{}
	for _, r := range resources {
		if r.FromJSON != nil {
			byName[r.Name] = r.FromJSON
		}
	}
	return byName
}

// withoutSpans removes positions, which refer to a reply that the user does not see.
func withoutSpans(problems []diag.Problem) []diag.Problem {
	problems = slices.Clone(problems)
	for i := range problems {
		problems[i].Span = diag.Span{}
	}
	return problems
}

func bodies(resources []Resource) []*anypb.Any {
	all := make([]*anypb.Any, len(resources))
	for i, r := range resources {
		all[i] = r.Any
	}
	return all
}
