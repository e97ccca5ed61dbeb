package decode

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// maxSharedMetadata bounds the lookup table when every endpoint has metadata of its own.
const maxSharedMetadata = 1 << 16

// endpointsField is the number of an assignment's endpoints, and of their lb_endpoints.
const endpointsField = 2

// unmarshalWith is proto.Unmarshal for the decoder's output, except that it gets each endpoint from a function.
func unmarshalWith(b []byte, cla *endpointv3.ClusterLoadAssignment, endpointOf func([]byte) (*endpointv3.LbEndpoint, error)) error {
	cla.Reset()
	return mergeExcept(b, cla, endpointsField, func(b []byte) error {
		group := &endpointv3.LocalityLbEndpoints{}
		cla.Endpoints = append(cla.Endpoints, group)
		return mergeExcept(b, group, endpointsField, func(b []byte) error {
			endpoint, err := endpointOf(b)
			group.LbEndpoints = append(group.LbEndpoints, endpoint)
			return err
		})
	})
}

// sharedMetadata holds the metadata of endpoints by its wire form. Decoded metadata is about twice the size of the rest of an
// endpoint, and usually has few distinct values.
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

func (s sharedMetadata) unmarshalEndpoint(b []byte) (*endpointv3.LbEndpoint, error) {
	const metadata = 3 // field number
	endpoint := &endpointv3.LbEndpoint{}
	return endpoint, mergeExcept(b, endpoint, metadata, func(b []byte) (err error) {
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
