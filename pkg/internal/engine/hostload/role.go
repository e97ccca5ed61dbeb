package hostload

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// Role is equal for hosts that get the same requests, whatever their cluster and routes.
func (h Host) Role() string {
	weight, labels := max(h.GetLoadBalancingWeight().GetValue(), 1), route.SubsetCriteria(h.GetMetadata())
	return fmt.Sprintf("%d %s %d %#v", h.group.GetPriority(), canonical.Place(h.group.GetLocality()), weight, labels)
}
