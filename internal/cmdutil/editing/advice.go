package editing

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Remedy says what makes a running Envoy apply an update, with a command if there is one. cla is the new assignment, and edit
// proposes that command with some arguments.
func Remedy(f *diag.Finding, cla *endpointv3.ClusterLoadAssignment, edit func(args ...string) flagset.HintCommand) string {
	if f.Rule != lint.DropAloneRule || f.File == input.Stdin {
		return f.Hint
	}
	factor := neutralFactor(cla)
	if factor == "" {
		return f.Hint
	}
	command := edit(f.File, "--name", f.Resource, "scale-weights", "all", factor).Without("name", "all")
	return "to apply it without moving traffic, run: " + command.String()
}

// PlainEdit proposes an edit without flags.
func PlainEdit(args ...string) flagset.HintCommand {
	return flagset.HintCommand{Words: append([]string{"edit"}, args...)}
}

// nextEdit proposes an edit with the flags of this one, except those that belong to its verb.
func (r *Request) nextEdit(args ...string) flagset.HintCommand {
	return flagset.Rerun(r.Cmd, args...).Without("locality", "prune").Without(syncFlags...)
}

// commandLine returns another edit of the same assignments.
func (r *Request) commandLine(verb string, args ...string) string {
	if r.Scope.IsPreview {
		words := slices.Concat([]string{verb}, args, flagset.TypedFlags(r.Cmd.Flags(), "name", "all", "allow-invalid"))
		return r.Previewer.With("edit", cmdline.Join(words)).String()
	}
	return r.nextEdit(slices.Concat(r.Scope.Paths, []string{verb}, args)...).String()
}

// neutralFactor returns a factor that changes every weight and no share, or "" if there are no endpoints. It halves the
// weights when that is exact, so that they do not grow with each use.
func neutralFactor(cla *endpointv3.ClusterLoadAssignment) string {
	factor := ""
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if max(1, e.GetLoadBalancingWeight().GetValue())%2 == 1 {
				return "2"
			}
			factor = "1/2"
		}
	}
	return factor
}

// unapplied returns the parts of an edit that a running Envoy does not apply, with their remedies as hints.
func (r *Request) unapplied(f *rewrite.File, after *eds.File) (findings []diag.Finding) {
	for _, u := range f.Unapplied(after) {
		if u.Hint != "" {
			u.Hint = Remedy(&u.Finding, u.Assignment.Assignment, r.nextEdit)
		}
		findings = append(findings, u.Finding)
	}
	return findings
}

// localityRemarks points to --locality if the selector of a change to hosts' weights is a locality with a weight.
func localityRemarks(edited *author.Edited, text string) (remarks []rewrite.Remark) {
	s, _ := selector.Parse(text) // the verb has parsed it already
	for _, c := range edited.Changes {
		isMeant := func(r *eds.Resource) bool {
			return r.Name == c.Name && hostload.MayMeanLocalityWeight(s, r.Assignment.GetEndpoints())
		}
		if slices.ContainsFunc(edited.File.Resources, isMeant) {
			n := diag.Notef("locality-has-weight", "this changes the weight of each host in %s; to change the locality's own weight, use --locality", text)
			remarks = append(remarks, rewrite.Warning(n.About(c.Name)))
		}
	}
	return remarks
}
