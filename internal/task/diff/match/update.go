package match

import (
	"cmp"
	"path"
	"sync"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Update has the two versions of an assignment under one cluster and proxy. One is nil if it is added or removed.
type Update struct {
	diff.Pair
	views
	groundwork

	OldUse, NewUse   *workspace.Assignment         // the versions with their deployments
	OtherDifferences func() []protodiff.Difference // finds what diff.Compare does not look at
	AbandonedBy      string                        // a file that loaded the old version, if nothing loads the renamed one
	IgnoresDrops     bool                          // only TCP proxies lead to it
}

// newUpdate pairs two versions, one of which may be nil.
func newUpdate(was, now *workspace.Assignment) *Update {
	none := &workspace.Assignment{}
	return &Update{Pair: diff.Pair{Old: cmp.Or(was, none).Resource, New: cmp.Or(now, none).Resource}, OldUse: was, NewUse: now}
}

// staysBehindTCP reports whether only TCP proxies, which ignore drops, lead to the old version, and the new one shows nothing else.
func (u *Update) staysBehindTCP() bool {
	if u.OldUse == nil || u.NewUse == nil {
		return false
	}

	switch {
	case !u.OldUse.Deployment.Usage(u.Old.ClusterName()).OnlyTCP():
		return false
	case u.NewUse.Deployment == nil:
		return true
	}
	return !u.NewUse.HasOwnCluster() && !u.NewUse.Deployment.HasHTTPUser(u.New)
}

// abandonedLoader returns the file that loaded an assignment, if the assignment's file was renamed and nothing loads it now. That is
// a file outside the inputs, or the cluster's, if only the name of the assignment still links them in their environment.
// A named file can be a copy under any name, so only whole sides count.
func (c *Comparison) abandonedLoader(was, now *workspace.Assignment) string {
	if !c.BothWhole() || was == nil || now == nil || path.Base(was.File) == path.Base(now.File) {
		return ""
	}
	if now.Cluster == nil {
		return was.ContextFile()
	}

	readsFile := envoyapi.SourceFile(now.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()) != ""
	if c.FilesArePositions && readsFile && was.IsLoadedByPath() && !now.IsLoadedByPath() {
		return now.Cluster.File
	}
	return ""
}

// groundwork is the part of an update's comparison that only reads its resources. Each function does its work once, in the
// goroutine that calls it first. Verdicts are not part of it, because those of one response depend on which is asked for first.
type groundwork struct {
	// Changes returns a result that only one caller may use, because that goes on to change it.
	Changes     func() (result *diff.Result, differs bool)
	NewObstacle func() *diag.Finding // of the new version, or nil
}

func groundworkFor(u *Update) groundwork {
	return groundwork{
		Changes: sync.OnceValues(func() (*diff.Result, bool) {
			result := diff.Compare(u.Sent)
			return result, !result.Same()
		}),
		NewObstacle: sync.OnceValue(u.NewUse.Obstacle),
	}
}

// WorkAhead computes what the comparison of the updates is going to ask for. It can run beside that comparison.
func (c *Comparison) WorkAhead() {
	for _, u := range c.Updates {
		u.OtherDifferences()
		_, differs := u.Changes()
		if differs && u.Old != nil && u.New != nil {
			u.NewObstacle()
		}
	}
}
