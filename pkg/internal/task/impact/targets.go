package impact

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// targetKey is equal for the targets whose requests have the same outcome, whichever route sends them.
type targetKey struct {
	client            diag.Client
	cluster, labels   string
	tcp, highPriority bool
}

func keyOfTarget(t simulate.Target, client diag.Client) targetKey {
	key := targetKey{client: client, cluster: t.Cluster, tcp: t.TCP, highPriority: t.HighPriority}
	if len(t.MetadataMatch) > 0 {
		key.labels = fmt.Sprintf("%#v", t.MetadataMatch) // Envoy tells 2 from "2"
	}
	return key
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
