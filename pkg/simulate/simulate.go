package simulate

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/retry"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// FromResource simulates an assignment or an aggregate cluster for one client. o may be nil. It fails if a what-if
// selects no endpoint.
func FromResource(r *eds.Resource, client diag.Client, o *Options) (*Result, error) {
	if o == nil {
		o = &Options{}
	}
	return forLibraries(client, o, func(o *Options) (*Result, error) {
		if r.IsAggregate() {
			return fromAggregate(r, client, o, []Target{{Share: 1}})
		}
		return (&run{o: o, client: client}).simulate(r)
	})
}

// simulate is the entry of every simulation of one assignment.
func (s *run) simulate(r *eds.Resource) (*Result, error) {
	if result := s.simulateSubsetAlone(r); result != nil {
		return result, nil
	}
	return s.simulateModelled(r)
}

func (s *run) simulateModelled(r *eds.Resource) (*Result, error) {
	var documentedNotes diag.Notes
	r, s.o, documentedNotes = applyDocumented(r, s.client, s.o)
	o, client := s.o, s.client
	if err := s.prepare(r); err != nil {
		return nil, err
	}
	s.judge()
	s.noteShape(r)
	s.result.noteForm(r, client)
	s.whatIfNotes()
	s.result.AddNotes(documentedNotes...)
	s.noteLimits()
	if s.result.Accepted() || o.Force {
		s.noteInput(r)
	} else if r.Cluster != nil {
		s.noteCluster(r)
	}
	switch {
	case s.result.Verdict == diag.NotApplicable: // nothing to say about traffic
	case len(r.UndecodedValues()) > 0:
		s.refuseUndecoded(r.UndecodedValues()[0])
	case !s.result.Accepted() && !o.Force, r.Kind() == eds.KindWarming:
		s.withoutShares()
	case client == diag.GRPC:
		s.grpc()
	default:
		if err := s.envoy(); err != nil {
			return nil, err
		}
	}
	s.markFailed(s.result.Endpoints)
	s.result.correctUnit()
	s.noteIneffective(r)
	s.applyRequestHash()
	s.addOutcome()
	s.noteOpenConnections()
	s.noteBreakers()
	s.dropIdleNotes()
	s.result.bound()
	s.result.applyRates(o.RPS)
	return s.result, nil
}

// run is one simulation on its way.
type run struct {
	o       *Options
	client  diag.Client
	arrival arrival
	rate    float64 // of the requests to the cluster, if it is one of several
	// modelled has the hosts that Envoy's model gets, or is nil for all of them. Everything else reads the whole resource.
	modelled []selector.Ref

	resource *eds.Resource // with what-ifs and the policy of the options in it
	outages
	kind   clusterKind
	result *Result

	ignoredWeights coverage.IgnoredWeights // as validation found them

	// Envoy's state, for the outcome.
	model        *envoy.Model
	availability retry.Loads
	detection    Detection
}

// cluster of the resource; nil when none is at hand.
func (s *run) cluster() *clusterv3.Cluster {
	if s.resource.Cluster == nil {
		return nil
	}
	return s.resource.Cluster.Message
}

func (s *run) assignment() *endpointv3.ClusterLoadAssignment { return s.resource.Assignment }

// prepare applies what the options change in the resource, and starts the result.
func (s *run) prepare(r *eds.Resource) error {
	what := changedResource{Resource: r}
	var err error
	if !WithoutEndpoints(r) {
		if what, err = applyChanges(r, s.o); err != nil {
			return err
		}
	}
	changed, err := withPolicy(what.Resource, s.o.Policy, s.client)
	if err != nil {
		return err
	}
	_, s.kind = describeCluster(clusterOf(changed), changed.Source)
	if s.client == diag.GRPC && s.kind != kindNoEndpoints {
		changed = overXDS(changed)
		_, s.kind = describeCluster(clusterOf(changed), changed.Source)
	}
	s.resource, s.outages = changed, what.outages
	s.cutOffUnconnectable()
	if s.ignoresLocalityWeights() {
		s.o = new(*s.o)
		s.o.LocalityWeighted = new(false)
	}
	s.result = &Result{
		Name: r.Name, File: r.File, Line: r.Span(nil).Start.Line, Client: s.client.String(), APIVersion: string(r.APIVersion),
		Method: "analytic", Notes: diag.Notes{}, Drops: []Drop{}, Priorities: []Priority{}, Endpoints: []Endpoint{},
		ZoneAware: ZoneAware{Mode: "off"}, Missed: what.missed, cla: selectable(changed), advice: s.o.Advice,
	}
	s.result.AddNotes(what.notes...)
	if m := clusterOf(r); m != nil {
		typeName, _ := describeCluster(m, r.Source)
		s.result.Cluster = &Cluster{Name: m.GetName(), Type: typeName}
		if r.Cluster.File != r.File {
			s.result.Cluster.File = r.Cluster.File
		}
	}
	s.result.Policy = s.policyName()
	s.result.Unit = s.arrival.unit(s.cluster().GetName(), s.client, s.o.Clusters)
	return nil
}

func clusterOf(r *eds.Resource) *clusterv3.Cluster {
	if r.Cluster == nil {
		return nil
	}
	return r.Cluster.Message
}

// policyName is the name of the policy that picks endpoints, after load_aware_locality if that chooses the locality; empty
// when the client finds none.
func (s *run) policyName() string {
	if s.client == diag.GRPC {
		if config := policy.ForGRPC(s.o.grpc(), s.cluster()); config.Picker().Name == "" || config.Picker().Name == "wrr_locality" {
			return ""
		}
		return string(s.grpcPolicy().Kind)
	}
	config := policy.ForEnvoy(s.cluster(), s.version())
	if envoyPolicy(&config).Name == envoy.LoadAwareLocality {
		return string(envoy.LoadAwareLocality) + " > " + config.Picker().Name
	}
	return config.Picker().Name
}

func (s *run) version() int {
	if s.o.EnvoyVersion == 0 {
		return envoyapi.NewestEnvoy
	}
	return s.o.EnvoyVersion
}

// overXDS returns an assignment of a bootstrap as if a control plane had sent it, since gRPC reads no bootstrap: its
// cluster becomes an EDS cluster, but for LOGICAL_DNS, which gRPC has too.
func overXDS(r *eds.Resource) *eds.Resource {
	if r.Source != eds.FromBootstrap {
		return r
	}
	out := *r
	out.Source, out.Shape, out.Origin, out.Bootstrap = eds.FromSotW, eds.ShapeAssignment, eds.OriginCDS, nil
	if m := clusterOf(r); m != nil {
		if _, kind := describeCluster(m, r.Source); kind == kindLogicalDNS {
			return &out
		}
		cluster := *r.Cluster
		cluster.Message = asEDS(m)
		out.Cluster = &cluster
	}
	return &out
}

// asEDS is a cluster with the same policy that takes its endpoints from EDS.
func asEDS(m *clusterv3.Cluster) *clusterv3.Cluster {
	return &clusterv3.Cluster{
		Name:                 m.GetName(),
		ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
		EdsClusterConfig:     &clusterv3.Cluster_EdsClusterConfig{EdsConfig: adsSource()},
		LbPolicy:             m.GetLbPolicy(),
		LbConfig:             m.GetLbConfig(),
		CommonLbConfig:       m.GetCommonLbConfig(),
		LoadBalancingPolicy:  m.GetLoadBalancingPolicy(),
		LbSubsetConfig:       m.GetLbSubsetConfig(),
		CircuitBreakers:      m.GetCircuitBreakers(),
	}
}

// noteForm says what the form of the input leaves out, and how it was converted.
func (r *Result) noteForm(resource *eds.Resource, client diag.Client) {
	if v := resource.APIVersion; v == envoyapi.V2 || v == envoyapi.V3Alpha {
		r.note("api-upgraded", "the assignment uses API %s and was upgraded to v3 for the simulation", v)
	}
	if client == diag.GRPC && resource.Source == eds.FromBootstrap {
		r.note("grpc-bootstrap", "gRPC does not read Envoy bootstraps; simulated as if a control plane had sent the assignment over xDS")
	}
}

// whatIfNotes names the what-ifs that do nothing: what selects nothing here, and what the client does not know.
func (s *run) whatIfNotes() {
	s.result.noteMissed()
	if s.o.SetsLocalityWeights() && s.client == diag.Envoy && s.cluster() != nil && s.o.LocalityWeighted == nil {
		if config := policy.ForEnvoy(s.cluster(), s.version()); !config.LocalityWeights() {
			s.result.note("no-effect", "the new locality weights have no effect, because the cluster is not locality-weighted: %s",
				remedy.Join(remedy.LocalityWeights(&config)))
		}
	}
	if s.client == diag.GRPC && (s.o.PanicThreshold != nil || s.o.OverprovisioningFactor != nil || s.o.LocalityWeighted != nil || s.o.NodeLocality != nil || s.o.LocalCluster != nil || len(s.o.Runtime) > 0 || len(s.o.MetadataMatch) > 0) {
		s.result.note("no-effect", "options for Envoy's settings (panic, overprovisioning, locality weights, zones, subsets, runtime) have no effect on gRPC")
	}
}

// withoutShares describes an assignment that the client does not take: nothing is dropped, and no request reaches an
// endpoint.
func (s *run) withoutShares() {
	drops, pass := composedDrops(s.assignment())
	s.result.Drops = drops
	s.result.DroppedAsWritten = 1 - pass
	s.result.Unavailable = 1
}

// applyRates turns shares into requests per second.
func (r *Result) applyRates(rps float64) {
	if rps == 0 {
		return
	}
	r.RPS = rps
	for i := range r.Drops {
		r.Drops[i].Rate = r.Drops[i].Share * rps
	}
	for i := range r.Priorities {
		p := &r.Priorities[i]
		p.Rate = p.Share * rps
		for j := range p.Localities {
			p.Localities[j].Rate = p.Localities[j].Share * rps
		}
	}
	for i := range r.Endpoints {
		r.Endpoints[i].Rate = r.Endpoints[i].Share * rps
	}
}
