package editing

import (
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/diag"
)

// checkUnusedHosts refuses an edit that changes only hosts or a policy which Envoy ignores. If a cluster asks a server for its
// hosts, the edit only gets a warning, because serve offers those of a load_assignment.
func (r *Request) checkUnusedHosts(edits []*Planned) error {
	var refusal error
	hasEffect := false
	for _, e := range edits {
		if e.IsEmpty() {
			continue
		}

		clusters := e.Target.UnusedHosts(e.File)
		hasEffect = hasEffect || len(clusters) == 0
		for _, c := range clusters {
			if source, _ := subscription.OfCluster(c); source.IsRemote() {
				n := diag.Notef("hosts-unused", "Envoy ignores the load_assignment of the EDS cluster %q, so this takes effect only if 'edsctl serve' serves this file", c.GetName())
				e.remarks = append(e.remarks, rewrite.Warning(n))
				hasEffect = true
			} else if refusal == nil {
				refusal = r.unusedHostsError(e.Target.Name, c)
			}
		}
	}

	if hasEffect {
		return nil
	}
	return refusal
}

func (r *Request) unusedHostsError(file string, c *clusterv3.Cluster) error {
	ignored, advice := "the hosts in the load_assignment of the aggregate cluster", "edit the hosts of one of its members"
	if _, usesEDS := subscription.OfCluster(c); usesEDS {
		ignored, advice = "the hosts and the policy in the load_assignment of the EDS cluster", "edit the file that its eds_config names, and delete the load_assignment"
	}
	err := fmt.Errorf("%s: %s because Envoy ignores %s %q", file, r.Scope.Refused(), ignored, c.GetName())
	return exit.WithCode(exit.Findings, hint.With(err, advice))
}
