package source

import (
	"context"
	"encoding/json"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/pkg/xds"
)

// Uptime returns how long an Envoy has run, across hot restarts and to within a second. Unlike the statistic server.uptime,
// it is always current and cannot be hidden.
func (c *Client) Uptime(ctx context.Context) (time.Duration, error) {
	page, err := xds.GetAdmin(ctx, c.Dial, "/server_info")
	if err != nil {
		return 0, err
	}
	var info struct {
		Uptime string `json:"uptime_all_epochs"`
	}
	if err := json.Unmarshal(page, &info); err != nil {
		return 0, err
	}
	return time.ParseDuration(info.Uptime)
}

// Node returns the node that an Envoy sends to its control plane, or nil if the admin interface does not show it. Unlike the
// bootstrap in the config dump, it includes --service-node, --service-cluster and --service-zone.
func (c *Client) Node(ctx context.Context) *corev3.Node {
	page, err := xds.GetAdmin(ctx, c.Dial, "/server_info")
	var info struct{ Node json.RawMessage }
	if err != nil || json.Unmarshal(page, &info) != nil {
		return nil
	}
	node := &corev3.Node{}
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(info.Node, node); err != nil || node.GetId() == "" {
		return nil
	}
	return node
}
