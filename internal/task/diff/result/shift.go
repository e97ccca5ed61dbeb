package result

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Shift says how much of some traffic a change moves. Both figures are shares of that traffic.
type Shift struct {
	// Share is half the sum of the changes of all shares, or the share of the hash keys that move if that is more.
	Share float64
	// Redirected is the part that needs review however low the loads stay, unless a limit on the shift allows it.
	Redirected float64
}

// Shift measures one locality mode of one client's traffic.
func (r *Result) Shift(t *diff.Traffic) Shift {
	m := MovesOf(t)
	share, redirected := m.Total(), m.Redirected()

	if ClientOf(t) == diag.Envoy { // the shares do not show a move between subsets whose hosts are unknown
		share = max(share, r.SubsetShift)
		redirected = max(redirected, r.SubsetShift)
	}

	if r.MovesKeys(t) {
		share = max(share, *t.KeysMoved)
		if !r.ChangesOnlyMembers() {
			redirected = max(redirected, *t.KeysMoved)
		}
	}

	// Requests that found no host lose nothing, so the first hosts of an empty cluster are no shift.
	recovered := max(0, -t.Unavailable.Delta)
	if slices.ContainsFunc(r.Changes, setsMaintenance) { // nor is the end of maintenance mode
		recovered += max(0, -t.Dropped.Delta)
	}
	return Shift{Share: RoundShare(max(0, share-recovered)), Redirected: max(0, redirected-recovered)}
}

func setsMaintenance(c diff.Change) bool {
	return c.Kind == diff.Bootstrap && strings.HasPrefix(c.Field, "runtime key "+admindump.MaintenanceKey(""))
}

// MovesKeys reports whether a request's host depends on its hash key, so that a move ends sessions and empties caches.
func (r *Result) MovesKeys(t *diff.Traffic) bool { return t.KeysMoved != nil && !r.Unhashed }

// ChangesOnlyMembers reports whether the computed changes only add, remove or move hosts, or set their health.
func (r *Result) ChangesOnlyMembers() bool {
	return !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return isIndependent(c) && !MovesEndpoints(c) && c.Kind != diff.Health })
}

// OnlyAddsHosts reports whether there are computed changes, and each adds a host or restores its health.
func (r *Result) OnlyAddsHosts() bool {
	return slices.ContainsFunc(r.Changes, isIndependent) && !slices.ContainsFunc(r.Changes, func(c diff.Change) bool {
		isRestored := c.Kind == diff.Health && (c.New == "HEALTHY" || c.New == "UNKNOWN")
		return isIndependent(c) && c.Kind != diff.Added && !isRestored
	})
}

// isIndependent reports whether a change is computed, and is not a weight that only follows from the hosts.
func isIndependent(c diff.Change) bool { return c.Effect == diff.Computed && !c.CountsHosts }

// MovesEndpoints reports whether a change adds or removes a host, or moves it to another locality or priority.
func MovesEndpoints(c diff.Change) bool {
	return c.Kind == diff.Added || c.Kind == diff.Removed || c.Kind == diff.Moved
}
