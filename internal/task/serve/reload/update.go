package reload

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Unapplied is a part of a pushed update that a connected Envoy does not apply.
type Unapplied struct {
	diag.Finding
	Assignment *endpointv3.ClusterLoadAssignment // the new version
}

// unapplied runs the rules about updates on two versions of an assignment, as their clients see them.
func (s *Source) unapplied(was, now servedAssignment) []Unapplied {
	before := served(was.resource, was.Assignment)
	after := served(now.resource, now.Assignment)
	if !proto.Equal(before.Cluster.Message, after.Cluster.Message) { // Envoy builds a changed cluster anew
		return nil
	}
	options := s.validation(after)
	var all []Unapplied
	for _, finding := range validate.Update(before, after, options, options) {
		all = append(all, Unapplied{finding, now.Message})
	}
	return all
}

// ignoresWeights reports whether an assignment is served to Envoy with a default cluster that ignores its locality weights.
func (s *Source) ignoresWeights(a servedAssignment) bool {
	forEnvoy := slices.Contains(s.validation(a.resource).Clients, diag.Envoy)
	return forEnvoy && a.Cluster == nil && simulate.LocalityModeMatters(a.resource)
}
