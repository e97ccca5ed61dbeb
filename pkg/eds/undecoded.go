package eds

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// UndecodedValues returns the problems of values that could not be decoded, in the assignment and in the load balancing
// settings of its cluster. The messages hold zero values in their place.
func (r *Resource) UndecodedValues() []diag.Problem {
	var problems []diag.Problem
	if r.Unreadable {
		problems = slices.Clone(r.Problems)
	}
	if r.Cluster != nil && r.Cluster.Unreadable {
		for _, p := range r.Cluster.Problems {
			if len(p.Path) > 0 && (strings.Contains(p.Path[0].Name, "lb_") || p.Path[0].Name == "load_balancing_policy") {
				problems = append(problems, p)
			}
		}
	}

	return slices.DeleteFunc(problems, func(p diag.Problem) bool {
		hasWrongType := p.Rule == "value-type" || p.Rule == "yaml-scalar-type"
		return len(p.Path) == 0 || !hasWrongType
	})
}

// WithPlainPercentages returns a copy of r in which a drop_percentage written as a plain number is decoded, or r itself if
// there is none. The example in the API's documentation is written that way, although no client accepts it.
func (r *Resource) WithPlainPercentages() *Resource {
	if !r.Unreadable {
		return r
	}

	out := *r
	out.Assignment = proto.CloneOf(r.Assignment)
	if r.APIVersion == envoyapi.V3 {
		out.Original = out.Assignment
	}

	drops := out.Assignment.GetPolicy().GetDropOverloads()
	out.Problems = make([]diag.Problem, 0, len(r.Problems))
	for _, p := range r.Problems {
		// The path is policy.drop_overloads[i].drop_percentage.
		isPercentage := len(p.Path) == 4 && p.Path[3].Name == "drop_percentage" && p.Path[2].Index < len(drops)
		if p.Rule == "value-type" && isPercentage {
			percent := decode.ParsePercent(envoyjson.ValueOf(r.Lookup(p.Path)).Text)
			drops[p.Path[2].Index].DropPercentage = percent
			if percent != nil {
				continue
			}
		}
		out.Problems = append(out.Problems, p)
	}
	if len(out.Problems) == len(r.Problems) {
		return r
	}

	clusterIsUnreadable := r.Cluster != nil && r.Cluster.Unreadable
	out.Unreadable = decode.HasFatal(out.Problems) || decode.HasFatal(r.Around) || clusterIsUnreadable
	return &out
}
