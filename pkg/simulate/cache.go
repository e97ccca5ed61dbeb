package simulate

import (
	"reflect"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Cache keeps the results of clusters from one route to the next, so that many routes to the same cluster build its hash
// table once. The resources, and the functions in the options, must not change while it is in use. The zero value is
// empty, and it is safe for concurrent use. Results that come from one cache may share their Endpoints.
type Cache struct {
	mu      sync.Mutex
	results map[*eds.Resource][]cachedResult
	// endpoints has the latest list of a route, by its first cluster.
	endpoints map[string][]Endpoint
	verdicts  map[judgedResource]coverage.Decisions
}

type judgedResource struct {
	resource     *eds.Resource
	envoyVersion int
}

// maxCachedResults bounds the results of one cluster, of which a sweep would otherwise keep one for each step.
const maxCachedResults = 16

type cachedResult struct {
	input  runInput
	result *Result
}

// runInput is all that the result of a cluster depends on, besides its resource.
type runInput struct {
	options Options
	checked bool
	client  diag.Client
	target  Target
	rate    float64
	alone   bool // see Options.OnlySubset
}

// simulate returns the result of a run, from the cache if possible. c may be nil.
func (c *Cache) simulate(s *run, r *eds.Resource) (*Result, error) {
	if c == nil || s.arrival.aggregate != nil || s.o.Requests > 0 {
		return s.simulate(r)
	}
	in := runInput{*s.o, s.o.Judge != nil, s.client, s.arrival.Target, s.rate, s.o.OnlySubset != nil}
	in.options.Getenv, in.options.Progress, in.options.Clusters, in.options.Cache = nil, nil, nil, nil
	in.options.Judge, in.options.MayBeElsewhere, in.options.OnlySubset, in.options.Budget = nil, nil, nil, nil
	in.target.Share, in.target.Why = 0, ""
	if !s.o.wantsOutcome() {
		in.target.Retry = RetryPolicy{}
	}
	c.mu.Lock()
	known := c.results[r]
	c.mu.Unlock()
	if i := slices.IndexFunc(known, func(cached cachedResult) bool { return reflect.DeepEqual(cached.input, in) }); i >= 0 {
		return known[i].result.forComposite(), nil
	}
	if s.o.Judge != nil {
		s.o = c.judgingOnce(*s.o, r)
	}
	result, err := s.simulate(r)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.results == nil {
		c.results = map[*eds.Resource][]cachedResult{}
	}
	c.results[r] = append([]cachedResult{{in, result.forComposite()}}, known[:min(len(known), maxCachedResults-1)]...)
	return result, nil
}

// judgingOnce returns options that keep the verdicts on a resource for the routes to its other subsets. A copy with what-ifs is
// judged each time.
func (c *Cache) judgingOnce(o Options, loaded *eds.Resource) *Options {
	judge, key := o.Judge, judgedResource{loaded, o.EnvoyVersion}
	o.Judge = func(r *eds.Resource, only ...diag.Client) coverage.Decisions {
		if r != loaded {
			return judge(r, only...)
		}

		c.mu.Lock()
		verdicts, isKnown := c.verdicts[key]
		c.mu.Unlock()
		if isKnown {
			return verdicts
		}

		verdicts = judge(r)
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.verdicts == nil {
			c.verdicts = map[judgedResource]coverage.Decisions{}
		}
		c.verdicts[key] = verdicts
		return verdicts
	}
	return &o
}

// shareEndpoints replaces the endpoints of a route's result with an equal list that another result has. c may be nil.
func (c *Cache) shareEndpoints(r *Result) {
	if c == nil || len(r.Endpoints) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.endpoints == nil {
		c.endpoints = map[string][]Endpoint{}
	}
	if cluster := r.Endpoints[0].Cluster; slices.Equal(c.endpoints[cluster], r.Endpoints) {
		r.Endpoints = c.endpoints[cluster]
	} else {
		c.endpoints[cluster] = r.Endpoints
	}
}

// forComposite copies the parts of a result that a composite modifies. It leaves out the hash tables, which are large.
func (r *Result) forComposite() *Result {
	out := *r
	out.pick, out.ring, out.Priorities = nil, nil, slices.Clone(r.Priorities)
	for i := range out.Priorities {
		out.Priorities[i].Localities = slices.Clone(out.Priorities[i].Localities)
	}
	return &out
}
