package reload

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

const oneClusterEach = "only one cluster per assignment is served"

// isKnownToProxy reports whether a cluster is in a bootstrap and asks a server for its hosts, so that nobody waits to be sent it.
func isKnownToProxy(res *eds.Resource) bool {
	asked, _ := subscription.OfCluster(res.Cluster.Message)
	b := res.Surroundings()
	return b != nil && len(b.Named(res.ClusterName())) > 0 && asked.File() == ""
}

// sharers returns the names of the clusters that ask for an assignment, if there are several and proxies may need to be sent one.
func (r *round) sharers(name string) []string {
	clusters := grouping.Distinct(grouping.Map(r.declared[name], func(c *eds.Cluster) string { return c.Message.GetName() }))
	if len(clusters) < 2 || !r.needsCDS[name] {
		return nil
	}
	return clusters
}

// checkSharing returns an error for each assignment whose clusters cannot all be sent.
func (r *round) checkSharing() error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(r.declared)) {
		if clusters := r.sharers(name); clusters != nil {
			err := fmt.Errorf("serve: the clusters %s share the assignment %q, and %s", phrase.QuotedList(clusters, phrase.Many), name, oneClusterEach)
			errs = append(errs, hint.With(err, "give each cluster an assignment of its own, or pass --force to serve only the first"))
		}
	}
	return errors.Join(errs...)
}

// reportSharers adds the clusters that lose an assignment to another one to what is kept back.
func (r *round) reportSharers(name string, a servedAssignment) {
	if r.sharers(name) == nil {
		return
	}
	for _, c := range r.declared[name] {
		if other := c.Message.GetName(); other != a.ClusterName() {
			r.keep(inFile(other, c.File), fmt.Sprintf("cluster %q shares its assignment with %q, and %s", other, a.ClusterName(), oneClusterEach))
		}
	}
}

// versionsOfOne returns the candidates that are versions of one cluster: the one that is being served, or else the first.
func versionsOfOne(candidates []*eds.Cluster, inUse string) []*eds.Cluster {
	byName := grouping.By(candidates, func(c *eds.Cluster) string { return c.Message.GetName() })
	if len(byName) == 0 {
		return nil
	}
	return byName[max(0, slices.IndexFunc(byName, func(same []*eds.Cluster) bool { return same[0].Message.GetName() == inUse }))]
}
