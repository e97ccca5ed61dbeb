package edscheck

import (
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// load returns the part of a snapshot that the client receives, as if it had been loaded from files.
func (o Options) load(s Snapshot) *eds.File {
	get := func(t served.Type, names []string) ([]served.Resource, []served.Missing) {
		return served.Pick(t, encoded(s, t), names)
	}
	set := &served.Set{Listeners: encoded(s, served.Listeners)}
	targets := served.APIListeners(set.Listeners)
	followsTargets := o.Client == diag.GRPC && len(targets) > 0
	if followsTargets {
		set.Listeners = targets
		set.FollowTargets(get)
	} else {
		set.Routes = encoded(s, served.Routes)
		set.Clusters = encoded(s, served.Clusters)
		set.AllClusters = true
		_, set.Missing = served.Pick(served.Routes, set.Routes, set.RouteNames())
	}

	all := sorted(s, served.Assignments)
	reached, missing := served.Pick(served.Assignments, all, set.AssignmentNames())
	set.Missing = append(set.Missing, missing...)
	if followsTargets {
		all = reached
	}
	loader := o.loader()
	assignments := make([]*eds.Resource, len(all))
	sent := eds.NewResponse(string(served.Assignments), served.Names(all), nil)
	isRequested := map[string]bool{}
	for _, r := range reached {
		isRequested[r.Name] = true
	}

	for i, r := range all {
		cla, _ := r.Message.(*endpointv3.ClusterLoadAssignment) // another type is rejected as an empty assignment
		assignments[i] = loader.FromProto(cla, nil)
		assignments[i].Name = r.Name
		if isRequested[r.Name] { // a snapshot cache sends these in one response
			assignments[i].Response = new(*sent)
			assignments[i].Response.Index = i
		}
	}
	return set.File(loader, "", nil, assignments)
}

// sorted returns the resources of a type in the order of their names.
func sorted(s Snapshot, t served.Type) (resources []served.Resource) {
	byName := s.GetResources(string(t))
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		resources = append(resources, served.Resource{Name: name, Message: byName[name]})
	}
	return resources
}

// encoded is sorted with the bytes that a server would send.
func encoded(s Snapshot, t served.Type) []served.Resource {
	resources := sorted(s, t)
	for i, r := range resources {
		packed, err := anypb.New(r.Message)
		if err != nil || packed.GetTypeUrl() != string(t) {
			packed = &anypb.Any{TypeUrl: string(t), Value: []byte{0xff}} // no valid message, so the loader reports it
		}
		resources[i].Any = packed
	}
	return resources
}
