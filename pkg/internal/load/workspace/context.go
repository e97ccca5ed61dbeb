package workspace

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/validate"
)

// ContextNote says that a file which the user did not name supplies clusters.
func ContextNote(file string) string {
	return "the cluster is taken from " + file + ", which uses this assignment"
}

func brokenContextNote(file string) string {
	return "the cluster in " + file + " is not used for verdicts or shares, because it has errors; validate that file to see them"
}

// addContext links the inputs to the other files that use them. An input that lacks a bootstrap gets a view for validation, and its
// assignments get their clusters. One that another input already uses is repeated for that purpose, and the result has the copies.
func (w *Workspace) addContext(ctx context.Context, files []*File) (repeated []*File) {
	subjects := slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return !w.isLoadable(f) })
	if len(subjects) == 0 {
		return nil
	}
	users := usersAmong(files)
	lacking := slices.DeleteFunc(slices.Clone(subjects), func(f *File) bool { return users[f] != nil })
	found := w.searchFor(subjects, users, files).run(ctx, namesOf(files)...)
	w.linkToNeighbours(lacking, files, found.Files)
	for _, f := range lacking {
		f.mayBeMisshapen = slices.ContainsFunc(f.Resources, isBare)
	}
	noted := cmp.Or(users[subjects[0]], &reference{file: subjects[0]}).file
	noted.notes = append(noted.notes, found.Notes...)
	return w.repeat(subjects, users, withoutReferenced(found.Files, files))
}

func (w *Workspace) linkToNeighbours(subjects, files, neighbours []*File) {
	if len(subjects) == 0 || len(neighbours) == 0 {
		return
	}
	views := linkViews(subjects, neighbours)
	hasRoutes := slices.ContainsFunc(files, func(f *File) bool { return len(f.Configs) > 0 })
	var noted diag.Notes
	for _, f := range subjects {
		v := views[f]
		sources := v.sources(neighbours)
		if len(sources) == 0 {
			continue
		}
		notes := f.takeClusters(v, w.config.Compared)
		if len(notes) == 0 {
			notes = []string{"the file is read together with " + sources[0]}
		}
		for _, text := range notes {
			if note := (diag.Note{Code: "cluster-context", Text: text}); !slices.Contains(noted, note) {
				noted = append(noted, note)
				note.File = f.Name
				f.notes = append(f.notes, note)
			}
		}
		if !hasRoutes { // which would no longer be in the deployment of the clusters
			f.takeBootstrap(v)
		}
		v.misshapen.mark(f.File)
		f.view = v
	}
}

// usersAmong returns the input that holds the resources of each input which another one references or asks for by name.
func usersAmong(files []*File) map[*File]*reference {
	asked := map[string]bool{}
	for _, f := range files {
		for _, r := range f.Resources {
			asked[r.Name] = asked[r.Name] || r.Cluster != nil
		}
	}
	users := map[*File]*reference{}
	for _, f := range files {
		if slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Cluster == nil && asked[r.Name] }) {
			users[f] = &reference{f, f.Name}
		}
	}
	maps.Copy(users, referencedFiles(files))
	return users
}

// isLoadable reports whether Envoy could get an input through a bootstrap that is not among them.
func (w *Workspace) isLoadable(f *File) bool {
	isOnDisk := f.Name != input.Stdin && w.config.External[f.Name] == nil && w.config.Documents[f.Name] == nil
	clients := f.Profile.Validation.Clients
	isForEnvoy := len(clients) == 0 || slices.Contains(clients, diag.Envoy)
	isComplete := len(f.Bootstraps()) > 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Embedded || r.Shape == eds.ShapeBootstrap })
	// A comparison takes only clusters from its context, and only ShareContext keeps those out of its result.
	isEDSFile := len(f.Configs) == 0 && !slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape != eds.ShapeResponse && !lacksCluster(r) })
	return w.config.ClusterFile == "" && isOnDisk && isForEnvoy && f.isWrittenConfig() && !isComplete && (isEDSFile || !w.config.Compared)
}

// searchFor returns the search for some inputs. Only a file that the user named and no input uses gets partners, because those of a
// directory are among the inputs. A comparison gets none: without a cluster it assumes the worse case, which a matching name
// alone must not relax.
func (w *Workspace) searchFor(subjects []*File, users map[*File]*reference, inputs []*File) *search {
	s := w.newSearch(namesOf(subjects)...)
	hasBootstrap := slices.ContainsFunc(inputs, func(f *File) bool { return len(f.Bootstraps()) > 0 })
	assignments := map[string][]*File{} // that a cluster may ask for by name, by directory
	deployments := map[string]bool{}    // of the other files
	for _, f := range subjects {
		s.focus.addSubject(f)
		switch {
		case users[f] != nil:
			s.focus.addFiles(users[f].name) // so that a finding which both have is reported once
		case !f.Named || w.config.Compared:
		case slices.ContainsFunc(f.Resources, lacksCluster):
			dir := deployment.DirectoryOf(f.Name)
			assignments[dir] = append(assignments[dir], f)
		case !hasBootstrap:
			deployments[deployment.NameOf(f.Name)] = true
		}
	}
	s.isPartner = func(text eds.FollowedFile) bool {
		nearby := assignments[deployment.DirectoryOf(text.Name)]
		asks := func(f *File) bool { return asksByName(text.Source, f) }
		isBeside := len(deployments) > 0 && deployments[deployment.NameOf(text.Name)] && MentionsEnvoy(text.Source)
		return isBeside || len(nearby) > 0 && hasEDSClusters(text.Source) && slices.ContainsFunc(nearby, asks)
	}
	return s
}

// takeClusters gives the assignments of a file the clusters that they have in its view, and returns notes that say so. It leaves
// out the clusters that a client rejects, because their errors would be taken for the assignment's.
func (f *File) takeClusters(v *view, onlyOne bool) (notes []string) {
	found, usable := clusterOwners{}, clusterOwners{}
	for _, r := range v.Used() {
		switch {
		case r.Cluster == nil || !r.Cluster.FromFlag || r.Followed:
		case r.Cluster.Unreadable:
			notes = append(notes, brokenContextNote(r.Cluster.File))
		default:
			found.add(cmp.Or(r.NamedBy, r))
		}
	}
	options := f.Profile.Validation
	for _, name := range slices.Sorted(maps.Keys(found)) {
		for _, owner := range found[name] {
			judged := &validate.Run([]*eds.Resource{owner}, options).Resources[0]
			verdicts := obstacle.OwnVerdicts(judged)
			rejects := func(client diag.Client) bool { return verdicts[client].Kind == diag.Rejected }
			switch {
			case rejects(diag.Envoy) || slices.ContainsFunc(options.Clients, rejects):
				notes = append(notes, brokenContextNote(owner.Cluster.File))
			case onlyOne && f.prefersAnother(name, usable, found): // a second copy would look like an assignment that the other side lacks
				f.addOtherCluster(f.Name, owner)
				notes = append(notes, ContextNote(owner.Cluster.File))
			default:
				usable.add(owner)
				v.sound[owner.Cluster.Message.GetName()] = true
				notes = append(notes, ContextNote(owner.Cluster.File))
				if cause := judged.Subjects[diag.Envoy].Obstacle; cause != nil {
					notes = append(notes, obstacle.Note(cause).Format(nil))
				}
			}
		}
	}
	f.hasContext = len(usable) > 0
	f.Resources = usable.attachTo(f.Resources, f.Profile, !onlyOne)
	for _, r := range f.Resources {
		r.Source = deployment.SourceOf(r)
	}
	return notes
}

// takeBootstrap gives the clusters of a file the node and runtime that they have in its view. Like those of a dump, these affect
// the traffic but no verdict.
func (f *File) takeBootstrap(v *view) {
	i := slices.IndexFunc(v.Resources, func(r *eds.Resource) bool { return r.Surroundings() != nil })
	for _, r := range f.Resources {
		if i >= 0 && r.Cluster != nil && r.Surroundings() == nil {
			r.Dumped = v.Resources[i].Surroundings()
		}
	}
}

// dropContextFindings removes the findings in files that the user did not name from a report on a file or on its view.
func (f *File) dropContextFindings(report *validate.Report) {
	if f.view == nil {
		return
	}
	own := map[string]bool{f.Name: true}
	for _, name := range slices.Concat(f.Followed, f.view.Followed) {
		own[name] = true
	}
	f.view.dropFindingsIn(report, func(file string) bool { return !own[file] })
}

// ShareContext gives two versions of an assignment the same cluster if the user did not name the file of one, so that
// only what was named is compared. Either may be nil.
func ShareContext(was, now *Assignment, p Profile) {
	switch {
	case was == nil || now == nil || was.Cluster == nil || now.Cluster == nil:
	case was.hasContext:
		AttachCluster(was.Resource, now.Resource, p)
	case now.hasContext:
		AttachCluster(now.Resource, was.Resource, p)
	}
}
