package routes

import (
	"strings"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// flowSimulator follows a flow of each side for a client.
type flowSimulator func(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error)

// sharedFlow identifies the versions of a route in all pairs of equal proxies.
type sharedFlow struct {
	proxies  match.ProxyPair // the first of each side
	was, now route.FlowID
	client   diag.Client
}

// flowResults are the results of a sharedFlow in one pair of proxies.
type flowResults struct {
	proxies       match.ProxyPair
	before, after *simulate.Result
}

// simulateUnchanged is the flowSimulator for a route that changes only with its clusters. Equal proxies share its results, unless
// a client rejects them, because the cause names a place in one of their files.
func (c *chainComparison) simulateUnchanged(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	first := match.ProxyPair{Old: c.Old.FirstEqual(old), New: c.New.FirstEqual(current)}
	if first.Old == nil || first.New == nil {
		return c.simulateSubsets(was, now, client)
	}
	if first.Old.Routing.Obstacle() != nil || current.Routing.Obstacle() != nil { // IsNewObstacle records it for each proxy
		return c.simulateSubsets(was, now, client)
	}

	key := sharedFlow{first, was.ID().Without(old.File), now.ID().Without(current.File), client}
	if known, found := c.sharedFlows[key]; found {
		return withSource(known.before, known.proxies.Old.File, old.File), withSource(known.after, known.proxies.New.File, current.File), nil
	}

	before, after, err = c.simulateSubsets(was, now, client)
	if err == nil && before.Accepted() && after.Accepted() {
		c.sharedFlows[key] = flowResults{c.proxies, before, after}
	}
	return before, after, err
}

// simulateSubsets is simulateFlows with results that list only the hosts of the route's subset, where that makes no difference.
func (c *chainComparison) simulateSubsets(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	labels := c.LabelsIfSeparable()
	if labels == nil || c.ListsAllHosts {
		return c.simulateFlows(was, now, client)
	}

	proxies := match.ProxyPair{Old: withOnlySubset(*old, labels), New: withOnlySubset(*current, labels)}
	alone := &chainComparison{Comparer: c.Comparer, proxies: proxies}
	before, after, err = alone.simulateFlows(was, now, client)
	if err != nil {
		return nil, nil, err
	}
	if measure.OmitsHost(before, after, old.Assignment, labels) || measure.OmitsHost(after, before, current.Assignment, labels) {
		return c.simulateFlows(was, now, client)
	}
	return before, after, nil
}

func withOnlySubset(p side.Proxy, labels *labelindex.Cache) *side.Proxy {
	p.Options = new(*p.Options)
	p.Options.OnlySubset = labels
	return &p
}

// withSource returns a copy of a result whose notes name another file as the source of their settings.
func withSource(r *simulate.Result, from, to string) *simulate.Result {
	out := new(*r)
	out.Notes = nil
	for _, note := range r.Notes {
		if note.Source == from {
			note.Source = to
			note.Text = strings.TrimSuffix(note.Text, from) + to
		}
		out.AddNotes(note)
	}
	return out
}
