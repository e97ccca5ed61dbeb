package server

import (
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// restoreClusters rebuilds the clusters that a reconnecting client must have had for the assignments that it asks for, and
// reports whether it is right. One that is not served is taken to have had the default settings. The client's version proves
// that, because it is a hash of its clusters.
func (s *store) restoreClusters(st *stream, version string) bool {
	asked := st.asking[assignmentURL]
	if asked == nil {
		return false
	}
	served := s.types[clusterURL]
	byService := map[string]string{}
	for name, e := range served.entries {
		byService[e.service] = name
	}
	theirs := &resources{entries: map[string]*entry{}}
	for _, service := range asked.names {
		if name, ok := byService[service]; ok {
			theirs.entries[name] = served.entries[name]
			continue
		}
		missing := Assignment{Message: &endpointv3.ClusterLoadAssignment{ClusterName: service}}
		e, err := newEntry(clusterURL, missing.ServedCluster())
		if err != nil {
			return false
		}
		e.service = service
		theirs.entries[missing.ClusterName()] = e
	}
	if theirs.hash() != version {
		return false
	}
	st.restored = theirs.entries
	return true
}

// chooseClusters decides which clusters a stream gets: those of clustersFor, and the restored ones that are still missing.
func (s *store) chooseClusters(st *stream, w *watch) {
	served := s.types[clusterURL]
	maps.DeleteFunc(st.restored, func(name string, e *entry) bool {
		return len(s.gaps.Files) == 0 || served.entries[name] != nil || s.types[assignmentURL].entries[e.service] != nil
	})
	st.merged = nil
	if w.sub.IsWildcard() {
		st.merged = s.clustersFor(st, w.sub.ReturnedResources(), w.sotw.GetVersionInfo())
	}
	if len(st.restored) == 0 {
		return
	}
	st.merged = &resources{entries: maps.Clone(s.resourcesOf(st, clusterURL).entries)}
	maps.Copy(st.merged.entries, st.restored)
	st.merged.version = st.merged.hash()
	s.noteWithheld(st, clusterURL, w, slices.Sorted(maps.Keys(st.restored)))
}

// clustersFor returns the served clusters for a client that asks for all. One without an assignment goes only to a client
// that may have it already, because any other would wait for its hosts in vain.
func (s *store) clustersFor(st *stream, had map[string]string, version string) *resources {
	served := s.types[clusterURL]
	if len(s.gaps.Readable) == 0 {
		return served
	}
	without := func(isNew func(name, service string) bool) *resources {
		r := &resources{entries: maps.Clone(served.entries)}
		maps.DeleteFunc(r.entries, func(name string, e *entry) bool {
			return s.types[assignmentURL].entries[e.service] == nil && isNew(name, e.service)
		})
		r.version = r.hash()
		return r
	}
	known := without(func(name, _ string) bool { return had[name] == "" })
	if version == "" || version == known.version || st.sent[clusterURL] != "" {
		return known
	}
	// Over state of the world, only its request for assignments tells which clusters a reconnecting client has.
	asked := st.asking[assignmentURL]
	return without(func(_, service string) bool { return asked != nil && !slices.Contains(asked.names, service) })
}

// resourcesOf returns the resources of a type as a stream is to see them.
func (s *store) resourcesOf(st *stream, url string) *resources {
	if url == clusterURL && st.merged != nil {
		return st.merged
	}
	return s.types[url]
}
