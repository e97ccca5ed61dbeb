// Package fleet sums the traffic of all callers of a service. A proxy's choice depends on its own locality, so the load
// on a host is known only after simulating one caller in each locality.
package fleet

import (
	"errors"
	"fmt"
	"math"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ErrNoCallers means that no callers were given and no local cluster lists any.
var ErrNoCallers = errors.New("the callers are unknown: there is no local cluster with healthy endpoints")

// fleet is one service and its callers.
type fleet struct {
	members []member
	// assumedLocal stands in for a local cluster that zone-aware routing needs and the input lacks.
	assumedLocal *endpointv3.ClusterLoadAssignment
	ownInputs    bool // each member has its own configuration
	notes        diag.Notes
}

// member is a caller with the configuration that it uses.
type member struct {
	Caller
	subject scenario.Subject
}

// Shared turns each subject into a fleet whose callers all use that configuration. If no callers are given, they are
// the endpoints of each subject's local cluster.
func Shared(subjects []scenario.Subject, callers []Caller) ([]scenario.Subject, error) {
	out := make([]scenario.Subject, len(subjects))
	found := false
	for i, s := range subjects {
		f, own := &fleet{}, callers
		if len(own) == 0 {
			own = localCallers(s)
			f.notes = diag.Notes{equallyBusy()}
		}
		for _, c := range own {
			f.members = append(f.members, member{c, s})
		}
		if len(own) == 0 {
			out[i] = withNote(s, diag.Note{Code: "no-callers", Text: "not summed over a fleet: there is no local cluster", Needs: diag.NeedsCallers})
			continue
		}
		out[i], found = f.subject(), true
	}
	if !found {
		return nil, ErrNoCallers
	}
	return out, nil
}

func withNote(s scenario.Subject, note diag.Note) scenario.Subject {
	plain := s
	s.Simulate = addingNote(plain.Simulate, note)
	s.SimulatorFor = func(a route.Arrival) scenario.Simulator { return addingNote(plain.SimulatorFor(a), note) }
	return s
}

func addingNote(run scenario.Simulator, note diag.Note) scenario.Simulator {
	return func(o *simulate.Options) (*simulate.Result, error) {
		r, err := run(o)
		if err == nil {
			r.AddNotes(note)
		}
		return r, err
	}
}

// subject returns the fleet as something that can be simulated.
func (f *fleet) subject() scenario.Subject {
	s := f.members[0].subject
	if lacksLocalCluster(s) {
		f.assumedLocal = proportionalCluster(f.members)
		f.notes.Add(diag.Note{Code: "no-local-cluster", Needs: diag.NeedsLocalCluster, Text: "zone-aware routing assumes a local cluster with proxies in proportion to the callers' weights"})
	}
	if f.ownInputs {
		for _, m := range f.members[1:] {
			s.Arrivals = s.Arrivals.Join(m.subject.Arrivals)
		}
	}
	s.Simulate = f.simulate
	s.SimulatorFor = f.simulatorFor
	return s
}

// simulatorFor lets every caller follow an arrival.
func (f *fleet) simulatorFor(arrival route.Arrival) scenario.Simulator {
	following := *f
	following.members = grouping.Map(f.members, func(m member) member { return member{m.Caller, m.subject.Follow(arrival)} })
	return following.simulate
}

func totalWeight(members []member) float64 {
	total := 0.0
	for _, m := range members {
		total += m.Weight
	}
	return total
}

func (f *fleet) simulate(o *simulate.Options) (*simulate.Result, error) {
	o = scenario.ValidateOnce(o)
	var sum simulate.Sum
	var zones zoneTraffic
	var steps []simulate.Step
	total, cumulative, sent := totalWeight(f.members), 0.0, int64(0)
	for i, m := range f.members {
		options := f.optionsFor(m, o)
		cumulative += m.Weight
		options.Requests = int64(math.Round(float64(o.Requests)*cumulative/total)) - sent
		options.Seed += uint64(i)
		sent += options.Requests

		r, err := m.subject.Simulate(options)
		if err != nil {
			return r, err
		}
		if !r.Accepted() && len(r.Endpoints) == 0 {
			return r, nil // without this caller's shares there is no sum
		}

		fraction := m.Weight / total
		sum.Add(r, fraction)
		zones.add(m.Locality, r, fraction)
		if o.Explain {
			steps = append(steps, simulate.Step{Stage: "fleet", Text: fmt.Sprintf("callers in %s send %g / %g = %.4g of all requests", phrase.Place(m.Locality), m.Weight, total, fraction)})
			steps = append(steps, r.Steps...)
		}
	}

	r := sum.Result()
	r.Steps, r.Fleet = steps, zones.summary()
	r.Fleet.Hottest = scenario.Hottest(r)
	r.AddNotes(slices.Concat(f.notes, zones.notes())...)
	sharesInput := !f.ownInputs && len(f.members) > 1
	if sharesInput && slices.ContainsFunc(r.Priorities, func(p simulate.Priority) bool { return p.Priority > 0 }) {
		r.AddNotes(diag.Note{Code: "shared-priorities", Needs: diag.NeedsCallerFiles, Text: "all callers are assumed to have the same priorities, although Istio and others give each zone its own"})
	}
	if r.Untraced > 0 {
		r.AddNotes(diag.Note{Code: "cross-zone", Text: "requests that are not traced to an endpoint are not counted as cross-zone"})
	}
	if r.Sample != nil {
		r.Sample.Seed = o.Seed
	}
	return r, nil
}

// optionsFor adapts the options of a run to one caller.
func (f *fleet) optionsFor(m member, o *simulate.Options) *simulate.Options {
	out := *o
	if f.ownInputs {
		out = *scenario.Rebase(o, m.subject.Options)
	}
	out.ManyClients = true
	if m.subject.Client != diag.Envoy { // gRPC does not route by zone
		out.LocalCluster = nil
		return &out
	}
	if own, ok := NodeLocality(m.subject.Resource); !ok || own != m.Locality {
		out.NodeLocality = m.Locality.Message()
	}
	if f.assumedLocal != nil {
		out.LocalCluster = f.assumedLocal
	}
	return &out
}
