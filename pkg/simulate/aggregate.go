package simulate

import (
	"cmp"
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// maxAggregateDepth is the nesting at which gRPC gives up (gRFC A37).
const maxAggregateDepth = 16

// fromAggregate simulates requests that are sent straight to an aggregate cluster. Only the Share and MetadataMatch of each
// subset are used.
func fromAggregate(r *eds.Resource, client diag.Client, o *Options, subsets []Target) (*Result, error) {
	name := clusterOf(r).GetName()
	c := newComposite(&Split{Name: name, File: r.File, Line: r.Span(nil).Start.Line}, client, o, r)
	c.clusters[name] = &upstream{name: name, resource: r}
	typeName, _ := describeCluster(clusterOf(r), r.Source)
	c.result.Cluster, c.result.APIVersion = &Cluster{Name: name, Type: typeName}, string(r.APIVersion)
	return c.simulate(grouping.Map(subsets, func(t Target) Target {
		return Target{Cluster: name, Share: t.Share, MetadataMatch: t.MetadataMatch, direct: true}
	}))
}

// addMembers looks up the members of an aggregate cluster. Only gRPC descends into nested aggregates.
func (c *composite) addMembers(u *upstream) {
	if !u.resource.IsAggregate() || u.members != nil {
		return
	}
	for _, name := range policy.AggregateMembers(clusterOf(u.resource)) {
		member := c.lookUp(name)
		if u.members = append(u.members, member); c.client == diag.GRPC {
			c.addMembers(member)
		}
	}
}

// checkAggregate records the client's verdict on an aggregate cluster and returns the cluster as the client receives it.
func (c *composite) checkAggregate(u *upstream) *clusterv3.Cluster {
	r := *u.resource
	c.incomplete = c.incomplete || r.Cluster.Unreadable
	if c.client == diag.GRPC && r.Source == eds.FromBootstrap {
		r.Source, r.Shape, r.Origin, r.Bootstrap = eds.FromCDS, eds.ShapeCluster, eds.OriginCDS, nil
		if m := proto.CloneOf(clusterOf(&r)); m.GetLbPolicy() == clusterv3.Cluster_CLUSTER_PROVIDED {
			m.LbPolicy = clusterv3.Cluster_ROUND_ROBIN
			r.Cluster = new(*r.Cluster)
			r.Cluster.Message = m
			c.result.note("grpc-bootstrap", "grpc-go rejects the lb_policy CLUSTER_PROVIDED of %s; the shares assume that a control plane sends ROUND_ROBIN instead", u.name)
		}
	}
	if d, judged := c.o.decide(c.o.read(&r), c.client); judged {
		c.reject(u, d)
	}
	return clusterOf(&r)
}

// envoyInputOf returns the hosts and settings of a cluster after the what-ifs.
func (c *composite) envoyInputOf(u *upstream, t Target) (envoy.Input, error) {
	s := c.newRun(u, &arrival{Target: t})
	if err := s.prepare(s.o.read(u.resource)); err != nil {
		return envoy.Input{}, err
	}
	in, _, err := s.envoyInput()
	return in, err
}

func (c *composite) sendToEnvoyAggregate(u *upstream, t Target) error {
	via := arrival{Target: t, aggregate: c.checkAggregate(u)}
	own, err := c.envoyInputOf(u, t)
	if err != nil {
		return err
	}

	if !t.skipsRouter(u.name, c.set) {
		c.dropAtAggregate(u, &via, &own)
	}
	c.noteEnvoyMembers(u)

	// Members that follow one with unknown endpoints cannot be placed.
	known := u.members
	if i := slices.IndexFunc(known, func(m *upstream) bool { return c.unknown(m) != "" }); i >= 0 {
		known = known[:i]
	}
	inputs := make([]envoy.Input, len(known))
	for i, m := range known {
		if c.hasAssignment(m) {
			if inputs[i], err = c.envoyInputOf(m, t); err != nil {
				return err
			}
		}
	}

	levels, loads := envoy.AggregateLoads(inputs, own.Threshold())
	healthy := uint32(0)
	for _, availability := range loads.HealthyAvailability {
		healthy += availability
	}

	idle := "the aggregate cluster gives it no load"
	switch {
	case len(known) < len(u.members) && healthy < 100:
		c.result.Untraced += via.Share
		c.result.note("endpoints-unknown", "the split of aggregate cluster %s depends on the health of %s, which is not known", u.name, u.members[len(known)].name)
		idle = "its load is not known"
	case len(levels) == 0:
		c.result.Unavailable += via.Share
		c.result.note("aggregate-empty", "no member of aggregate cluster %s has a host, so every request fails with \"no healthy upstream\"", u.name)
	default:
		if via.retriedByAggregate, err = c.retryAcrossMembers(u, &via, inputs, levels, &loads); err != nil {
			return err
		}
		c.sendToLevels(u, via, levels, &loads)
	}
	addIdleMembers(u.members, via, idle)
	return nil
}

// dropAtAggregate reduces an arrival by the aggregate cluster's own maintenance mode and drops.
func (c *composite) dropAtAggregate(u *upstream, via *arrival, own *envoy.Input) {
	drop := func(drops []Drop, pass float64) {
		c.addDrops(u.name, drops, via.Share)
		c.result.Dropped += via.Share * (1 - pass)
		via.Share *= pass
	}

	if rate := float64(min(own.MaintenancePercent, 100)) / 100; rate > 0 {
		drop([]Drop{{Category: "maintenance_mode", Configured: rate, Share: rate}}, 1-rate)
	}
	if len(own.Drops) > 0 {
		drop(composedDrops(u.resource.Assignment))
	}
}

// sendToLevels adds an arrival for each priority and health class that has load.
func (c *composite) sendToLevels(u *upstream, via arrival, levels []envoy.AggregateLevel, loads *envoy.Loads) {
	if loads.TotalPanic {
		c.result.note("aggregate-panic", "every priority of aggregate cluster %s is in panic, so load is divided by the number of hosts", u.name)
	}
	byMember := map[int]map[int]Percents{}
	for i, level := range levels {
		member := u.members[level.Member]
		if byMember[level.Member] == nil {
			byMember[level.Member] = map[int]Percents{}
		}
		byMember[level.Member][level.Priority] = Percents{loads.Healthy[i], loads.Degraded[i]}
		text := fmt.Sprintf("%d of %d healthy, availability %d, load %d%%", level.Healthy, level.Hosts-level.Excluded, loads.HealthyAvailability[i], loads.Healthy[i])
		if level.Degraded > 0 {
			text += fmt.Sprintf("; %d degraded, availability %d, load %d%%", level.Degraded, loads.DegradedAvailability[i], loads.Degraded[i])
		}
		c.step("aggregate", "priority %d of %s is priority %d of %s: %s", i, u.name, level.Priority, member.name, text)
		for class, load := range []uint32{envoy.ClassHealthy: loads.Healthy[i], envoy.ClassDegraded: loads.Degraded[i]} {
			if load > 0 {
				a := via
				a.Share, a.Why = via.Share*float64(load)/100, fmt.Sprintf("member %d of %d", level.Member+1, len(u.members))
				a.choice, a.loads = &envoy.Choice{Priority: level.Priority, Class: envoy.Class(class)}, byMember[level.Member]
				member.arrivals = append(member.arrivals, &a)
			}
		}
	}
}

// addIdleMembers makes members without requests appear in the result.
func addIdleMembers(members []*upstream, via arrival, why string) {
	via.Share, via.Why = 0, why
	for _, m := range members {
		if len(m.arrivals) == 0 {
			m.arrivals = append(m.arrivals, new(via))
		}
	}
}

// noteEnvoyMembers names the members to or from which Envoy does not fail over.
func (c *composite) noteEnvoyMembers(u *upstream) {
	for i, m := range u.members {
		switch {
		case c.missing(m):
			c.result.note("member-skipped", "member %s of aggregate cluster %s does not exist; Envoy skips it", m.name, u.name)
		case m.resource.IsAggregate():
			c.result.note("member-skipped", "member %s of aggregate cluster %s is itself an aggregate cluster; Envoy skips it", m.name, u.name)
		case m.resource != nil && i < len(u.members)-1 && failover.Unmonitored(clusterOf(m.resource)):
			c.result.note("unmonitored", "member %s has no health checks or outlier detection, so Envoy does not fail over when its endpoints go down", m.name)
		}
	}
}

// sendToGRPCAggregate gives all requests to the first member that has a reachable endpoint.
func (c *composite) sendToGRPCAggregate(u *upstream, t Target) error {
	via := arrival{Target: t, aggregate: c.checkAggregate(u)}
	members, problem := c.flatten(u, 0, map[*upstream]bool{})
	if problem != "" || len(members) == 0 {
		c.result.Unavailable += t.Share
		c.result.note("aggregate-unusable", "gRPC fails every RPC to aggregate cluster %s: %s", u.name, cmp.Or(problem, "it has no leaf clusters"))
		addIdleMembers(members, via, "the aggregate cluster is not usable")
		return nil
	}

	if client := c.o.grpc(); !client.Has(grpclib.UsesMemberPolicies) {
		c.result.note("aggregate-policy", "%s uses the load balancing policy of aggregate cluster %s for all members", client.Library, u.name)
	}
	for i, m := range members {
		last := i == len(members)-1
		if !c.hasAssignment(m) && !last {
			c.result.Untraced += t.Share
			c.result.note("endpoints-unknown", "the split of aggregate cluster %s depends on the health of %s, which is not known", u.name, m.name)
			addIdleMembers(members, via, "its load is not known")
			return nil
		}

		ready, err := c.grpcReady(m, &via)
		if err != nil {
			return err
		}
		if ready || last {
			via.Why = "the first member with a reachable endpoint"
			if !ready {
				via.Why = "the last member"
			}
			c.step("aggregate", "%s is %s and receives all RPCs to %s", m.name, via.Why, u.name)
			m.arrivals = append(m.arrivals, new(via))
			break
		}

		c.step("aggregate", "%s has no reachable endpoint, so the next member is tried", m.name)
		addIdleMembers(members[i:i+1], via, "no endpoint is reachable")
	}
	addIdleMembers(members, via, "an earlier member receives all RPCs")
	return nil
}

func (c *composite) grpcReady(u *upstream, via *arrival) (bool, error) {
	if !c.hasAssignment(u) {
		return false, nil
	}
	s := c.newRun(u, via)
	if err := s.prepare(u.resource); err != nil {
		return false, err
	}
	_, g := s.grpcModel()
	return g.Ready, nil
}

// flatten lists the clusters below an aggregate depth first, each once. problem says why gRPC cannot use the aggregate.
func (c *composite) flatten(u *upstream, depth int, seen map[*upstream]bool) (leaves []*upstream, problem string) {
	switch {
	case depth >= maxAggregateDepth:
		return nil, fmt.Sprintf("it is nested more than %d levels deep", maxAggregateDepth)
	case seen[u]:
		return nil, ""
	}
	seen[u] = true
	switch {
	case c.missing(u):
		return []*upstream{u}, fmt.Sprintf("member %s does not exist", u.name)
	case !u.resource.IsAggregate():
		return []*upstream{u}, ""
	case depth > 0:
		c.checkAggregate(u)
	}
	for _, m := range u.members {
		below, why := c.flatten(m, depth+1, seen)
		leaves, problem = append(leaves, below...), cmp.Or(problem, why)
	}
	return leaves, problem
}
