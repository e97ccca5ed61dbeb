package routes

import (
	"cmp"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// firstChains is equal for the pairs of chains that have the same routes and HTTP filters on both sides.
type firstChains struct{ was, now *deployment.Chain }

// sharedRoutes is what the first of those pairs found. The others repeat only the steps in which it reported something or used
// a simulation. A simulation can end differently for them, because a listener may be rejected or warming.
type sharedRoutes struct {
	hosts         []nodePair
	repeatsConfig bool // the comparison of the route configuration's own settings, and of its domains
	repeatedHosts []nodePair
}

// compareSharedRoutes is compare for a chain whose routes other chains have too.
func (c *chainComparison) compareSharedRoutes(was, now *chain) (err error) {
	key := firstChains{was.First, now.First}
	if shared := c.sharedRoutes[key]; shared != nil {
		return c.compareLaterChain(was.node(), now.node(), shared)
	}
	c.sharedRoutes[key], err = c.compareFirstChain(was.node(), now.node())
	return err
}

func (c *chainComparison) compareFirstChain(was, now node) (*sharedRoutes, error) {
	shared := &sharedRoutes{hosts: pairNodes(was.children(), now.children())}

	before := c.activity()
	if err := c.compareOwn(was, now, shared.hosts, nil); err != nil {
		return nil, err
	}
	shared.repeatsConfig = c.activity() > before

	for _, p := range shared.hosts {
		before = c.activity()
		if err := c.compare(*cmp.Or(p.Old, &node{}), *cmp.Or(p.New, &node{})); err != nil {
			return nil, err
		}
		if c.activity() > before {
			shared.repeatedHosts = append(shared.repeatedHosts, p)
		}
	}
	return shared, nil
}

func (c *chainComparison) compareLaterChain(was, now node, shared *sharedRoutes) error {
	if shared.repeatsConfig || len(c.targetSwitches(was, now, shared.hosts)) > 0 { // each listener has its own target
		if err := c.compareOwn(was, now, shared.hosts, nil); err != nil {
			return err
		}
	}

	for _, p := range shared.repeatedHosts {
		if err := c.compare(was.ownHost(p.Old), now.ownHost(p.New)); err != nil {
			return err
		}
	}
	return nil
}

// activity returns a number that rises whenever the comparison reports something or uses a simulation.
func (c *chainComparison) activity() int {
	return len(c.Report.Results) + len(c.Report.Other) + len(c.Report.Notes) + c.simulationsUsed
}

// ownHost returns a chain's node for a virtual host of the first chain, which may be nil.
func (n node) ownHost(shared *node) node {
	if shared == nil {
		return node{}
	}

	own := *shared
	own.Node = n.outline.Host(shared.Message.(*routev3.VirtualHost))
	n.nameChildren([]*node{&own})
	return own
}
