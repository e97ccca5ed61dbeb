package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Inputs says how the linked files were chosen, by their names. Any other file was found in a directory that the user gave.
type Inputs struct {
	Named      map[string]bool // by the user
	Neighbours map[string]bool // read only because they use an input
	Templates  map[string]bool // the Neighbours that stand for an input, with samples for its placeholders

	// Listings returns those of the files that kustomizations put into ConfigMaps. It may be nil.
	Listings func() map[string]Listing

	Registries map[string]controlplane.Registry // of the files that are translations of Istio's objects
}

// soleFiles finds a name's last resort: the only file that has it, if the user named that file. The file's own name and its
// folder then do not matter.
type soleFiles map[string]string // the file is "" if there are several

func (x soleFiles) add(name, file string) {
	if known, isKnown := x[name]; isKnown && known != file {
		file = ""
	}
	x[name] = file
}

func (s *Set) isInNamedFile(x soleFiles, name string) bool { return s.inputs.Named[x[name]] }

// findLastResorts returns, by name, the clusters that an assignment gets if none is near it. Several assignments of one name get
// none, because a cluster with two assignments has no known hosts, and their outages would pass.
func (s *Set) findLastResorts(resources []*eds.Resource) map[string][]*eds.Resource {
	if len(s.inputs.Named) == 0 {
		return nil
	}

	files := soleFiles{}
	assignments, waiting := map[string][]*eds.Resource{}, map[string][]*eds.Resource{}
	for _, r := range resources {
		switch {
		case lacksCluster(r):
			assignments[r.Name] = append(assignments[r.Name], r)
		case needsAssignment(r):
			waiting[r.Name] = append(waiting[r.Name], r)
			files.add(r.Name, r.File)
		case r.Cluster != nil && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS:
			files.add(r.Name, r.Cluster.File)
		}
	}

	found := map[string][]*eds.Resource{}
	for name, namesakes := range assignments {
		if a := only(namesakes); a != nil && s.isInNamedFile(files, name) {
			isInOtherNamespace := func(c *eds.Resource) bool { return !s.locationOf(c).sharesNamespace(s.locationOf(a)) }
			found[name] = slices.DeleteFunc(waiting[name], isInOtherNamespace)
		}
	}
	return found
}

// leadsToNamedCluster reports whether a proxy has the last resort of a cluster to which the routes of d lead.
func (d *Deployment) leadsToNamedCluster(proxy *Deployment) bool {
	for cluster := range d.allSenders() {
		if proxy.clusters[cluster] != nil && d.set.isInNamedFile(d.set.clusterFiles, cluster) {
			return true
		}
	}
	return false
}
