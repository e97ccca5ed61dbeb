package source

import (
	"context"
	"encoding/json"
	"errors"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// errInvalidNode replaces the errors of the parsers, which could quote a token in the metadata.
var errInvalidNode = errors.New("the bootstrap's node is not valid")

// ParseNode returns the node in the JSON of a dumped bootstrap or of /server_info, or nil if there is none.
func ParseNode(page []byte) (*corev3.Node, error) {
	var outer struct{ Node json.RawMessage }
	if json.Unmarshal(page, &outer) != nil {
		return nil, errInvalidNode
	}
	if outer.Node == nil {
		return nil, nil
	}

	node := &corev3.Node{}
	if (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(outer.Node, node) != nil {
		return nil, errInvalidNode
	}
	return node, nil
}

// DumpedBootstrap returns the JSON of the bootstrap in the config dump that was last read from an Envoy, or nil.
func (c *Client) DumpedBootstrap() []byte { return c.bootstrap }

// Node returns the node that an Envoy sends to its control plane, or nil if the admin interface does not show it. Unlike the
// bootstrap in the config dump, it includes --service-node, --service-cluster and --service-zone.
func (c *Client) Node(ctx context.Context) *corev3.Node {
	page, err := xds.GetAdmin(ctx, c.Dial, "/server_info")
	if err != nil {
		return nil
	}
	node, err := ParseNode(page)
	if err != nil || node.GetId() == "" {
		return nil
	}
	return node
}
