package source

import (
	"context"
	"encoding/json"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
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
