package validate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/engine/hostload"
	"github.com/edsctl/edsctl/internal/engine/lint"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// isOutage reports whether one of the selected clients accepts a problem, and certainly fails requests for it.
func (r *ruled) isOutage(o *Options, grpcApplies bool) bool {
	isForGRPC := grpcApplies && !o.MayNotBeForGRPC
	return r.FailsRequests && slices.ContainsFunc(selected(o.Clients), func(client diag.Client) bool {
		return r.outcomes[client].Effect == diag.Drop && (client != diag.GRPC || isForGRPC)
	})
}

// mayBeSpare reports whether a cluster may be unusable on purpose, or without harm: it is empty or drained, no route gives it
// requests, or other members of an aggregate cluster can stand in for it.
func mayBeSpare(c *lint.Context) bool {
	if c.EndpointsUsed() && hostload.IsEmptyOrDrained(c.Resource) {
		return true
	}

	return c.Deployment.IsAggregateMember(c.Resource.ClusterName()) || route.MayBeIdle(c.Deployment, c.Resource)
}
