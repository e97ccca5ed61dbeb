package side

import (
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/eds"
)

// SharedHosts is what one side knows about an assignment, under all the clusters and proxies that use it.
type SharedHosts struct {
	Users    []ClusterOfProxy    // the clusters that get these hosts
	Division *route.Division     // of all routes to them; nil until it is needed
	Judged   result.JudgedRoutes // filled in as the routes are compared
}

// ClusterOfProxy names a cluster in one deployment.
type ClusterOfProxy struct {
	Proxy *deployment.Deployment
	Name  string
}

type assignmentID struct{ file, name string }

// SharedHostsOf returns the record that all uses of an assignment share.
func (s *Index) SharedHostsOf(r *eds.Resource) *SharedHosts {
	key := assignmentID{r.File, r.Name}
	if LacksEDS(r) { // Envoy ignores the name of an inline assignment
		key.name = r.ClusterName()
	}
	if s.sharedHosts[key] == nil {
		s.sharedHosts[key] = &SharedHosts{}
	}
	return s.sharedHosts[key]
}

// addHostUsers records which clusters of which proxies use each assignment.
func (s *Index) addHostUsers() {
	s.sharedHosts = map[assignmentID]*SharedHosts{}
	for _, a := range s.Assignments {
		hosts := s.SharedHostsOf(a.Resource)
		hosts.Users = append(hosts.Users, ClusterOfProxy{a.Deployment, a.ClusterName()})
	}
}
