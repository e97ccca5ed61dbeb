package impact

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// targetKey is equal for the targets whose requests have the same outcome, whichever route sends them.
type targetKey struct {
	client            diag.Client
	cluster, labels   string
	tcp, highPriority bool
}

func keyOfTarget(t simulate.Target, client diag.Client) targetKey {
	return targetKey{client: client, cluster: t.Cluster, labels: labelText(t), tcp: t.TCP, highPriority: t.HighPriority}
}

// labelText writes the metadata of a target as JSON, because Envoy tells 2 from "2".
func labelText(t simulate.Target) string {
	if len(t.MetadataMatch) == 0 {
		return ""
	}
	text, _ := json.Marshal(t.MetadataMatch) // the values of a Struct always encode
	return string(text)
}

// targetsOf returns the targets to which a flow sends any requests.
func (p *proxy) targetsOf(flow *route.Flow, client diag.Client) []simulate.Target {
	return slices.DeleteFunc(flow.Split(client, p.runtime, p.options).Targets, func(t simulate.Target) bool { return t.Share == 0 })
}

// routedLabels returns the labelText of each target that gets requests, by cluster.
func (p *proxy) routedLabels() map[string][]string {
	labels := map[string][]string{}
	for _, split := range p.splits() {
		for _, t := range split.Targets {
			if t.Share > 0 {
				labels[t.Cluster] = append(labels[t.Cluster], labelText(t))
			}
		}
	}
	return labels
}

// routesToCluster reports whether a proxy, which may be nil, has a route that sends requests to a cluster.
func (p *proxy) routesToCluster(name string) bool { return p != nil && len(p.routed()[name]) > 0 }

// routesTo is routesToCluster for the requests with the metadata of a target.
func (p *proxy) routesTo(t simulate.Target) bool {
	return p != nil && slices.Contains(p.routed()[t.Cluster], labelText(t))
}

// reachedBy returns the assignments behind a simulated target. An aggregate cluster has several.
func (p *proxy) reachedBy(outcome *simulate.Result) (assignments []*eds.Resource) {
	for _, cluster := range outcome.Clusters {
		if r := p.Assignment(cluster.Name); r != nil {
			assignments = append(assignments, r)
		}
	}
	return assignments
}

// simulateTarget follows all requests for one target of a proxy's routes to the hosts, and validates the clusters on the way.
// Thousands of routes can have the same target, so the result is shared and must not be changed.
func (p *proxy) simulateTarget(t simulate.Target, client diag.Client) (*simulate.Result, error) {
	key := keyOfTarget(t, client)
	if known := p.targets[key]; known != nil {
		return known, nil
	}

	all := simulate.Target{Cluster: t.Cluster, Share: 1, MetadataMatch: t.MetadataMatch, TCP: t.TCP, HighPriority: t.HighPriority}
	result, err := simulate.FromSplit(&simulate.Split{Name: t.Cluster, Targets: []simulate.Target{all}}, client, p.options)
	p.targets[key] = result
	return result, err
}

// targetFailsMore reports whether a target loses more requests in the new version of a proxy.
func targetFailsMore(p proxyPair, t simulate.Target, client diag.Client) (bool, error) {
	before, oldErr := p.Old.simulateTarget(t, client)
	after, err := p.New.simulateTarget(t, client)
	if err := errors.Join(oldErr, err); err != nil {
		return false, err
	}
	return hostload.CompareFailures(before, after).Rise(), nil
}
