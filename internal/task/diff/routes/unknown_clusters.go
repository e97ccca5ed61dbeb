package routes

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failUnknownClusters fails a route that leaves the clusters in the files for a name that none of them defines. A proxy that has all
// its clusters in the input needs no such rule, because its traffic shows the failures.
func (c *chainComparison) failUnknownClusters(r *result.Result, was, now *route.Flow) {
	old, current := c.proxies.Old, c.proxies.New
	wasKnown := func(t simulate.Target) bool { return old.FindsCluster(t.Cluster) }
	before := old.TargetsOf(was, diag.Envoy)
	if !c.ShowsUnmet() || current.Complete() || current.HasTemplatedCluster() || len(before) == 0 || !grouping.Every(before, wasKnown) {
		return
	}

	for _, t := range current.TargetsOf(now, diag.Envoy) {
		isInUse := len(old.Senders(t.Cluster)) > 0 // so the server has it, or else the loss of its file has a reason
		if t.Cluster == "" || isInUse || current.FindsCluster(t.Cluster) || c.mayRender(r.NewFile, t.Cluster) {
			continue
		}

		message := fmt.Sprintf("%s now sends requests to cluster %s, which no file defines", result.TheSubject, t.Cluster)
		reason := result.NewReason(result.ReasonUnknownCluster, r.Name, r.Changes[0], message).CausedBy(r.Edit)
		reason.Display.Advice = "correct the name, or approve this if only the server has that cluster"
		r.AddReason(reason)
	}
}

// mayRender reports whether a template may define a cluster, or the name of one in a file is not final.
func (c *Comparer) mayRender(file, cluster string) bool {
	return c.New.HasVariable(file, cluster) || slices.ContainsFunc(c.Templates, func(t match.Template) bool { return skim.ContainsWord(t.Data, cluster) })
}
