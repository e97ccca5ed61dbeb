// Package oldapi reads a resource as the original API documents it. That API has four parts that today's clients lack: the v2
// and v3alpha types of an assignment, several drop categories, named endpoints and disable_overprovisioning.
package oldapi

import (
	"cmp"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// HasOldVersion reports whether an assignment was read as v2 or v3alpha.
func HasOldVersion(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && r.APIVersion != envoyapi.V3
}

// HasRemovedParts reports whether a resource has a type or a field that v3 no longer has.
func HasRemovedParts(r *eds.Resource) bool {
	return AsV3(r) != r || withoutProblems(r, isRemovedField) != r
}

// IsUsedBy reports whether a resource is written with a part of the original API, or with what Lenient accepts.
func IsUsedBy(r *eds.Resource) bool {
	r = Written(r)
	hasSeveralDrops := len(r.Assignment.GetPolicy().GetDropOverloads()) > 1
	return hasSeveralDrops || UsesEndpointNames(r) || HasRemovedParts(r) || Lenient(r) != r
}

// UsesEndpointNames reports whether a resource is written with an endpoint_name that it defines.
func UsesEndpointNames(r *eds.Resource) bool {
	defined := len(Written(r).Assignment.GetNamedEndpoints())
	return defined > 0 && len(Resolve(r).Assignment.GetNamedEndpoints()) < defined
}

// Resolve returns a copy of a resource that validation and simulation treat as the API documents it. Its named endpoints are
// in place, except in Original, whose constraints are checked where they are written. A resolved resource is returned as it is.
func Resolve(r *eds.Resource) *eds.Resource {
	if IsResolved(r) {
		return r
	}

	out := *withoutProblems(AsV3(r), isRemovedField)
	out.Unresolved = r
	out.Assignment = envoyapi.InlineNamedEndpoints(r.Assignment)
	if r.Alternative != nil {
		out.Alternative = Resolve(r.Alternative)
	}

	// Today's clients skip the field whatever its value, but one that knows it needs a boolean.
	if i := slices.IndexFunc(out.Problems, func(p diag.Problem) bool { return p.Rule == overprovisioningRule }); i >= 0 {
		p := out.Problems[i]
		out.Problems = slices.Clone(out.Problems)
		out.Problems[i] = diag.Problem{Rule: "value-type", Path: p.Path, Span: p.Span, Message: `"disable_overprovisioning" must be true or false`}
		out.Unreadable = true
	}
	return &out
}

// IsResolved reports whether a resource comes from Resolve.
func IsResolved(r *eds.Resource) bool { return r.Unresolved != nil }

// Written undoes Resolve.
func Written(r *eds.Resource) *eds.Resource { return cmp.Or(r.Unresolved, r) }

// Lenient returns a resource without the errors that leave its meaning clear, although the API does not allow them: a plain
// number for a drop_percentage, and the old type of its cluster. It returns r itself if there are none.
func Lenient(r *eds.Resource) *eds.Resource {
	return withoutProblems(r.WithPlainPercentages(), func(p diag.Problem) bool { return isRemovedType(p) && p.Rule != typeRule })
}

// UnlimitedFactor is the overprovisioning factor with which a priority or a locality keeps its whole share for as long as it
// has a healthy endpoint, as it does with disable_overprovisioning.
const UnlimitedFactor = math.MaxUint32

// StopsGradualFailover reports whether a resource has disable_overprovisioning, and is resolved so that the field counts.
func StopsGradualFailover(r *eds.Resource) bool {
	return IsResolved(r) && envoyapi.DisablesOverprovisioning(r.Assignment.GetPolicy())
}

// Overprovisioning returns the factor of a resource, or 0 for the default, and whether it applies to the weights of the hosts
// instead of their number.
func Overprovisioning(r *eds.Resource) (factor uint32, byWeight bool) {
	if StopsGradualFailover(r) {
		return UnlimitedFactor, false
	}
	policy := r.Assignment.GetPolicy()
	return policy.GetOverprovisioningFactor().GetValue(), policy.GetWeightedPriorityHealth()
}

// AsV3 returns an assignment as if its own type and that of its response were in v3, or r itself if they are.
func AsV3(r *eds.Resource) *eds.Resource {
	out := r
	if HasOldVersion(r) {
		out = withoutProblems(r, func(p diag.Problem) bool { return isOwnType(r, p) })
	}
	if hasOldResponse(r) {
		out = new(*out)
		out.Response = new(*r.Response)
		out.Response.TypeURL = envoyapi.AssignmentURL(envoyapi.V3)
	}
	if out != r && r.Alternative != nil {
		out.Alternative = AsV3(r.Alternative)
	}
	return out
}

func hasOldResponse(r *eds.Resource) bool {
	if r.Response == nil {
		return false
	}
	version, isAssignment := envoyapi.VersionOfURL(r.Response.TypeURL)
	return isAssignment && version != envoyapi.V3
}

// withoutProblems returns a copy of a resource without some of the decoder's problems, or r itself if it has none of them.
func withoutProblems(r *eds.Resource, drop func(diag.Problem) bool) *eds.Resource {
	has := func(problems []diag.Problem) bool { return slices.ContainsFunc(problems, drop) }
	inCluster := r.Cluster != nil && has(r.Cluster.Problems)
	if !inCluster && !has(r.Problems) && !has(r.Around) {
		return r
	}

	without := func(problems []diag.Problem) []diag.Problem { return slices.DeleteFunc(slices.Clone(problems), drop) }
	out := *r
	out.Problems, out.Around = without(r.Problems), without(r.Around)
	if inCluster {
		out.Cluster = new(*r.Cluster)
		out.Cluster.Problems = without(r.Cluster.Problems)
		out.Cluster.Unreadable = r.Cluster.Unreadable && decode.HasFatal(out.Cluster.Problems)
	}

	hasUnreadableCluster := out.Cluster != nil && out.Cluster.Unreadable
	out.Unreadable = decode.HasFatal(out.Problems) || decode.HasFatal(out.Around) || hasUnreadableCluster
	return &out
}
