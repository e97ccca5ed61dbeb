package simulate

import (
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// routing is what a result keeps to simulate some of its clusters again.
type routing struct {
	options *Options
	client  diag.Client
	targets map[string][]Target // by cluster
	changes map[string][]Change // each cluster's part of the what-ifs
}

// keepRouting records the routing if there are several clusters and none affects the share of another.
func (c *composite) keepRouting(targets []Target) {
	if len(c.leaves) < 2 || len(c.leaves) < len(c.clusters) {
		return
	}
	kept := &routing{options: c.o, client: c.client, targets: map[string][]Target{}, changes: map[string][]Change{}}
	for _, t := range targets {
		kept.targets[t.Cluster] = append(kept.targets[t.Cluster], t)
	}
	for _, u := range c.leaves {
		if len(u.changes) > 0 {
			kept.changes[u.name] = u.changes
		}
	}
	c.result.routing = kept
}

// CanRerun reports whether the result is that of a route to several clusters whose shares do not depend on their health.
func (r *Result) CanRerun() bool { return r.routing != nil }

// Rerun simulates only the named clusters of a route, with further what-ifs and with an Outcome. Shares remain fractions
// of all requests to the route, so they add up to less than 1, and Outcome.Failed includes the requests to other clusters.
func (r *Result) Rerun(clusters []string, changes ...Change) (*Result, error) {
	kept := r.routing
	if kept == nil {
		return nil, errors.New("the clusters of this result cannot be simulated separately")
	}
	o := *kept.options
	o.Changes, o.Optional, o.Outcome, o.Cache = changes, true, true, nil
	o.HashKeys, o.Requests, o.Explain = nil, 0, false
	c := newComposite(&Split{Name: r.Name, File: r.File, Line: r.Line, Route: r.Route}, kept.client, &o, &eds.Resource{})
	var targets []Target
	for _, name := range clusters {
		targets = append(targets, kept.targets[name]...)
		c.lookUp(name).changes = slices.Clip(kept.changes[name])
	}
	return c.simulate(targets)
}
