package reload

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// holdTime is how long a file that is written in place has to bring back what it has lost so far.
const holdTime = 5 * time.Second

// holdUnfinished keeps the last good version of each assignment from which a write in place takes all hosts, its cluster or
// itself, because the writer may not have finished. It returns when each hold ends.
func (r *round) holdUnfinished() map[string]time.Time {
	s := r.source
	now := s.config.Now()
	holds := map[string]time.Time{}
	for name, old := range s.good {
		next, isServed := r.next[name]
		losesHosts := hasHosts(old.Message) && !hasHosts(next.Message)
		losesCluster := old.Cluster != nil && next.Cluster == nil
		losesSomething := !isServed || losesHosts || losesCluster
		if !r.restamp(old.stamps) || !losesSomething {
			continue
		}
		end, ok := s.holds[name]
		if !ok {
			end = now.Add(holdTime)
		}
		_, isClusterServed := r.clusters[old.ClusterName()]
		isClusterTaken := isClusterServed && (!isServed || next.ClusterName() != old.ClusterName())
		if now.Before(end) && !isClusterTaken {
			holds[name] = end
			r.next[name] = old
		}
	}
	return holds
}

// findUnfinished finds the files whose writer may have been at work when the server started, so that there is no last good
// version to hold: recent ones that have an assignment without hosts, or nothing yet.
func (r *round) findUnfinished(files []*workspace.File) {
	s := r.source
	isWatched := s.config.Written != nil
	if !isWatched || s.config.Now().Sub(s.startedAt) >= holdTime {
		return
	}
	var candidates []string
	for _, o := range r.offers {
		if o.good && !hasHosts(o.assignment.Message) {
			candidates = append(candidates, o.from)
		}
	}
	hasResources := map[string]bool{}
	for _, f := range files {
		for _, res := range f.Resources {
			hasResources[f.Name] = hasResources[f.Name] || res.Kind() != eds.KindEmpty
			if res.Cluster != nil {
				hasResources[res.Cluster.File] = true
			}
		}
	}
	for _, f := range files {
		if isYAMLOrJSON(f.Name) && !f.Referenced && len(f.Configs) == 0 && !hasResources[f.Name] {
			candidates = append(candidates, f.Name)
		}
	}
	for _, file := range candidates {
		info := r.stat(file)
		if info != nil && !s.known[file] && s.startedAt.Sub(info.ModTime()) < holdTime {
			r.unfinished[file] = true
		}
	}
}

// nextRecheck returns when the first hold or the wait for unfinished files ends, or zero.
func (r *round) nextRecheck(holds map[string]time.Time) time.Time {
	ends := slices.Collect(maps.Values(holds))
	if len(r.unfinished) > 0 {
		ends = append(ends, r.source.startedAt.Add(holdTime))
	}
	if len(ends) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(ends, time.Time.Compare)
}

func hasHosts(cla *endpointv3.ClusterLoadAssignment) bool {
	return slices.ContainsFunc(cla.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return len(g.GetLbEndpoints()) > 0 || g.GetLbConfig() != nil
	})
}

// stamp is the state in which a file was last seen.
type stamp struct {
	fs.FileInfo
	isWritten bool // the latest change was a write in place
}

// stampsOf returns the stamps of those files that exist.
func (r *round) stampsOf(files ...string) map[string]stamp {
	stamps := map[string]stamp{}
	for _, file := range files {
		if info := r.stat(file); info != nil {
			stamps[file] = stamp{FileInfo: info}
		}
	}
	return stamps
}

// restamp updates the stamps of an assignment, and reports whether one of its files was written in place since it was read.
// It runs in every round, because a file system may reuse an inode after two renames.
func (r *round) restamp(stamps map[string]stamp) (isWritten bool) {
	sawWrite := r.source.config.Written
	for file, was := range stamps {
		now := r.stat(file)
		if now == nil {
			continue
		}
		isSame := os.SameFile(was.FileInfo, now)
		if !isSame || now.Size() != was.Size() || !now.ModTime().Equal(was.ModTime()) {
			stamps[file] = stamp{now, isSame || sawWrite != nil && sawWrite(file)}
		}
		isWritten = isWritten || stamps[file].isWritten
	}
	return isWritten
}

// stat returns nil for a missing file and for standard input.
func (r *round) stat(file string) fs.FileInfo {
	info, ok := r.infos[file]
	if !ok {
		info, _ = os.Stat(file)
		r.infos[file] = info
	}
	return info
}
