package simulate

import (
	"cmp"
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Sum combines the results that different callers get for one service. Endpoints are matched by cluster and address,
// so the callers may have different assignments. The zero value is an empty sum.
type Sum struct {
	total    *Result
	requests []int64 // sampled requests by endpoint
	// reprioritized is set once two callers disagree about the endpoints or their priorities.
	reprioritized bool
}

// levelKey identifies a priority in a result that may span several clusters.
type levelKey struct {
	cluster  string
	priority uint32
}

// Add adds the result of a caller that sends the given fraction of all requests. The fractions must add up to 1.
func (s *Sum) Add(r *Result, fraction float64) {
	if s.total == nil {
		s.start(r)
	}

	t := s.total
	t.Dropped += fraction * r.Dropped
	t.Unavailable += fraction * r.Unavailable
	t.LocalReply += fraction * r.LocalReply
	t.Untraced += fraction * r.Untraced
	t.Panic = t.Panic && r.Panic
	if t.ZoneAware != r.ZoneAware {
		t.ZoneAware = ZoneAware{Mode: "mixed", Reason: "depends on the caller"}
	}

	for _, n := range r.Notes {
		if n.Code != codeSelectsNothing { // Result notes the changes that select nothing for every caller
			t.AddNotes(n)
		}
	}
	t.Missed = slices.DeleteFunc(t.Missed, func(m Missed) bool {
		return !slices.ContainsFunc(r.Missed, func(other Missed) bool {
			return other.Change == m.Change && selector.Unmatched(other.Err) == selector.Unmatched(m.Err)
		})
	})
	if r.Sample != nil {
		t.Sample = cmp.Or(t.Sample, &Run{Seed: r.Sample.Seed})
		t.Sample.Requests += r.Sample.Requests
		t.Sample.Dropped += r.Sample.Dropped
		t.Sample.Unavailable += r.Sample.Unavailable
		t.Sample.LocalReply += r.Sample.LocalReply
		t.Sample.Untraced += r.Sample.Untraced
	}
	if r.Outcome != nil && t.Outcome != nil {
		t.Outcome.Success += fraction * r.Outcome.Success
		t.Outcome.Failed += fraction * r.Outcome.Failed
		t.Outcome.AttemptsPerRequest += fraction * r.Outcome.AttemptsPerRequest
		for _, d := range r.Outcome.Detection {
			t.Outcome.addDetection(d)
		}
	}

	s.addGroups(r, fraction)
	s.addEndpoints(r, fraction)
}

// start copies the description of the first result, without its traffic.
func (s *Sum) start(r *Result) {
	t := *r
	t.Dropped, t.Unavailable, t.LocalReply, t.Untraced = 0, 0, 0, 0
	t.Notes, t.Drops, t.Priorities, t.Clusters = diag.Notes{}, []Drop{}, []Priority{}, nil
	t.Keys, t.Sample, t.Steps, t.pick, t.ring, t.routing = nil, nil, nil, nil, nil, nil
	t.Labels = nil
	t.Missed, t.Endpoints = slices.Clone(r.Missed), slices.Clone(r.Endpoints)
	for i := range t.Endpoints {
		t.Endpoints[i].setShares(0, 0)
		t.Endpoints[i].Attempts = 0
	}
	if r.Outcome != nil {
		t.Outcome = &Outcome{Detection: []Detection{}}
	}
	t.cla = &endpointv3.ClusterLoadAssignment{ClusterName: r.cla.GetClusterName(), Endpoints: slices.Clone(r.cla.GetEndpoints())}
	if r.Route != nil {
		t.Route = new(*r.Route)
		t.Route.Matches = []RouteMatch{}
	}
	s.total, s.requests = &t, make([]int64, len(t.Endpoints))
}

// findOrAppend returns the first element of a list that matches, after appending initial if there is none.
func findOrAppend[T any](list *[]T, initial T, match func(T) bool) *T {
	i := slices.IndexFunc(*list, match)
	if i < 0 {
		i, *list = len(*list), append(*list, initial)
	}
	return &(*list)[i]
}

func appendMissing(list []string, items ...string) []string {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// addGroups adds the figures that cannot be derived from the endpoints.
func (s *Sum) addGroups(r *Result, fraction float64) {
	t := s.total
	for _, d := range r.Drops {
		initial := Drop{Cluster: d.Cluster, Category: d.Category, Configured: d.Configured}
		findOrAppend(&t.Drops, initial, func(o Drop) bool { o.Share = 0; return o == initial }).Share += fraction * d.Share
	}
	if r.Route != nil && t.Route != nil {
		for _, m := range r.Route.Matches {
			initial := RouteMatch{Name: m.Name, Match: m.Match, Action: m.Action}
			findOrAppend(&t.Route.Matches, initial, func(o RouteMatch) bool { o.Share = 0; return o == initial }).Share += fraction * m.Share
		}
	}
	for _, c := range r.Clusters {
		initial := ClusterShare{Name: c.Name, Aggregate: c.Aggregate, Policy: c.Policy, Why: c.Why}
		sum := findOrAppend(&t.Clusters, initial, func(o ClusterShare) bool { return o.Name == c.Name })
		sum.Share += fraction * c.Share
		sum.Dropped += fraction * c.Dropped
		sum.Unavailable += fraction * c.Unavailable
		sum.Untraced += fraction * c.Untraced
		sum.Rate += fraction * c.Rate
	}
	for _, p := range r.Priorities {
		initial := p
		initial.Unavailable, initial.Localities = 0, slices.Clone(p.Localities)
		sum := findOrAppend(&t.Priorities, initial, func(o Priority) bool { return o.Cluster == p.Cluster && o.Priority == p.Priority })
		sum.Unavailable += fraction * p.Unavailable
		sum.Panic = sum.Panic || p.Panic
		s.reprioritized = s.reprioritized || sum.Load != p.Load
	}
}

func (s *Sum) addEndpoints(r *Result, fraction float64) {
	for i, position := range s.positions(r) {
		e, sum := &r.Endpoints[i], &s.total.Endpoints[position]
		sum.addShares(e, fraction)
		sum.Attempts += fraction * e.Attempts
		if e.Sampled != nil {
			s.requests[position] += e.Requests
		}
		if sum.Why != e.Why {
			sum.Why = "sum over all callers"
		}
		if sum.Priority != e.Priority {
			sum.Priority, s.reprioritized = min(sum.Priority, e.Priority), true
		}
		if sum.Class != e.Class && !e.Unreachable { // each caller detects those by itself
			s.total.note("callers-differ", "the callers disagree about the health of some endpoints; the first caller's view is shown")
		}
	}
}

// positions maps the endpoints of r to those of the total, and appends the ones that are new.
func (s *Sum) positions(r *Result) []int {
	type key struct{ cluster, address string }
	t := s.total
	positions := make([]int, len(r.Endpoints))
	aligned := len(r.Endpoints) == len(t.Endpoints)
	for i := 0; aligned && i < len(positions); i++ {
		positions[i] = i
		aligned = r.Endpoints[i].Address == t.Endpoints[i].Address && r.Endpoints[i].Cluster == t.Endpoints[i].Cluster
	}
	if aligned {
		return positions
	}

	unmatched := make(map[key][]int, len(t.Endpoints)) // a STATIC cluster may repeat an address
	for i := range t.Endpoints {
		k := key{t.Endpoints[i].Cluster, t.Endpoints[i].Address}
		unmatched[k] = append(unmatched[k], i)
	}

	for i, e := range r.Endpoints {
		if k := (key{e.Cluster, e.Address}); len(unmatched[k]) > 0 {
			positions[i], unmatched[k] = unmatched[k][0], unmatched[k][1:]
			continue
		}

		group, endpoint := r.Definition(&e)
		e.setShares(0, 0)
		e.Attempts, e.Group, e.Index = 0, len(t.cla.Endpoints), 0
		t.cla.Endpoints = append(t.cla.Endpoints, &endpointv3.LocalityLbEndpoints{
			Locality: group.GetLocality(), Metadata: group.GetMetadata(), Priority: group.GetPriority(), LbEndpoints: []*endpointv3.LbEndpoint{endpoint},
		})
		positions[i] = len(t.Endpoints)
		t.Endpoints = append(t.Endpoints, e)
		s.requests = append(s.requests, 0)
		s.reprioritized = true
	}
	return positions
}

// Result returns the combined result, or nil if nothing was added. The sum must not be used afterwards.
func (s *Sum) Result() *Result {
	t := s.total
	if t == nil {
		return nil
	}
	s.sumLevels()
	t.noteMissed()
	if s.reprioritized {
		t.note("callers-differ", "priorities differ between callers; each endpoint is listed under the highest priority it has for any caller")
		t.Priorities = slices.DeleteFunc(t.Priorities, func(p Priority) bool { return p.Hosts == 0 && p.Unavailable == 0 })
		for i := range t.Priorities {
			p := &t.Priorities[i]
			p.Load = Percents{Healthy: uint32(math.Round(100 * (p.Share + p.Unavailable)))}
		}
	}
	if t.Sample != nil {
		t.addSamples(s.requests)
	}
	t.bound()
	if o := t.Outcome; o != nil && o.Failed == 0 {
		o.Success = max(1-t.LocalReply-t.Untraced, 0) // without the rounding errors of the sum
	}
	t.applyRates(t.RPS)
	return t
}

// sumLevels derives the shares of priorities and localities from their endpoints.
func (s *Sum) sumLevels() {
	t := s.total
	levels := map[levelKey]*Priority{}
	for i := range t.Priorities {
		p := &t.Priorities[i]
		if s.reprioritized {
			*p = Priority{Cluster: p.Cluster, Priority: p.Priority, Panic: p.Panic, Unavailable: p.Unavailable, Localities: []Locality{}, Why: "sum over all callers"}
		}
		levels[levelKey{p.Cluster, p.Priority}] = p
		p.Share = 0
		for j := range p.Localities {
			p.Localities[j].Share = 0
		}
	}

	for i := range t.Endpoints {
		e := &t.Endpoints[i]
		p := levels[levelKey{e.Cluster, e.Priority}]
		if p == nil || e.Class == ClassDuplicate || e.Class == ClassIgnored {
			continue
		}

		l := findOrAppend(&p.Localities, Locality{LocalityID: e.Locality}, func(l Locality) bool { return l.LocalityID == e.Locality })
		p.Share += e.Share
		l.Share += e.Share
		if !s.reprioritized {
			continue
		}

		p.Hosts++
		l.Hosts++
		switch e.Class {
		case ClassHealthy:
			p.Healthy++
			l.Healthy++
		case ClassDegraded:
			p.Degraded++
		case ClassExcluded:
			p.Excluded++
		}
	}
}
