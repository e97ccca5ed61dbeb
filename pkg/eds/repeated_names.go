package eds

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
)

// reportRepeatedNames gives a problem to each bare assignment of a file that differs from the first one with its name.
func reportRepeatedNames(resources []*Resource) {
	firsts := map[string]*Resource{}
	for _, r := range resources {
		name := r.Assignment.GetClusterName()
		if name == "" || r.Unreadable || !r.standsAlone() {
			continue
		}

		switch first := firsts[name]; {
		case first == nil:
			firsts[name] = r
		case !proto.Equal(first.Assignment, r.Assignment):
			r.Problems = append(r.Problems, diag.Problem{
				Rule: "assignment-name-duplicate", Path: diag.Path{}.Field("cluster_name"),
				Message: fmt.Sprintf("a different assignment named %q is on line %d", name, first.Start().Line),
				Hint:    "merge the two, or rename one",
			})
		}
	}
}

// standsAlone reports whether a resource is written directly in its file, outside any response, cluster or dump.
func (r *Resource) standsAlone() bool {
	switch r.Shape {
	case ShapeAssignment, ShapeList, ShapeAny, ShapeResource:
		return r.Response == nil && !r.Embedded
	}
	return false
}
