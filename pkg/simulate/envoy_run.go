package simulate

import (
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/retry"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// envoyInput resolves host names and builds the input of Envoy's model. It fails on an invalid address in Options.Resolve.
func (s *run) envoyInput() (in envoy.Input, names resolved, err error) {
	names = resolved{cla: s.assignment()}
	if s.kind == kindStrictDNS || s.kind == kindLogicalDNS {
		found, err := resolve(s.assignment(), s.o.Resolve, lookupFamily(s.cluster()))
		if err != nil {
			return in, names, err
		}
		if s.kind == kindStrictDNS || len(found.unused) > 0 && len(found.origin[0]) == 0 { // a logical host is one, whatever its addresses
			names = found
		}
	}
	if s.modelled != nil {
		names = narrowed(s.assignment(), s.modelled)
	}
	s.dnsNotes(names)
	context, err := s.envoyContext()
	in = envoyInput(names.cla, context)
	s.detect(&in, names)
	return in, names, err
}

// envoy runs Envoy's model.
func (s *run) envoy() error {
	in, names, err := s.envoyInput()
	if err != nil {
		return err
	}
	config := policy.ForEnvoy(s.cluster(), s.version())
	if why := unmodelled(&config); why != "" {
		s.result.Verdict, s.result.Message, s.result.Cause = diag.Unknown, why, nil
		s.withoutShares()
		return nil
	}
	s.applyArrival(&in)
	s.noteUnmodelled(&config)
	s.surroundingNotes(&in)
	s.noteEnvoyContext(&in, &config)
	s.applyAges(&in, names)
	s.noteIneffectiveInEnvoy(&in, &config)
	in.Tables = s.o.tables
	model, err := s.buildModel(in)
	if errors.Is(err, lb.ErrLimit) {
		return err
	}
	if err != nil {
		s.refuse(err.Error())
		return nil
	}
	s.result.tableEntries = model.TableEntries()
	busy := model.Busy()
	if s.o.Busy && busy != nil {
		model, busy = busy, nil
	}
	e := model.Compute()
	if e.Rejected != "" && !s.o.Force {
		s.refuse(e.Rejected)
		return nil
	}
	if e.Loads.Hole && s.kind == kindStrictDNS {
		// Observed: factor 1, two UNHEALTHY in priority 0, two of three healthy in priority 1, where all requests went.
		s.result.note("dns-order", "every priority has an availability of 0, but not all are in panic; in a STRICT_DNS cluster the loads then depend on the order of DNS responses and cannot be predicted")
	}
	s.model, s.availability = model, retry.Loads{Healthy: e.Loads.HealthyAvailability, Degraded: e.Loads.DegradedAvailability}
	s.showAggregateLoads(&in, e)
	s.result.fillEnvoy(names.cla, &in, e)
	s.result.addBusyShares(busy)
	s.explainAges(&in)
	if hashes(&in) {
		s.result.pick, s.result.ring = model.Pick, model.SoleRing()
		s.result.hashNames = envoyHashNames(&in, e)
		s.tieNotes(model)
	}
	s.addKeys()
	if s.o.Requests > 0 {
		s.sampleEnvoy(model)
	}
	if s.o.Explain {
		for _, step := range model.Explain(e) {
			s.result.Steps = append(s.result.Steps, Step(step))
		}
	}
	names.restore(s.result)
	s.failoverNotes()
	return nil
}

// surroundingNotes says where what is around the cluster does not do what it looks like.
func (s *run) surroundingNotes(in *envoy.Input) {
	b := s.resource.Surroundings()
	hasLocalCluster := in.Local != nil || b != nil && b.LocalClusterName != "" // in.Local is nil for the local cluster itself
	if s.o.NodeLocality != nil && !hasLocalCluster && !hashes(in) && in.Policy.Name != envoy.LoadAwareLocality {
		s.result.ask(diag.NeedsLocalCluster, "no-local-cluster", "the node's locality has no effect without a local cluster")
	}
	if !s.resource.Shows().Has(eds.ShowsDraining) && hasUnhealthy(s.assignment()) {
		s.result.note("partial-input", "a config dump shows DRAINING endpoints as UNHEALTHY; read the proxy as admin://HOST:PORT to tell them apart")
	}
	if after := s.assignment().GetPolicy().GetEndpointStaleAfter().AsDuration(); s.kind == kindEDS && after >= time.Millisecond {
		s.result.note("stale-after", "Envoy removes all endpoints if it receives no update within %s (endpoint_stale_after)", after)
	}
	if b != nil && len(in.Drops) > 0 {
		if over := b.AggregateOf(s.cluster().GetName()); over != nil {
			s.result.note("drops-skipped", "requests that come through the aggregate cluster %s are not dropped", over.Message.GetName())
		}
	}
}

func hasUnhealthy(cla *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if e.GetHealthStatus() == corev3.HealthStatus_UNHEALTHY {
				return true
			}
		}
	}
	return false
}

// refuse is for what the model refuses without a verdict that says so, or in spite of one that was forced.
func (s *run) refuse(message string) {
	if s.result.Accepted() {
		s.result.Verdict, s.result.Message = diag.Rejected, message
	}
	s.withoutShares()
}

func (s *run) dnsNotes(names resolved) {
	if len(names.unused) > 0 {
		s.result.note("dns_lookup_family", "dns_lookup_family is %s, so Envoy does not use %s", lookupFamily(s.cluster()), strings.Join(names.unused, ", "))
	}
	if s.kind == kindStrictDNS && names.unresolved() {
		s.result.ask(diag.NeedsAddresses, "unresolved", "each host name is counted as one endpoint, but Envoy gives the full weight to every address it resolves to")
	}
}

// tieNotes names the endpoints that have the same place on the ring or in the table.
func (s *run) tieNotes(m *envoy.Model) {
	for _, t := range m.Tables() {
		for _, tie := range t.Ties {
			e := &s.result.Endpoints[tie[0]]
			s.result.note("hash-tie", "%d endpoints share the hash key of %s, so only their combined share can be predicted", len(tie), e.Address)
			if len(s.result.Notes) > maxTieNotes {
				return
			}
		}
	}
}

// maxTieNotes bounds the notes about equal hash keys, which a cluster may have very many of.
const maxTieNotes = 8

// envoyContext collects what is known around the assignment; the options win over the bootstrap. Errors: those of resolve.
func (s *run) envoyContext() (envoyContext, error) {
	c := envoyContext{
		withoutSubsets: s.o.WithoutSubsets, version: s.version(), asDocumented: oldapi.IsResolved(s.resource) || s.o.Force, cluster: s.cluster(),
		static: s.kind == kindStatic, logicalDNS: s.kind == kindLogicalDNS, strictDNS: s.kind == kindStrictDNS,
		keepCopies:   s.kind != kindEDS || s.resource.Reported(),
		runtime:      s.runtime(),
		nodeLocality: s.o.NodeLocality, local: s.o.LocalCluster, match: s.o.MetadataMatch,
		panicThreshold: s.o.PanicThreshold, localityWeighted: s.o.LocalityWeighted,
		noGradualFailover: oldapi.StopsGradualFailover(s.resource),
	}
	b := s.resource.Surroundings()
	if b == nil {
		return c, nil
	}
	if c.nodeLocality == nil {
		c.nodeLocality = b.NodeLocality
	}
	// The local cluster itself is balanced before it can be looked at (cluster_manager_impl.cc, local_priority_set_).
	if c.local == nil && b.LocalClusterName != "" && (c.cluster == nil || c.cluster.GetName() != b.LocalClusterName) {
		var err error
		if c.local, c.localCopies, err = s.localCluster(); err != nil {
			return c, err
		}
	}
	return c, nil
}

// localCluster finds the assignment of the bootstrap's local cluster. One that takes its endpoints from elsewhere is
// taken for empty.
func (s *run) localCluster() (cla *endpointv3.ClusterLoadAssignment, copies bool, err error) {
	b := s.resource.Surroundings()
	kind, family := kindEDS, ""
	for _, c := range b.Named(b.LocalClusterName) { // the last one counts
		_, kind = describeCluster(c.Message, s.resource.Source)
		family = lookupFamily(c.Message)
	}
	local := b.Assignments[b.LocalClusterName]
	if local == nil {
		s.result.ask(diag.NeedsLocalCluster, "no-local-cluster", "the endpoints of the local cluster are not known")
		return &endpointv3.ClusterLoadAssignment{ClusterName: b.LocalClusterName}, kind != kindEDS, nil
	}
	names := resolved{cla: local.Assignment}
	if kind == kindStrictDNS {
		if names, err = resolve(local.Assignment, s.o.Resolve, family); err != nil {
			return nil, false, err
		}
		if names.unresolved() {
			s.result.ask(diag.NeedsAddresses, "unresolved", "each host name in the local cluster is counted as one endpoint, but Envoy counts every address it resolves to")
		}
	}
	return names.cla, kind != kindEDS || local.Reported(), nil
}

// sampleEnvoy makes seeded requests with Envoy's pick algorithms.
func (s *run) sampleEnvoy(m *envoy.Model) {
	var sample envoy.Sample
	picker := m.NewPicker(rand.New(rand.NewPCG(s.o.Seed, 0)))
	s.o.inBatches(func(requests int64) { picker.Run(requests, &sample) })
	s.result.Sample = &Run{Requests: s.o.Requests, Seed: s.o.Seed, Dropped: sample.Dropped, Unavailable: sample.Unavailable}
	s.result.addSamples(sample.Endpoints)
}
