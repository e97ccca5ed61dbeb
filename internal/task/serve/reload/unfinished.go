package reload

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// holdTime is how long a file that is missing or written in place has to bring back what it has lost so far.
const holdTime = 5 * time.Second

// holdUnfinished keeps the last good version of what a writer may not have finished: of everything that came from a file that
// is missing now, and of each assignment from which a write in place takes all hosts, its cluster or itself. clusters are
// those that would be served without an assignment. It returns when each hold ends.
func (r *round) holdUnfinished(clusters map[string]servedAssignment) map[string]time.Time {
	s := r.source
	now := s.config.Now()
	holds := map[string]time.Time{}
	for name, old := range s.good {
		next, isServed := r.next[name]
		if !isServed {
			next = clusters[name]
		}
		isWritten, isMissing := r.restamp(old.stamps)
		shrunkByWrite := isWritten && losesSomething(old, next)
		changedByRemoval := isMissing && !old.equals(next)
		if !shrunkByWrite && !changedByRemoval {
			continue
		}

		end, ok := s.holds[name]
		if !ok {
			end = now.Add(holdTime)
		}
		_, isClusterServed := r.clusters[old.ClusterName()]
		keepsCluster := isServed && next.ClusterName() == old.ClusterName()
		isClusterTaken := isClusterServed && !keepsCluster
		if now.Before(end) && !isClusterTaken {
			holds[name] = end
			r.next[name] = old
			r.clusters[old.ClusterName()] = inFile(name, old.file)
		}
	}
	return holds
}

func losesSomething(old, next servedAssignment) bool {
	losesAssignment := old.Message != nil && next.Message == nil
	losesHosts := hasHosts(old.Message) && !hasHosts(next.Message)
	losesCluster := old.Cluster != nil && next.Cluster == nil
	return losesAssignment || losesHosts || losesCluster
}

// nextRecheck returns when the first hold or the start ends, or zero.
func (r *round) nextRecheck(holds map[string]time.Time) time.Time {
	ends := slices.Collect(maps.Values(holds))
	if r.isStarting {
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

// restamp updates the stamps of an assignment. It reports whether one of its files was written in place since it was read,
// and whether one is missing. It runs in every round, because a file system may reuse an inode after two renames.
func (r *round) restamp(stamps map[string]stamp) (isWritten, isMissing bool) {
	written := r.source.config.Written
	sawWrite := func(file string) bool { return written != nil && written(file) }

	for file, was := range stamps {
		now := r.stat(file)
		if now == nil {
			isMissing = true
			continue
		}

		isSame := os.SameFile(was.FileInfo, now)
		if !isSame || now.Size() != was.Size() || !now.ModTime().Equal(was.ModTime()) {
			stamps[file] = stamp{FileInfo: now, isWritten: isSame || sawWrite(file)}
		}
		isWritten = isWritten || stamps[file].isWritten
	}
	return isWritten, isMissing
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
