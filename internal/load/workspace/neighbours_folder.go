package workspace

import (
	"bytes"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// folder is a directory with its role directories, in which some assignments look for their clusters by name. They look no further
// up, because a bootstrap there is often for development, or for another environment.
type folder struct {
	path  string  // see folderOf
	files []*File // of those assignments
	// environments has the test environments that those files are named for.
	environments map[string]bool
	// names has what a cluster may ask for. phrases repeats those that are more than one word.
	names   map[string]bool
	phrases []string
	// These say what the inputs have in the folder.
	hasClusters, hasBootstrap, hasNamedFile bool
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
		s.folders[path] = &folder{path: path, names: map[string]bool{}, environments: map[string]bool{}}
	}
	return s.folders[path]
}

// add records the names of a file's assignments. Its titles lead to the cluster of one that is misspelt.
func (d *folder) add(f *File, titles []string) {
	names := unpairedNames(f)
	if !d.hasClusters {
		names = append(names, titles...)
	}

	d.files = append(d.files, f)
	d.environments[deployment.TestEnvironmentOf(f.Name)] = true
	d.hasNamedFile = d.hasNamedFile || f.Named
	for _, name := range names {
		d.addName(name)
	}
}

func (d *folder) addName(name string) {
	d.names[name] = true
	if strings.ContainsFunc(name, skim.IsSeparator) {
		d.phrases = append(d.phrases, name)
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
	return home != nil && skim.HasEDSClusters(text.Source) && home.hasNameIn(text.Source)
}

func (d *folder) hasNameIn(text []byte) bool {
	for word := range bytes.FieldsFuncSeq(text, skim.IsSeparator) {
		if d.names[string(word)] {
			return true
		}
	}
	return slices.ContainsFunc(d.phrases, func(name string) bool { return skim.ContainsWord(text, name) })
}

func (d *folder) namesIn(text []byte) (names []string) {
	for word := range bytes.FieldsFuncSeq(text, skim.IsSeparator) {
		if d.names[string(word)] {
			names = append(names, string(word))
		}
	}
	phrases := slices.DeleteFunc(slices.Clone(d.phrases), func(name string) bool { return !skim.ContainsWord(text, name) })
	return grouping.Distinct(append(names, phrases...))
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
func (s *search) withoutTestProxies(files []*File) []*File {
	for _, group := range grouping.By(files, s.servedFolder) {
		home := s.servedFolder(group[0])
		if home == nil || home.hasNamedFile || slices.ContainsFunc(group, home.suits) {
			continue
		}

		s.seen.doubts[home.path] = doubt{cause: "the file name suggests another environment"}
		files = slices.DeleteFunc(files, func(f *File) bool { return s.servedFolder(f) == home })
	}
	return files
}

// dropRepeatedClusters takes from a directory's test proxies the clusters that another file has too. Their routes may select
// subsets that only the hosts of their own environment have.
func (s *search) dropRepeatedClusters(files []*File) {
	var forTests []*File
	others := map[request][]*eds.Cluster{}
	for _, f := range files {
		switch home := s.servedFolder(f); {
		case home == nil, home.hasNamedFile:
		case !home.suits(f):
			forTests = append(forTests, f)
		default:
			for _, r := range f.Resources {
				if key := (request{home.path, r.Name}); awaitsServer(r) {
					others[key] = append(others[key], r.Cluster)
				}
			}
		}
	}

	isRepeated := func(r *eds.Resource) bool {
		isEqual := func(other *eds.Cluster) bool { return proto.Equal(other.Message, r.Cluster.Message) }
		return awaitsServer(r) && slices.ContainsFunc(others[request{s.folderOf(r.File), r.Name}], isEqual)
	}
	for _, f := range forTests {
		f.Resources = slices.DeleteFunc(f.Resources, isRepeated)
	}
}

// suits is false for a neighbour that references nothing, and is named for a test environment that no assignment is named for.
func (d *folder) suits(f *File) bool {
	environment := deployment.TestEnvironmentOf(f.Name)
	return environment == "" || len(f.Followed) > 0 || d.environments[environment]
}

func hasEDSCluster(r *eds.Resource) bool {
	return r.Cluster != nil && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS
}

// awaitsServer reports whether r is a cluster that has no assignment, and gets it from a server.
func awaitsServer(r *eds.Resource) bool {
	return r.Kind() == eds.KindCluster && hasEDSCluster(r) && !readsPath(r)
}
