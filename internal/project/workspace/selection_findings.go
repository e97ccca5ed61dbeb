package workspace

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// codeContext is the code of the notes about the files that were used although the user did not name them.
const codeContext = "cluster-context"

// ContextNote says that a file which the user did not name supplies the cluster of an assignment. A cluster that was found by
// name may load another file.
func ContextNote(r *eds.Resource) string {
	cluster := cmp.Or(r.NamedBy, r).Cluster
	origin := "the cluster is taken from " + cluster.File
	loaded := envoyapi.SourceFile(cluster.Message.GetEdsClusterConfig().GetEdsConfig())
	if loaded == "" || r.Embedded || filepath.Base(loaded) == filepath.Base(r.File) {
		return origin + ", which uses this assignment"
	}
	return origin + ", which loads " + loaded
}

// HasObviousCluster reports whether ContextNote would be routine: the file of an assignment's cluster lies beside it and loads
// it by name, and no other does among some resources.
func HasObviousCluster(r *eds.Resource, among []*eds.Resource) bool {
	cluster := cmp.Or(r.NamedBy, r).Cluster
	loaded := envoyapi.SourceFile(cluster.Message.GetEdsClusterConfig().GetEdsConfig())
	loadsByName := filepath.Base(loaded) == filepath.Base(r.File)
	isBeside := filepath.Dir(AbsPath(cluster.File)) == filepath.Dir(AbsPath(r.File))

	isRival := func(other *eds.Resource) bool {
		return other.Cluster != nil && other.Cluster.File != cluster.File && AbsPath(other.File) == AbsPath(r.File)
	}
	return loadsByName && isBeside && !slices.ContainsFunc(among, isRival)
}

func contextRemark(text string) diag.Note { return diag.Note{Code: codeContext, Text: text} }

// ClustersNote is ContextNote for several assignments, whose clusters are in some files.
func ClustersNote(files []string) string {
	return "the clusters are taken from " + phrase.Names(grouping.Distinct(files))
}

// clusterNote names the files with the clusters of some assignments, and those among some others that have their routes.
func clusterNote(assignments []*eds.Resource, set *deployment.Set, others map[string]bool) diag.Note {
	var clusters, routes []string
	for _, r := range assignments {
		ownClusters, ownRoutes := set.Of(r).PartnersOf(r)
		clusters, routes = append(clusters, ownClusters...), append(routes, ownRoutes...)
	}

	note := diag.Note{Code: codeContext, File: assignments[0].File, Text: ContextNote(assignments[0])}
	if len(clusters) > 1 {
		note.File, note.Text = "", ClustersNote(clusters)
	}

	hasCluster := grouping.Set(clusters, func(name string) string { return name })
	routes = slices.DeleteFunc(grouping.Distinct(routes), func(name string) bool { return !others[name] || hasCluster[name] })
	if len(routes) > 0 && !readsPath(assignments[0]) {
		note.Text += "; the routes are taken from " + phrase.Names(routes)
	}
	return note
}

// noteServed names the files of all served clusters in one note, because a directory can have thousands.
func (s *selection) noteServed(files []*File) {
	if len(s.served) == 0 {
		return
	}
	holder := files[slices.IndexFunc(files, func(f *File) bool { return slices.Contains(f.Resources, s.served[0]) })]
	holder.notes = append(holder.notes, clusterNote(s.served, holder.Deployments, s.outside))
}

// isServed reports whether the cluster of an assignment is in a file that is not reported, and asks a server for it.
func (s *selection) isServed(r *eds.Resource) bool {
	return r.NamedBy != nil && s.outside[r.NamedBy.File] && !readsPath(r)
}

func readTogetherNote(file string) string { return "the file is read together with " + file }

// explain sets aside the clusters that an input has from its neighbours, and returns notes that name those files.
func (s *selection) explain(f *File, neighbours map[*deployment.Deployment]string) (notes diag.Notes) {
	for _, r := range f.Resources {
		if r.NamedBy != nil && s.outside[r.NamedBy.File] {
			s.resources[r] = true
			notes = append(notes, s.setAside(r, f)...)
		}
	}
	if len(notes) > 0 || slices.ContainsFunc(f.Resources, s.isServed) {
		return notes
	}

	for _, d := range f.ownDeployments() {
		if name := neighbours[d]; name != "" {
			return diag.Notes{contextRemark(readTogetherNote(name))}
		}
	}
	return nil
}

// setAside keeps the cluster of an assignment from counting as checked, and records whether it has errors of its own.
// The notes say how it is used.
func (s *selection) setAside(r *eds.Resource, in *File) (notes diag.Notes) {
	entry, cluster, options := r.NamedBy, r.NamedBy.Cluster, in.Profile.Validation
	if _, isKnown := s.broken[cluster]; isKnown {
		return nil
	}

	faults := s.responses.Faults(entry)
	judged := new(validate.Judge(entry, options))
	verdicts := obstacle.OwnVerdicts(judged)
	rejects := func(client diag.Client) bool { return verdicts[client].Kind == diag.Rejected }
	forEnvoy := !coverage.OnlyGRPC(options.Clients)
	isRejected := forEnvoy && rejects(diag.Envoy) || slices.ContainsFunc(options.Clients, rejects)
	s.broken[cluster] = cluster.Unreadable || isRejected
	if forEnvoy {
		s.addUser(r, judged, faults)
	}
	cluster.FromFlag = true
	entry.Problems = slices.DeleteFunc(slices.Clone(entry.Problems), func(p diag.Problem) bool { return p.Rule == "eds-path-not-found" })

	if s.broken[cluster] {
		return diag.Notes{contextRemark("the cluster in " + cluster.File + " is not used for verdicts or shares, because it has errors; validate that file to see them")}
	}
	if s.isServed(r) {
		s.served = append(s.served, r)
	} else {
		placed := new(*r)
		placed.File = cmp.Or(s.place, r.File)
		notes = diag.Notes{{Code: codeContext, Text: ContextNote(r), Routine: HasObviousCluster(placed, in.Resources)}}
	}
	if !forEnvoy {
		return notes
	}
	if cause := judged.Subjects[diag.Envoy].Obstacle; cause != nil {
		notes = append(notes, contextRemark(obstacle.Note(cause).Format(nil)))
	}
	if len(faults) > 0 && faults[0].Early {
		notes = append(notes, contextRemark("Envoy rejects all clusters in "+cluster.File+", because one is invalid; validate that file to see the error"))
	}
	return notes
}

// isSound reports whether a file that is not reported has a cluster with a name, which no client rejects on its own.
func (s *selection) isSound(name string) bool {
	for cluster, isBroken := range s.broken {
		if !isBroken && cluster.Message.GetName() == name {
			return true
		}
	}
	return false
}

// dropOutside removes the findings in the files that are not reported, and gives each resource the verdicts that it would
// have without them. What Envoy finds wrong with a sound cluster stays, because the assignment has caused it. s may be nil.
func (s *selection) dropOutside(report *validate.Report) {
	if s == nil {
		return
	}

	all := report.Findings
	own := slices.DeleteFunc(slices.Clone(all), func(f diag.Finding) bool { return s.outside[f.File] })
	caused := map[string]bool{} // by rule
	decideAgain := func(r *validate.Resource, i int) {
		decisions := obstacle.OwnVerdicts(r)
		for _, client := range diag.Clients {
			subject, decision := &r.Subjects[client], decisions[client]
			if subject.Cause == nil || !s.outside[subject.Cause.File] {
				continue
			}
			switch {
			case decision.Cause == nil || !s.outside[decision.Cause.File]:
			case client == diag.Envoy && r.Cluster != nil && s.isSound(r.Cluster.Name):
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

	for i := range report.Resources {
		decideAgain(&report.Resources[i], i)
		// Without the findings of today's clients, only an obstacle can be set aside.
		if today := report.Resources[i].Today; today != nil && today.Subjects[diag.Envoy].Obstacle != nil {
			decideAgain(today, i)
		}
	}

	report.Omitted = slices.DeleteFunc(report.Omitted, func(o validate.Omitted) bool { return s.outside[o.File] })
	report.Findings = slices.DeleteFunc(all, func(f diag.Finding) bool { return s.outside[f.File] && !caused[f.Rule] })
}

// firstRefusal returns a client's decision on the resource with an index, given only some of its findings.
func firstRefusal(findings []diag.Finding, index int, client diag.Client) coverage.Decision {
	var first *diag.Finding
	for _, f := range findings {
		outcome := f.Clients[client]
		decides := f.ResourceIndex == index && outcome.Effect >= diag.Drop && stage.Decides(outcome.Stage)
		isEarlier := first == nil || outcome.Stage < first.Clients[client].Stage
		if decides && isEarlier {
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
