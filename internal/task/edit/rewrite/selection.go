package rewrite

import (
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Selectors are the selectors of one edit. It applies to the endpoints that any of them matches.
type Selectors []selector.Selector

// Verb returns the edit that newVerb makes for the union of the selectors.
func (all Selectors) Verb(newVerb func(selector.Selector) author.Verb) author.Verb {
	if len(all) == 1 {
		return newVerb(all[0])
	}
	var texts []string
	for _, s := range all {
		texts = append(texts, s.String())
	}
	selected := members{}
	verb := newVerb(selector.Func(strings.Join(texts, " "), selected.has))
	for i, step := range verb.Steps {
		verb.Steps[i] = func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
			for _, s := range all {
				refs, _ := s.Select(cla) // Locate has reported a selector that matches nowhere
				selected.add(cla, refs)
			}
			return step(cla)
		}
	}
	return verb
}

// members is a set of endpoints, each in its group.
type members map[member]bool

type member struct {
	group    *endpointv3.LocalityLbEndpoints
	endpoint *endpointv3.LbEndpoint
}

func (m members) add(cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref) {
	for _, r := range refs {
		group := cla.GetEndpoints()[r.Group]
		m[member{group, group.GetLbEndpoints()[r.Index]}] = true
	}
}

func (m members) has(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
	return m[member{g, e}]
}

// selectorOf returns a selector for some endpoints of this very copy of an assignment.
func selectorOf(name string, cla *endpointv3.ClusterLoadAssignment, refs []selector.Ref) selector.Selector {
	selected := members{}
	selected.add(cla, refs)
	return selector.Func(name, selected.has)
}

// Locate returns the assignments in which a selector matches, and whether each selector matches in only one of them.
// A selector that matches in none is an error. Each member of a list counts as a selector.
func (all Selectors) Locate(assignments []*eds.Resource) (matched []*eds.Resource, isUnique bool, err error) {
	isUnique = true
	names := assignmentNamesByFile(assignments)
	for _, s := range all.Members() {
		in := map[document.Node]bool{} // clusters can share an assignment
		for _, r := range assignments {
			if _, noMatch := selector.ForAssignments(s, names[r.File]).Select(r.Assignment); noMatch == nil {
				in[r.Node] = true
				matched = append(matched, r)
			}
		}
		if len(in) == 0 && len(assignments) > 0 {
			return nil, false, noMatchError(selector.ForAssignments(s, assignmentNames(assignments)), assignments)
		}
		isUnique = isUnique && len(in) == 1
	}
	return matched, isUnique, nil
}

// AllMatchIn reports whether there are assignments, and each selector matches in one of them.
func (all Selectors) AllMatchIn(assignments []*eds.Resource) bool {
	_, _, err := all.Locate(assignments)
	return len(assignments) > 0 && err == nil
}

// AnyMatches reports whether a selector matches in an assignment. An edit without selectors applies to any assignment.
func (all Selectors) AnyMatches(r *eds.Resource) bool {
	matches := func(s selector.Selector) bool { return Selectors{s}.AllMatchIn([]*eds.Resource{r}) }
	return len(all) == 0 || slices.ContainsFunc(all.Members(), matches)
}

// noMatchError names the nearest values among the endpoints of all the assignments.
func noMatchError(s selector.Selector, assignments []*eds.Resource) error {
	if err := sharedNameError(s, assignments); err != nil {
		return err
	}

	first := assignments[0]
	if !slices.ContainsFunc(assignments, func(r *eds.Resource) bool { return r.Node != first.Node }) {
		_, err := s.Select(first.Assignment)
		return fmt.Errorf("%s: %s: %w", first.File, first.Name, err)
	}
	joined := &endpointv3.ClusterLoadAssignment{}
	for _, r := range assignments {
		joined.Endpoints = append(joined.Endpoints, selector.InCluster(r.Assignment, r.Assignment.GetClusterName()).GetEndpoints()...)
	}
	_, err := s.Select(joined)
	return err
}

// sharedNameError returns an error if a selector names a cluster that verbs cannot tell from another by its cluster_name.
func sharedNameError(s selector.Selector, assignments []*eds.Resource) error {
	for _, r := range assignments {
		if r.Cluster == nil {
			continue
		}
		cluster := r.Cluster.Message.GetName()
		if cluster == r.Name || !selector.RequiresCluster(s, cluster) {
			continue
		}

		sharesName := func(other *eds.Resource) bool {
			return other.Name == r.Name && other.File == r.File && other.Node != r.Node
		}
		if slices.ContainsFunc(assignments, sharesName) {
			err := fmt.Errorf("%s: cluster %q shares the cluster_name %q with another", r.File, cluster, r.Name)
			return hint.With(err, "choose it with --name "+cmdline.Quote(cluster)+" alone")
		}
	}
	return nil
}
