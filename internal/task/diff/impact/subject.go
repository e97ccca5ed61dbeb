package impact

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/files"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/routes"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file decides what concerns the subject of --name and --scope.

// applySubject keeps what concerns the subject in a comparison of everything. A narrowed comparison has looked at nothing else, and
// only lacks the new errors around the subject.
func applySubject(c *match.Comparison, inRoutes *routes.Comparer, inFiles *files.Comparer) {
	if c.Asked() == (match.Subject{}) {
		return
	}

	s := sync.OnceValue(func() *subject { return findSubject(c, inRoutes) }) // most narrowed comparisons have no new error
	if c.ComparesAll() {
		s().filter(&c.Report)
		return
	}
	inFiles.ReportNewErrors(func(client diag.Client, f *diag.Finding) bool { return s().isStoppedBy(client, f.File) })
}

// subject is what the user asks about, on both sides of a comparison.
type subject struct {
	*match.Comparison
	names workspace.NameFilter

	// resources has the names of all clusters and assignments, and files all files with configuration. Those of the subject are true.
	resources, files map[string]bool
	routing          map[*side.Index]map[namedInFile]bool // what leads to the named cluster
	members          map[string]bool                      // of the named cluster, if it is an aggregate
	stoppers         func() map[stopper]bool
}

type namedInFile struct{ name, file string }

// stopper is a file whose errors keep a client from loading a part of the subject.
type stopper struct {
	client diag.Client
	file   string
}

func findSubject(c *match.Comparison, inRoutes *routes.Comparer) *subject {
	s := &subject{
		Comparison: c, resources: map[string]bool{}, files: map[string]bool{}, members: map[string]bool{},
		routing: map[*side.Index]map[namedInFile]bool{c.Old: {}, c.New: {}},
	}
	s.stoppers = sync.OnceValue(s.findStoppers)

	if name := c.Asked().Name; name != "" {
		s.names = workspace.FilterByName([]string{name}, slices.Concat(c.Old.Files, c.New.Files))
		for in, routing := range s.routing {
			s.addMembers(in, name)
			inRoutes.NamedRouting(in, func(name, file string) { routing[namedInFile{name, file}], s.files[file] = true, true })
		}
	}
	s.addResources(c.Old)
	s.addResources(c.New)
	return s
}

func (s *subject) addMembers(in *side.Index, aggregate string) {
	for _, r := range in.Clusters {
		if r.ClusterName() != aggregate {
			continue
		}
		for _, member := range policy.AggregateMembers(r.Cluster.Message) {
			s.members[member] = true
		}
	}
}

func (s *subject) addResources(in *side.Index) {
	for _, root := range in.Roots() {
		if root.Unevaluated() {
			continue
		}
		for _, c := range root.Configs {
			s.addFile(c.Entry.File, false)
		}
		for _, r := range root.Resources {
			isOwn := s.has(r)
			for _, name := range workspace.NamesOf(r) {
				s.resources[name] = s.resources[name] || isOwn
			}
			for _, file := range []string{r.File, side.ClusterPlace(r).File, bootstrapFile(root, r)} {
				s.addFile(file, isOwn)
			}
		}
	}
}

func (s *subject) addFile(name string, isOwn bool) {
	if name != "" {
		s.files[name] = s.files[name] || isOwn
	}
}

// has reports whether an assignment or cluster is part of the subject. An aggregate cluster and its members concern each other.
func (s *subject) has(r *eds.Resource) bool {
	return s.names.Selects(r) || s.hasCluster(r.ClusterName())
}

func (s *subject) hasCluster(name string) bool { return s.IsNamed(name) || s.members[name] }

// bootstrapFile returns the file of the bootstrap whose proxy gets a resource of a root, or "".
func bootstrapFile(root *workspace.File, r *eds.Resource) string {
	if d := root.Deployments.Of(r); d != nil && d.Bootstrap != nil {
		return d.Bootstrap.File
	}
	return ""
}

// isStoppedBy reports whether the errors for which a client rejects a file of the new side keep it from loading the subject.
func (s *subject) isStoppedBy(client diag.Client, file string) bool {
	return s.stoppers()[stopper{client, file}]
}

// findStoppers returns the bootstraps of the subject, the files that validation blames for its verdicts, and those that no longer
// yield it.
func (s *subject) findStoppers() map[stopper]bool {
	stoppers := map[stopper]bool{}
	yields := map[string]bool{}
	for _, root := range s.New.Roots() {
		for _, r := range grouping.Where(root.Resources, s.has) {
			stoppers[stopper{diag.Envoy, bootstrapFile(root, r)}] = true
			yields[r.File], yields[side.ClusterPlace(r).File] = true, true
		}
		if slices.ContainsFunc(result.FileNames(root), func(name string) bool { return s.files[name] }) {
			s.addBlamed(stoppers, s.New.Workspace.Check(root).Resources)
		}
	}
	for part := range s.routing[s.New] {
		yields[part.file] = true
	}

	for file, isOwn := range s.files {
		name := cmp.Or(s.Files.NewNames[file], file)
		if isOwn && !yields[name] && !stoppers[stopper{diag.Envoy, name}] {
			stoppers[stopper{diag.Envoy, name}], stoppers[stopper{diag.GRPC, name}] = true, true
		}
	}
	return stoppers
}

// addBlamed adds the files with the errors that decide the verdicts on those of some resources that belong to the subject.
func (s *subject) addBlamed(stoppers map[stopper]bool, judged []validate.Resource) {
	for _, r := range judged {
		isOwn := s.routing[s.New][namedInFile{r.Name, r.File}]
		if r.Kind == "" { // an assignment or a cluster
			isOwn = s.resources[r.Name]
		}

		for _, client := range diag.Clients {
			if cause := r.Subjects[client].Cause; isOwn && cause != nil && r.Verdicts[client].Kind != diag.Accept {
				stoppers[stopper{client, cause.File}] = true
			}
		}
	}
}

// filter removes what does not concern the subject from a report.
func (s *subject) filter(report *result.Report) {
	s.claimWarnings(report.Warnings)

	var kept []*result.Result
	for _, r := range report.Results {
		if rejection := s.rejectionIn(r); s.narrow(r) {
			kept = append(kept, r)
		} else if rejection != nil {
			kept = append(kept, rejection)
		}
	}
	report.Results = kept

	report.Other = grouping.Where(report.Other, s.narrow)
	report.SetAside = slices.DeleteFunc(report.SetAside, func(e result.SharedError) bool { return s.isOthers(e.File) })
	report.Notes = slices.DeleteFunc(report.Notes, func(n diag.Note) bool {
		isOwn, isResource := s.resources[n.Subject]
		return isResource && !isOwn || s.isOthers(n.File)
	})
}

// claimWarnings gives the named cluster the warnings about its assignment, which only the first of its clusters has. Lost requests
// stay with the cluster that loses them.
func (s *subject) claimWarnings(warnings []result.Warning) {
	for _, w := range warnings {
		own := slices.IndexFunc(w.Result.Twins, s.isOwnUse)
		if own < 0 || s.isOwnUse(w.Result) || w.About == nil || result.IsLossRule(w.Rule) && !s.has(w.About) {
			continue
		}

		isWarning := func(r result.Reason) bool { return r.FromRule && r.Kind == w.Rule }
		twin := w.Result.Twins[own]
		twin.Reasons = append(twin.Reasons, grouping.Where(w.Result.Reasons, isWarning)...)
		w.Result.Reasons = slices.DeleteFunc(w.Result.Reasons, isWarning)
	}
}

// isOthers reports whether a file is known to have no part of the subject. Nothing is known about one that was not evaluated.
func (s *subject) isOthers(file string) bool {
	isOwn, isRead := s.files[file]
	return isRead && !isOwn
}

// narrow reports whether a result concerns the subject, and removes the parts that do not.
func (s *subject) narrow(r *result.Result) bool {
	isOwn, isResource := s.resources[r.Name]
	switch {
	case isResource && !isRouting(r):
		return isOwn && s.isOwnUse(r)
	case isAboutFile(r):
		return s.narrowFile(r)
	case r.Name == "bootstrap":
		return !s.Kept.AssignmentsOnly && (s.files[r.NewFile] || s.files[r.OldFile])
	case s.Kept.Name != "" && !s.leadsToNamed(r):
		return false
	case s.Kept.AssignmentsOnly:
		r.Changes = grouping.Where(r.Changes, func(c diff.Change) bool { return choosesCluster(r, c) })
		return !r.Same()
	}
	return true
}

// rejectionIn returns the part of a result that shows a new error which stops the subject too, or nil.
func (s *subject) rejectionIn(r *result.Result) *result.Result {
	traffic := grouping.Where(r.Traffic, func(t diff.Traffic) bool {
		return result.IsNewlyRejected(t) && t.NewCause != nil && s.isStoppedBy(result.ClientOf(&t), t.NewCause.File)
	})
	if len(traffic) == 0 {
		return nil
	}

	rejection := result.New(r.Name, r.OldFile, r.NewFile, r.Changes...)
	rejection.Traffic, rejection.Doubt, rejection.DisplayName, rejection.Explained = traffic, r.Doubt, r.DisplayName, true
	return rejection
}

// isOwnUse is false for the result of an assignment under another cluster than the named one.
func (s *subject) isOwnUse(r *result.Result) bool {
	return r.Cluster == "" || r.Name == s.Kept.Name || s.hasCluster(r.Cluster)
}

// isRouting tells the results of listeners and routes from those of clusters, which can have the same names.
func isRouting(r *result.Result) bool {
	kinds := []diff.Kind{result.KindListener, result.KindListenerAdded, result.KindListenerRemoved, diff.RouteAdded, diff.RouteRemoved}
	return r.Alias != "" || !r.Same() && slices.Contains(kinds, r.Changes[0].Kind)
}

func isAboutFile(r *result.Result) bool {
	if r.Same() {
		return r.Name == r.NewFile
	}
	return grouping.Every(r.Changes, func(c diff.Change) bool { return c.Kind == result.KindFile })
}

// narrowFile is narrow for the result of a file, which has the errors of the files that it references too.
func (s *subject) narrowFile(r *result.Result) bool {
	isReferenced := !r.Same() && r.Changes[0].Field == result.ReasonReferencedFile
	concerns := func(kind, file string) bool {
		file = cmp.Or(file, r.NewFile, r.OldFile)
		switch {
		case kind == result.ReasonUnrendered: // its place is only the first changed file of a chart or kustomization
			return true
		case isReferenced && !input.HasExtension(file): // a manifest is referenced by its keys
			return s.mentions(path.Base(file))
		case kind == result.ReasonRejected && s.files[file]:
			return s.isStoppedBy(diag.Envoy, file) || s.isStoppedBy(diag.GRPC, file)
		}
		return !s.isOthers(file)
	}

	r.Changes = grouping.Where(r.Changes, func(c diff.Change) bool { return concerns(c.Field, c.File) })
	r.Reasons = grouping.Where(r.Reasons, func(reason result.Reason) bool { return concerns(reason.Kind, reason.File) })
	return len(r.Changes)+len(r.Reasons) > 0
}

// mentions reports whether a file of the subject has a word.
func (s *subject) mentions(word string) bool {
	for file, isOwn := range s.files {
		if isOwn && skim.ContainsAny(s.New.Text(file), word) {
			return true
		}
	}
	return false
}

// leadsToNamed reports whether a listener or route sends requests to the named cluster, before or after the change.
func (s *subject) leadsToNamed(r *result.Result) bool {
	reaches := func(outcome *simulate.Result) bool {
		return outcome != nil && slices.ContainsFunc(outcome.Clusters, func(c simulate.ClusterShare) bool { return s.IsNamed(c.Name) })
	}
	if r.HidesNamed || slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return reaches(t.Before) || reaches(t.After) }) {
		return true
	}

	name := cmp.Or(r.Alias, r.Name)
	return s.routing[s.Old][namedInFile{name, cmp.Or(r.OldFile, r.NewFile)}] || s.routing[s.New][namedInFile{name, r.NewFile}]
}

// choosesCluster reports whether a change of a listener or route bears on where its requests go.
func choosesCluster(r *result.Result, c diff.Change) bool {
	_, isRouted := r.Settings[c.Field]
	switch {
	case c.Kind == diff.RouteAdded, c.Kind == diff.RouteRemoved:
		return true
	case c.Kind == diff.Route && (isRouted || c.Effect == diff.Computed):
		return true
	}
	return slices.ContainsFunc(strings.Split(c.Field, "."), fieldclass.SelectsByName)
}
