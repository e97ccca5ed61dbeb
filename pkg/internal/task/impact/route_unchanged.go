package impact

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// flowSimulator follows a flow of each side for a client.
type flowSimulator func(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error)

// sharedFlow identifies the versions of a route in all pairs of equal proxies.
type sharedFlow struct {
	proxies  proxyPair // the first of each side
	was, now route.FlowID
	client   diag.Client
}

// flowResults are the results of a sharedFlow in one pair of proxies.
type flowResults struct {
	proxies       proxyPair
	before, after *simulate.Result
}

// simulateUnchanged is the flowSimulator for a route that changes only with its clusters. Equal proxies share its results, unless
// a client rejects them, because the cause names a place in one of their files.
func (c *chainComparison) simulateUnchanged(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	old, current := c.proxies.Old, c.proxies.New
	first := proxyPair{Old: c.firstEqual(c.was, old), New: c.firstEqual(c.now, current)}
	if first.Old == nil || first.New == nil {
		return c.simulateSubsets(was, now, client)
	}
	if first.Old.routing.Obstacle() != nil || current.routing.Obstacle() != nil { // isNewObstacle records it for each proxy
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
	labels := c.labelsIfSeparable()
	if labels == nil || c.ListsAllHosts {
		return c.simulateFlows(was, now, client)
	}

	alone := &chainComparison{routeComparer: c.routeComparer, proxies: proxyPair{Old: withOnlySubset(*old, labels), New: withOnlySubset(*current, labels)}}
	before, after, err = alone.simulateFlows(was, now, client)
	if err != nil {
		return nil, nil, err
	}
	if omitsHost(before, after, old.Assignment, labels) || omitsHost(after, before, current.Assignment, labels) {
		return c.simulateFlows(was, now, client)
	}
	return before, after, nil
}

func withOnlySubset(p proxy, labels *labelindex.Cache) *proxy {
	p.options = new(*p.options)
	p.options.OnlySubset = labels
	return &p
}

// withSource returns a copy of a result whose notes name another file as the source of their settings.
func withSource(r *simulate.Result, from, to string) *simulate.Result {
	out := new(*r)
	out.Notes = nil
	for _, note := range r.TypedNotes() {
		if note.Source == from {
			note.Source = to
			note.Text = strings.TrimSuffix(note.Text, from) + to
		}
		out.AddNotes(note)
	}
	return out
}
