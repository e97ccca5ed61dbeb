package monitor

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// checkedClusters is what the client has made of the CDS responses so far.
type checkedClusters struct {
	faults   []validate.Fault // of the latest response
	standing []validate.Fault // these, and those of earlier delta responses whose clusters have not changed since
	held     clusterSet
	rejected map[string]*eds.Resource // the clusters of the latest response by name, if Envoy has applied none of them
}

func (c *checkedClusters) isRejected() bool { return len(c.faults) > 0 && c.faults[0].Early }

// checkClusters judges and applies a CDS response. It marks the clusters that Envoy rejects, so that they are not followed, or
// returns an error if Envoy rejects them all.
func (c *Checker) checkClusters(ev *xds.Event) error {
	s := &c.clusters
	var entries []*eds.Resource
	switch {
	case c.Off, c.Client != diag.Envoy:
	case len(c.fetchedNames) > 0 && !c.NACKs:
		entries, s.faults = source.JudgeClustersOf(c.fetchedNames, ev, c.Source, c.Options)
	default:
		entries, s.faults = source.JudgeClusters(ev, c.Source, c.Options)
	}

	s.standing = append(untouchedBy(ev, s.standing), s.faults...)
	s.rejected = map[string]*eds.Resource{}
	if s.isRejected() {
		for _, entry := range entries {
			s.rejected[entry.Cluster.Message.GetName()] = entry
		}
		first := s.faults[0]
		text, _ := xds.ClusterRefusalText(&ev.Clusters[first.Index], first.Message)
		return &xds.DecodeError{Index: first.Index, Text: text}
	}

	if c.NACKs || s.held.byName != nil { // otherwise their assignments are still shown
		markRejected(ev.Clusters, s.faults)
	}
	s.held = s.held.after(ev, c.StaticClusters, c.named, func(i int) bool { return ev.Clusters[i].Err != nil || s.hasFault(i) })
	return nil
}

// untouchedBy returns the faults of the clusters that a response neither replaces nor removes.
func untouchedBy(ev *xds.Event, faults []validate.Fault) []validate.Fault {
	if !ev.IsDelta() {
		return nil
	}
	return slices.DeleteFunc(faults, func(f validate.Fault) bool {
		name := f.Resource.Cluster.Message.GetName()
		return slices.Contains(ev.Removed, name) || slices.ContainsFunc(ev.Clusters, func(c xds.Cluster) bool { return c.Name == name })
	})
}

func markRejected(clusters []xds.Cluster, faults []validate.Fault) {
	for _, f := range faults {
		if cluster := &clusters[f.Index]; cluster.Err == nil {
			text, _ := xds.ClusterRefusalText(cluster, f.Message)
			cluster.Err = errors.New(strings.TrimPrefix(text, "Error adding/updating cluster(s) "+cluster.Name+": "))
		}
	}
}

// hasFault reports whether the cluster at an index of the latest response has an error.
func (c *checkedClusters) hasFault(index int) bool {
	return slices.ContainsFunc(c.faults, func(f validate.Fault) bool { return f.Index == index })
}

// pair returns an assignment with the first cluster that the client has for it. If it has none, because it has rejected the
// CDS response, the assignment is linked to that response.
func (c *Checker) pair(r *eds.Resource) *eds.Resource {
	var name string
	var entry *eds.Resource
	if r.Cluster != nil {
		name = r.Cluster.Message.GetName()
		entry = c.clusters.rejected[name]
	}

	paired := *r
	switch users := c.clusters.held.users[r.Name]; {
	case slices.Contains(c.StaticClusters, name), r.Assignment == nil:
		return r
	case r.Source.InLoadAssignment() && entry != nil:
		paired.Response = entry.Response
	case r.Source.InLoadAssignment():
		return r
	case len(users) > 0 && (r.Cluster == nil || r.Cluster.Message != users[0].message):
		paired.Cluster, paired.Origin = &eds.Cluster{Message: users[0].message}, eds.OriginCDS
	case len(users) == 0 && entry != nil:
		paired.NamedBy, paired.Cluster = entry, entry.Cluster
	default:
		return r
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

// affecting returns the faults of clusters that matter to the named assignments. Without names, all do.
func (c *checkedClusters) affecting(names []string, faults []validate.Fault) []validate.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f validate.Fault) bool {
		if len(names) == 0 || f.Early {
			return false
		}
		message := f.Resource.Cluster.Message
		e, _ := subscription.OfCluster(message)
		return !slices.Contains(names, cmp.Or(e.Name, message.GetName())) && !slices.Contains(names, c.held.serviceOf(message.GetName()))
	})
}

// clusterFinding returns the error of a fault under the name of its cluster.
func clusterFinding(f validate.Fault) diag.Finding {
	finding := *f.Cause
	finding.Resource, finding.ResourceIndex = f.Resource.Cluster.Message.GetName(), -1
	return finding
}
