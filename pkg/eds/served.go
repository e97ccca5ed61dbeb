package eds

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Served holds the resources that a management server has for one client.
type Served struct {
	Listeners, Routes, Clusters []*anypb.Any
	Assignments                 []*Resource // from Wire or FromProto
	// Bootstrap is that of the client, or nil. LoadServed adds the clusters to it.
	Bootstrap *Bootstrap
}

// LoadServed returns served resources in the form that Load gives to a bootstrap's LDS, RDS, CDS and EDS files. Each cluster
// is paired with its assignment, and the assignments that no cluster asks for come last.
func (l *Loader) LoadServed(name string, s Served) *File {
	r := &reader{Loader: l, file: &File{Name: name}, name: name}
	r.servedClusters(s.Clusters)
	if s.Bootstrap != nil && len(s.Clusters) > 0 {
		s.Bootstrap.adoptCDS(r.file)
	}
	r.pairServed(s.Assignments)
	problems := r.unpackConfigs(s.Listeners, &listenerv3.Listener{})
	rejectDuplicateListeners(r.file.Configs)
	problems = append(problems, r.unpackConfigs(s.Routes, &routev3.RouteConfiguration{})...)
	if len(problems) > 0 {
		r.addConfig(nil, document.Node{}, problems)
	}
	for _, c := range r.file.Configs {
		c.Entry.Bootstrap = s.Bootstrap
	}
	return r.file
}

func (r *reader) servedClusters(clusters []*anypb.Any) {
	names := make([]string, len(clusters))
	for i, a := range clusters {
		names[i] = nameInAny(a)
	}
	all := NewResponse("", names, nil)
	for i, a := range clusters {
		response := *all
		response.Index = i
		version, _ := envoyapi.ClusterVersionOfURL(a.GetTypeUrl())
		p := placement{shape: ShapeCDS, version: cmp.Or(version, envoyapi.V3), index: i, response: &response}
		if c, inline := r.wireCluster(a.GetValue(), p); c != nil {
			if p.version == envoyapi.V3 { // who asks for an older API is not speaking for today's Envoy
				for _, packed := range r.packedProblems(c.Message) {
					packed.Envoy.Stage = stage.ClusterType // an extension is unpacked only when its cluster is built
					c.Problems = append(c.Problems, packed)
				}
			}
			r.wireClusterResources(c, inline, p)
		}
	}
}

// pairServed replaces the entry of each EDS cluster with copies of its assignments. The channels of one gRPC process may
// hold several versions of an assignment.
func (r *reader) pairServed(assignments []*Resource) {
	byName, paired := map[string][]*Resource{}, map[string]bool{}
	for _, a := range assignments {
		byName[a.Name] = append(byName[a.Name], a)
	}
	entries := r.file.Resources
	r.file.Resources = nil
	for _, entry := range entries {
		name := envoyapi.EDSName(entry.Cluster.Message)
		if policy.ClusterType(entry.Cluster.Message) != policy.TypeEDS || entry.Superseded || byName[name] == nil {
			r.add(entry)
			continue
		}
		copies := slices.Clone(byName[name])
		for i, a := range copies {
			copies[i] = new(*a)
		}
		r.addAssignmentsOf(entry, copies)
		paired[name] = true
	}
	for _, a := range assignments {
		hasStaticCluster := a.Cluster != nil && a.Origin == OriginBootstrap
		if !paired[a.Name] || hasStaticCluster {
			r.add(a)
		}
	}
}

// packedProblems is wireProblems for the content of the Anys in a message.
func (r *reader) packedProblems(m proto.Message) (problems []diag.Problem) {
	if r.opts.AssignmentsOnly {
		return nil
	}
	envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
		if v.Packed {
			problems = append(problems, r.wireProblems(v.Message.ProtoReflect(), v.Path, nil)...)
		}
		problems = append(problems, r.removedExtension(v)...)
		return true
	})
	return problems
}

// removedExtension reports a required extension that has a type of the v2 API. Other unknown types are taken to belong to a
// custom build.
func (r *reader) removedExtension(v envoyapi.Visit) []diag.Problem {
	extension, ok := v.Message.(interface {
		GetName() string
		GetTypedConfig() *anypb.Any
	})
	if !ok {
		return nil
	}
	if filter, ok := extension.(interface{ GetIsOptional() bool }); ok && filter.GetIsOptional() {
		return nil
	}
	name := string(extension.GetTypedConfig().MessageName())
	isV2 := strings.HasPrefix(name, "envoy.") && strings.Contains(name, ".v2.")
	if !isV2 || envoyapi.UnknownTypeReason(name, r.opts.EnvoyVersion) == "" {
		return nil
	}
	says := fmt.Sprintf("Didn't find a registered implementation for '%s' with type URL: '%s'", extension.GetName(), name)
	return []diag.Problem{{
		Rule: "v2-type", Path: v.Path.Field("typed_config"), Message: fmt.Sprintf("type %q belongs to an API that was removed in Envoy 1.18", name),
		Envoy: diag.Override{Effect: new(diag.Reject), Message: says},
	}}
}
