package simulate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Split is how a route divides its requests before load balancing. The shares of the targets, Drops, LocalReply,
// Unavailable and Untraced add up to 1. The other fields are copied to the result.
type Split struct {
	Name, File string
	Line       int
	Route      *Route
	// Verdict is set if the client does not use the route at all.
	Verdict *diag.Verdict
	// SubsetsOf, if set, is the one cluster among whose subsets the targets divide all requests. The result is then that of
	// the cluster, as from FromResource. Only Name, and the Share and MetadataMatch of each target, are used.
	SubsetsOf *eds.Resource

	Targets                           []Target
	Drops                             []Drop // by filters
	LocalReply, Unavailable, Untraced float64

	// Filters names the filters that the requests pass, and that are assumed neither to answer nor to reroute them.
	Filters []string
	// Others are the splits of the further libraries of gRPC that route the requests differently.
	Others []LibrarySplit

	Notes diag.Notes
	Steps []Step
}

// Target is a share of the requests that is sent to a cluster. A cluster may be the target of several shares.
type Target struct {
	Cluster string
	Share   float64
	Why     string

	MetadataMatch map[string]any // under envoy.lb; nil if it is not known
	// Hash is set if all requests have the same hash. If not, HashNote is noted for clusters with a hash policy.
	Hash     *uint64
	HashNote string
	// TCP marks connections of a TCP proxy, to which drop_overloads does not apply.
	TCP bool
	// HighPriority selects the circuit breakers of routing priority HIGH.
	HighPriority bool
	// Retry applies to Envoy. RandomHash is set if there is no hash policy, so that each attempt gets a new hash.
	Retry      RetryPolicy
	RandomHash bool

	direct bool // there is no route
}

// ClusterSet finds the clusters that routes and aggregate clusters refer to.
type ClusterSet interface {
	// Assignment returns the resource of a cluster, or nil. It is Absent if the cluster has no endpoints in the input.
	Assignment(cluster string) *eds.Resource
	// Complete reports whether the set has all of the client's clusters, so that any other does not exist.
	Complete() bool
}

// staticClusters is the ClusterSet of the bootstrap around a resource.
type staticClusters struct{ around *eds.Resource }

func (s staticClusters) Assignment(name string) *eds.Resource {
	b := s.around.Surroundings()
	if b == nil || len(b.Named(name)) == 0 {
		return nil
	}
	if r := b.Assignments[name]; r != nil {
		return r
	}
	r := eds.AbsentResource(b.File)
	r.Name = name
	r.Cluster = b.Named(name)[0]
	r.APIVersion = s.around.APIVersion
	r.Shape = s.around.Shape
	r.Source = s.around.Source
	r.Origin = s.around.Origin
	r.Bootstrap = s.around.Bootstrap
	return r
}

func (s staticClusters) Complete() bool {
	b := s.around.Surroundings()
	return b != nil && !b.HasCDS
}

// FromSplit simulates the clusters behind a route and combines them into one result. It finds them in Options.Clusters.
// What-ifs treat the endpoints of all clusters as one list. The errors are those of FromResource.
func FromSplit(split *Split, client diag.Client, o *Options) (*Result, error) {
	o = cmp.Or(o, &Options{})
	if split.SubsetsOf != nil && len(split.Targets) > 0 {
		return fromSubsets(split, client, o)
	}
	return forLibraries(client, o, func(o *Options) (*Result, error) {
		own := split.forLibrary(o.Libraries.First())
		return newComposite(own, client, o, &eds.Resource{}).simulate(own.Targets)
	})
}

// composite is a simulation of several clusters.
type composite struct {
	o      *Options
	client diag.Client
	set    ClusterSet
	result *Result
	// incomplete is set if a cluster has no shares, not even with Options.Force.
	incomplete bool

	clusters map[string]*upstream
	leaves   []*upstream // all that are not aggregates, in order of appearance
	requests []int64     // sampled requests by endpoint of the result
}

// upstream is one cluster of a composite.
type upstream struct {
	name     string
	resource *eds.Resource // nil if the cluster is not in the input
	members  []*upstream   // of an aggregate cluster
	changes  []Change      // its part of the what-ifs
	arrivals []*arrival
	attempts []float64 // by endpoint, of the requests that an aggregate cluster retries
}

func newComposite(split *Split, client diag.Client, o *Options, around *eds.Resource) *composite {
	c := &composite{o: o, client: client, set: o.Clusters, clusters: map[string]*upstream{}, result: &Result{
		Name: split.Name, File: split.File, Line: split.Line, Client: client.String(), Route: split.Route,
		Verdict: diag.Accept, Method: "analytic", Notes: diag.Notes{},
		LocalReply: split.LocalReply, Unavailable: split.Unavailable, Untraced: split.Untraced,
		Drops: []Drop{}, Priorities: []Priority{}, Endpoints: []Endpoint{}, ZoneAware: ZoneAware{Mode: "off"},
		cla: &endpointv3.ClusterLoadAssignment{}, advice: o.Advice,
	}}
	c.result.AddNotes(split.Notes...)
	if o.wantsOutcome() {
		c.result.Outcome = &Outcome{Detection: []Detection{}}
	}
	c.addDrops("", split.Drops, 1)
	for _, d := range split.Drops {
		c.result.Dropped += d.Share
	}
	if c.set == nil {
		c.set = staticClusters{around}
	}
	if o.Explain {
		c.result.Steps = slices.Clone(split.Steps)
	}
	if v := split.Verdict; v != nil {
		c.result.Verdict, c.result.Message = v.Kind, v.Message
	}
	return c
}

func (c *composite) simulate(targets []Target) (*Result, error) {
	if !c.result.Accepted() {
		return c.withoutShares(), nil
	}

	for _, t := range targets {
		c.addMembers(c.lookUp(t.Cluster))
		c.result.Unit = t.unit(t.Cluster, c.client, c.set)
	}
	if err := c.divideChanges(); err != nil {
		return nil, err
	}

	for _, t := range targets {
		if err := c.send(t); err != nil {
			return nil, err
		}
	}
	c.divideRequests()
	for _, u := range c.leaves {
		if err := c.addCluster(u); err != nil {
			return nil, fmt.Errorf("cluster %s: %w", u.name, err)
		}
	}

	isRefused := !c.result.Accepted() && !c.o.Force
	if c.incomplete || isRefused {
		return c.withoutShares(), nil
	}

	c.finish()
	c.result.correctUnit()
	c.keepRouting(targets)
	c.o.Cache.shareEndpoints(c.result)
	return c.result, nil
}

// lookUp returns the upstream for a name, and creates it on first use.
func (c *composite) lookUp(name string) *upstream {
	if c.clusters[name] == nil {
		u := &upstream{name: name, resource: c.set.Assignment(name)}
		c.clusters[name] = u
		if !u.resource.IsAggregate() {
			c.leaves = append(c.leaves, u)
		}
	}
	return c.clusters[name]
}

// send passes a target on to its cluster, or to the members of an aggregate cluster.
func (c *composite) send(t Target) error {
	u := c.clusters[t.Cluster]
	switch {
	case !u.resource.IsAggregate():
		u.arrivals = append(u.arrivals, &arrival{Target: t})
		return nil
	case c.client == diag.GRPC:
		return c.sendToGRPCAggregate(u, t)
	}
	return c.sendToEnvoyAggregate(u, t)
}

// missing reports whether the client is known not to have the cluster.
func (c *composite) missing(u *upstream) bool {
	isUnlisted := c.set.Complete() && !c.mayBeElsewhere(u) && !c.isAmbiguous(u)
	return u.resource == nil && (isUnlisted || c.clientLacks(u))
}

// isAmbiguous reports whether the set gives no cluster for a name because it has several.
func (c *composite) isAmbiguous(u *upstream) bool {
	set, ok := c.set.(interface{ FindsCluster(name string) bool })
	return ok && u.resource == nil && set.FindsCluster(u.name)
}

// hasSeveralAssignments reports whether the set gives a cluster no hosts because it could have several sets of them.
func (c *composite) hasSeveralAssignments(cluster *eds.Resource) bool {
	set, ok := c.set.(interface {
		HostsOf(cluster *eds.Resource) []*eds.Resource
	})
	return ok && len(set.HostsOf(cluster)) > 1
}

// clientLacks reports whether the clusters are those of a running client, which says that it cannot use this one.
func (c *composite) clientLacks(u *upstream) bool {
	client, ok := c.set.(interface{ ClientLacks(cluster string) bool })
	return ok && client.ClientLacks(u.name)
}

func (c *composite) mayBeElsewhere(u *upstream) bool {
	return c.o.MayBeElsewhere != nil && c.o.MayBeElsewhere(u.name)
}

// unknown returns why the endpoints of a cluster that may exist are not known, or "".
func (c *composite) unknown(u *upstream) string {
	r := u.resource
	switch {
	case c.missing(u) || r.IsAggregate():
		return ""
	case r == nil && c.mayBeElsewhere(u):
		return "its Service or subset is not in the input; requests to it fail unless a chart, a patch or other files define it"
	case c.isAmbiguous(u):
		return "several files define the cluster; name the one that is deployed with these routes, or declare the environments"
	case r == nil:
		return "the cluster is not in the input; add its CDS file or use a config dump"
	case r.Kind() == eds.KindWarming:
		return ""
	}
	version := cmp.Or(c.o.EnvoyVersion, envoyapi.NewestEnvoy)
	switch name, kind := describeCluster(clusterOf(r), r.Source); {
	case kind == kindNoEndpoints:
		return fmt.Sprintf("a cluster of type %s finds its hosts at run time", name)
	case kind == kindEDS && r.Kind() != eds.KindAssignment:
		if r.Cluster != nil && r.File != r.Cluster.File {
			return "its EDS file has no usable assignment"
		}
		if c.hasSeveralAssignments(r) {
			return "several files have its endpoints; declare the environments"
		}
		return "its endpoints are not in the input; add its EDS file or use a config dump with include_eds"
	case c.client == diag.Envoy && policyUnknown(r, version):
		return unknownPolicy
	case !r.Shows().Has(eds.ShowsPolicy) && new(policy.ForEnvoy(clusterOf(r), version)).Has("subset"):
		return "its subsets depend on metadata, which /clusters does not show; use a config dump with include_eds"
	}
	return ""
}

func (c *composite) hasAssignment(u *upstream) bool {
	return u.resource != nil && !u.resource.IsAggregate() && c.unknown(u) == ""
}

// divideChanges selects from the endpoints of all clusters at once, so that "--fail all=2" fails two endpoints and not two
// in each cluster, and gives each cluster its part of each change.
func (c *composite) divideChanges() error {
	if len(c.o.Changes) == 0 {
		return nil
	}
	all := &endpointv3.ClusterLoadAssignment{}
	var owners []*upstream // by group
	for _, u := range c.leaves {
		if c.hasAssignment(u) {
			groups := selector.View(u.resource, u.name).GetEndpoints()
			all.Endpoints, owners = append(all.Endpoints, groups...), append(owners, slices.Repeat([]*upstream{u}, len(groups))...)
		}
	}
	all = shallow.Assignment(all)

	var down outages
	for i, change := range c.o.Changes {
		refs, misses := selector.SelectEach(change.Selector, all)
		if len(misses) > 0 && !c.o.Optional {
			return misses[0]
		}
		for _, err := range misses {
			c.result.Missed = append(c.result.Missed, Missed{i, err})
		}
		c.result.noteMissed()
		if len(refs) == 0 {
			continue
		}

		c.result.AddNotes(change.shortfall(len(refs))...)
		refs = down.record(change, all, refs)
		change.apply(all, refs)

		counts := map[*upstream]int{}
		for _, ref := range refs {
			counts[owners[ref.Group]]++
		}
		for u, count := range counts {
			part := change
			part.Selector = selector.Checked(change.Selector)
			part.Count, part.Percent = &count, nil
			u.changes = append(u.changes, part)
		}
	}
	return nil
}

// newRun returns the simulation of one arrival at a cluster.
func (c *composite) newRun(u *upstream, a *arrival) *run {
	o := *c.o
	o.Changes, o.Requests, o.Seed, o.RPS, o.tables = u.changes, a.requests, a.seed, 0, nil
	o.Outcome = c.result.Outcome != nil
	if len(u.arrivals) > 1 || len(c.clusters) > 1 { // the results are added up by the positions of their endpoints
		o.OnlySubset = nil
	}
	if a.MetadataMatch != nil {
		o.MetadataMatch = maps.Clone(a.MetadataMatch)
		maps.Copy(o.MetadataMatch, c.o.MetadataMatch) // like dynamic metadata, it overrides the route's
	}
	return &run{o: &o, client: c.client, arrival: *a, rate: c.rateTo(u, a)}
}

// reject records the first cluster that the client does not accept.
func (c *composite) reject(u *upstream, d coverage.Decision) {
	if !c.result.Accepted() || d.Kind == diag.Accept || d.Kind == diag.NotApplicable {
		return
	}
	if c.result.Route != nil || u.name != c.result.Name {
		d.Message = "cluster " + u.name + ": " + d.Message
	}
	c.result.setVerdict(d)
}

func (c *composite) withoutShares() *Result {
	r := c.result
	r.Drops, r.Priorities, r.Endpoints, r.Clusters, r.Keys, r.Sample = []Drop{}, []Priority{}, []Endpoint{}, nil, nil, nil
	r.Dropped, r.LocalReply, r.Untraced, r.Unavailable, r.Outcome = 0, 0, 0, 1, nil
	if r.Verdict == diag.NotApplicable {
		r.Unavailable = 0
	}
	return r
}

func (c *composite) step(stage, format string, args ...any) {
	if c.o.Explain {
		c.result.Steps = append(c.result.Steps, Step{stage, fmt.Sprintf(format, args...)})
	}
}
