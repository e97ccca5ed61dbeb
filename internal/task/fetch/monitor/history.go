package monitor

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/eds"
)

// History keeps the latest version of each assignment in a recording.
type History struct {
	latest map[string]*xds.Resource // nil for a name that was mentioned but never delivered
}

// Add takes the next event.
func (h *History) Add(ev *xds.Event) {
	if h.latest == nil {
		h.latest = map[string]*xds.Resource{}
	}
	mention := func(names ...string) {
		for _, name := range names {
			if _, ok := h.latest[name]; !ok {
				h.latest[name] = nil
			}
		}
	}

	switch {
	case ev.Kind == xds.Expired || ev.Kind == xds.Stalled:
		mention(ev.Names...)
	case ev.IsCDS():
		for _, c := range ev.Clusters {
			if r := h.latest[c.Service]; r != nil {
				r.Assignment = withCluster(r.Assignment, c)
			}
		}
	case ev.Kind == xds.Received:
		mention(ev.Removed...)
		for _, e := range ev.Errors {
			mention(e.Name)
		}
		for _, r := range ev.Resources {
			if r.Asked && r.Assignment != nil && !r.Passed {
				h.latest[r.Name] = &r
			} else if r.Asked {
				mention(r.Name)
			}
		}
	}
}

// Names returns every name that the recording mentions, sorted.
func (h *History) Names() []string { return slices.Sorted(maps.Keys(h.latest)) }

// Snapshot returns the latest version of the named assignments, or of all.
func (h *History) Snapshot(names []string) *source.Snapshot {
	s := &source.Snapshot{}
	for _, name := range h.Names() {
		if r := h.latest[name]; r != nil && (len(names) == 0 || slices.Contains(names, name)) {
			s.Assignments = append(s.Assignments, source.Held{Resource: *r})
		}
	}
	return s
}

// withCluster returns a copy of r if c is its first cluster or a new version of its cluster, and otherwise r.
func withCluster(r *eds.Resource, c xds.Cluster) *eds.Resource {
	if c.Err != nil || !c.IsEDS() {
		return r
	}
	if old := r.Cluster; old != nil {
		isNewVersion := old.Message.GetName() == c.Name && !envoyapi.SameContent(old.Message, c.Message)
		if !isNewVersion {
			return r
		}
	}

	updated := *r
	updated.Cluster = &eds.Cluster{Message: c.Message}
	return &updated
}
