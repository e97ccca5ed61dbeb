package source

import (
	"cmp"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// heldClusters returns the clusters of a gRPC client, each under the name of its assignment.
func heldClusters(resources []xds.ClientResource) (clusters []*eds.Resource) {
	for _, r := range resources {
		if m := new(clusterv3.Cluster); r.Any.UnmarshalTo(m) == nil {
			clusters = append(clusters, &eds.Resource{Name: envoyapi.EDSName(m), Absent: true, Cluster: &eds.Cluster{Message: m}})
		}
	}
	return clusters
}

// ClientEntries prepares the resources of a gRPC client for admindump.InspectCSDS. clusters may ask for assignments that it lacks.
func ClientEntries(resources []xds.ClientResource, clusters []*eds.Resource) []admindump.ClientEntry {
	users := map[string]string{}
	for _, c := range clusters {
		users[c.Name] = cmp.Or(users[c.Name], c.ClusterName())
	}

	return grouping.Map(resources, func(r xds.ClientResource) admindump.ClientEntry {
		e := admindump.ClientEntry{
			TypeURL: r.TypeURL, Name: r.Name, Status: r.Status, Error: r.Error, FailedVersion: r.FailedVersion, Held: r.Held, Cluster: users[r.Name],
			ConfigStatus: r.ConfigStatus,
		}
		if r.Resource != nil {
			e.Cluster = r.Resource.ClusterName()
		}
		return e
	})
}

// Facts returns those facts about a running client that concern what was asked for.
func (s *Snapshot) Facts() []*admindump.Fact {
	if s.State == nil {
		return nil
	}
	if len(s.Subjects) == 0 {
		return s.State.Facts
	}
	return slices.DeleteFunc(slices.Clone(s.State.Facts), func(f *admindump.Fact) bool { return !f.Concerns(s.Subjects) })
}

// LeftOutFacts returns the facts that Facts does not.
func (s *Snapshot) LeftOutFacts() []*admindump.Fact {
	if s.State == nil || len(s.Subjects) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.State.Facts), func(f *admindump.Fact) bool { return f.Concerns(s.Subjects) })
}

// factsMissingFrom returns those of the LeftOutFacts for which the snapshot's file has no problem.
func (s *Snapshot) factsMissingFrom(file *eds.File) []*admindump.Fact {
	return slices.DeleteFunc(s.LeftOutFacts(), func(f *admindump.Fact) bool {
		return slices.ContainsFunc(file.Configs, func(c *eds.Config) bool {
			return c.Fact != nil && c.Fact.Code == f.Code && c.Fact.Subject == f.Subject
		})
	})
}

// Faults returns those of the Facts that are wrong now.
func (s *Snapshot) Faults() []*admindump.Fact {
	return slices.DeleteFunc(slices.Clone(s.Facts()), func(f *admindump.Fact) bool { return !f.IsCurrentFault() })
}

func (s *Snapshot) isGRPCClient() bool { return s.State != nil && s.State.IsGRPC }

// NACKs returns the facts about the updates that a gRPC client has rejected.
func (s *Snapshot) NACKs() []*admindump.Fact {
	return slices.DeleteFunc(slices.Clone(s.Facts()), func(f *admindump.Fact) bool { return !f.IsGRPC() || f.Code != admindump.Rejected })
}

// Explains reports whether a finding about an assignment only repeats a fact. s may be nil.
func (s *Snapshot) Explains(finding *diag.Finding) bool {
	if s == nil {
		return false
	}

	switch finding.Rule {
	case admindump.UpdateWarming, admindump.ControlPlaneDisconnected:
		return slices.ContainsFunc(s.Facts(), func(f *admindump.Fact) bool { return f.Rule() == finding.Rule })
	case "eds-no-endpoints":
		i := slices.IndexFunc(s.Assignments, func(h Held) bool { return h.Name == finding.Resource })
		return i >= 0 && s.State.Find(s.Assignments[i].subject(), admindump.Expired) != nil
	}
	return false
}

func (h *Held) subject() admindump.Subject {
	return admindump.Subject{Kind: admindump.OfCluster, Name: h.ClusterName()}
}

// addClientState gives the file of a gRPC process its facts as problems.
func (s *Snapshot) addClientState(f *eds.File) {
	state := *s.State
	state.Facts = s.Facts()

	own := len(f.Configs)
	f.AddClientState(&state)
	if s.proxy == nil {
		return
	}
	for _, c := range f.Configs[own:] {
		c.Entry.Dumped = s.proxy.bootstrap // like the other resources, so that they are linked
	}
}
