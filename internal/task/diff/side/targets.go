package side

import (
	"encoding/json"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// TargetKey is equal for the targets whose requests have the same outcome, whichever route sends them.
type TargetKey struct {
	client            diag.Client
	cluster, labels   string
	tcp, highPriority bool
}

// KeyOfTarget returns the key of a client's requests to a target.
func KeyOfTarget(t simulate.Target, client diag.Client) TargetKey {
	return TargetKey{client: client, cluster: t.Cluster, labels: LabelText(t), tcp: t.TCP, highPriority: t.HighPriority}
}

// LabelText writes the metadata of a target as JSON, because Envoy tells 2 from "2".
func LabelText(t simulate.Target) string {
	if len(t.MetadataMatch) == 0 {
		return ""
	}
	text, _ := json.Marshal(t.MetadataMatch) // the values of a Struct always encode
	return string(text)
}

// TargetsOf returns the targets to which a flow sends any requests.
func (p *Proxy) TargetsOf(flow *route.Flow, client diag.Client) []simulate.Target {
	return slices.DeleteFunc(flow.Split(client, p.Runtime, p.Options).Targets, func(t simulate.Target) bool { return t.Share == 0 })
}

// routedLabels returns the LabelText of each target that gets requests, by cluster.
func (p *Proxy) routedLabels() map[string][]string {
	labels := map[string][]string{}
	for _, split := range p.Splits() {
		for _, t := range split.Targets {
			if t.Share > 0 {
				labels[t.Cluster] = append(labels[t.Cluster], LabelText(t))
			}
		}
	}
	return labels
}

// RoutesToCluster reports whether a proxy, which may be nil, has a route that sends requests to a cluster.
func (p *Proxy) RoutesToCluster(name string) bool { return p != nil && len(p.routed()[name]) > 0 }

// RoutesTo is RoutesToCluster for the requests with the metadata of a target.
func (p *Proxy) RoutesTo(t simulate.Target) bool {
	return p != nil && slices.Contains(p.routed()[t.Cluster], LabelText(t))
}

// ReachedBy returns the assignments behind a simulated target. An aggregate cluster has several.
func (p *Proxy) ReachedBy(outcome *simulate.Result) (assignments []*eds.Resource) {
	for _, cluster := range outcome.Clusters {
		if r := p.Assignment(cluster.Name); r != nil {
			assignments = append(assignments, r)
		}
	}
	return assignments
}

// SimulateTarget follows all requests for one target of a proxy's routes to the hosts, and validates the clusters on the way.
// Thousands of routes can have the same target, so the result is shared and must not be changed.
func (p *Proxy) SimulateTarget(t simulate.Target, client diag.Client) (*simulate.Result, error) {
	key := KeyOfTarget(t, client)
	if known := p.targets[key]; known != nil {
		return known, nil
	}

	all := simulate.Target{Cluster: t.Cluster, Share: 1, MetadataMatch: t.MetadataMatch, TCP: t.TCP, HighPriority: t.HighPriority}
	result, err := simulate.FromSplit(&simulate.Split{Name: t.Cluster, Targets: []simulate.Target{all}}, client, p.Options)
	p.targets[key] = result
	return result, err
}
