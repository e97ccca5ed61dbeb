package measure

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// IsAboutEmptyFile reports whether a finding, which may be nil, says that Envoy finds no assignment in an EDS file.
func IsAboutEmptyFile(f *diag.Finding) bool {
	return f != nil && slices.Contains([]string{"eds-empty-update", "file-eds-pb-garbage", "file-eds-wrong-shape"}, f.Rule)
}

// ShouldListHosts reports whether a cluster is new, and all old EDS files in the directory of its own had hosts. Without that
// evidence, an empty file may be a stub that another program fills.
func ShouldListHosts(p match.ProxyPair, cluster string) bool {
	filled, empty := oldNeighbours(p, cluster)
	return len(filled) > 0 && len(empty) == 0
}

// IsOneMoreStub reports whether a cluster is new, and old routes rely on its EDS directory although no file there had hosts.
func IsOneMoreStub(p match.ProxyPair, cluster string) bool {
	filled, empty := oldNeighbours(p, cluster)
	return len(filled) == 0 && slices.ContainsFunc(empty, p.Old.RoutesToCluster)
}

// oldNeighbours returns the old clusters that have the EDS directory of a new one.
func oldNeighbours(p match.ProxyPair, cluster string) (filled, empty []string) {
	directory := edsDirectory(p.New.Assignment(cluster))
	if directory == "" || p.Old == nil || p.Old.Assignment(cluster) != nil {
		return nil, nil
	}

	for _, r := range p.Old.Clusters {
		switch {
		case edsDirectory(r) != directory:
		case len(hostload.HostsOf(r)) > 0:
			filled = append(filled, side.ClusterOf(r).GetName())
		default:
			empty = append(empty, side.ClusterOf(r).GetName())
		}
	}
	return filled, empty
}

// edsDirectory returns the directory in which Envoy looks for the EDS file of a cluster, or "".
func edsDirectory(r *eds.Resource) string {
	source, _ := subscription.OfCluster(side.ClusterOf(r))
	if source.File() == "" {
		return ""
	}
	return path.Dir(source.File())
}
