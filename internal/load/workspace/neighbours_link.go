package workspace

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// purpose decides which neighbours of a file with clusters or routes count although they do not reference it.
type purpose int

const (
	// forFindings uses all of them, so that a file has the findings that it has in its directory.
	forFindings purpose = iota
	// forTraffic uses only the bootstrap beside some clusters. Guessed clusters or hosts would change shares and assertions.
	forTraffic
)

// linkWithNeighbours links some inputs as if the files that use them had been named too. Each input then has what these found in it.
func (w *Workspace) linkWithNeighbours(ctx context.Context, files []*File, use purpose) (neighbours []*File, seen *sightings) {
	users := w.usersAmong(files)
	subjects := slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		hasLoaders := users[f] != nil && w.config.Change.hasSearched()
		return hasLoaders || f.isCompared != nil || !w.isLoadable(f)
	})
	if len(subjects) == 0 {
		w.chooseClients(files, nil)
		Link(files)
		return nil, newSightings()
	}

	s := w.searchFor(subjects, users, files, use)
	found := s.run(ctx, namesOf(files)...)
	neighbours = withoutReferenced(append(found.Files, s.fillInputs(files)...), files)
	w.chooseClients(files, neighbours)
	if len(neighbours) > 0 {
		w.linkAndSelect(ctx, files, subjects, neighbours, s.seen)
	} else {
		Link(files)
	}

	for _, f := range subjects {
		f.mayBeMisshapen = users[f] == nil && f.isWrittenConfig() && slices.ContainsFunc(f.Resources, isBare)
	}
	if i := slices.IndexFunc(files, func(f *File) bool { return !f.Referenced && !f.Skipped }); i >= 0 {
		files[i].notes = append(files[i].notes, found.Notes...)
	}
	return neighbours, s.seen
}

func (w *Workspace) linkAndSelect(ctx context.Context, files, subjects, neighbours []*File, seen *sightings) {
	// The other files are linked with the stand-ins of templates, so the templates themselves are linked apart.
	Link(slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return !f.hasStandIn }))
	files = slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return f.hasStandIn })

	all := slices.Concat(files, neighbours)
	w.parseUnreached(ctx, all)
	s := newSelection(files, subjects, neighbours)
	asked := w.askedByName(files)

	markRoots(all)
	tolerateEmptyLists(files)
	for f := range s.replaced {
		if asked[f] != nil { // an input uses it too
			delete(s.replaced, f)
		}
		f.Referenced = asked[f] == nil && !s.misshapen.has(f.Name)
	}
	linkRoots(all)
	s.distribute(files, neighbours, w.config.Subject)
	for _, f := range subjects {
		if !f.Named && asked[f] == nil && f.excuseRivals() {
			seen.doubts[w.folderOf(f.Name)] = doubt{cause: "the choice of a cluster is ambiguous"}
		}
	}
}

// parseUnreached parses the inputs that were left to another one which, as its bootstrap reads it, does not lead to them.
func (w *Workspace) parseUnreached(ctx context.Context, files []*File) {
	referenced := referencedFiles(files)
	for _, f := range files {
		if referenced[f] == nil {
			w.parseOpened(ctx, f)
		}
	}
}

// usersAmong returns the input that holds the resources of each input which another one references or asks for by name.
func (w *Workspace) usersAmong(files []*File) map[*File]*reference {
	users := w.askedByName(files)
	maps.Copy(users, referencedFiles(files))
	return users
}

// askedByName leaves out the clusters that are neither in the folder of an assignment nor above it, because they are never paired.
func (w *Workspace) askedByName(files []*File) map[*File]*reference {
	asking := map[string][]string{} // the folders, by the name that is asked for
	for _, f := range files {
		for _, r := range f.Resources {
			if r.Cluster != nil && r.Kind() != eds.KindAssignment {
				asking[r.Name] = append(asking[r.Name], w.folderOf(r.File))
			}
		}
	}
	isAsked := func(r *eds.Resource) bool {
		if r.Cluster != nil || len(asking[r.Name]) == 0 {
			return false
		}
		home := w.folderOf(r.File)
		return slices.ContainsFunc(asking[r.Name], func(outer string) bool { return isWithin(home, outer) })
	}

	users := map[*File]*reference{}
	for _, f := range files {
		if slices.ContainsFunc(f.Resources, isAsked) {
			users[f] = &reference{f, f.Name}
		}
	}
	return users
}

// isLoadable reports whether Envoy could get an input through a bootstrap that is not among them. A damaged file can have any content.
func (w *Workspace) isLoadable(f *File) bool {
	switch {
	case !w.isInTree(f), f.Err != nil:
		return false
	case w.config.ClusterFile != "", f.Unevaluated(), len(f.Bootstraps()) > 0:
		return false
	case w.config.Compared: // the other side may be a copy without a bootstrap, so only clusters can apply to both
		return f.isEDSFile()
	}
	return hasConfigExtension(f.Name) || f.isPartial()
}

// isPartial reports whether a file has resources that need a bootstrap from another file.
func (f *File) isPartial() bool {
	isComplete := func(r *eds.Resource) bool { return r.Embedded || r.Shape == eds.ShapeBootstrap }
	return f.isWrittenConfig() && !slices.ContainsFunc(f.Resources, isComplete)
}

func (f *File) isEDSFile() bool {
	isOther := func(r *eds.Resource) bool { return r.Shape != eds.ShapeResponse && !lacksCluster(r) }
	return f.isPartial() && len(f.Configs) == 0 && !slices.ContainsFunc(f.Resources, isOther)
}

// searchFor returns the search for some inputs. Only a file that no input uses gets partners. A comparison gets none here: a Change
// has found them for both sides, and the copy of a file has no folder.
func (w *Workspace) searchFor(subjects []*File, users map[*File]*reference, inputs []*File, use purpose) *search {
	s := w.newSearch(namesOf(subjects)...)
	s.isForFindings = use == forFindings && !w.config.Compared
	hasBootstrap := slices.ContainsFunc(inputs, func(f *File) bool { return len(f.Bootstraps()) > 0 })
	var unpaired []*File
	deployments := map[string]bool{} // of the other files
	for _, f := range subjects {
		s.focus.addSubject(f)
		s.unrelated[f.Name] = f.Skipped && len(f.Configs) == 0
		switch {
		case users[f] != nil:
			s.focus.addFiles(users[f].name) // so that a finding which both have is reported once
		case !f.isPartial(), w.config.Compared:
		case slices.ContainsFunc(f.Resources, lacksCluster):
			unpaired = append(unpaired, f)
		case !f.Named: // its partners are in its directory
		case use == forTraffic && len(f.Configs) > 0:
		case !hasBootstrap:
			deployments[deployment.NameOf(f.Name)] = true
		}
	}

	s.seekClusters(unpaired, inputs)
	s.isPartner = func(text eds.FollowedFile) bool {
		isBeside := len(deployments) > 0 && deployments[deployment.NameOf(text.Name)] && use.accepts(text.Source)
		return isBeside || s.mayAskByName(text)
	}
	return s
}

func (p purpose) accepts(neighbour []byte) bool {
	if p == forTraffic {
		return skim.HasCDS(neighbour)
	}
	return MentionsEnvoy(neighbour)
}
