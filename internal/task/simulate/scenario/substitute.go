package scenario

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Substitute is what people get for a configuration that is rejected although its meaning is clear: it lacks a name, or uses
// a part of the API that the client does not implement. Its result has shares, or the next error.
type Substitute struct {
	Result       *simulate.Result
	Context      ResultContext
	AsDocumented bool // otherwise only names were added
}

// substitute runs the plan again for a rejected result. It returns nil if nothing can stand in for it.
func (p *Plan) substitute(ctx context.Context, s Subject, rejected *simulate.Result) *Substitute {
	if hasShares(rejected) || s.Options.Judge == nil {
		return nil
	}

	var found *Substitute
	if lacksName(rejected.Cause) {
		found = p.runWithNames(ctx, s, false)
	}
	needsDocumented := slices.ContainsFunc(rejected.Notes, func(n diag.Note) bool { return n.Needs == diag.NeedsDocumented })
	if needsDocumented && (found == nil || !hasShares(found.Result)) {
		found = p.runWithNames(ctx, s, true)
	}
	if found == nil {
		return nil
	}

	failsAlike := !hasShares(found.Result) && obstacle.SameRuleAndField(found.Result.Cause, rejected.Cause)
	if failsAlike {
		return nil
	}
	return found
}

// runWithNames returns nil after an error, because the rejection is then all that can be said.
func (p *Plan) runWithNames(ctx context.Context, s Subject, asDocumented bool) *Substitute {
	quiet := *p
	quiet.Progress = nil
	out, err := quiet.run(ctx, []Subject{s.withNames(asDocumented)})
	if err != nil {
		return nil
	}
	return &Substitute{Result: out.Results[0], Context: out.contexts[0], AsDocumented: asDocumented}
}

// withNames returns a copy of the subject that is judged as if it had names.
func (s Subject) withNames(asDocumented bool) Subject {
	judge := s.Options.Judge
	s.Options = new(*s.Options)
	s.Options.Judge = func(r *eds.Resource, only ...diag.Client) coverage.Decisions { return judge(withNames(r), only...) }
	s.Options.AsDocumented = s.Options.AsDocumented || asDocumented
	s.Options.Cache = nil // it holds the verdicts without the names
	if s.Unedited != nil {
		s.Unedited = new(s.Unedited.withNames(asDocumented))
	}
	return s
}

// lacksName reports whether a finding, which may be nil, is about the name of an assignment or its cluster.
func lacksName(f *diag.Finding) bool {
	if f == nil {
		return false
	}
	lacksClusterName := f.Rule == "cluster-constraint" && slices.Equal(f.Path, diag.Path{}.Field("cluster.name"))
	return f.Rule == "cla-cluster-name-empty" || lacksClusterName
}

// withNames returns a copy of a resource in which the assignment and the cluster have names.
func withNames(r *eds.Resource) *eds.Resource {
	out := *r
	name := cmp.Or(r.Assignment.GetClusterName(), "unnamed")
	if r.Cluster != nil && r.Cluster.Message != nil {
		out.Cluster = new(*r.Cluster)
		out.Cluster.Message = proto.CloneOf(r.Cluster.Message)
		cluster := out.Cluster.Message
		cluster.Name = cmp.Or(cluster.GetName(), name)
		name = envoyapi.EDSName(cluster)
		if inline := cluster.GetLoadAssignment(); inline != nil {
			inline.ClusterName = cmp.Or(inline.GetClusterName(), name)
		}
	}
	if r.Assignment.GetClusterName() == "" {
		out.Assignment = proto.CloneOf(r.Assignment)
		out.Assignment.ClusterName = name
		out.Original = out.Assignment
	}
	return &out
}
