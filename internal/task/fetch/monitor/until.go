package monitor

import (
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// FalseError says that the condition of a watch is false for an assignment.
type FalseError struct {
	Name      string
	Cluster   string   // set if it was named, or if several use the assignment
	Values    []string // of the parts of the condition
	Unmatched []string // why terms of count and healthy have never matched
}

func (e *FalseError) Error() string {
	if e.Cluster != "" {
		return fmt.Sprintf("it is false for %q in cluster %q", e.Name, e.Cluster)
	}
	return fmt.Sprintf("it is false for %q", e.Name)
}

// recordMatches remembers which selectors of the condition match a host, unless the wait is not for that assignment.
func (w *Watcher) recordMatches(r *xds.Resource, v *version) {
	switch {
	case len(w.Until) == 0:
	case w.awaits(r):
		w.seen.Add(w.Until, v.traffic)
	default:
		w.skipsInline = true
	}
}

// awaits reports whether an assignment is among the subscriptions. Only those inside a cluster come without being requested.
func (w *Watcher) awaits(r *xds.Resource) bool {
	switch {
	case !r.Inline:
		return true
	case len(w.Names) > 0:
		return slices.Contains(w.Names, r.Name)
	}
	return w.awaitsInline()
}

// evaluate explains why the condition does not hold in some cluster of an accepted assignment, or returns nil.
func (w *Watcher) evaluate(name string) error {
	versions := w.testedVersions(name)
	for _, v := range versions {
		if v.traffic == nil {
			return fmt.Errorf("cluster %q, which uses %q, cannot be simulated", v.cluster().GetName(), name)
		}
		w.seen.Add(w.Until, v.traffic) // one cluster may keep a host that the others have dropped
	}

	for _, v := range versions {
		outcomes, err := w.seen.Evaluate(w.Until, v.traffic)
		if err != nil {
			return fmt.Errorf("%q: %w", name, err)
		}
		for _, outcome := range outcomes {
			if outcome.Holds {
				continue
			}
			unmet := &FalseError{Name: name, Values: outcome.Values, Unmatched: w.seen.Unmatched(outcome.Assertion, nil)}
			isNamed := w.Checker.named.AssignmentOf(v.cluster().GetName()) != ""
			if isNamed || len(versions) > 1 {
				unmet.Cluster = v.cluster().GetName()
			}
			return unmet
		}
	}
	return nil
}

// Unmatched returns the warnings about a condition that holds, but perhaps only because it found no endpoint.
func (w *Watcher) Unmatched() (warnings []string) {
	var results []*simulate.Result
	for _, name := range w.subscriptions() {
		for _, v := range w.testedVersions(name) {
			if v.traffic != nil {
				results = append(results, v.traffic)
			}
		}
	}
	for _, a := range w.Until {
		warnings = append(warnings, w.seen.Unmatched(a, results)...)
	}
	if len(warnings) > 0 && w.skipsInline {
		warnings[len(warnings)-1] += "; to wait for a cluster without EDS, name it"
	}
	return warnings
}

// KeptHosts returns the addresses that a watched Envoy keeps although they were removed from an assignment for which the
// condition does not hold.
func (w *Watcher) KeptHosts() (addresses []string) {
	for _, name := range w.subscriptions() {
		if w.unmet(name) == nil {
			continue
		}
		for _, v := range w.testedVersions(name) {
			addresses = append(addresses, v.keptHosts()...)
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// testedVersions returns an accepted assignment as each of its clusters has it. They can differ in health and in shares.
func (w *Watcher) testedVersions(name string) []*version {
	if !w.holds(name) {
		return nil
	}
	return w.usesOf(name, w.states[name].accepted)
}

// usesOf returns a version of an assignment once for each of its clusters.
func (w *Watcher) usesOf(name string, v *version) []*version {
	users := w.usersOf(name)
	if len(users) == 0 {
		return append([]*version{v}, grouping.Map(v.copies, w.Checker.simulate)...)
	}
	return grouping.Map(users, func(c *clusterv3.Cluster) *version {
		if c.GetName() == v.cluster().GetName() {
			return v
		}
		return w.Checker.simulateUnder(c, v)
	})
}

func (c *Checker) simulateUnder(cluster *clusterv3.Cluster, v *version) *version {
	shared := *v.resource
	shared.Cluster = &eds.Cluster{Message: cluster}
	return c.simulate(&shared)
}

// usersOf returns the watched clusters of the bootstrap and of CDS that ask the server for an assignment.
func (w *Watcher) usersOf(name string) (users []*clusterv3.Cluster) {
	if w.Subscriptions != nil {
		for _, e := range w.Subscriptions.Assignments {
			if e.Name == name && w.Subscriptions.IsStatic(e.Cluster.GetName()) {
				users = append(users, e.Cluster)
			}
		}
	}
	for _, c := range w.held().users[name] {
		users = append(users, c.message)
	}
	return slices.DeleteFunc(users, w.Checker.named.Excludes)
}

// cluster returns nil if the cluster is unknown.
func (v *version) cluster() *clusterv3.Cluster {
	if v.resource.Cluster == nil {
		return nil
	}
	return v.resource.Cluster.Message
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
