package monitor

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// BlindSpot is a setting of a cluster whose effect on requests a watch does not see.
type BlindSpot int

// The blind spots.
const (
	Subsets      BlindSpot = iota // only requests without a metadata match are simulated
	HealthChecks                  // only the proxy knows their results
)

// Awaited returns the assignments for which the condition must hold.
func (w *Watcher) Awaited() []string { return w.subscriptions() }

// Awaits reports whether the assignment of an update counts for the condition.
func (w *Watcher) Awaits(r *eds.Resource) bool { return !w.held().inline[r.Name] || w.awaitsInline() }

// BlindSpots returns those of all clusters of an accepted assignment.
func (w *Watcher) BlindSpots(name string) (spots []BlindSpot) {
	versions := w.testedVersions(name)
	if slices.ContainsFunc(versions, (*version).hasSubsets) {
		spots = append(spots, Subsets)
	}
	if slices.ContainsFunc(versions, (*version).hasHealthChecks) && !w.polled && w.Checker.Client == diag.Envoy {
		spots = append(spots, HealthChecks)
	}
	return spots
}

// hasSubsets reads the notes, which also cover the members of an aggregate cluster.
func (v *version) hasSubsets() bool {
	needsMetadata := func(n diag.Note) bool { return n.Needs == diag.NeedsMetadata }
	return v.traffic != nil && slices.ContainsFunc(v.traffic.Notes, needsMetadata)
}

func (v *version) hasHealthChecks() bool { return len(v.cluster().GetHealthChecks()) > 0 }
