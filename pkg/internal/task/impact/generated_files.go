package impact

import (
	"path"
	"slices"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// watchedFile is the EDS file of a cluster, or the RDS file of a route configuration.
type watchedFile struct {
	isRDS          bool
	resource, path string
	isMissing      bool
	isSupplied     bool // it is missing, but another file of the input has the assignment
}

// watchedFiles returns those that a file names, itself or through the files that it references.
func (s *side) watchedFiles(f *workspace.File) (files []watchedFile) {
	for _, r := range s.decodedFrom(f) {
		files = append(files, watchedFile{
			resource:   clusterOf(r).GetName(),
			path:       envoyapi.SourceFile(clusterOf(r).GetEdsClusterConfig().GetEdsConfig()),
			isMissing:  slices.ContainsFunc(r.Problems, isMissingEDSFile),
			isSupplied: slices.Contains(s.pairedByName[r.File], r),
		})
	}

	missing := grouping.Set(s.toleratedIn(f), func(q quote) string { return q.text })
	for _, config := range f.Configs {
		if config.Message == nil {
			continue
		}
		walkSettings(config.Message, func(m proto.Message) {
			if rds, ok := m.(*hcmv3.Rds); ok {
				name := envoyapi.SourceFile(rds.GetConfigSource())
				files = append(files, watchedFile{isRDS: true, resource: rds.GetRouteConfigName(), path: name, isMissing: missing[name]})
			}
		})
	}
	return slices.DeleteFunc(files, func(w watchedFile) bool { return w.path == "" })
}

// seemsGenerated reports whether a missing file is one more of a kind and directory that the input has always lacked.
// A resource that had another file is no addition, and its new path may be a typo.
func seemsGenerated(name string, before, after []watchedFile) bool {
	hasPrecedent := false
	for _, added := range after {
		if added.path != name {
			continue
		}
		for _, old := range before {
			switch {
			case old.isRDS != added.isRDS:
			case old.resource == added.resource && old.path != name:
				return false
			case path.Dir(old.path) != path.Dir(name):
			case !old.isMissing, old.isSupplied && !added.isSupplied:
				return false
			default:
				hasPrecedent = true
			}
		}
	}
	return hasPrecedent
}
