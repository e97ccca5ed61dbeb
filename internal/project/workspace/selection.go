package workspace

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// selection is the part of some linked deployments that the user's paths name. Only that part is reported.
type selection struct {
	holders   map[string]*File         // the input that reports a file's resources, by the absolute path of the file
	proxies   map[*eds.Bootstrap]*File // the input that has each bootstrap
	replaced  map[*File]bool           // the inputs that only a neighbour loads
	outside   map[string]bool          // the names of the files that are not reported
	resources map[*eds.Resource]bool   // those whose cluster or bootstrap is in such a file
	broken    map[*eds.Cluster]bool    // for each cluster in such a file, whether a client rejects it on its own
	served    []*eds.Resource          // an assignment for each sound cluster in such a file that asks a server for it
	responses validate.Responses       // with the CDS files that those clusters are in
	misshapen Misshapen
	place     string // see Place.Of

	bootstraps map[*eds.Bootstrap]*File // the neighbour that has each
	users      map[definition][]user    // of each assignment
}

// newSelection selects the subjects among some unlinked inputs, and the files that they reference.
func newSelection(files, subjects, neighbours []*File) *selection {
	s := &selection{
		holders: map[string]*File{}, proxies: map[*eds.Bootstrap]*File{}, replaced: map[*File]bool{}, outside: unselectedAmong(files, neighbours),
		resources: map[*eds.Resource]bool{}, broken: map[*eds.Cluster]bool{}, misshapen: misshapenIn(neighbours),
		bootstraps: map[*eds.Bootstrap]*File{}, users: map[definition][]user{},
	}

	byInput := referencedFiles(files)
	byAny := referencedFiles(slices.Concat(files, neighbours))
	for _, f := range subjects {
		for _, b := range f.Bootstraps() {
			s.proxies[b] = f
		}
		if len(f.Bootstraps()) > 0 && len(f.Embedded) == 0 { // other bootstraps may load the same files
			continue
		}
		if byInput[f] != nil && byAny[f] != nil {
			s.holders[AbsPath(f.Name)] = byInput[f].file
			continue
		}

		s.holders[AbsPath(f.Name)] = f
		for _, path := range grouping.Map(f.Followed, AbsPath) {
			s.holders[path] = cmp.Or(s.holders[path], f)
		}
		if byAny[f] != nil {
			s.replaced[f] = true
		}
	}

	for _, f := range files {
		f.alone = new(*f.File)
	}
	return s
}

// withFollowed returns the names of some files and of those that they reference.
func withFollowed(files []*File) []string {
	names := namesOf(files)
	for _, f := range files {
		names = append(names, f.Followed...)
	}
	return names
}

// distribute moves the selected resources of the linked neighbours to the inputs. subject is Config.Subject.
func (s *selection) distribute(files, neighbours []*File, subject string) {
	for f := range s.replaced {
		f.File = &eds.File{Name: f.Name, Format: f.Format, Docs: f.Docs, Embedded: f.Embedded, Skipped: f.Skipped, SkipReason: f.SkipReason}
		f.Referenced = false
	}
	for _, neighbour := range neighbours {
		s.responses.Add(neighbour.Resources, neighbour.simulationOptions())
		s.moveFrom(neighbour)
		for _, b := range neighbour.Bootstraps() {
			s.bootstraps[b] = neighbour
		}
	}

	sources := neighboursByDeployment(neighbours)
	noted := map[diag.Note]bool{}
	for _, f := range files {
		f.selection = s
		if f.Referenced {
			continue
		}
		notes := s.explain(f, sources) // also for the others, whose clusters it sets aside
		if hasOnlyOthers(f.Resources, subject) {
			continue
		}
		for _, note := range notes {
			if !noted[note] {
				noted[note] = true
				note.File = f.Name
				f.notes = append(f.notes, note)
			}
		}
	}

	s.served = slices.DeleteFunc(s.served, func(r *eds.Resource) bool { return subject != "" && !r.HasName(subject) })
	s.noteServed(files)
}

// hasOnlyOthers reports whether there are resources, but the one that the user has named is not among them.
func hasOnlyOthers(resources []*eds.Resource, name string) bool {
	if name == "" || len(resources) == 0 {
		return false
	}
	return !slices.ContainsFunc(resources, func(r *eds.Resource) bool { return r.HasName(name) })
}

func (s *selection) moveFrom(neighbour *File) {
	holders := map[string]*File{}
	for _, name := range neighbour.Followed {
		holders[name] = s.holders[AbsPath(name)]
	}

	for _, r := range neighbour.Resources {
		holder := holders[r.File]
		if holder == nil && r.NamedBy != nil && !neighbour.Deployments.IsSpare(r) { // only its cluster may be selected
			holder = cmp.Or(s.proxies[r.Bootstrap], s.holders[AbsPath(r.NamedBy.File)])
		}
		if holder == nil {
			continue
		}

		if r.File != neighbour.Name {
			holders[r.File] = holder
		}
		r.WasFollowed, r.Followed = r.IsLoadedByPath(), r.File != holder.Name
		s.resources[r] = true
		holder.Resources = append(holder.Resources, r)
		holder.Skipped = false
	}

	for _, c := range neighbour.Configs {
		if holder := holders[c.Entry.File]; holder != nil {
			holder.Configs = append(holder.Configs, c)
		}
	}
	for _, text := range neighbour.FollowedDocs {
		if holder := holders[text.Name]; holder != nil {
			holder.addText(text)
			delete(s.outside, text.Name)
		}
	}
}

// addText records a text from which a file has resources.
func (f *File) addText(text eds.FollowedFile) {
	switch {
	case text.Name == f.Name && f.whole != nil: // a manifest has parsed its own text
	case text.Name == f.Name:
		f.Data, f.Docs = text.Source, text.Docs
	case !slices.Contains(f.Followed, text.Name):
		f.Followed = append(f.Followed, text.Name)
		f.FollowedDocs = append(f.FollowedDocs, text)
	}
}

// neighboursByDeployment returns the name of the first neighbour in each deployment.
func neighboursByDeployment(neighbours []*File) map[*deployment.Deployment]string {
	names := map[*deployment.Deployment]string{}
	for _, f := range slices.Backward(neighbours) {
		for _, d := range f.ownDeployments() {
			names[d] = f.Name
		}
	}
	delete(names, nil)
	return names
}

// ownDeployments returns the deployment of each resource and Config of a linked file. Some may be nil. A spare assignment is checked
// with its cluster, but is no part of that proxy.
func (f *File) ownDeployments() []*deployment.Deployment {
	deployed := slices.DeleteFunc(slices.Clone(f.Resources), f.Deployments.IsSpare)
	return append(grouping.Map(deployed, f.Deployments.Of), grouping.Map(f.Configs, f.Deployments.OfConfig)...)
}

// hasContext reports whether the cluster or the bootstrap of a file's resource is not among the inputs.
func (f *File) hasContext(r *eds.Resource) bool {
	return f.selection != nil && f.selection.resources[r]
}

func (f *File) isLoadedByNeighbour() bool { return f.selection != nil && f.selection.replaced[f] }
