package drift

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

// expectAssignments records the assignments of the clusters, which are the keys of services.
func (cp *ControlPlane) expectAssignments(s *snapshot, fetched *source.Fetched, o xds.Options, services map[string]string) error {
	tracker := fetched.Tracker
	absent := cp.explainUnanswered(tracker, o, fetched.AllAssignments)
	var unanswered []string
	for name, service := range services {
		own := s.clusters[name]
		switch answer := tracker.Answer(service); {
		case answer != nil && answer.Resource != nil && answer.Resource.Assignment != nil:
			s.offer.versions[clusterNamed(name)] = s.offer.assignmentVersions[service]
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
		if why := absent[service]; why != nil {
			s.offer.absent[clusterNamed(name)] = why
		}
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

// explainUnanswered returns, by name, why assignments have not come. all are those that the server lists, if it does.
func (cp *ControlPlane) explainUnanswered(tracker *xds.Tracker, o xds.Options, all []string) map[string]*delivery.Explanation {
	out := map[string]*delivery.Explanation{}
	asked := tracker.Names()
	unused := slices.DeleteFunc(slices.Concat(all, tracker.Strangers), func(name string) bool { return slices.Contains(asked, name) })
	slices.Sort(unused)
	unused = slices.Compact(unused)
	for _, silence := range tracker.Explain(o, cp.Preset) {
		switch name := silence.Name; {
		case slices.Contains(all, name) && len(unused) > 0 && tracker.EDSResponses == 0:
			out[name] = delivery.Withheld(unused)
		case all != nil && !slices.Contains(all, name), all == nil && tracker.EDSResponses > 0:
			out[name] = delivery.NoAssignment(name, unused)
		default:
			out[name] = delivery.Unanswered(silence.Cause)
		}
	}
	for _, name := range asked {
		if answer := tracker.Answer(name); answer != nil && answer.Removed {
			out[name] = delivery.NoAssignment(name, unused)
		}
	}
	return out
}
