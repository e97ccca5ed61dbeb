package drift

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// impact is the share of a cluster's traffic that a difference moves, and what that number assumes.
type impact struct {
	share     *float64
	notes     []string
	failsMore bool // more requests are lost with the expected endpoints
}

// impactKey holds everything that an impact depends on.
type impactKey struct {
	comparison
	clientVersion
	locality place
	local    *cluster
	runtime  string
}

func (s *snapshot) impactKey(c comparison) impactKey {
	return impactKey{c, s.clientVersion(), placeOf(0, s.node.GetLocality()), s.clusters[s.localCluster], fmt.Sprint(s.runtime, s.dynamicRuntime)}
}

func (s *snapshot) impact(c comparison) impact {
	now, err := s.predict(c.actual)
	if err != nil {
		return impact{notes: []string{err.Error()}}
	}
	updated, err := s.predict(&cluster{c.actual.clusterConfig, c.updated()})
	if err != nil {
		return impact{notes: []string{err.Error()}}
	}
	notes := now.Notes.Format(nil)
	if !c.expected.detail.Has(eds.ShowsPlacement) && c.actual.detail.Has(eds.ShowsPlacement) {
		notes = append(notes, "traffic shares assume that a missing endpoint has the weight and priority of others in its zone")
	}
	share := math.Round(diff.MovedTraffic(now, updated)*1e9) / 1e9
	result := impact{failsMore: outage.CompareFailures(now, updated).Rise()}
	if share > 0 || now.Subset == nil { // requests that select a subset may move although the others do not
		result.share, result.notes = &share, notes
	}
	return result
}

// updated returns the proxy's endpoints after it has applied the expected ones. What was not compared stays as it is, and
// so do the results of the proxy's health checks.
func (c comparison) updated() *endpointSet {
	d := c.actual.detail & c.expected.detail
	out := &endpointSet{detail: c.actual.detail, localityWeights: c.actual.localityWeights, policy: c.actual.policy}
	if d.Has(eds.ShowsPolicy) {
		out.localityWeights, out.policy = c.expected.localityWeights, c.expected.policy
	}

	held := c.actual.byAddress()
	for _, e := range c.expected.endpoints {
		if e.pendingRemoval {
			continue
		}

		old, isHeld := takeFirst(held, e.address)
		sameHealth := !d.Has(eds.ShowsHealth) || old.health == e.health
		failsChecks := old.effective == corev3.HealthStatus_UNHEALTHY && old.health != old.effective
		e.effective = e.health
		if isHeld && (sameHealth || failsChecks) {
			e.effective = old.effective
		}

		if !isHeld {
			old = c.actual.neighbor(e)
		}
		if !d.Has(eds.ShowsPlacement) {
			e.place, e.weight = old.place, old.weight
		}
		if !d.Has(eds.ShowsPolicy) && isHeld {
			e.host, e.metadata = old.host, old.metadata
		}
		out.endpoints = append(out.endpoints, e)
	}
	return out
}

// neighbor returns an endpoint in the zone of e, or else any, or else e itself.
func (s *endpointSet) neighbor(e endpoint) endpoint {
	if len(s.endpoints) == 0 {
		return e
	}
	return s.endpoints[max(0, slices.IndexFunc(s.endpoints, func(other endpoint) bool { return other.place.Zone == e.place.Zone }))]
}

// predict simulates a cluster with this proxy's locality, local cluster and static runtime.
func (s *snapshot) predict(c *cluster) (*simulate.Result, error) { return s.predictSubset(c, nil) }

// predictSubset is predict for the requests with some metadata.
func (s *snapshot) predictSubset(c *cluster, match map[string]any) (*simulate.Result, error) {
	r := c.resource()
	r.Dumped = &eds.Bootstrap{NodeLocality: s.node.GetLocality(), LocalClusterName: s.localCluster, StaticLayers: s.runtime}
	if local := s.clusters[s.localCluster]; local != nil {
		r.Dumped.Assignments = map[string]*eds.Resource{local.name: local.resource()}
	}
	options := &simulate.Options{EnvoyVersion: s.envoyVersion(), Libraries: s.library(), MetadataMatch: match, AssumeAccepted: true} // the proxy is already running the cluster
	result, err := simulate.FromResource(r, s.client, options)
	if err == nil && !result.Accepted() {
		err = errors.New(result.Message)
	}
	if err != nil {
		return nil, fmt.Errorf("traffic cannot be predicted: %w", err)
	}
	switch {
	case c.definition == nil:
		result.Notes = diag.Notes{{Text: "traffic shares assume round robin with default settings, because the cluster's definition is unknown"}}
	case !c.detail.Has(eds.ShowsPolicy) && usesLocalityWeights(c.definition, options.EnvoyVersion):
		return nil, hint.Errorf("traffic cannot be predicted without locality weights; save /config_dump?include_eds")
	}
	if s.dynamicRuntime {
		result.AddNotes(diag.Note{Text: "traffic shares ignore runtime values from disk or RTDS"})
	}
	return result, nil
}

func usesLocalityWeights(c *eds.Cluster, envoyVersion int) bool {
	balancing := policy.ForEnvoy(c.Message, cmp.Or(envoyVersion, envoyapi.NewestEnvoy))
	return balancing.FollowsLocalityWeights()
}

func (c *cluster) resource() *eds.Resource {
	cla := c.assignment()
	cla.ClusterName = c.service
	r := asUpdate(cla)
	r.Cluster = c.definition
	r.Shape = eds.ShapeConfigDump // so that hosts with one address all count
	return r
}
