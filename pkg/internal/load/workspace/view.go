package workspace

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/stage"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/validate"
)

// view is an input as its neighbours use it, so that it gets the findings that its directory would give it.
type view struct {
	*eds.File
	set       *deployment.Set // with the neighbours
	misshapen Misshapen
	// sound has the names of the neighbours' clusters that no client rejects on their own.
	sound map[string]bool
}

// checked returns the content of a file that validation goes by, and its deployments.
func (f *File) checked() (*eds.File, *deployment.Set) {
	if f.view != nil {
		return f.view.File, f.view.set
	}
	return f.File, f.Deployments
}

// sources returns the names of the neighbours that make a difference to a view.
func (v *view) sources(neighbours []*File) (names []string) {
	deployments := map[*deployment.Deployment]bool{}
	for _, r := range v.Resources {
		deployments[v.set.Of(r)] = true
	}
	for _, c := range v.Configs {
		deployments[v.set.OfConfig(c)] = true
	}
	delete(deployments, nil)
	for _, f := range neighbours {
		sharesResource := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return deployments[v.set.Of(r)] })
		sharesConfig := slices.ContainsFunc(f.Configs, func(c *eds.Config) bool { return deployments[v.set.OfConfig(c)] })
		if sharesResource || sharesConfig || slices.Contains(f.Followed, v.Name) {
			names = append(names, f.Name)
		}
	}
	return names
}

// linkViews links inputs with their neighbours, and returns a view of each. The inputs are not changed.
func linkViews(inputs, neighbours []*File) map[*File]*view {
	referenced := referencedFiles(slices.Concat(neighbours, inputs))
	misshapen := misshapenIn(neighbours)
	var roots []*eds.File
	for _, f := range neighbours {
		roots = append(roots, f.File)
	}
	views := map[*File]*view{}
	owners := map[string]*view{} // by the name of each file that an input holds or references
	for _, f := range inputs {
		v := &view{File: &eds.File{Name: f.Name, Format: f.Format, Docs: f.Docs, Embedded: f.Embedded}, misshapen: misshapen, sound: map[string]bool{}}
		views[f] = v
		owners[f.Name] = v
		for _, name := range f.Followed {
			owners[name] = cmp.Or(owners[name], v)
		}
		if referenced[f] == nil {
			roots = append(roots, cloneResources(f.File))
		}
	}
	set := deployment.Link(roots...)
	for _, v := range views {
		v.set = set
	}
	for _, root := range roots {
		texts := map[string]eds.FollowedFile{}
		for _, text := range root.FollowedDocs {
			texts[text.Name] = text
		}
		for _, r := range set.Resources(root) {
			v := owners[r.File]
			if v == nil && r.Followed && r.NamedBy != nil { // only the bootstrap's directory leads to the EDS file
				v = owners[r.NamedBy.File]
			}
			if v != nil {
				v.Resources = append(v.Resources, v.adopt(r, owners))
				v.follow(texts, r.File)
			}
		}
		for _, c := range root.Configs {
			if v := owners[c.Entry.File]; v != nil {
				v.Configs = append(v.Configs, c)
				v.follow(texts, c.Entry.File)
			}
		}
		for _, r := range root.Resources { // a cluster whose assignment went to another view
			if v := owners[r.File]; v != nil {
				v.follow(texts, r.File)
			}
		}
	}
	return views
}

// cloneResources copies a file as far as linking changes it.
func cloneResources(f *eds.File) *eds.File {
	clone := *f
	clone.Resources = nil
	for _, r := range f.Resources {
		clone.Resources = append(clone.Resources, new(*r))
	}
	return &clone
}

// adopt returns a resource as one of the view. A cluster from a neighbour does not count as checked.
func (v *view) adopt(r *eds.Resource, owners map[string]*view) *eds.Resource {
	adopted := *r
	adopted.Followed = r.File != v.Name
	if r.Cluster != nil && owners[r.Cluster.File] == nil {
		adopted.Cluster = new(*r.Cluster)
		adopted.Cluster.FromFlag = true
	}
	if r.NamedBy != nil && owners[r.NamedBy.File] == nil { // nor is a file that only the neighbour lacks missing from the result
		adopted.NamedBy = new(*r.NamedBy)
		adopted.NamedBy.Problems = slices.DeleteFunc(slices.Clone(r.NamedBy.Problems), func(p diag.Problem) bool { return p.Rule == "eds-path-not-found" })
	}
	return &adopted
}

// follow records that the view has resources from one of the texts, and removes that from them.
func (v *view) follow(texts map[string]eds.FollowedFile, name string) {
	if text, isNew := texts[name]; isNew && name != v.Name {
		v.Followed = append(v.Followed, name)
		v.FollowedDocs = append(v.FollowedDocs, text)
		delete(texts, name)
	}
}

// dropFindingsIn removes the findings in the files that isContext selects, and gives each resource the verdicts that it would
// have without them. What Envoy finds wrong with a sound cluster stays, because the assignment has caused it.
func (v *view) dropFindingsIn(report *validate.Report, isContext func(file string) bool) {
	all := report.Findings
	own := slices.DeleteFunc(slices.Clone(all), func(f diag.Finding) bool { return isContext(f.File) })
	caused := map[string]bool{} // by rule
	for i := range report.Resources {
		r := &report.Resources[i]
		decisions := obstacle.OwnVerdicts(r)
		for _, client := range diag.Clients {
			subject, decision := &r.Subjects[client], decisions[client]
			if subject.Cause == nil || !isContext(subject.Cause.File) {
				continue
			}
			switch {
			case decision.Cause == nil || !isContext(decision.Cause.File):
			case client == diag.Envoy && r.Cluster != nil && v.sound[r.Cluster.Name]:
				caused[decision.Rule] = true
			default:
				decision = firstRefusal(own, i, client)
			}
			r.Verdicts[client], subject.Cause = decision.Verdict, decision.Cause
			if subject.Kind == coverage.Bootstrap {
				subject.Kind = coverage.Assignment
			}
		}
	}
	report.Omitted = slices.DeleteFunc(report.Omitted, func(o validate.Omitted) bool { return isContext(o.File) })
	report.Findings = slices.DeleteFunc(all, func(f diag.Finding) bool { return isContext(f.File) && !caused[f.Rule] })
}

// firstRefusal returns a client's decision on the resource with an index, given only some of its findings.
func firstRefusal(findings []diag.Finding, index int, client diag.Client) coverage.Decision {
	var first *diag.Finding
	for _, f := range findings {
		outcome := f.Clients[client]
		decides := f.ResourceIndex == index && outcome.Effect >= diag.Drop && stage.Of(outcome).Decides()
		if decides && (first == nil || outcome.Stage < first.Clients[client].Stage) {
			first = &f
		}
	}
	if first == nil {
		return coverage.Decision{Verdict: diag.Verdict{Kind: diag.Accept}}
	}
	decision := coverage.Rejection(first, client)
	switch first.Clients[client].Effect {
	case diag.Drop:
		decision.Kind = diag.Ignored
	case diag.Crash:
		decision.Kind = diag.Crashes
	}
	return decision
}
