package workspace

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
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
func (w *Workspace) linkWithNeighbours(ctx context.Context, files []*File, use purpose) {
	users := usersAmong(files)
	subjects := slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		hasLoaders := users[f] != nil && w.config.Change.hasSearched()
		return hasLoaders || f.isCompared != nil || !w.isLoadable(f)
	})
	if len(subjects) == 0 {
		w.chooseClients(files, nil)
		Link(files)
		return
	}

	found := w.searchFor(subjects, users, files, use).run(ctx, namesOf(files)...)
	neighbours := withoutReferenced(found.Files, files)
	w.chooseClients(files, neighbours)
	if len(neighbours) > 0 {
		w.linkAndSelect(ctx, files, subjects, neighbours)
	} else {
		Link(files)
	}

	for _, f := range subjects {
		f.mayBeMisshapen = users[f] == nil && f.isWrittenConfig() && slices.ContainsFunc(f.Resources, isBare)
	}
	if i := slices.IndexFunc(files, func(f *File) bool { return !f.Referenced && !f.Skipped }); i >= 0 {
		files[i].notes = append(files[i].notes, found.Notes...)
	}
}

func (w *Workspace) linkAndSelect(ctx context.Context, files, subjects, neighbours []*File) {
	all := slices.Concat(files, neighbours)
	w.parseUnreached(ctx, all)
	s := newSelection(files, subjects, neighbours)
	asked := askedByName(files)

	markRoots(all)
	tolerateEmptyLists(files)
	for f := range s.replaced {
		if asked[f] != nil { // an input uses it too
			delete(s.replaced, f)
		}
		f.Referenced = asked[f] == nil && !s.misshapen.has(f.Name)
	}
	linkRoots(all)
	s.distribute(files, neighbours)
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
func usersAmong(files []*File) map[*File]*reference {
	users := askedByName(files)
	maps.Copy(users, referencedFiles(files))
	return users
}

func askedByName(files []*File) map[*File]*reference {
	asked := map[string]bool{}
	for _, f := range files {
		for _, r := range f.Resources {
			if r.Cluster != nil && r.Kind() != eds.KindAssignment {
				asked[r.Name] = true
			}
		}
	}

	users := map[*File]*reference{}
	for _, f := range files {
		if slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Cluster == nil && asked[r.Name] }) {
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

// searchFor returns the search for some inputs. Only a file that the user named and no input uses gets partners, because those of a
// directory are among the inputs. A comparison gets none: without a cluster it assumes the worse case, which a matching name
// alone must not relax.
func (w *Workspace) searchFor(subjects []*File, users map[*File]*reference, inputs []*File, use purpose) *search {
	s := w.newSearch(namesOf(subjects)...)
	hasBootstrap := slices.ContainsFunc(inputs, func(f *File) bool { return len(f.Bootstraps()) > 0 })
	assignments := map[string][]*File{} // that a cluster may ask for by name, by directory
	deployments := map[string]bool{}    // of the other files
	for _, f := range subjects {
		s.focus.addSubject(f)
		s.unrelated[f.Name] = f.Skipped && len(f.Configs) == 0
		switch {
		case users[f] != nil:
			s.focus.addFiles(users[f].name) // so that a finding which both have is reported once
		case !f.Named, !f.isPartial(), w.config.Compared:
		case slices.ContainsFunc(f.Resources, lacksCluster):
			dir := deployment.DirectoryOf(f.Name)
			assignments[dir] = append(assignments[dir], f)
		case use == forTraffic && len(f.Configs) > 0:
		case !hasBootstrap:
			deployments[deployment.NameOf(f.Name)] = true
		}
	}

	s.isPartner = func(text eds.FollowedFile) bool {
		nearby := assignments[deployment.DirectoryOf(text.Name)]
		asks := func(f *File) bool { return asksByName(text.Source, f) }
		isBeside := len(deployments) > 0 && deployments[deployment.NameOf(text.Name)] && use.accepts(text.Source)
		if isBeside {
			return true
		}
		return len(nearby) > 0 && hasEDSClusters(text.Source) && slices.ContainsFunc(nearby, asks)
	}
	return s
}

func (p purpose) accepts(neighbour []byte) bool {
	if p == forTraffic {
		return containsAny(neighbour, "cds_config", "cdsConfig")
	}
	return MentionsEnvoy(neighbour)
}
