package retry

import (
	"encoding/binary"
	"math"
)

// Host is an endpoint as retries see it.
type Host struct {
	Dead     bool
	Priority int
}

// Pool is a set of hosts within which one attempt makes all its selections. An aggregate cluster or a hash policy
// has one for each priority, and any other cluster is a single pool.
type Pool struct {
	Weight float64   // the probability that an attempt uses this pool
	Shares []float64 // by host; what they lack of 1 finds no host
}

// Balancer is a load balancer whose picks are independent of each other.
type Balancer struct {
	Hosts []Host
	// Availability has the scores of the priorities. It is empty if the balancer ignores retry_priority.
	Availability Loads
	// Pools returns the pools under the given loads, or under the balancer's own for nil.
	Pools func(*Loads) []Pool
}

const (
	// maxSteps bounds the work of one computation, in pairs of a state and a group of hosts.
	maxSteps = 500_000
	// negligible is a share of the requests that is too small to follow.
	negligible = 1e-15
)

// Independent returns the attempts that each host gets per request, including the first. If there are too many ways in
// which a request can go, exact is false and the result is an estimate.
func (p *Policy) Independent(b *Balancer) (attempts []float64, exact bool) {
	pools := map[steering][]Pool{}
	byPriority := func(int) []byte { return nil }
	// A pass that forgets the hosts finds all the pools that a request can meet.
	forgetful := *p
	forgetful.Reselections = 0
	attempts, exact = newChain(&forgetful, b, pools, byPriority).run()
	if p.Reselections == 0 || !exact {
		return attempts, exact
	}
	var all []Pool
	for _, list := range pools {
		all = append(all, list...)
	}
	byShares := func(host int) (key []byte) {
		for _, pool := range all {
			key = binary.LittleEndian.AppendUint64(key, math.Float64bits(pool.Shares[host]))
		}
		return key
	}
	if precise, ok := newChain(p, b, pools, byShares).run(); ok {
		return precise, true
	}
	if coarse, ok := newChain(p, b, pools, byPriority).run(); ok {
		return coarse, false
	}
	return attempts, false
}

// group is a set of hosts that are interchangeable. Group 0 has all live hosts.
type group struct{ size, priority int }

// state is all that the next attempt of a request depends on.
type state struct {
	history
	tried string // the number of hosts that were tried, by group
}

// flow is a pool summed by group.
type flow struct {
	Pool
	shares   []float64
	attempts []float64
}

// chain follows the states of requests from one attempt to the next.
type chain struct {
	*Policy
	balancer *Balancer
	groups   []group
	groupOf  []int
	pools    map[steering][]Pool
	flows    map[steering][]*flow
	used     []*flow // in a fixed order, so that sums are reproducible

	next   []state
	shares map[state]float64
}

// newChain groups the dead hosts that have the same priority and signature.
func newChain(p *Policy, b *Balancer, pools map[steering][]Pool, signature func(host int) []byte) *chain {
	c := &chain{Policy: p, balancer: b, pools: pools, flows: map[steering][]*flow{}, groups: []group{{}}, groupOf: make([]int, len(b.Hosts))}
	known := map[string]int{}
	for i, h := range b.Hosts {
		if h.Dead {
			key := string(binary.AppendUvarint(signature(i), uint64(h.Priority)))
			if known[key] == 0 {
				known[key], c.groups = len(c.groups), append(c.groups, group{priority: h.Priority})
			}
			c.groupOf[i] = known[key]
		}
		c.groups[c.groupOf[i]].size++
	}
	return c
}

func (c *chain) flowsFor(s steering) []*flow {
	if flows, ok := c.flows[s]; ok {
		return flows
	}
	if _, ok := c.pools[s]; !ok {
		var loads *Loads
		if s.adjusted {
			loads = c.balancer.Availability.without(s.excluded)
		}
		c.pools[s] = c.balancer.Pools(loads)
	}
	for _, pool := range c.pools[s] {
		f := &flow{pool, make([]float64, len(c.groups)), make([]float64, len(c.groups))}
		for host, share := range pool.Shares {
			f.shares[c.groupOf[host]] += share
		}
		c.flows[s], c.used = append(c.flows[s], f), append(c.used, f)
	}
	return c.flows[s]
}

// run returns the attempts by host. If it runs out of steps, the later attempts are missing and complete is false.
func (c *chain) run() (attempts []float64, complete bool) {
	c.shares = map[state]float64{}
	c.add(state{tried: string(make([]byte, len(c.groups)))}, 1)
	steps := 0
	for attempt := 0; attempt <= c.Retries; attempt++ {
		steps += len(c.next) * len(c.groups)
		if steps > maxSteps {
			break
		}
		states, shares := c.next, c.shares
		c.next, c.shares = nil, map[state]float64{}
		for _, s := range states {
			c.attempt(s, shares[s], attempt == c.Retries)
		}
	}
	attempts = make([]float64, len(c.groupOf))
	for _, f := range c.used {
		for host, share := range f.Shares {
			if g := c.groupOf[host]; share > 0 {
				attempts[host] += f.attempts[g] * share / f.shares[g]
			}
		}
	}
	return attempts, steps <= maxSteps
}

func (c *chain) add(s state, share float64) {
	if share < negligible {
		return
	}
	if c.shares[s] == 0 {
		c.next = append(c.next, s)
	}
	c.shares[s] += share
}

// attempt makes one attempt for the share of the requests that are in a state.
func (c *chain) attempt(s state, share float64, last bool) {
	flows := c.flowsFor(s.steering)
	for _, f := range flows {
		reaching, selections := share*f.Weight, c.Reselections+1
		reselectsAfterRestart := s.restarted && selections > 1
		if own := c.flowsFor(steering{}); reselectsAfterRestart && len(flows) == 1 && len(own) == 1 {
			// After a restart, only the first selection uses the adjusted loads.
			c.deliver(s, f, reaching, 0, last)
			f, reaching, selections = own[0], reaching*c.rejected(s, f), selections-1
		}

		// A host that was tried is accepted only in the last selection.
		rejected, fresh := c.rejected(s, f), 0.0
		for range selections - 1 {
			fresh += reaching
			reaching *= rejected
		}
		c.deliver(s, f, fresh+reaching, reaching, last)
	}
}

// triedPart returns the fraction of a group's hosts that were tried.
func (c *chain) triedPart(s state, g int) float64 {
	return float64(s.tried[g]) / float64(max(c.groups[g].size, 1))
}

// rejected returns the probability that one selection yields a host that was tried.
func (c *chain) rejected(s state, f *flow) (sum float64) {
	for g, share := range f.shares {
		sum += share * c.triedPart(s, g)
	}
	return sum
}

// deliver records attempts. A host gets its share times fresh, or times repeated if it was tried before.
func (c *chain) deliver(s state, f *flow, fresh, repeated float64, last bool) {
	for g, share := range f.shares {
		part := c.triedPart(s, g)
		toNew, toTried := share*(1-part)*fresh, share*part*repeated
		f.attempts[g] += toNew + toTried
		if g == 0 || last || share == 0 {
			continue
		}
		next := state{s.after(c.groups[g].priority, c.UpdateFrequency, c.balancer.Availability), s.tried}
		c.add(next, toTried)
		if c.Reselections > 0 {
			tried := []byte(s.tried)
			tried[g]++
			next.tried = string(tried)
		}
		c.add(next, toNew)
	}
}
