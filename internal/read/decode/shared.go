package decode

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// maxSharedMetadata bounds the lookup table when every endpoint has metadata of its own.
const maxSharedMetadata = 1 << 16

// unmarshalShared is proto.Unmarshal for the decoder's output, except that the endpoints of an assignment share equal
// metadata. Decoded metadata is about twice the size of the rest of an endpoint, and usually has few distinct values.
func unmarshalShared(b []byte, m proto.Message) error {
	assignment, ok := m.(*endpointv3.ClusterLoadAssignment)
	if !ok {
		return proto.Unmarshal(b, m)
	}
	const endpoints, lbEndpoints = 2, 2 // field numbers
	shared := sharedMetadata{}
	assignment.Reset()
	return mergeExcept(b, assignment, endpoints, func(b []byte) error {
		group := &endpointv3.LocalityLbEndpoints{}
		assignment.Endpoints = append(assignment.Endpoints, group)
		return mergeExcept(b, group, lbEndpoints, func(b []byte) error {
			endpoint := &endpointv3.LbEndpoint{}
			group.LbEndpoints = append(group.LbEndpoints, endpoint)
			return shared.unmarshalEndpoint(b, endpoint)
		})
	})
}

// sharedMetadata holds the metadata of endpoints by its wire form.
type sharedMetadata map[string]*corev3.Metadata

func (s sharedMetadata) unmarshal(b []byte) (*corev3.Metadata, error) {
	if known := s[string(b)]; known != nil {
		return known, nil
	}
	metadata := &corev3.Metadata{}
	if err := mergeWire(b, metadata); err != nil {
		return nil, err
	}
	if len(s) < maxSharedMetadata {
		s[string(b)] = metadata
	}
	return metadata, nil
}

func (s sharedMetadata) unmarshalEndpoint(b []byte, endpoint *endpointv3.LbEndpoint) error {
	const metadata = 3 // field number
	return mergeExcept(b, endpoint, metadata, func(b []byte) (err error) {
		if endpoint.Metadata != nil { // the field occurs twice
			endpoint.Metadata = proto.CloneOf(endpoint.Metadata)
			return mergeWire(b, endpoint.Metadata)
		}
		endpoint.Metadata, err = s.unmarshal(b)
		return err
	})
}

// mergeExcept merges b into m, but passes the values of one message field to read instead.
func mergeExcept(b []byte, m proto.Message, field protowire.Number, read func([]byte) error) error {
	for at := 0; at < len(b); {
		number, kind, size := protowire.ConsumeField(b[at:])
		if size < 0 {
			return protowire.ParseError(size)
		}
		if number != field || kind != protowire.BytesType {
			at += size
			continue
		}
		if err := mergeWire(b[:at], m); err != nil {
			return err
		}
		value, _ := protowire.ConsumeBytes(b[at+protowire.SizeTag(field):])
		if err := read(value); err != nil {
			return err
		}
		b, at = b[at+size:], 0
	}
	return mergeWire(b, m)
}

func mergeWire(b []byte, m proto.Message) error {
	if len(b) == 0 {
		return nil
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(b, m)
}
