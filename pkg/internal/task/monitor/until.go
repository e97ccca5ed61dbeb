package monitor

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// FalseError says that the condition of a watch is false for an assignment.
type FalseError struct {
	Name      string
	Values    []string // of the parts of the condition
	Unmatched []string // why terms of count and healthy have never matched
}

func (e *FalseError) Error() string { return fmt.Sprintf("it is false for %q", e.Name) }

// Unmatched returns the warnings about a condition that holds, but perhaps only because it found no endpoint.
func (w *Watcher) Unmatched() (warnings []string) {
	var results []*simulate.Result
	for _, v := range w.watchedVersions() {
		results = append(results, v.traffic)
	}
	for _, a := range w.Until {
		warnings = append(warnings, w.seen.Unmatched(a, results)...)
	}
	return warnings
}

// KeptHosts returns the addresses that a watched Envoy keeps although they were removed from an assignment for which the
// condition does not hold.
func (w *Watcher) KeptHosts() (addresses []string) {
	for name, v := range w.watchedVersions() {
		if kept := v.keptHosts(); len(kept) > 0 && w.unmet(name) != nil {
			addresses = append(addresses, kept...)
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// WithSubsets returns the watched assignments whose clusters have subsets, sorted.
func (w *Watcher) WithSubsets() (names []string) {
	for name, v := range w.watchedVersions() {
		if v.hasSubsets() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// watchedVersions returns the versions that the condition is tested on, by name.
func (w *Watcher) watchedVersions() map[string]*version {
	versions := map[string]*version{}
	for _, name := range w.subscriptions() {
		if w.holds(name) && w.states[name].accepted.traffic != nil {
			versions[name] = w.states[name].accepted
		}
	}
	return versions
}

func (v *version) keptHosts() (addresses []string) {
	for _, r := range append([]*eds.Resource{v.resource}, v.members...) {
		for _, host := range r.Hosts {
			if host.GetHealthStatus().GetPendingDynamicRemoval() {
				addresses = append(addresses, canonical.Address(host.GetAddress()))
			}
		}
	}
	return addresses
}

// hasSubsets reads the notes, which also cover the members of an aggregate cluster.
func (v *version) hasSubsets() bool {
	needsMetadata := func(n diag.Note) bool { return n.Needs == diag.NeedsMetadata }
	return v.traffic != nil && slices.ContainsFunc(v.traffic.TypedNotes(), needsMetadata)
}
