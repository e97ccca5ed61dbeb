package source

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ClusterRequest says what became of the request for a server's clusters.
type ClusterRequest int

// The outcomes. ClustersNotRequested also stands for a source that is not a server.
const (
	ClustersNotRequested ClusterRequest = iota
	ClustersAnswered
	ClustersRefused
	ClustersTimedOut
)

// ClusterLookup says what has become of the request for the clusters of named assignments, once one of those has arrived.
func (s *Server) ClusterLookup(hasClusters bool) ClusterRequest {
	switch {
	case hasClusters:
		return ClustersAnswered
	case s.ClusterWait == 0, len(s.Names) == 0:
		return ClustersNotRequested
	case s.contact.RefusesClusters.Load():
		return ClustersRefused
	}
	return ClustersTimedOut
}

// outcome is what a request for all clusters amounts to if it ends in this state.
func (state cdsState) outcome() ClusterRequest {
	switch state {
	case cdsSilent:
		return ClustersTimedOut
	case cdsRefused:
		return ClustersRefused
	}
	return ClustersAnswered
}

// Notes says why some assignments lack their clusters. A server that has only EDS is common, so its refusal is routine unless
// locality weights depend on a cluster.
func (r ClusterRequest) Notes(assignments ...*eds.Resource) diag.Notes {
	if len(assignments) == 0 {
		return nil
	}

	names := phrase.QuotedList(grouping.Map(assignments, func(a *eds.Resource) string { return a.Name }), phrase.Many)
	hasWeights := slices.ContainsFunc(assignments, hasLocalityWeights)
	unknown := "load balancing settings are unknown"
	if hasWeights {
		unknown = "it is unknown whether locality weights count"
	}

	note := diag.Note{Code: "no-cluster"}
	switch r {
	case ClustersAnswered:
		note.Text = fmt.Sprintf("none of the server's clusters uses %s, so %s; if the cluster is static, pass --bootstrap", names, unknown)
	case ClustersRefused:
		note.Text = fmt.Sprintf("the server refuses requests for clusters, so %s for %s", unknown, names)
		note.Routine = !hasWeights
	case ClustersTimedOut:
		note.Text = fmt.Sprintf("no cluster was received for %s in time, so %s; raise --cluster-wait, or define it in --bootstrap", names, unknown)
	default:
		note.Text = fmt.Sprintf("no cluster was received for %s, so %s", names, unknown)
	}
	return diag.Notes{note}
}

func hasLocalityWeights(r *eds.Resource) bool { return simulate.HasLocalityWeights(r.Assignment) }

// RefusedTypes names the clusters for a summary of what was not checked, if the server refuses them and locality weights depend on them.
func (s *Snapshot) RefusedTypes() []string {
	if s.ClusterRequest == ClustersRefused && slices.ContainsFunc(s.WithoutCluster(), hasLocalityWeights) {
		return []string{s.unreadNoun(served.Clusters)}
	}
	return nil
}

func (s *Snapshot) hasReportedRefusal() bool {
	return s.IsRefusalReported && s.ClusterRequest == ClustersRefused
}

// WithoutCluster returns the assignments whose cluster is unknown.
func (s *Snapshot) WithoutCluster() (assignments []*eds.Resource) {
	isUsed := grouping.Set(cmp.Or(s.Served, &served.Set{}).AssignmentNames(), func(name string) string { return name })
	for _, held := range s.Assignments {
		if r := held.Assignment; r != nil && r.Cluster == nil && !isUsed[held.Name] {
			assignments = append(assignments, r)
		}
	}
	return assignments
}

// ClusterNotes names the assignments whose cluster is unknown, unless Notes or Server.Skipped says that all clusters are.
func (s *Snapshot) ClusterNotes() diag.Notes {
	if s.Unread[served.Clusters] != "" || s.hasNoClusters {
		return nil
	}
	return s.ClusterNotesFor(s.WithoutCluster())
}

// ClusterNotesFor says why some of the assignments lack their clusters.
func (s *Snapshot) ClusterNotesFor(assignments []*eds.Resource) diag.Notes {
	notes := s.ClusterRequest.Notes(assignments...)
	for i := range notes {
		notes[i].Routine = notes[i].Routine || s.hasReportedRefusal()
	}
	return notes
}
