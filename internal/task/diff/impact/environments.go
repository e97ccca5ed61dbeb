package impact

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// SettingsOptions say how the project's settings apply to a comparison.
type SettingsOptions struct {
	Declared []string          // the names of the environments
	Origins  map[string]string // the old names of the files that git shows to have moved

	ChecksAssertions bool
	IsWhole          bool   // both sides are the whole project
	Name             string // of the only assignment that is compared, or ""

}

// ApplySettings gives the results their environments, and adds one for each assertion that the change breaks.
func ApplySettings(report *result.Report, before, after side.Side, o SettingsOptions) error {
	p := placement{
		SettingsOptions: o, origins: map[string]string{},
		was: before.Workspace.Environments(before.Files), now: after.Workspace.Environments(after.Files),
	}
	maps.Copy(p.origins, o.Origins)
	for _, r := range report.All() {
		if r.OldFile != "" && r.NewFile != "" && !p.now.Has(r.OldFile) {
			p.origins[r.NewFile] = cmp.Or(p.origins[r.NewFile], r.OldFile)
		}
		p.place(r)
	}

	if o.ChecksAssertions {
		broken, err := p.brokenAssertions(before, after)
		if err != nil {
			return err
		}
		report.Results = append(report.Results, broken...)
	}

	markNamesakes(report, before, after)
	return nil
}

type placement struct {
	SettingsOptions
	was, now workspace.Environments
	origins  map[string]string // also of the files that only the comparison has paired
}

// declared leaves out the environments that only the change declares.
func (p *placement) declared(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(p.Declared, name) })
}

// place gives a result the environments of its scopes, as far as the base declares them. A result of another scope gets those
// that list either version of its file, so that a change cannot move it to a looser one.
func (p *placement) place(r *result.Result) {
	if len(r.Environments) > 0 {
		r.Environments = slices.Compact(slices.Sorted(slices.Values(p.declared(r.Environments))))
		r.IsUnlisted = r.IsUnlisted || len(r.Environments) == 0
		return
	}

	var now, listed []string // the latter by the old settings
	if r.NewFile != "" && len(p.Declared) > 0 {
		now, listed = p.declared(p.now.Of(r.NewFile, r.Name)), p.declared(p.was.Of(r.NewFile, r.Name))
	}
	if r.OldFile != "" && len(p.Declared) > 0 {
		listed = p.declared(p.was.Of(r.OldFile, r.Name))
	}
	r.Environments = slices.Compact(slices.Sorted(slices.Values(slices.Concat(now, listed))))
	r.IsUnlisted = len(listed) == 0 && len(p.Declared) > 0
}

// breachID is equal for the versions of a breach.
type breachID struct {
	assertion  *settings.Assertion
	file, name string
	isCertain  bool
}

func idOfBreach(b assertion.Breach) breachID {
	id := breachID{assertion: b.Assertion, isCertain: b.Unknown == nil}
	if b.Resource != nil {
		id.file, id.name = b.Resource.File, b.Resource.Name
	}
	return id
}

// isAboutName reports whether a breach may be about the assignment that the user has named, if any.
func (p *placement) isAboutName(b assertion.Breach) bool {
	switch {
	case p.Name == "":
		return true
	case b.Resource == nil: // nothing matches the pattern
		return b.Pattern == p.Name || strings.Contains(b.Pattern, "*")
	}
	return b.Resource.HasName(p.Name)
}

// brokenAssertions returns a result for each breach that the old side lacks. Ignore comments do not count, because the change could
// add one.
func (p *placement) brokenAssertions(before, after side.Side) (results []*result.Result, _ error) {
	inherited := func(r *eds.Resource) []string {
		if origin, hasMoved := p.origins[r.File]; hasMoved {
			return p.was.Of(origin, r.Name)
		}
		return nil
	}
	now, err := after.Workspace.Breaches(workspace.AssertionQuery{Files: after.Files, IsWhole: p.IsWhole, Inherited: inherited})
	if len(now) == 0 {
		return nil, err
	}
	was, err := before.Workspace.Breaches(workspace.AssertionQuery{Files: before.Files, IsWhole: p.IsWhole})
	if err != nil {
		return nil, err
	}

	isOld := grouping.Set(was, idOfBreach)
	for _, b := range now {
		id := idOfBreach(b)
		isCompared := !after.Unnamed[id.file] && p.isAboutName(b)
		id.file = cmp.Or(p.origins[id.file], id.file)
		if finding := after.Workspace.FindingOf(b); isCompared && !isOld[id] && finding.Severity >= diag.Warning {
			results = append(results, p.resultOf(b, finding))
		}
	}
	return results, nil
}

func (p *placement) resultOf(b assertion.Breach, f diag.Finding) *result.Result {
	r := result.New(cmp.Or(f.Resource, b.Pattern), "", f.File)
	r.Environments = p.declared(b.Environments)
	r.IsUnlisted = len(r.Environments) == 0

	at := diff.Change{File: f.File, Line: f.Span.Start.Line}
	reason := result.NewReason(f.Rule, r.Name, at, "in "+result.TheSubject+", "+f.Message+" ["+f.Rule+"]")
	if f.Severity != diag.Error {
		reason = reason.ForReview("this is intended")
	}
	reason.Display.Advice = f.Hint
	r.AddReason(reason)
	return r
}

// markNamesakes finds the results whose assignment, cluster, listener or routes have a name that another file has too.
func markNamesakes(report *result.Report, sides ...side.Side) {
	hasSeveral := map[string]bool{}
	count := func(first map[string]string, name, file string) {
		first[name] = cmp.Or(first[name], file)
		hasSeveral[name] = hasSeveral[name] || first[name] != file
	}

	for _, s := range sides {
		hosts, clusters, routing := map[string]string{}, map[string]string{}, map[string]string{}
		for _, f := range s.Roots() {
			for _, r := range f.Resources {
				if r.Kind() == eds.KindAssignment {
					count(hosts, r.Name, r.File)
				}
				if r.Cluster != nil {
					count(clusters, r.ClusterName(), r.Cluster.File)
				}
			}
			for _, b := range f.Bootstraps() {
				count(routing, "bootstrap", b.File)
			}
			for _, l := range f.Listeners() {
				count(routing, (&deployment.Chain{Listener: l.Message}).ListenerName(), l.File)
			}
			for _, rc := range f.RouteConfigs() {
				count(routing, rc.Message.GetName(), rc.File)
			}
		}
	}

	for _, r := range report.Results {
		outermost, _, _ := strings.Cut(r.Name, " > ")
		r.HasNamesakes = hasSeveral[outermost]
	}
}
