package hostload

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// HaveSuccessors reports whether each host of one list has its like in a later one. A degraded host succeeds only another.
func HaveSuccessors(before, after []Host) bool {
	undegraded := func(hosts []Host) []Host {
		return slices.DeleteFunc(slices.Clone(hosts), func(h Host) bool { return h.GetHealthStatus() == corev3.HealthStatus_DEGRADED })
	}
	return fillRoles(before, after) && fillRoles(undegraded(before), undegraded(after))
}

func fillRoles(before, after []Host) bool {
	for _, growth := range grouping.Growth(before, after, Host.role) {
		if growth < 0 {
			return false
		}
	}
	return true
}

// role is equal for hosts that get the same requests, whatever their cluster and routes.
func (h Host) role() string {
	weight, labels := max(h.GetLoadBalancingWeight().GetValue(), 1), route.SubsetCriteria(h.GetMetadata())
	return fmt.Sprintf("%d %s %d %#v", h.group.GetPriority(), canonical.Place(h.group.GetLocality()), weight, labels)
}
