package monitor

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/validate"
	"github.com/edsctl/edsctl/pkg/xds"
)

// checkedClusters is what Envoy has made of the CDS responses so far.
type checkedClusters struct {
	faults   []validate.Fault         // of the latest response
	held     map[string]*eds.Cluster  // by name
	rejected map[string]*eds.Resource // the clusters of the latest response by name, if Envoy has applied none of them
	// unapplied marks the assignments for which Envoy does not wait, because it has rejected the last change of their cluster.
	unapplied map[string]bool
}

func (c *checkedClusters) isRejected() bool { return len(c.faults) > 0 && c.faults[0].Early }

// checkClusters judges a CDS response. If NACKs are sent, it marks the clusters that Envoy would reject, or returns an error if
// Envoy rejects them all.
func (c *Checker) checkClusters(ev *xds.Event) error {
	entries, faults := source.JudgeClusters(ev, c.Source, c.Options)
	c.clusters.faults = faults
	c.clusters.apply(ev, entries)
	if !c.NACKs {
		return nil
	}

	for _, f := range c.clusters.faults {
		cluster := &ev.Clusters[f.Index]
		text, _ := xds.ClusterRefusalText(cluster, f.Message)
		if f.Early {
			return &xds.DecodeError{Index: f.Index, Text: text}
		}
		if cluster.Err == nil {
			cluster.Err = errors.New(strings.TrimPrefix(text, "Error adding/updating cluster(s) "+cluster.Name+": "))
		}
	}
	return nil
}

// apply records the clusters of a response whose faults are known.
func (c *checkedClusters) apply(ev *xds.Event, entries []*eds.Resource) {
	sent := map[string]*eds.Resource{}
	for _, entry := range entries {
		sent[entry.Cluster.Message.GetName()] = entry
		c.recordChange(entry.Cluster)
	}
	if c.isRejected() {
		c.rejected = sent
		return
	}

	c.rejected = nil
	if c.held == nil {
		c.held = map[string]*eds.Cluster{}
	}
	if !ev.IsDelta() {
		maps.DeleteFunc(c.held, func(name string, _ *eds.Cluster) bool { return sent[name] == nil })
	}
	for _, name := range ev.Removed {
		delete(c.held, name)
	}
	for name, entry := range sent {
		if !c.rejects(entry.Cluster) {
			c.held[name] = &eds.Cluster{Message: entry.Cluster.Message}
		}
	}
}

// rejects reports whether Envoy rejects a cluster of the latest response, alone or with the others.
func (c *checkedClusters) rejects(cluster *eds.Cluster) bool {
	return c.isRejected() || slices.ContainsFunc(c.faults, func(f validate.Fault) bool { return f.Index == cluster.Index })
}

// recordChange updates unapplied for a cluster of the latest response. To Envoy, the revert of a rejected change is no change.
func (c *checkedClusters) recordChange(cluster *eds.Cluster) {
	held := c.held[cluster.Message.GetName()]
	assignment, usesEDS := subscription.OfCluster(cluster.Message)
	if !usesEDS || held != nil && proto.Equal(held.Message, cluster.Message) {
		return
	}

	if c.unapplied == nil {
		c.unapplied = map[string]bool{}
	}
	c.unapplied[assignment.Name] = held != nil && c.rejects(cluster)
}

// pair returns an assignment with the cluster that Envoy has for it. Unless NACKs are sent, the stream has moved on to a version
// that Envoy may have rejected. If Envoy has none, the assignment is linked to the rejected one.
func (c *checkedClusters) pair(r *eds.Resource) *eds.Resource {
	if len(c.faults) == 0 || r.Cluster == nil || r.Origin != eds.OriginCDS {
		return r
	}

	paired, name := *r, r.Cluster.Message.GetName()
	switch entry := c.rejected[name]; {
	case r.Source.InLoadAssignment() && entry != nil:
		paired.Response = entry.Response
	case r.Source.InLoadAssignment():
	case c.held[name] != nil:
		paired.Cluster = c.held[name]
	case entry != nil:
		paired.NamedBy, paired.Cluster = entry, entry.Cluster
	}
	return &paired
}

// invalid returns the clusters for which Envoy rejects the whole of the latest response.
func (c *checkedClusters) invalid() (clusters []*eds.Resource) {
	for _, f := range c.faults {
		if f.Early {
			clusters = append(clusters, f.Resource)
		}
	}
	return clusters
}

// report returns the errors of the latest response, each under the name of its cluster, or nil if it has none.
func (c *checkedClusters) report() *validate.Report {
	if len(c.faults) == 0 {
		return nil
	}

	findings := make([]diag.Finding, len(c.faults))
	for i, f := range c.faults {
		findings[i] = *f.Cause
		findings[i].Resource, findings[i].ResourceIndex = f.Resource.Cluster.Message.GetName(), -1
	}
	return &validate.Report{Findings: findings}
}
