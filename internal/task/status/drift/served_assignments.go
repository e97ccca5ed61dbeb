package drift

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/pkg/eds"
)

// expectAssignments records the assignments of the clusters, which are the keys of services.
func (cp *ControlPlane) expectAssignments(s *snapshot, fetched *source.Fetched, services map[string]string) error {
	tracker := fetched.Tracker
	var unanswered []string
	for name, service := range services {
		own, absent := s.clusters[name], fetched.Absent[service]
		isKnownAbsent := absent.Why != nil && !absent.Silent
		answer := tracker.Answer(service)
		isSubscribed := own != nil && (own.kind == kindEDS || answer != nil)
		switch {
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
		case isKnownAbsent && isSubscribed && len(own.endpoints) > 0:
			absent.Why = delivery.Withdrawn(service, absent.Others)
			s.offer.withdrawn[clusterNamed(name)] = absent.Why
			s.expected[name] = &endpointSet{detail: eds.ShowsAll}
		default:
			unanswered = append(unanswered, name)
		}

		if why := absent.Why; why != nil {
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
