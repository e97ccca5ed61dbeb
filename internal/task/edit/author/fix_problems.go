package author

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	ruleEndpointName = "endpoint-name-not-implemented"
	ruleTypedConfig  = "typed-config-missing"
	ruleWrongShape   = "file-eds-wrong-shape"
)

// placedProblem is a problem with the message in which its path starts.
type placedProblem struct {
	diag.Problem
	root    document.Node
	message proto.Message
	prefix  diag.Path // what its finding has before the path
}

// fixableProblems returns the problems in a file's own text that a fix may apply to.
func fixableProblems(f *eds.File) (all []placedProblem) {
	add := func(problems []diag.Problem, root document.Node, m proto.Message, prefix diag.Path) {
		for _, p := range problems {
			all = append(all, placedProblem{p, root, m, prefix})
		}
	}

	clusters := map[*eds.Cluster]bool{}
	for _, r := range f.Own() {
		add(slices.Concat(r.Problems, firstEndpointName(r)), r.Node, r.Assignment, nil)
		c := r.Cluster
		if c == nil || c.FromFlag {
			add(wrongShape(r), r.Node, r.Assignment, nil)
		} else if !clusters[c] {
			clusters[c] = true
			add(c.Problems, c.Node, c.Message, diag.Path{}.Field("cluster"))
			add(wrongShape(r), c.Node, c.Message, nil)
		}
	}

	for _, c := range f.Configs {
		isValidated := c.Message != nil && !c.Unchecked && !c.Inactive
		if c.Entry.Followed || !isValidated {
			continue
		}

		add(wrongShape(c.Entry), c.Entry.Node, c.Message, nil)
		root, prefix := c.Entry.Node, diag.Path(nil)
		if c.Entry.Shape == eds.ShapeBootstrap {
			root, prefix = c.Entry.Bootstrap.Node, diag.Path{}.Field("bootstrap")
		}
		add(missingTypes(c, prefix), root, c.Message, prefix)
	}
	return all
}

func wrongShape(r *eds.Resource) []diag.Problem {
	return slices.DeleteFunc(slices.Clone(r.Around), func(p diag.Problem) bool { return p.Rule != ruleWrongShape })
}

// firstEndpointName returns the problem of the first endpoint_name that is defined, if any. Its fix replaces all of them,
// because it also removes their definitions.
func firstEndpointName(r *eds.Resource) []diag.Problem {
	named := r.Assignment.GetNamedEndpoints()
	isInDefinition := func(p diag.Problem) bool { return len(p.Path) > 0 && p.Path[0].Name == "named_endpoints" }
	if len(named) == 0 || slices.ContainsFunc(r.Problems, isInDefinition) { // the message may lack what is written there
		return nil
	}
	for i, g := range r.Assignment.GetEndpoints() {
		for j, e := range g.GetLbEndpoints() {
			if name := e.GetEndpointName(); name != "" && named[name] != nil {
				at := lbEndpointPath(i, j).Field("endpoint_name")
				message := fmt.Sprintf("no client looks up endpoint_name %q", name)
				return []diag.Problem{{Rule: ruleEndpointName, Path: at, Span: r.Span(at), Message: message}}
			}
		}
	}
	return nil
}

func lbEndpointPath(group, index int) diag.Path {
	return diag.Path{}.Field("endpoints").Index(group).Field("lb_endpoints").Index(index)
}

// missingTypes returns the filters that Envoy rejects for lack of a type, with their paths below a prefix. One that it skips is
// left alone, because a type would turn it on.
func missingTypes(c *eds.Config, prefix diag.Path) (problems []diag.Problem) {
	finder := eds.NewFinder(c.Entry)
	context := &lint.Context{Resource: c.Entry, Bootstrap: c.Entry.Bootstrap, EnvoyVersion: envoyapi.NewestEnvoy}
	lint.Config(context, c.Message, nil, func(p diag.Problem) {
		if p.Rule == ruleTypedConfig && p.Replacement != "" && *p.Envoy.Effect == diag.Reject {
			p.Span = finder.Span(p.Path)
			p.Path = p.Path[len(prefix):]
			problems = append(problems, p)
		}
	})
	return problems
}
