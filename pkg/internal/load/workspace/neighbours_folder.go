package workspace

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// folder is a directory with its role directories, in which some assignments look for their clusters by name. They look no further
// up, because a bootstrap there is often for development, or for another environment.
type folder struct {
	path  string   // see folderOf
	files []string // of those assignments
	// names has what a cluster may ask for. phrases repeats those that are more than one word.
	names   map[string]bool
	phrases []string
	// These say what the inputs have in the folder.
	hasClusters, hasBootstrap, hasNamedFile bool
	// hasUnusableRoutes is set if a neighbour with routes is a template or is damaged.
	hasUnusableRoutes bool
}

func (w *Workspace) folderOf(file string) string { return deployment.DirectoryOf(w.scope.Abs(file)) }

// isWithin reports whether a result of folderOf is another one or lies below it.
func isWithin(inner, outer string) bool { return strings.HasPrefix(inner+"/", outer+"/") }

// seekClusters has the search look for the clusters of some files' assignments. A directory gets no rivals for the clusters that
// the inputs have in its folder.
func (s *search) seekClusters(files, inputs []*File) {
	homes := grouping.Map(files, s.folderFor)
	for _, f := range inputs {
		if slices.ContainsFunc(f.Resources, hasEDSCluster) {
			s.folderFor(f).hasClusters = true
		}
		if len(f.Bootstraps()) > 0 {
			s.folderFor(f).hasBootstrap = true
		}
	}

	for i, f := range files {
		if f.Named || !homes[i].hasClusters {
			homes[i].add(f, deployment.TitlesOf(s.scope.Abs(f.Name)))
		}
	}
}

func (s *search) folderFor(f *File) *folder {
	path := s.folderOf(f.Name)
	if s.folders[path] == nil {
		s.folders[path] = &folder{path: path, names: map[string]bool{}}
	}
	return s.folders[path]
}

// add records the names of a file's assignments. Its titles lead to the cluster of one that is misspelt.
func (d *folder) add(f *File, titles []string) {
	names := unpairedNames(f)
	if !d.hasClusters {
		names = append(names, titles...)
	}

	d.files = append(d.files, f.Name)
	d.hasNamedFile = d.hasNamedFile || f.Named
	for _, name := range names {
		d.names[name] = true
		if strings.ContainsFunc(name, isSeparator) {
			d.phrases = append(d.phrases, name)
		}
	}
}

func unpairedNames(f *File) (names []string) {
	for _, r := range f.Resources {
		if lacksCluster(r) {
			names = append(names, r.Name)
		}
	}
	return names
}

// mayAskByName reports whether a text may have one of the clusters that are sought in its folder.
func (s *search) mayAskByName(text eds.FollowedFile) bool {
	home := s.folders[s.folderOf(text.Name)]
	if home == nil || !hasEDSClusters(text.Source) {
		return false
	}

	for word := range bytes.FieldsFuncSeq(text.Source, isSeparator) {
		if home.names[string(word)] {
			return true
		}
	}
	return slices.ContainsFunc(home.phrases, func(name string) bool { return containsWord(text.Source, name) })
}

// servedFolder returns the folder with an assignment for which one of a file's clusters asks a server, or nil.
func (s *search) servedFolder(f *File) *folder {
	for _, r := range f.Resources {
		if !awaitsServer(r) {
			continue
		}
		if home := s.folders[s.folderOf(r.File)]; home != nil && home.names[r.Name] {
			return home
		}
	}
	return nil
}

// withoutTestProxies leaves out a directory's clusters if only files such as envoy-dev.yaml have them. Those of production are
// then elsewhere, and may differ.
func (s *search) withoutTestProxies(files []*File) (_ []*File, notes diag.Notes) {
	for _, group := range grouping.By(files, s.servedFolder) {
		home := s.servedFolder(group[0])
		if home == nil || home.hasNamedFile || slices.ContainsFunc(group, home.suits) {
			continue
		}
		notes.Add(diag.Notef(codeContext, "the clusters in %s are not used, because they seem to be for another environment", phrase.Names(namesOf(group))))
		files = slices.DeleteFunc(files, func(f *File) bool { return s.servedFolder(f) == home })
	}
	return files, notes
}

// suits is false for a neighbour that references nothing, and is named for a test environment that no assignment is named for.
func (d *folder) suits(f *File) bool {
	environment := deployment.TestEnvironmentOf(f.Name)
	if environment == "" || len(f.Followed) > 0 {
		return true
	}
	return slices.ContainsFunc(d.files, func(name string) bool { return deployment.TestEnvironmentOf(name) == environment })
}

// withRoutes adds the routes of each folder in which some files have a served cluster, because no reference leads to those.
func (s *search) withRoutes(files []*File) []*File {
	isRead := grouping.Set(withFollowed(files), s.scope.Abs)
	unread := slices.DeleteFunc(grouping.Distinct(s.routing), func(name string) bool { return isRead[s.scope.Abs(name)] || s.isLeftOut(name) })
	byFolder := grouping.By(unread, s.folderOf)
	paths := grouping.Map(byFolder, func(names []string) string { return s.folderOf(names[0]) })

	homes := grouping.Map(files, s.servedFolder)
	for _, home := range grouping.Distinct(homes) {
		if home == nil || home.hasBootstrap {
			continue
		}
		hasRoutesBelow := slices.ContainsFunc(paths, func(path string) bool { return path != home.path && isWithin(path, home.path) })
		if i := slices.Index(paths, home.path); i >= 0 && !hasRoutesBelow {
			files = append(files, s.readRoutes(home, byFolder[i])...)
		}
	}

	for i, home := range homes {
		files[i].lacksRoutes = home != nil && home.hasUnusableRoutes
	}
	return withoutReferenced(files, nil)
}

// readRoutes returns all of a folder's files with routes, or none. With only some, a subset that the others select would seem unused.
func (s *search) readRoutes(home *folder, names []string) (files []*File) {
	for _, name := range names {
		data, err := s.readRegular(name)
		if cmp.Or(err, s.confine(name, name, data)) != nil {
			return nil
		}

		switch f := s.fillAddresses(s.parseNeighbour(name, data)); {
		case f.Unevaluated(), f.isDamaged():
			s.unusable = append(s.unusable, f)
			home.hasUnusableRoutes = true
			return nil
		case !f.isWrittenConfig(): // a dump, or another program's file
		case s.isForOthers(name, home):
			return nil
		default:
			f.lendsRoutes = true
			files = append(files, f)
		}
	}
	return files
}

// isForOthers reports whether a file is named for a deployment to which one of a folder's assignments does not belong.
func (s *search) isForOthers(name string, home *folder) bool {
	label := deployment.LabelOf(name)
	if label.IsEmpty() || label.NamesResource() {
		return false
	}
	return slices.ContainsFunc(home.files, func(file string) bool {
		return deployment.LabelOf(s.scope.Abs(file)).OtherDeployments("")(label)
	})
}

func (f *File) isDamaged() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindUnreadable })
}

// mayLendRoutes reports whether a text may say how requests reach the clusters of other files. A bootstrap without CDS uses only its own.
func mayLendRoutes(data []byte) bool {
	switch {
	case hasCDS(data):
		return true
	case containsAny(data, "static_resources", "staticResources"):
		return false
	}
	return containsAny(data, "virtual_hosts", "virtualHosts", "filter_chain", "ilterChain", "api_listener", "apiListener", "clusters.aggregate")
}

func hasCDS(data []byte) bool { return containsAny(data, "cds_config", "cdsConfig") }

func hasEDSCluster(r *eds.Resource) bool {
	return r.Cluster != nil && eds.ClusterType(r.Cluster.Message) == eds.TypeEDS
}

// awaitsServer reports whether r is a cluster that has no assignment, and gets it from a server.
func awaitsServer(r *eds.Resource) bool {
	return r.Kind() == eds.KindCluster && hasEDSCluster(r) && !readsPath(r)
}
