package drift

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// target is an assignment that proxies should hold.
type target struct {
	resource   *eds.Resource
	endpoints  *endpointSet
	rejections memo[clientVersion, Rejection]
}

type clientVersion struct {
	client diag.Client
	minor  int
}

func newTarget(r *eds.Resource) *target {
	if r.Reported() {
		return &target{resource: r, endpoints: reportedSet(r.Assignment, r.Shows())}
	}
	return &target{resource: r, endpoints: newEndpointSet(r.Assignment, r.Shows())}
}

// asUpdate wraps an assignment as one that arrives over EDS.
func asUpdate(cla *endpointv3.ClusterLoadAssignment) *eds.Resource {
	return &eds.Resource{
		Name: cla.GetClusterName(), Assignment: cla, Original: cla,
		APIVersion: envoyapi.V3, Shape: eds.ShapeAssignment, Source: eds.FromSotW, Origin: eds.OriginCDS,
	}
}

func (s *holdings) clientVersion() clientVersion { return clientVersion{s.client, s.envoyVersion()} }

// checkTarget records and returns why the proxy would reject the assignment of a cluster.
func (s *snapshot) checkTarget(name string, t *target) Rejection {
	reason := t.rejections.get(s.clientVersion(), func() Rejection { return s.rejectionOf(asUpdate(t.resource.Assignment)) })
	if reason.Rule == "" && s.watchedFile(clusterNamed(name)) != "" && s.found.has(clusterNamed(name), CodeRejected, CodeFileUnparsable) {
		reason = s.rejectionOf(new(*t.resource)) // the proxy reads the file's own text
	}
	if reason.Rule != "" {
		s.offer.invalid[name] = reason.Message
	}
	return reason
}

// expectTarget records what the named cluster should hold, and reports whether that is a valid update.
func (s *snapshot) expectTarget(name string, t *target) (valid bool) {
	if slices.ContainsFunc(t.resource.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetLedsClusterLocalityConfig() != nil }) {
		s.note("not compared, because the endpoints come from LEDS", name)
		return false
	}
	s.expected[name] = t.endpoints
	s.noteFile(name, t)
	reason := s.checkTarget(name, t)
	if r := cmp.Or(s.found.get(CodeRejected, clusterNamed(name)), s.found.get(CodeFileUnparsable, clusterNamed(name))); r != nil {
		r.blame(reason)
	} else if reason.Rule != "" {
		s.note("the expected assignment is not valid: "+reason.String(), name)
	}
	return reason.Rule == ""
}

// noteFile records the file, if any, that has the assignment of a cluster.
func (s *snapshot) noteFile(name string, t *target) {
	if !s.offer.isServer && t.resource.File != "" {
		s.offer.files[clusterNamed(name)] = t.resource.File
	}
}

// assignments is a reference with the same targets, by name, for all proxies.
type assignments map[string]*target

// newAssignments leaves out the names that are defined in different ways, and returns an error for each.
func newAssignments(resources []*eds.Resource) (_ assignments, conflicts map[string]error) {
	out := assignments{}
	conflicts = map[string]error{}
	for _, r := range resources {
		switch other := out[r.Name]; {
		case other == nil:
			out[r.Name] = newTarget(r)
		case conflicts[r.Name] == nil && !proto.Equal(other.resource.Assignment, r.Assignment):
			conflicts[r.Name] = fmt.Errorf("assignment %q is defined differently in %s and %s", r.Name, other.resource.File, r.File)
		}
	}
	maps.DeleteFunc(out, func(name string, _ *target) bool { return conflicts[name] != nil })
	return out, conflicts
}

func (a assignments) expect(_ context.Context, s *snapshot) error {
	for _, c := range s.candidates() {
		switch t := cmp.Or(a[c.service], a[c.name]); {
		case t == nil:
			if c.isEDS() || c.viaCDS {
				s.note(notInReference, c.name)
			}
		case c.isEDS() || !t.isStatic():
			s.current[c.name] = s.expectTarget(c.name, t)
		case c.viaCDS && policy.ClusterType(t.resource.Cluster.Message) == policy.TypeStatic: // a control plane may serve it over EDS
			s.note(assumedEDS, c.name)
			s.expectTarget(c.name, t)
		default:
			s.note(assumedStatic, c.name)
		}
	}

	for name, c := range s.warming {
		switch t := a[c.service]; {
		case !c.isEDS() || !s.selects(name, c.service):
		case t == nil:
			s.note(notInReference, name)
		default:
			s.expectTarget(name, t)
		}
	}

	if len(s.targets) > 0 { // a gRPC client asks only for what its routes lead to
		return nil
	}
	for name, t := range a {
		if s.selects(name, name) && !t.isStatic() && !s.has(name) {
			s.expected[name] = t.endpoints
			s.noteFile(name, t)
		}
	}
	return nil
}

// isStatic reports whether the assignment is part of a cluster that does not use EDS.
func (t *target) isStatic() bool {
	return t.resource.Cluster != nil && policy.ClusterType(t.resource.Cluster.Message) != policy.TypeEDS
}
