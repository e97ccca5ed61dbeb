package rewrite

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
)

// stepsOf returns an edit that makes a plan for each assignment as it is in the file, and then takes n steps with that plan.
func stepsOf[Plan any](
	f *File, n int,
	plan func(*endpointv3.ClusterLoadAssignment, []*workspace.Assignment) (*Plan, error),
	take func(p *Plan, step int, current *endpointv3.ClusterLoadAssignment) (*author.Outcome, error),
) (verb author.Verb) {
	linked := f.assignments(f.File.File)
	var plans []*Plan // in the order in which each step visits the assignments; nil where a selector matches nothing
	for step := range n {
		visited := 0
		verb.Steps = append(verb.Steps, func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
			visited++
			if step == 0 {
				p, err := plan(cla, usersOf(cla, linked))
				plans = append(plans, p)
				if err != nil {
					return nil, err
				}
			}
			if p := plans[visited-1]; p != nil {
				return take(p, step, cla)
			}
			return &author.Outcome{}, nil
		})
	}
	return verb
}

// usersOf returns an assignment once for each cluster that uses it.
func usersOf(cla *endpointv3.ClusterLoadAssignment, linked []*workspace.Assignment) []*workspace.Assignment {
	return slices.DeleteFunc(slices.Clone(linked), func(a *workspace.Assignment) bool {
		return a.Assignment != cla && !proto.Equal(a.Assignment, cla)
	})
}
