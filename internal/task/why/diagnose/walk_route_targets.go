package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const fixBackendRefs = "read the status of the HTTPRoute or GRPCRoute, and correct its backendRefs, ReferenceGrants and filters"

// routeShare is the largest part of any route's requests that goes to one cluster.
type routeShare struct {
	route string
	share float64
}

// routeShares has the clusters that the routes of one proxy lead to.
type routeShares struct {
	clusters map[string]routeShare
	owners   map[string][]controlplane.Object // of the routes to each placeholder cluster
	earlier  int                              // the number of causes that were found before these routes were followed
}

func (w *walk) newRouteShares() routeShares {
	return routeShares{map[string]routeShare{}, map[string][]controlplane.Object{}, len(w.Causes)}
}

func (s routeShares) add(flow *route.Flow, split *simulate.Split, client diag.Client) {
	byCluster := map[string]float64{}
	for _, t := range split.Targets {
		byCluster[t.Cluster] += t.Share
	}
	for cluster, share := range byCluster {
		if len(byCluster) == 1 { // drops and the like are not a split
			share = 1
		}
		if share > s.clusters[cluster].share {
			s.clusters[cluster] = routeShare{cmp.Or(flow.Name, split.Name), share}
		}
		if controlplane.OfPlaceholder(cluster) == nil {
			continue
		}
		for _, m := range split.Route.Matches {
			if owner, plane := controlplane.Owner(flow.Matched(m, client)); plane != nil && !slices.Contains(s.owners[cluster], owner) {
				s.owners[cluster] = append(s.owners[cluster], owner)
			}
		}
	}
}

// explainTargets completes the causes about clusters with what they mean for the routes that lead there.
func (w *walk) explainTargets(shares routeShares, proxy string) {
	causes := w.Causes
	if proxy == "" { // the earlier ones are about other files
		causes = causes[shares.earlier:]
	}

	for _, c := range causes {
		target, routed := shares.clusters[c.Subject]
		clusterFails := c.kind == admindump.OfCluster && c.stage <= atCluster && c.Effect == Failing
		if !routed || c.proxy != proxy || !clusterFails {
			continue
		}

		if plane := controlplane.OfPlaceholder(c.Subject); plane != nil && c.Code == clusterMissing {
			c.Message = fmt.Sprintf("a route leads to cluster %q, which %s writes in place of a backend that it cannot use", c.Subject, plane.Name)
			c.Fix = fixBackendRefs
		}

		owners := shares.owners[c.Subject]
		if len(owners) > 0 {
			c.Fix = controlplane.ReadStatus(w.KubectlFlags, owners...)
		}
		if len(owners) > 1 {
			c.Message += fmt.Sprintf("; it gets up to %s of the requests of each of %d routes", phrase.Percent(target.share), len(owners))
		} else if target.share < 1-1e-9 {
			c.Message += fmt.Sprintf("; it gets %s of the requests of %s", phrase.Percent(target.share), target.route)
		}
	}
}

// addMissingMirrors warns of the clusters that a running Envoy lacks, although its routes copy requests to them.
func (w *walk) addMissingMirrors(p *routing.Proxy) {
	for _, cluster := range p.MirrorClusters() {
		if w.Client != diag.Envoy || !p.Lacks(cluster) {
			continue
		}

		first := p.Mirrors(cluster)[0]
		w.add(Cause{
			Code: clusterMissing, Effect: Warning, Subject: cluster, stage: atRoute, proxy: w.runningProxy(p.File),
			Message:  fmt.Sprintf("a route mirrors its requests to cluster %q, which the proxy does not have, so any copies are lost", cluster),
			Evidence: []Evidence{{File: p.File, Name: "request_mirror_policies", Value: first.Chain.Name + " > " + first.Host.GetName()}},
			Fix:      "define the cluster, or correct its name in request_mirror_policies",
		})
	}
}

// explainWholeRoute adds what a route does to all its requests without a cluster being at fault.
func (w *walk) explainWholeRoute(split *simulate.Split, from origin) {
	if text := noteText(split.Notes, route.HashedSplit); text != "" {
		w.note(route.HashedSplit, "in %s, %s", from.flow.Name, text)
	}
	for _, m := range split.Route.Matches {
		status := route.DirectStatus(m)
		if status < 500 {
			continue
		}
		c := Cause{
			Code: localReply, Effect: Warning, stage: atRoute, proxy: from.proxy, Subject: m.Name, Evidence: from.evidence(),
			Message: fmt.Sprintf("the proxy itself responds with %d to the requests that match %s (%s)", status, m.Name, m.Match),
			Fix:     "give the route a cluster, unless that response is intended",
		}
		w.nameOwner(&c, from.flow.Matched(m, w.Client))
		w.add(c)
	}
}

// nameOwner completes the cause for a direct response if the route was generated from a Kubernetes object.
func (w *walk) nameOwner(c *Cause, r *routev3.Route) {
	if broken := controlplane.Broken(r); broken != nil {
		c.Effect = Failing
		c.Message = broken.Message
		c.Fix = broken.Fix(w.KubectlFlags)
	} else if owner, plane := controlplane.Owner(r); plane != nil {
		c.Message += ", as " + owner.String() + " specifies"
		c.Fix = "change that object, unless the response is intended: " + owner.Describe() + w.KubectlFlags
	}
}
