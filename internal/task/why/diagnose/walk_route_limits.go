package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// routeLimit has the settings with which a route gives a cluster only some of its requests.
type routeLimit struct {
	routeShare
	weights     []string // of the cluster's entries in weighted_clusters
	hasFraction bool
	isOff       bool // the runtime_fraction is 0
}

// routeLimits returns, for each cluster, the limit of the flow that gives it most. Only a question about hosts needs them.
func (w *walk) routeLimits(p *routing.Proxy, flows []*route.Flow, runtime map[string]*structpb.Value, o *simulate.Options) map[string]routeLimit {
	if w.Endpoints == nil {
		return nil
	}

	limits := map[string]routeLimit{}
	for _, flow := range flows {
		split := flow.Split(w.Client, runtime, o)
		for _, targets := range grouping.By(split.Targets, func(t simulate.Target) string { return t.Cluster }) {
			limit := w.limitOf(flow, split, targets, runtime)
			if widest, isKnown := limits[targets[0].Cluster]; !isKnown || limit.share > widest.share {
				limits[targets[0].Cluster] = limit
			}
		}
	}

	if w.Request == nil {
		maps.DeleteFunc(limits, func(cluster string, limit routeLimit) bool { return limit.isOff && mayGetOtherRequests(p, cluster) })
	}
	return limits
}

// mayGetOtherRequests reports whether an unknown route, a mirror, an aggregate cluster or a filter may also lead to a cluster.
func mayGetOtherRequests(p *routing.Proxy, cluster string) bool {
	if !p.HasAllSenders() || len(p.Mirrors(cluster)) > 0 {
		return true
	}

	isIndirect := func(s deployment.Sender) bool { return s.Cluster != cluster }
	hasCaller := func(c *deployment.Chain) bool {
		called := slices.Concat(calledClusters(c.Filters), calledClusters(c.HTTP), calledClusters(c.Config))
		return slices.Contains(called, cluster)
	}
	return slices.ContainsFunc(p.Senders(cluster), isIndirect) || slices.ContainsFunc(p.Chains(), hasCaller)
}

// limitOf examines the targets of a split that lead to one cluster.
func (w *walk) limitOf(flow *route.Flow, split *simulate.Split, targets []simulate.Target, runtime map[string]*structpb.Value) routeLimit {
	limit := routeLimit{routeShare: routeShare{route: cmp.Or(flow.Name, split.Name)}}
	for _, t := range targets {
		limit.share += t.Share
		if len(targets) < len(split.Targets) && strings.HasPrefix(t.Why, "weight ") {
			limit.weights = append(limit.weights, t.Why)
		}
	}

	for _, m := range split.Route.Matches {
		r := flow.Matched(m, w.Client)
		fraction := route.Fraction(r, runtime)
		if fraction > 0 && fraction < 1 { // it also decides what is left for later routes
			limit.hasFraction = true
		}
		if w.Request == nil { // the split of a whole route is about the requests that it takes
			limit.share *= fraction
		}
		if fraction == 0 && limit.share == 0 && slices.Contains(envoyapi.ClustersOf(r.GetRoute()), targets[0].Cluster) {
			limit.isOff = true
		}
	}
	return limit
}

func (p *part) routeLimit() routeLimit { return p.limits[cmp.Or(p.Aggregate, p.Name)] }

// withRouteLimit names the route in the explanation of a host's share, if it gives the cluster only some requests.
func (w *walk) withRouteLimit(x explanation, limit routeLimit) explanation {
	settings := slices.Clone(limit.weights)
	if limit.hasFraction {
		settings = append(settings, "runtime_fraction")
	}
	if len(settings) == 0 || limit.share == 0 || limit.share > 1-1e-9 {
		return x
	}

	share, because := phrase.Percent(limit.share), strings.Join(settings, ", ")
	if w.Request != nil {
		x.because = fmt.Sprintf("the route gives the cluster %s (%s), and %s", share, because, x.because)
	} else {
		x.because += fmt.Sprintf("; the cluster gets %s of the requests of %s (%s)", share, limit.route, because)
	}
	x.fix = cmp.Or(x.fix, "change that setting of the route, if the cluster should get another share")
	return x
}
