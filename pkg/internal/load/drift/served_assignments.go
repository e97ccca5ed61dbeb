package drift

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

const (
	// listAfter is how long assignments may take before the server is asked which ones it has.
	listAfter = time.Second
	// lastChance is how long assignments may still take once the server's list shows why they do not come.
	lastChance = 3 * time.Second
)

// listing has the names of all assignments that a server has for a node. Many servers send them for a request without names.
type listing map[string]bool

// unused returns the names that no cluster asks for.
func (l listing) unused(names []string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l)), func(name string) bool {
		_, asked := slices.BinarySearch(names, name)
		return asked
	})
}

// expectAssignments asks for the assignments of the clusters, which are the keys of services.
func (cp *ControlPlane) expectAssignments(ctx context.Context, s *snapshot, o xds.Options, services map[string]string) error {
	names := slices.Compact(slices.Sorted(maps.Values(services)))
	versions := map[string]string{}
	fetchCtx, stop := context.WithCancel(ctx)
	listed := make(chan listing, 1)
	go func() { listed <- listIfSlow(fetchCtx, stop, o, names) }()
	tracker, err := xds.Fetch(fetchCtx, o, names, func(ev *xds.Event) error {
		s.noteResponse(ev)
		for _, r := range ev.Resources {
			versions[r.Name] = ev.Version
		}
		return nil
	})
	failed := err != nil && fetchCtx.Err() == nil
	stop()
	s.offer.isIstiod = s.offer.isIstiod || tracker.Kind(cp.Preset) == xds.Istiod
	absent := cp.explainUnanswered(tracker, o, <-listed)
	var unanswered []string
	for name, service := range services {
		own := s.clusters[name]
		switch answer := tracker.Answer(service); {
		case answer != nil && answer.Resource != nil && answer.Resource.Assignment != nil:
			s.offer.versions[clusterNamed(name)] = versions[service]
			s.expectServedTarget(name, service, cp.target(answer.Resource))
			continue
		case !s.selects(name, service):
			continue
		case own == nil:
			s.expected[name] = &endpointSet{}
		case tracker.EDSResponses > 0 && (len(own.endpoints) == 0 || own.kind == kindUnknown):
			s.note("not compared, because the control plane sent no assignment", name)
		case answer != nil && answer.Removed:
			s.expected[name] = &endpointSet{detail: eds.ShowsAll}
		default:
			unanswered = append(unanswered, name)
		}
		if why := absent[service]; why != nil && !failed {
			s.offer.absent[clusterNamed(name)] = why
		}
	}
	if failed {
		return serverError(ctx, o, err)
	}
	return s.unansweredError(unanswered, services)
}

// expectServedTarget also validates an assignment that is not selected, if Envoy may have rejected the others with it.
func (s *snapshot) expectServedTarget(name, service string, t *target) {
	if s.selects(name, service) {
		s.current[name] = s.expectTarget(name, t)
	} else if s.found.has(clusterNamed(name), CodeRejected) {
		s.checkTarget(name, t)
	}
}

// unansweredError is the error for clusters that could not be compared for lack of an assignment, or nil if there are none.
func (s *snapshot) unansweredError(clusters []string, services map[string]string) error {
	if len(clusters) == 0 {
		return nil
	}
	names := make([]string, len(clusters))
	for i, name := range clusters {
		names[i] = services[name]
	}
	s.offer.unansweredClusters = clusters
	s.offer.unanswered = s.offer.absent[clusterNamed(slices.Min(clusters))]
	return fmt.Errorf("the control plane sent no assignment for %s", listNames(names))
}

// listIfSlow returns nil if ctx ends first, or the server lists nothing. It calls stop once more waiting is pointless.
func listIfSlow(ctx context.Context, stop func(), o xds.Options, names []string) listing {
	if !sleep(ctx, listAfter) || o.Service == xds.ServiceEDS || o.Transport == xds.REST {
		return nil
	}
	response, err := xds.FirstResponse(ctx, o, xds.AssignmentURL(xds.V3), nil)
	if err != nil || len(response.GetResources()) == 0 {
		return nil
	}
	all := listing{}
	for _, resource := range response.GetResources() {
		cla := &endpointv3.ClusterLoadAssignment{}
		if resource.UnmarshalTo(cla) != nil {
			return nil
		}
		all[cla.GetClusterName()] = true
	}
	if !slices.Equal(slices.Sorted(maps.Keys(all)), names) && sleep(ctx, lastChance) {
		stop()
	}
	return all
}

// sleep reports whether the time has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// explainUnanswered returns, by name, why assignments have not come.
func (cp *ControlPlane) explainUnanswered(tracker *xds.Tracker, o xds.Options, all listing) map[string]*delivery.Explanation {
	out := map[string]*delivery.Explanation{}
	unused := slices.Concat(all.unused(tracker.Names()), tracker.Strangers)
	slices.Sort(unused)
	unused = slices.Compact(unused)
	for _, silence := range tracker.Explain(o, cp.Preset) {
		switch name := silence.Name; {
		case all[name] && len(unused) > 0 && tracker.EDSResponses == 0:
			out[name] = delivery.Withheld(unused)
		case all != nil && !all[name], all == nil && tracker.EDSResponses > 0:
			out[name] = delivery.NoAssignment(name, unused)
		default:
			out[name] = delivery.Unanswered(silence.Cause)
		}
	}
	for _, name := range tracker.Names() {
		if answer := tracker.Answer(name); answer != nil && answer.Removed {
			out[name] = delivery.NoAssignment(name, unused)
		}
	}
	return out
}
