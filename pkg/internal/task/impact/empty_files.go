package impact

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
)

// isAboutEmptyFile reports whether a finding, which may be nil, says that Envoy finds no assignment in an EDS file.
func isAboutEmptyFile(f *diag.Finding) bool {
	return f != nil && slices.Contains([]string{"eds-empty-update", "file-eds-pb-garbage", "file-eds-wrong-shape"}, f.Rule)
}

// shouldListHosts reports whether a cluster is new, and all old EDS files in the directory of its own had hosts. Without that
// evidence, an empty file may be a stub that another program fills.
func shouldListHosts(p proxyPair, cluster string) bool {
	directory := edsDirectory(p.New.Assignment(cluster))
	if directory == "" || p.Old.Assignment(cluster) != nil {
		return false
	}

	neighbours := slices.DeleteFunc(slices.Clone(p.Old.clusters), func(r *eds.Resource) bool { return edsDirectory(r) != directory })
	lacksHosts := func(r *eds.Resource) bool { return len(hostload.HostsOf(r)) == 0 }
	return len(neighbours) > 0 && !slices.ContainsFunc(neighbours, lacksHosts)
}

// edsDirectory returns the directory in which Envoy looks for the EDS file of a cluster, or "".
func edsDirectory(r *eds.Resource) string {
	source, _ := subscription.OfCluster(clusterOf(r))
	if source.File() == "" {
		return ""
	}
	return path.Dir(source.File())
}
