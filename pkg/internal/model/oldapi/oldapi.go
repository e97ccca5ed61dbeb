// Package oldapi reads a resource as the original API documents it, including the parts that Envoy rejects.
package oldapi

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
)

// DropsRule rejects several drop categories. Resolve keeps them all, so its caller has to set this rule aside.
const DropsRule = "drop-overloads-multiple"

// HasOldVersion reports whether an assignment was read as v2 or v3alpha.
func HasOldVersion(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && r.APIVersion != eds.V3
}

// IsUsedBy reports whether a resource has a part of the original API that Envoy does not implement.
func IsUsedBy(r *eds.Resource) bool {
	return HasOldVersion(r) || len(r.Assignment.GetPolicy().GetDropOverloads()) > 1 || Resolve(r) != r
}

// Resolve returns a resource in v3, with its plain percentages decoded and its named endpoints in place, or r itself if it is so.
func Resolve(r *eds.Resource) *eds.Resource {
	r = AsV3(r.WithPlainPercentages())
	inlined := envoyapi.InlineNamedEndpoints(r.Assignment)
	if inlined == r.Assignment {
		return r
	}

	out := *r
	out.Assignment = inlined
	return &out
}

// AsV3 returns a resource as if its own type and that of its response were in v3, or r itself if they are.
func AsV3(r *eds.Resource) *eds.Resource {
	out, changed := *r, false
	without := func(problems []diag.Problem) []diag.Problem {
		if !slices.ContainsFunc(problems, isOldAPI) {
			return problems
		}
		changed = true
		return slices.DeleteFunc(slices.Clone(problems), isOldAPI)
	}

	out.Problems = without(r.Problems)
	out.Around = without(r.Around)
	if r.Cluster != nil {
		out.Cluster = new(*r.Cluster)
		out.Cluster.Problems = without(r.Cluster.Problems)
		out.Cluster.Unreadable = r.Cluster.Unreadable && decode.HasFatal(out.Cluster.Problems)
	}
	if r.Response != nil {
		if version, isAssignment := eds.VersionOfURL(r.Response.TypeURL); isAssignment && version != eds.V3 {
			out.Response = new(*r.Response)
			out.Response.TypeURL = eds.AssignmentURL(eds.V3)
			changed = true
		}
	}

	if !changed {
		return r
	}
	hasUnreadableCluster := out.Cluster != nil && out.Cluster.Unreadable
	out.Unreadable = decode.HasFatal(out.Problems) || decode.HasFatal(out.Around) || hasUnreadableCluster
	return &out
}

func isOldAPI(p diag.Problem) bool {
	isOldType := p.RemovedAPI || p.Rule == "v2-type"
	isOwnType := isOldType && len(p.Path) == 0
	return isOwnType || p.Rule == "disable-overprovisioning-removed"
}
