package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Unapplied is a part of an edit that a running Envoy does not apply.
type Unapplied struct {
	diag.Finding
	Assignment *eds.Resource // after the edit
}

// assignments links a version of the file and returns its assignments, once for each cluster that uses them.
func (f *File) assignments(version *eds.File) []*workspace.Assignment {
	linked := f.ws.LinkVersion(version)

	var all []*workspace.Assignment
	for _, r := range linked.Used() {
		if r.Kind() == eds.KindAssignment && r.File == f.Name {
			all = append(all, &workspace.Assignment{Resource: r, Validation: f.Profile.Validation.For(r), Deployment: linked.DeploymentOf(r)})
		}
	}
	return all
}

// versions is an assignment with one of its clusters, before and after an edit. now is nil if it was renamed or deleted.
type versions struct{ was, now *workspace.Assignment }

func (f *File) pairs(after *eds.File) (all []versions) {
	type identity struct{ name, cluster string }
	identify := func(a *workspace.Assignment) identity {
		if a.Cluster == nil {
			return identity{name: a.Name}
		}
		return identity{a.Name, a.Cluster.Message.GetName()}
	}
	edited := map[identity][]*workspace.Assignment{}
	for _, a := range f.assignments(after) {
		edited[identify(a)] = append(edited[identify(a)], a.Resolved())
	}
	for _, was := range f.assignments(f.File.File) {
		pair := versions{was: was.Resolved()}
		if namesakes := edited[identify(was)]; len(namesakes) > 0 {
			pair.now = namesakes[0]
			edited[identify(was)] = namesakes[1:]
		}
		all = append(all, pair)
	}
	return all
}

// Unapplied runs the rules about updates on each assignment that both versions of the file have.
func (f *File) Unapplied(after *eds.File) (all []Unapplied) {
	for _, pair := range f.pairs(after) {
		was, now := pair.was, pair.now
		if now == nil {
			continue
		}
		findings := validate.Update(was.Resource, now.Resource, was.Validation, now.Validation)
		for _, finding := range now.RelevantUpdateFindings(findings) {
			// Clusters that share an assignment have the same findings.
			repeated := func(u Unapplied) bool { return u.Resource == finding.Resource && u.Message == finding.Message }
			if !slices.ContainsFunc(all, repeated) {
				all = append(all, Unapplied{finding, now.Resource})
			}
		}
	}
	return all
}
