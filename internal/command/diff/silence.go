package diff

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// acceptsSilence reports whether the run can do without a server's clusters and listeners.
func (o *diffOptions) acceptsSilence() bool {
	return !o.gated() || o.Live.HasTypedClusterWait() || o.ClusterFile != ""
}

// checkSilence keeps a gate from passing while a server's clusters or listeners may still be on their way. Many servers have no
// listeners, so those count only if the other side shows that this one should.
func (r *diffRun) checkSilence(own, other side.Side) {
	in := r.inputs.Live[own.Path]
	if in == nil || in.Fetched == nil {
		return
	}
	if r.acceptsSilence() {
		return
	}

	var late string
	switch {
	case in.Fetched.IsLate(served.Clusters):
		late = "clusters"
	case in.Fetched.IsLate(served.Listeners) && wasServedListeners(other):
		late = "listeners"
	default:
		return
	}

	err := source.Unanswered("%s: no %s came in time, so the gate cannot judge them", escape.Line(own.Path), late)
	r.outcome.AddGaps(hint.With(err, "if the server never sends them, add --cluster-wait 3s to the command line, which accepts its silence"))
}

func wasServedListeners(s side.Side) bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool { return source.HasServedListeners(f.File, s.IsServed()) })
}
