package files

import (
	"path"
	"slices"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// watchedFile is the EDS file of a cluster, or the RDS file of a route configuration.
type watchedFile struct {
	isRDS          bool
	resource, path string
	isMissing      bool
	isSupplied     bool // it is missing, but another file of the input has the assignment
}

// watchedFilesOf returns those that a file names, itself or through the files that it references.
func watchedFilesOf(s *side.Index, f *workspace.File) (files []watchedFile) {
	for _, r := range s.DecodedFrom(f) {
		files = append(files, watchedFile{
			resource:   side.ClusterOf(r).GetName(),
			path:       envoyapi.SourceFile(side.ClusterOf(r).GetEdsClusterConfig().GetEdsConfig()),
			isMissing:  slices.ContainsFunc(r.Problems, side.IsMissingEDSFile),
			isSupplied: slices.Contains(s.PairedByName[r.File], r),
		})
	}

	missing := grouping.Set(s.ToleratedIn(f), func(q side.Quote) string { return q.Text })
	for _, config := range f.Configs {
		if config.Message == nil {
			continue
		}
		side.WalkSettings(config.Message, func(m proto.Message) {
			if rds, ok := m.(*hcmv3.Rds); ok {
				name := envoyapi.SourceFile(rds.GetConfigSource())
				files = append(files, watchedFile{isRDS: true, resource: rds.GetRouteConfigName(), path: name, isMissing: missing[name]})
			}
		})
	}
	return slices.DeleteFunc(files, func(w watchedFile) bool { return w.path == "" })
}

// seemsGenerated reports whether a missing file is one more of a kind and directory that the input has always lacked.
// The path may be a slip if its resource had another, or if another resource has it too.
func seemsGenerated(name string, before, after []watchedFile) bool {
	i := slices.IndexFunc(after, func(w watchedFile) bool { return w.path == name })
	if i < 0 {
		return false
	}

	added := after[i]
	isNeighbour := func(w watchedFile) bool { return w.isRDS == added.isRDS && path.Dir(w.path) == path.Dir(name) }
	for _, other := range slices.Concat(before, after) {
		isSameResource := other.isRDS == added.isRDS && other.resource == added.resource
		if isSameResource != (other.path == name) {
			return false
		}
		isAlike := other.isMissing && other.isSupplied == added.isSupplied
		if isNeighbour(other) && !isAlike {
			return false
		}
	}
	return slices.ContainsFunc(before, isNeighbour)
}
