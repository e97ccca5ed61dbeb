package labelindex

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// NearMiss advises on a label that a route wants and no host has, if a host has it with another type or in a list. Otherwise it
// returns "". r must be the resource of the index, and have subsets.
func (x *Index) NearMiss(r *eds.Resource, match map[string]any) string {
	balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
	subsets := balancing.Find("subset")

	for _, key := range slices.Sorted(maps.Keys(match)) {
		wanted := labelOf(key, match[key])
		retyped := label{key, wanted.value, !wanted.isString}
		switch {
		case len(x.byLabel[wanted]) > 0:
		case x.inLists[wanted]:
			if !subsets.Subset.ListAsAny {
				return fmt.Sprintf("a host has %s=%s only in a list; to match that, set %s", key, wanted.value, remedy.Field(subsets, "list_as_any: true"))
			}
		case len(x.byLabel[retyped]) > 0:
			return fmt.Sprintf("the route wants %s: %s, but a host has %s: %s, and Envoy compares the types too; quote the value in both places",
				key, wanted.asWritten(), key, retyped.asWritten())
		}
	}
	return ""
}

func (l label) asWritten() string {
	if !l.isString {
		return l.value
	}
	return strconv.Quote(l.value)
}
