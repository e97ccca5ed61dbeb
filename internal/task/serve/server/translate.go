package server

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// requestedVersion returns the version of the assignment type that a request names, or else fallback.
func requestedVersion(typeURL string, fallback envoyapi.APIVersion) (version envoyapi.APIVersion, isAssignment bool) {
	if v, ok := envoyapi.VersionOfURL(typeURL); ok && typeURL == envoyapi.AssignmentURL(v) {
		return v, true
	}
	return fallback, false
}

// translator rewrites the v3 responses of the store for clients of v2 and v3alpha. The discovery messages of all three
// versions are compatible on the wire, so only the assignments and type URLs change. The store keeps
// disable_overprovisioning, which v3 reserves, so that field is removed for clients of v3.
type translator struct {
	log      func(Event)
	reported sync.Map // the last omissions reported, by version and assignment name
}

// response returns m in the given version. It does not modify m, whose resources all clients share.
func (t *translator) response(m proto.Message, version envoyapi.APIVersion) (proto.Message, error) {
	if typed, ok := m.(interface{ GetTypeUrl() string }); !ok || typed.GetTypeUrl() != assignmentURL {
		return m, nil
	}
	if version == envoyapi.V3 && !slices.ContainsFunc(resourcesOf(m), hasUnknownPolicyField) {
		return m, nil
	}

	m = proto.Clone(m)
	switch m := m.(type) {
	case *discoveryv3.DiscoveryResponse:
		m.TypeUrl = envoyapi.AssignmentURL(version)
	case *discoveryv3.DeltaDiscoveryResponse:
		m.TypeUrl = envoyapi.AssignmentURL(version)
	}
	for _, r := range resourcesOf(m) {
		if err := t.rewrite(r, version); err != nil {
			return nil, fmt.Errorf("convert an assignment to %s: %w", version, err)
		}
	}
	return m, nil
}

func resourcesOf(response proto.Message) []*anypb.Any {
	switch response := response.(type) {
	case *discoveryv3.DiscoveryResponse:
		return response.GetResources()
	case *discoveryv3.DeltaDiscoveryResponse:
		return grouping.Map(response.GetResources(), (*discoveryv3.Resource).GetResource)
	}
	return nil
}

// hasUnknownPolicyField reports whether an assignment may have disable_overprovisioning. It runs for every response, and so
// does not decode the endpoints.
func hasUnknownPolicyField(assignment *anypb.Any) bool {
	const policyNumber = 4
	for rest := assignment.GetValue(); len(rest) > 0; {
		number, _, size := protowire.ConsumeField(rest)
		if size < 0 {
			break
		}
		if number == policyNumber {
			only := &endpointv3.ClusterLoadAssignment{}
			return proto.Unmarshal(rest[:size], only) == nil && len(only.GetPolicy().ProtoReflect().GetUnknown()) > 0
		}
		rest = rest[size:]
	}
	return false
}

func (t *translator) rewrite(resource *anypb.Any, version envoyapi.APIVersion) (err error) {
	cla := &endpointv3.ClusterLoadAssignment{}
	if err := resource.UnmarshalTo(cla); err != nil {
		return err
	}
	resource.TypeUrl = envoyapi.AssignmentURL(version)
	omitted := strings.Join(downgrade(cla, version), ", ")
	if last, _ := t.reported.Swap([2]string{string(version), cla.GetClusterName()}, omitted); omitted != "" && last != omitted {
		t.log(Event{
			Kind: Downgraded, TypeURL: resource.TypeUrl, Names: []string{cla.GetClusterName()},
			Message: fmt.Sprintf("omitted what %s cannot express: %s", version, omitted),
		})
	}
	resource.Value, err = proto.MarshalOptions{Deterministic: true}.Marshal(cla)
	return err
}

// translatedStream presents a stream of any API version as one of v3.
type translatedStream struct {
	grpc.ServerStream
	translator *translator

	mu      sync.Mutex
	version envoyapi.APIVersion // of the assignments that the client wants
	err     error               // why a request was refused; go-control-plane discards the errors of RecvMsg
}

func (s *translatedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	switch m := m.(type) {
	case *discoveryv3.DiscoveryRequest:
		return s.upgradeType(&m.TypeUrl)
	case *discoveryv3.DeltaDiscoveryRequest:
		return s.upgradeType(&m.TypeUrl)
	}
	return nil
}

func (s *translatedStream) upgradeType(typeURL *string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if version, ok := requestedVersion(*typeURL, s.version); ok {
		s.version, *typeURL = version, assignmentURL
	} else if version, ok := envoyapi.ClusterVersionOfURL(*typeURL); ok && version != envoyapi.V3 {
		s.err = status.Errorf(codes.Unimplemented, "clusters are served in v3 only; request %s assignments by name", version)
	}
	return s.err
}

func (s *translatedStream) SendMsg(m any) error {
	s.mu.Lock()
	version := s.version
	s.mu.Unlock()
	response, err := s.translator.response(m.(proto.Message), version)
	if err != nil {
		return err
	}
	return s.ServerStream.SendMsg(response)
}

// handler wraps serve for a service whose default version is the given one.
func (t *translator) handler(version envoyapi.APIVersion, serve func(grpc.ServerStream) error) grpc.StreamHandler {
	return func(_ any, stream grpc.ServerStream) error {
		s := &translatedStream{ServerStream: stream, translator: t, version: version}
		if err := serve(s); err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.err
	}
}
