// Package scenario runs simulations of assignments, aggregate clusters, routes and fleets in one way. Each of them is a
// Subject, so what-ifs, comparisons, sweeps, failure analysis and assertions work for all of them.
package scenario

import (
	"maps"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Subject is something whose traffic can be simulated for one client.
type Subject struct {
	Name   string
	Client diag.Client
	// Resource supplies the node and the local cluster. For a route it is any resource of the deployment, or nil.
	Resource *eds.Resource
	Options  *simulate.Options
	// Obstacle is an error elsewhere in the configuration, which Simulate sets aside. It may be nil.
	Obstacle *diag.Finding
	// Unedited is the same subject in the files as they are, if this one comes from edited files.
	Unedited *Subject
	// Simulate is called with Options or with a modified copy of them, possibly many times and concurrently.
	Simulate Simulator

	// Arrivals are the requests that reach a cluster, and Simulate follows the first. They are empty for a route.
	Arrivals route.Arrivals
	// SimulatorFor returns what Simulate is for one of the Arrivals.
	SimulatorFor func(route.Arrival) Simulator

	followed route.Arrival
	isExempt bool // see withExemptions
	// usual is the result that the capacity is about, if that of another route is shown.
	usual *simulate.Result
}

// Simulator computes the result of a subject.
type Simulator = func(*simulate.Options) (*simulate.Result, error)

// FromResource returns the subject for an assignment or an aggregate cluster.
func FromResource(r *eds.Resource, client diag.Client, o *simulate.Options) Subject {
	arrivals := route.ArrivalsAt(r, client, o)
	simulatorFor := func(arrival route.Arrival) Simulator {
		run := followArrival(arrivals, arrival)
		return func(current *simulate.Options) (*simulate.Result, error) {
			if !maps.Equal(current.Runtime, o.Runtime) { // it sets the weights and fractions of routes
				return followArrival(route.ArrivalsAt(r, client, current), arrival)(r, client, current)
			}
			return run(r, client, current)
		}
	}

	s := Subject{Name: r.Name, Client: client, Resource: r, Options: o, Arrivals: arrivals, SimulatorFor: simulatorFor}
	return s.Follow(arrivals.List[0])
}

// simulateModes is Simulate for a result that is reported. It adds the Labels, and Result.LocalityWeighted if
// the locality mode is unknown and matters.
func (s Subject) simulateModes(o *simulate.Options) (*simulate.Result, error) {
	result, err := s.Simulate(o)
	if err != nil {
		return result, err
	}
	result.Labels = shares.ByLabel(result)

	if !s.lacksLocalityMode(result, o) {
		return result, nil
	}

	weighted, err := s.Simulate(sharesOnly(o).WithLocalityWeights())
	if err == nil && !weighted.SameShares(result) {
		weighted.Labels = shares.ByLabel(weighted)
		result.LocalityWeighted = weighted
	}
	return result, err
}

// lacksLocalityMode reports whether a result of the subject only assumes that its cluster ignores locality weights.
func (s Subject) lacksLocalityMode(r *simulate.Result, o *simulate.Options) bool {
	isOneAssignment := s.Resource != nil && r.Route == nil
	return isOneAssignment && simulate.LocalityModeUnknown(s.Resource, s.Client, o)
}

// Bootstrap returns the bootstrap of the subject's proxy, or nil.
func (s Subject) Bootstrap() *eds.Bootstrap {
	if s.Resource == nil {
		return nil
	}
	return s.Resource.Surroundings()
}

// NodeLocality returns the locality of the subject's proxy, or nil if it is unknown.
func (s Subject) NodeLocality() *corev3.Locality {
	if b := s.Bootstrap(); s.Options.NodeLocality == nil && b != nil {
		return b.NodeLocality
	}
	return s.Options.NodeLocality
}

// LocalCluster returns the assignment of the subject's local cluster, or nil if it is unknown.
func (s Subject) LocalCluster() *endpointv3.ClusterLoadAssignment {
	if s.Options.LocalCluster != nil {
		return s.Options.LocalCluster
	}
	if b := s.Bootstrap(); b != nil && b.LocalClusterName != "" && b.Assignments[b.LocalClusterName] != nil {
		return b.Assignments[b.LocalClusterName].Assignment
	}
	return nil
}

// ValidateOnce returns a copy of the options that validates each resource only once. It is meant for a series of runs
// that differ only in endpoint health or in the caller, neither of which affects the verdict.
func ValidateOnce(o *simulate.Options) *simulate.Options {
	out := *o
	if o.Judge == nil {
		return &out
	}
	type key struct{ file, name, cluster string }
	var mu sync.Mutex
	verdicts := map[key]coverage.Decisions{}
	judge := o.Judge
	out.Judge = func(r *eds.Resource, _ ...diag.Client) coverage.Decisions {
		k := key{file: r.File, name: r.Name}
		if r.Cluster != nil {
			k.cluster = r.Cluster.Message.GetName()
		}
		mu.Lock()
		defer mu.Unlock()
		if _, ok := verdicts[k]; !ok {
			verdicts[k] = judge(r)
		}
		return verdicts[k]
	}
	return &out
}

// Rebase returns o with the settings that come from a caller's own input taken from caller. It lets a subject that
// consists of other subjects pass a run, with all its what-ifs, on to each of them.
func Rebase(o, caller *simulate.Options) *simulate.Options {
	out := *o
	out.Judge, out.EnvoyVersion, out.Getenv, out.Clusters = caller.Judge, caller.EnvoyVersion, caller.Getenv, caller.Clusters
	out.OriginalAPI = caller.OriginalAPI
	out.NodeLocality, out.LocalCluster, out.MetadataMatch = caller.NodeLocality, caller.LocalCluster, caller.MetadataMatch
	return &out
}
