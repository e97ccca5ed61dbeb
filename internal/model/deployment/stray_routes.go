package deployment

import (
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// clusterInFolder is the name of a cluster, as the files of one folder use it.
type clusterInFolder struct{ dir, cluster string }

type clusterInBuild struct {
	build   *Build
	cluster string
}

// strayRoutes are the deployments without a bootstrap whose routes lead to a cluster that they do not find.
type strayRoutes struct {
	inFolder map[clusterInFolder][]*Deployment
	inBuild  map[clusterInBuild][]*Deployment
}

func (s *Set) findStrayRoutes() strayRoutes {
	found := strayRoutes{inFolder: map[clusterInFolder][]*Deployment{}, inBuild: map[clusterInBuild][]*Deployment{}}
	for _, d := range s.Deployments {
		if d.Bootstrap != nil {
			continue
		}

		builds := sync.OnceValue(d.deployedBuilds)
		for cluster := range d.allSenders() {
			if cluster == "" || d.Assignment(cluster) != nil {
				continue
			}

			folder := clusterInFolder{s.locate(d.File).dir, cluster}
			found.inFolder[folder] = append(found.inFolder[folder], d)
			for _, b := range builds() {
				found.inBuild[clusterInBuild{b, cluster}] = append(found.inBuild[clusterInBuild{b, cluster}], d)
			}
		}
	}
	return found
}

// deployedBuilds returns those that have any of a deployment's routes.
func (d *Deployment) deployedBuilds() (builds []*Build) {
	for _, c := range d.Chains() {
		builds = append(builds, d.set.listingOf(c.Parts[len(c.Parts)-1].File).Deployed...)
	}
	return grouping.Distinct(builds)
}
