package impact

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/pairing"
	"github.com/edsctl/edsctl/pkg/internal/route"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const noShares = "the effect of some route changes depends on the requests, so no shares are shown for them; " +
	"run 'edsctl simulate --route HOST/PATH' on both sides"

// version is a filter chain on one side.
type version struct {
	*route.Outline
	proxy   *workspace.Proxy
	options *simulate.Options
}

// compareRoutes returns a result for each filter chain, virtual host, route or TCP proxy that differs. It skips listeners whose
// routes only one side has, because the other input may simply not include them, and names them in the notes.
func compareRoutes(before, after []*workspace.Proxy, clients []diag.Client, o *simulate.Options) (results []*diff.Result, notes []string, err error) {
	if len(before) == 0 || len(after) == 0 {
		return nil, nil, nil
	}
	sides := [2][]version{versionsOf(before, o), versionsOf(after, o)}
	var compared [2][]*version
	var skipped []string
	for i, side := range sides {
		listeners, known := map[string]bool{}, map[string]bool{}
		for _, v := range sides[1-i] {
			listeners[v.Listener], known[v.Name] = true, known[v.Name] || v.Known
		}
		for _, v := range side {
			switch hasRoutes, hasChain := known[v.Name]; {
			case !v.Known:
			case hasRoutes || !hasChain && listeners[v.Listener]:
				compared[i] = append(compared[i], &v)
			default:
				skipped = append(skipped, v.Name)
			}
		}
	}
	if slices.Sort(skipped); len(skipped) > 0 {
		notes = append(notes, "not compared, because only one side has their routes: "+route.Abbreviate(slices.Compact(skipped)))
	}
	missing := &version{Outline: &route.Outline{}}
	for _, pair := range pairing.Match(compared[0], compared[1], func(v *version) pairing.Key { return pairing.Key{Name: v.Name, File: v.File} }) {
		c := comparison{was: *cmp.Or(pair.Old, missing), now: *cmp.Or(pair.New, missing), clients: clients}
		if err := c.compare(c.was.root(c.now), c.now.root(c.was)); err != nil {
			return nil, nil, err
		}
		results = append(results, c.results...)
	}
	return results, notes, nil
}

func versionsOf(proxies []*workspace.Proxy, base *simulate.Options) (versions []version) {
	for _, p := range proxies {
		o := p.SimulationOptions(base)
		for _, outline := range p.Routes().Outlines(route.Runtime(p.Bootstrap, o)) {
			versions = append(versions, version{outline, p, o})
		}
	}
	return versions
}

// root returns the chain, with the settings of its listener if the other side has them too. It is nil for a missing chain.
func (v version) root(other version) *route.Node {
	if v.proxy == nil {
		return nil
	}
	if other.Inherited != nil {
		maps.Copy(v.Settings, v.Inherited)
	}
	return &v.Node
}

// comparison collects the differences between two versions of a filter chain.
type comparison struct {
	was, now version
	clients  []diag.Client
	results  []*diff.Result
}

// compare adds the differences of two nodes and of their children. One of them may be nil.
func (c *comparison) compare(was, now *route.Node) error {
	either := cmp.Or(now, was)
	r := &diff.Result{Name: either.Path, Traffic: []diff.Traffic{}}
	if was != nil {
		r.OldFile = c.was.File
	}
	if now != nil {
		r.NewFile = c.now.File
	}
	before, after := cmp.Or(was, &route.Node{}), cmp.Or(now, &route.Node{})
	children := pairUp(before.Children, after.Children)
	explained := false
	switch {
	case either.Flow == nil:
		r.Changes = append(changes(before.Settings, after.Settings), reordered(before.Children, children)...)
	case was == nil:
		r.Changes = []diff.Change{{Kind: diff.RouteAdded, New: now.Selector}}
	case now == nil:
		r.Changes = []diff.Change{{Kind: diff.RouteRemoved, Old: was.Selector}}
	default:
		r.Changes = changes(was.Settings, now.Settings)
		var err error
		if explained, err = c.addTraffic(r, was, now); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	}
	if !r.Same() {
		if c.results = append(c.results, r); !explained {
			r.Notes = []string{noShares}
		}
	}
	for _, p := range children {
		if err := c.compare(p.was, p.now); err != nil {
			return err
		}
	}
	return nil
}

// changes lists the settings that differ. One that overlaps others is listed only if nothing else is.
func changes(was, now route.Settings) []diff.Change {
	fields := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(now))
	slices.Sort(fields)
	var distinct, overlapping []diff.Change
	for _, field := range slices.Compact(fields) {
		change := diff.Change{Kind: diff.Route, Field: field}
		if was[field].Text != now[field].Text {
			change.Old, change.New = was[field].Text, now[field].Text
		}
		switch {
		case was[field] == now[field]:
		case now[field].Overlaps:
			overlapping = append(overlapping, change)
		default:
			distinct = append(distinct, change)
		}
	}
	if len(distinct) == 0 {
		return overlapping
	}
	return distinct
}

// addTraffic simulates both versions of a route if that shows the effect of a change, and reports whether it shows all.
func (c *comparison) addTraffic(r *diff.Result, was, now *route.Node) (complete bool, err error) {
	changed := func(field string) bool { return was.Settings[field] != now.Settings[field] }
	before, after, widened := was.Flow, now.Flow, false
	if changed(route.FractionSetting) && !changed(route.MatchSetting) {
		if a, b := before.WithRivals(), after.WithRivals(); a != nil && b != nil {
			before, after, widened = a, b, true
		}
	}
	shown := 0
	for _, change := range r.Changes {
		if was.Settings[change.Field].Splits || now.Settings[change.Field].Splits || widened && change.Field == route.FractionSetting {
			shown++
		}
	}
	if shown == 0 {
		return false, nil
	}
	for _, client := range c.clients {
		old, oldErr := c.was.simulate(before, client)
		current, err := c.now.simulate(after, client)
		if err := errors.Join(oldErr, err); err != nil {
			return false, err
		}
		r.Traffic = append(r.Traffic, diff.Between(client, old, current))
	}
	return shown == len(r.Changes), nil
}

func (v version) simulate(flow *route.Flow, client diag.Client) (*simulate.Result, error) {
	return v.proxy.Simulate(flow, client, v.options)
}
