// Package routediff compares how two versions of a configuration divide requests between clusters.
package routediff

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/route"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// version is a route or TCP proxy on one side.
type version struct {
	proxy *workspace.Proxy
	flow  *route.Flow
}

// Routes returns a result for each route or TCP proxy that was changed, added or removed. It skips listeners whose routes
// only one side has, because the other input may simply not include them.
func Routes(before, after []*workspace.Proxy, clients []diag.Client) ([]*diff.Result, error) {
	if len(before) == 0 || len(after) == 0 {
		return nil, nil
	}
	sides := [2][]*workspace.Proxy{before, after}
	versions := map[*eds.Resource]version{}
	var keys [2][]*eds.Resource // stand-ins that let diff.Match pair routes by key and path
	for i, proxies := range sides {
		inOther := map[string]bool{}
		for _, p := range sides[1-i] {
			for _, flow := range p.Routes().Flows("") {
				inOther[flow.Listener()] = inOther[flow.Listener()] || flow.Known()
			}
		}
		for _, p := range proxies {
			for _, flow := range p.Routes().Flows("") {
				if flow.Known() && inOther[flow.Listener()] {
					key := &eds.Resource{Name: flow.Key, File: flow.File()}
					keys[i], versions[key] = append(keys[i], key), version{p, flow}
				}
			}
		}
	}
	var results []*diff.Result
	for _, pair := range diff.Match(keys[0], keys[1]) {
		r, err := compare(versions[pair.Old], versions[pair.New], clients)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.Name, err)
		}
		if !r.Same() {
			results = append(results, r)
		}
	}
	return results, nil
}

func compare(was, now version, clients []diag.Client) (*diff.Result, error) {
	r := &diff.Result{Name: cmp.Or(now.flow, was.flow).Name, Traffic: []diff.Traffic{}}
	var before, after map[string]string
	if was.flow != nil {
		r.OldFile, before = was.flow.File(), was.flow.Settings(was.proxy.Bootstrap.Runtime())
	}
	if now.flow != nil {
		r.NewFile, after = now.flow.File(), now.flow.Settings(now.proxy.Bootstrap.Runtime())
	}
	fields := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(fields)
	for _, field := range slices.Compact(fields) {
		if before[field] != after[field] {
			r.Changes = append(r.Changes, diff.Change{Kind: diff.Route, Field: field, Old: before[field], New: after[field]})
		}
	}
	// Shares are fractions of the requests that a route takes, so they do not show a change in which ones it takes.
	movesShares := slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Field != route.MatchSetting && c.Field != route.FractionSetting })
	switch {
	case was.flow == nil:
		r.Changes = []diff.Change{{Kind: diff.RouteAdded, New: after[route.MatchSetting]}}
	case now.flow == nil:
		r.Changes = []diff.Change{{Kind: diff.RouteRemoved, Old: before[route.MatchSetting]}}
	case movesShares:
		for _, client := range clients {
			old, oldErr := was.simulate(client)
			current, err := now.simulate(client)
			if err := errors.Join(oldErr, err); err != nil {
				return r, err
			}
			r.Traffic = append(r.Traffic, diff.Between(client, old, current))
		}
	}
	return r, nil
}

func (v version) simulate(client diag.Client) (*simulate.Result, error) {
	return v.proxy.Simulate(v.flow, client, v.proxy.SimulationOptions(nil))
}

// AggregateChanges reports an aggregate cluster whose members get other shares, which a change in a member can cause.
func AggregateChanges(p diff.Pair, clients []diag.Client, before, after *simulate.Options) ([]diff.Change, error) {
	if !isAggregate(p.Old) || !isAggregate(p.New) {
		return nil, nil
	}
	for _, client := range clients {
		was, oldErr := simulate.FromResource(p.Old, client, before)
		now, err := simulate.FromResource(p.New, client, after)
		if err := errors.Join(oldErr, err); err != nil {
			return nil, err
		}
		known := was.Accepted() && now.Accepted() && was.Untraced+now.Untraced == 0
		if known && len(diff.Between(client, was, now).Clusters) > 0 {
			return []diff.Change{{Kind: diff.Cluster, Field: "shares of its members"}}, nil
		}
	}
	return nil, nil
}

func isAggregate(r *eds.Resource) bool {
	return r != nil && r.Cluster != nil && eds.ClusterType(r.Cluster.Message) == eds.TypeAggregate
}
