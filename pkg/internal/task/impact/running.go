package impact

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// updatedInPlace reports whether a running Envoy applies the new assignment to the hosts that it has. Any change to the
// cluster itself makes it build a new cluster instead, which takes over once its hosts have been checked.
func (r *Result) updatedInPlace(p diff.Pair) bool {
	return !lacksEDS(p.Old) && !lacksEDS(p.New) && !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Cluster })
}

// keptHosts returns the removed hosts to which Envoy goes on sending requests.
func (r *Result) keptHosts(old *eds.Resource) (kept []host) {
	for _, f := range r.Findings {
		if f.Rule != reasonKept {
			continue
		}
		if h := hostAt(old, f.Path.String()); h.GetHealthStatus() != corev3.HealthStatus_DRAINING {
			kept = append(kept, h)
		}
	}
	return kept
}

func addressesOf(hosts []host) []string {
	addresses := make([]string, len(hosts))
	for i, h := range hosts {
		addresses[i] = addressOf(h.LbEndpoint)
	}
	return addresses
}

// reviewUpdate asks for one review for each way in which a running Envoy does not do what the new version says.
func (r *Result) reviewUpdate(kept []host) {
	if len(kept) > 0 {
		addresses := addressesOf(kept)
		message := fmt.Sprintf("%s no longer lists %s, but Envoy sends requests to a removed host until it fails its health checks",
			r.Name, phrase.List(addresses, phrase.Few))
		check := "no removed host is stopped while it serves: mark it DRAINING in this change and remove it in the next, " +
			"or set ignore_health_on_host_removal"
		r.advise(reasonKept, r.changeOfHost(addresses[0]), message, check)
	}
	for _, review := range []struct{ rule, kind, check string }{
		{lint.DropAloneRule, reasonDropAlone, "an endpoint changes in the same update; 'edsctl edit FILE scale-weights all 2' does that without moving traffic"},
		{reasonBlindSpot, reasonBlindSpot, "it can wait until Envoy restarts; to apply it now, change the cluster too"},
	} {
		findings := slices.DeleteFunc(slices.Clone(r.Findings), func(f diag.Finding) bool { return f.Rule != review.rule })
		if len(findings) == 0 {
			continue
		}
		message := "in " + r.Name + ", " + findings[0].Message
		if len(findings) > 1 {
			message += fmt.Sprintf(" (and %d more)", len(findings)-1)
		}
		r.advise(review.kind, r.changeAt(findings[0].Path), message, review.check)
	}
}

// changeAt returns the change that contains a path of the new assignment, or else the first change.
func (r *Result) changeAt(path diag.Path) diff.Change {
	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool {
		return c.NewPath != "" && strings.HasPrefix(path.String()+".", c.NewPath+".")
	})
	return r.Changes[max(i, 0)]
}

// withHosts returns a copy of an assignment with further hosts in their former localities. They come last, so that the
// other endpoints keep their positions.
func withHosts(r *eds.Resource, hosts []host) *eds.Resource {
	if len(hosts) == 0 {
		return r
	}
	out := *r
	out.Assignment = proto.CloneOf(r.Assignment)
	for _, h := range hosts {
		out.Assignment.Endpoints = append(out.Assignment.Endpoints, &endpointv3.LocalityLbEndpoints{
			Priority: h.group.GetPriority(), Locality: h.group.GetLocality(), LbEndpoints: []*endpointv3.LbEndpoint{h.LbEndpoint},
		})
	}
	return &out
}

// withoutValidation returns options for an assignment that no file holds, and whose original Envoy has accepted.
func withoutValidation(o *simulate.Options) *simulate.Options {
	o = new(*o)
	o.Check = nil
	return o
}

// showKeptHosts replaces Envoy's traffic with that of the running version, which still has the kept hosts.
func (r *Result) showKeptHosts(running diff.Pair, kept []host, before, after *simulate.Options) error {
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && accepted(&t) })
	if i < 0 || len(kept) == 0 {
		return nil
	}
	again := *r.Result
	again.Traffic = nil
	if err := again.Impact(running, diag.Envoy, before, withoutValidation(after)); err != nil {
		return err
	}
	t := again.Traffic[0]
	if !accepted(&t) { // the reason for review still says that the hosts are kept
		return nil
	}
	t.Notes = r.Traffic[i].Notes
	for _, mode := range t.Modes() {
		addKeptShares(mode, len(kept))
	}
	r.showRunning(i, t)
	return nil
}

// addKeptShares corrects the rows of the kept hosts, which the comparison takes for removed. They are the last endpoints.
func addKeptShares(t *diff.Traffic, kept int) {
	shares := map[string]float64{}
	for _, e := range t.After.Endpoints[max(0, len(t.After.Endpoints)-kept):] {
		shares[e.Address] = e.Share
	}
	for i := range t.Endpoints {
		row := &t.Endpoints[i]
		row.After += shares[row.Address]
		row.Delta += shares[row.Address]
		if t.Others.Count > 0 {
			t.Others.Delta -= shares[row.Address]
		}
	}
	slices.SortStableFunc(t.Endpoints, func(a, b diff.EndpointShift) int { return cmp.Compare(math.Abs(b.Delta), math.Abs(a.Delta)) })
}

// showRunning shows other traffic than the gate judges, because removed hosts are kept only until they stop.
func (r *Result) showRunning(i int, t diff.Traffic) {
	r.settled = slices.Clone(r.Traffic)
	t.Notes = append(slices.Clone(t.Notes), "these shares apply while the removed hosts pass their health checks")
	r.Traffic[i] = t
}

// settledTraffic is the traffic once the removed hosts are gone.
func (r *Result) settledTraffic() []diff.Traffic {
	if r.settled != nil {
		return r.settled
	}
	return r.Traffic
}

// whenSettled completes a sentence about the settled traffic.
func (r *Result) whenSettled() string {
	switch {
	case r.settled != nil:
		return " once the removed hosts stop"
	case slices.ContainsFunc(r.Findings, func(f diag.Finding) bool { return f.Rule == lint.DropAloneRule }):
		return " once Envoy applies the change"
	}
	return ""
}

// runningClusters is a set of clusters of which some still have their removed hosts.
type runningClusters struct {
	simulate.ClusterSet
	running map[string]*eds.Resource
}

func (s runningClusters) Assignment(cluster string) *eds.Resource {
	return cmp.Or(s.running[cluster], s.ClusterSet.Assignment(cluster))
}

// showKeptHosts does for the traffic of a route what Result.showKeptHosts does for that of an assignment.
func (c *chainComparison) showKeptHosts(r *Result, flow *route.Flow) error {
	p := c.proxies.New
	i := slices.IndexFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && accepted(&t) })
	keepsHosts := func(cluster simulate.ClusterShare) bool { return p.running[cluster.Name] != nil }
	if i < 0 || !slices.ContainsFunc(r.Traffic[i].After.Clusters, keepsHosts) {
		return nil
	}
	options := withoutValidation(p.options)
	options.Cache = nil
	options.Clusters = runningClusters{p.Deployment, p.running}
	after, err := simulate.FromSplit(flow.Split(diag.Envoy, p.runtime, options), diag.Envoy, options)
	if err != nil {
		return err
	}
	t := diff.Between(diag.Envoy, r.Traffic[i].Before, after)
	t.Notes = r.Traffic[i].Notes
	r.showRunning(i, t)
	return nil
}
