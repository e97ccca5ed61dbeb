// Package obstacle separates the verdict on a cluster or assignment from that on the configuration around it.
//
// An obstacle is an error outside a resource for which Envoy would never load it, such as a bootstrap without a node. The proxy
// may still be running, with command-line options, a substituted value or another build. Commands therefore name the obstacle
// and judge the resource without it.
package obstacle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Validator judges resources for simulations.
type Validator struct {
	Options validate.Options
	Source  eds.Source // of the resource as it was loaded
}

// SimulationOptions returns a copy of base, which may be nil, for simulations that agree with validation but set obstacles aside.
func (v Validator) SimulationOptions(base *simulate.Options) *simulate.Options {
	out := *cmp.Or(base, &simulate.Options{})
	out.EnvoyVersion, out.Getenv = v.Options.EnvoyVersion, v.Options.Getenv
	out.Libraries = v.Options.Libraries
	out.OriginalAPI = out.OriginalAPI || v.Options.AsDocumented
	out.Judge = func(r *eds.Resource, only ...diag.Client) coverage.Decisions {
		return OwnVerdicts(new(v.judge(r, only...)))
	}
	return &out
}

// Whole returns the verdicts that validate reports.
func (v Validator) Whole(r *eds.Resource, only ...diag.Client) coverage.Decisions {
	return Verdicts(new(v.judge(r, only...)))
}

// Verdicts returns the verdicts on a validated resource, with their findings.
func Verdicts(r *validate.Resource) (decisions coverage.Decisions) {
	for client, verdict := range r.Verdicts {
		subject := &r.Subjects[client]
		decisions[client] = coverage.Decision{Verdict: verdict, Cause: subject.Cause, Sibling: subject.Sibling, IgnoredWeights: subject.IgnoredWeights}
	}
	return decisions
}

// OwnVerdicts returns the verdicts that a validated resource would have without its obstacles.
func OwnVerdicts(r *validate.Resource) coverage.Decisions {
	decisions := Verdicts(r)
	if subject := r.Subjects[diag.Envoy]; subject.Obstacle != nil {
		decisions[diag.Envoy] = subject.Own
		decisions[diag.Envoy].Sibling = subject.Sibling
		decisions[diag.Envoy].IgnoredWeights = subject.IgnoredWeights
	}
	return decisions
}

// Find returns the first obstacle of a resource, or nil. It skips the endpoints, which take most of the time to validate.
func (v Validator) Find(r *eds.Resource) *diag.Finding {
	if r.Bootstrap == nil && r.NamedBy == nil && len(r.Around) == 0 {
		return nil
	}
	v.Options.Responses = nil
	bare := *r
	bare.Assignment = &endpointv3.ClusterLoadAssignment{ClusterName: r.Assignment.GetClusterName(), Policy: r.Assignment.GetPolicy()}
	bare.Original = bare.Assignment
	bare.Alternative = nil
	return v.judge(&bare, diag.Envoy).Subjects[diag.Envoy].Obstacle
}

// judge validates a resource. Envoy also rejects an EDS cluster for the load_assignment that it does not use, which is a resource of its own.
func (v Validator) judge(r *eds.Resource, only ...diag.Client) validate.Resource {
	v.Options.EnvoyOnly = slices.Equal(only, []diag.Client{diag.Envoy})
	own := v.validate(r)
	if r.Cluster == nil || r.Superseded {
		return own
	}
	hasUnusedAssignment := r.Cluster.Message.GetLoadAssignment() != nil && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS
	if !hasUnusedAssignment {
		return own
	}

	inline := eds.FromProto(nil, r.Cluster.Message)
	inline.File = r.Cluster.File
	if oldapi.IsResolved(r) {
		inline = oldapi.Resolve(inline)
	}
	unused := v.validate(inline)

	cause := unused.Subjects[diag.Envoy].Cause
	isInAssignment := cause != nil && len(cause.Path) > 0 && cause.Path[0].Name != "cluster"
	if isInAssignment && unused.Verdicts[diag.Envoy].Kind == diag.Rejected && own.Verdicts[diag.Envoy].Kind == diag.Accept {
		cause.Path = diag.Path{}.Field("cluster.load_assignment").Join(cause.Path)
		own.Verdicts[diag.Envoy] = unused.Verdicts[diag.Envoy]
		own.Subjects[diag.Envoy] = unused.Subjects[diag.Envoy]
	}
	return own
}

func (v Validator) validate(r *eds.Resource) validate.Resource {
	options := v.Options
	options.CustomTypes = []string{"*"} // a third-party type does not stop a simulation
	if r.Source != v.Source {           // for gRPC, a bootstrap's assignment is simulated as if it came over xDS
		options.Source, options.Origin = "", ""
	}
	return validate.Judge(r, options)
}

// Note describes an error that a result does not take into account.
func Note(f *diag.Finding) diag.Note {
	n := diag.Notef(f.Rule, Effect(f)+": %s; %s", f.Message, Advice(f))
	n.File, n.At = f.File, f.Span.Start
	if envoyRejects(f) {
		n.Needs = needsCorrection
	}
	return n
}

// needsCorrection is the input that resolves a note about a rejection.
const needsCorrection diag.Input = "a configuration that Envoy accepts"

// IsRejection reports whether a note comes from Note, for an error that Envoy rejects.
func IsRejection(n diag.Note) bool { return n.Needs == needsCorrection }

func envoyRejects(f *diag.Finding) bool { return f.Clients[diag.Envoy].Effect >= diag.Reject }

// FailsCalls reports whether a finding about a listener, a route or a cluster makes the calls of a gRPC client fail.
func FailsCalls(f *diag.Finding) bool { return f.Clients[diag.GRPC].Effect >= diag.Drop }

// Effect says what an obstacle does.
func Effect(f *diag.Finding) string {
	switch {
	case envoyRejects(f):
		return "Envoy rejects this configuration"
	case f.Clients[diag.GRPC].Effect >= diag.Reject:
		return "gRPC rejects this configuration"
	case FailsCalls(f):
		return "gRPC cannot use this configuration"
	}
	return "Envoy ignores part of this file"
}

// Advice says what to do about an obstacle.
func Advice(f *diag.Finding) string {
	return cmp.Or(f.Hint, "run 'edsctl validate' for details")
}

// SetVerdict replaces the verdict of a result, with its message and its cause.
func SetVerdict(r *simulate.Result, d coverage.Decision) {
	r.Verdict, r.Message, r.Cause = d.Kind, d.Message, d.Cause
}

// Describe says why a client does not accept the configuration of a result: with the message, place and hint of the finding,
// or else with the end of the client's message.
func Describe(r *simulate.Result) string {
	f := r.Cause
	if f == nil {
		return phrase.LastClause(r.Message)
	}
	return strings.TrimSuffix(fmt.Sprintf("%s (%s); %s", f.Message, Place(f), f.Hint), "; ")
}

// Place returns the position of a finding, or its path if the input has no lines. It is empty for nil.
func Place(f *diag.Finding) string {
	switch {
	case f == nil:
		return ""
	case f.Span.IsKnown():
		return f.File + ":" + f.Span.Start.String()
	}
	return cmp.Or(strings.TrimSpace(f.Resource+" "+f.Path.String()), f.File)
}

// SameRuleAndField reports whether two causes have the same rule and path, apart from the positions in lists. A nil cause, as of
// an error that only the simulation finds, equals only another one. Package baseline compares the errors of two versions.
func SameRuleAndField(a, b *diag.Finding) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Rule == b.Rule && slices.EqualFunc(a.Path, b.Path, func(x, y diag.Step) bool { return x.Name == y.Name })
}

// StopsMoreLibraries reports whether a library of gRPC rejects what a finding is about, and did not reject its old version.
func StopsMoreLibraries(old, f *diag.Finding) bool {
	return old != nil && f != nil && rejectingLibraries(f)&^rejectingLibraries(old) != 0
}

// SparesLibrary reports whether a selected library of gRPC accepts what a finding, which may be nil, is about.
func SparesLibrary(f *diag.Finding) bool {
	return f != nil && slices.ContainsFunc(f.ByLibrary, func(group diag.LibraryEffect) bool { return group.Effect < diag.Reject })
}

func rejectingLibraries(f *diag.Finding) (libraries diag.Libraries) {
	if f.ByLibrary == nil && f.Clients[diag.GRPC].Effect >= diag.Reject {
		return diag.AllLibraries
	}
	for _, group := range f.ByLibrary {
		if group.Effect >= diag.Reject {
			libraries |= group.Libraries
		}
	}
	return libraries
}
