package diagnose

import (
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// explainUnreachedHosts accounts for each member of the selector that matches no host of the clusters in the question.
func (w *walk) explainUnreachedHosts(inQuestion []*eds.Resource, all []workspace.Assignment) {
	joined := &endpointv3.ClusterLoadAssignment{}
	for _, r := range inQuestion {
		joined.Endpoints = append(joined.Endpoints, selector.View(r, r.ClusterName()).GetEndpoints()...)
	}

	for _, member := range selector.Members(*w.Endpoints) {
		_, err := member.Select(joined)
		if err == nil {
			continue
		}

		if owners := ownersOf(member, all); w.Request != nil && w.Name == "" && len(owners) > 0 {
			w.add(Cause{
				Code: clusterUnused, Effect: Share, stage: atRoute,
				Message:  fmt.Sprintf("%s is in cluster %s, to which this request is not routed", member, phrase.QuotedList(clusterNames(owners), phrase.Few)),
				Evidence: []Evidence{{File: inQuestion[0].File, Name: "the request goes to", Value: phrase.List(clusterNames(inQuestion), phrase.Few)}},
				Fix:      "give --route and --request-header a request that a route to that cluster matches, or ask without --route",
			})
			continue
		}
		w.add(Cause{
			Code: endpointAbsent, Effect: Share, stage: atShare, Message: "no such host is in the input's assignments: " + err.Error(),
			Evidence: []Evidence{{File: inQuestion[0].File, Name: "hosts", Value: fmt.Sprint(countHosts(joined))}},
			Fix:      "check the selector, and that the control plane lists the host; in Kubernetes, the pod has to be ready and match the Service",
		})
	}
}

// ownersOf returns the assignments in which a selector matches a host.
func ownersOf(s selector.Selector, all []workspace.Assignment) (owners []*eds.Resource) {
	for _, a := range all {
		if _, err := s.Select(selector.View(a.Resource, a.ClusterName())); err == nil {
			owners = append(owners, a.Resource)
		}
	}
	return owners
}

func clusterNames(resources []*eds.Resource) (names []string) {
	for _, r := range resources {
		names = append(names, r.ClusterName())
	}
	slices.Sort(names)
	return slices.Compact(names)
}
