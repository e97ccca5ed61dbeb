package monitor

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// maxFormerNames bounds the names of which a watch still knows that they once had hosts, in case their cluster returns.
const maxFormerNames = 4096

// forgetUnused drops the assignments whose last cluster has gone. Each would keep its whole response in memory.
func (w *Watcher) forgetUnused(before clusterSet) {
	if len(w.Names) > 0 {
		return
	}

	// A cluster that now asks for another name uses the old one until that arrives.
	isReplaced := func(c *cluster) bool { return w.held().byName[c.message.GetName()] != nil }
	var former []string
	for name, s := range w.states {
		if !s.isUnused || slices.Contains(w.clusters.awaited, name) || slices.ContainsFunc(before.users[name], isReplaced) {
			continue
		}
		*s = state{isUnused: true, wasAccepted: s.wasAccepted}
		w.forgetFindings(name)
		w.current().forget(name)
		former = append(former, name)
	}

	if len(former) > maxFormerNames {
		for _, name := range former {
			delete(w.states, name)
		}
	}
}

func (w *Watcher) forgetFindings(name string) {
	delete(w.warnings.active, name)
	w.Checker.forget(name)
}

func (r *run) forget(name string) {
	if a := r.tracker.Answer(name); a != nil {
		*a = xds.Answer{Removed: true}
	}
	for typeURL, versions := range r.versions {
		if _, isAssignment := envoyapi.VersionOfURL(typeURL); isAssignment {
			delete(versions, name)
		}
	}
}
