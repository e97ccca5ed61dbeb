package serve

import (
	"maps"
	"slices"
	"strings"
)

// Gaps says what a list of assignments may lack. The zero value means that the list is complete.
type Gaps struct {
	// Files cannot be used, and what they held is not known. A client may have it from an earlier server.
	Files []string
	// Clusters names the assignments whose real cluster may be in these files.
	Clusters []string
}

// mayLack reports whether a client may have a better version of a resource than e, which is nil if there is none.
func (g Gaps) mayLack(e *entry) bool {
	return len(g.Files) > 0 && (e == nil || e.isStandIn)
}

func markStandIns(types map[string]*resources, assignments []string) {
	isListed := map[string]bool{}
	for _, name := range assignments {
		isListed[name] = true
	}
	for _, e := range types[clusterURL].entries {
		e.isStandIn = isListed[e.service]
	}
	for name, e := range types[routeURL].entries {
		e.isStandIn = isListed[name]
	}
}

// wouldTakeAway reports whether a state-of-the-world response could remove or reset what a reconnecting client has.
// Such a response cannot leave one resource as it is, so it is withheld as a whole. Assignments are not removed by absence.
func (s *store) wouldTakeAway(st *stream, url, version string, names []string) bool {
	r := s.types[url]
	hasOtherContent := version != "" && version != r.version && version != emptyVersion()
	if len(s.gaps.Files) == 0 || url == assignmentURL || !hasOtherContent || st.sent[url] != "" {
		return false
	}
	if len(names) > 0 && !slices.Contains(names, "*") {
		return slices.ContainsFunc(names, func(name string) bool { return s.gaps.mayLack(r.entries[name]) })
	}
	if url != clusterURL {
		return false
	}
	// A wildcard request does not list the client's clusters, but its request for their assignments does.
	asked := st.asking[assignmentURL]
	if asked == nil {
		return true
	}
	byService := map[string]*entry{}
	for _, e := range r.entries {
		byService[e.service] = e
	}
	return slices.ContainsFunc(asked.names, func(name string) bool { return s.gaps.mayLack(byService[name]) })
}

func emptyVersion() string { return (&resources{}).hash() }

// keptByClient returns the resources that a delta client brought to its stream, and that stay as they are because of the gaps.
func (s *store) keptByClient(st *stream, url string, w *watch) map[string]string {
	if w.first {
		st.inherited[url] = maps.Clone(w.delta.GetInitialResourceVersions())
	}
	kept := st.inherited[url]
	maps.DeleteFunc(kept, func(name, tag string) bool {
		e := s.types[url].entries[name]
		return !s.gaps.mayLack(e) || e != nil && e.tag == tag
	})
	return kept
}

// noteWithheld queues an event, once for each stream and type.
func (s *store) noteWithheld(st *stream, url string, w *watch, names []string) {
	if st.withheld[url] {
		return
	}
	st.withheld[url] = true
	s.pending = append(s.pending, Event{
		Kind: Withheld, Stream: st.id, Delta: w.delta != nil, Client: st.client, TypeURL: url, Names: names,
		Message: strings.Join(s.gaps.Files, ", ") + " cannot be used",
	})
}

// unlock releases the store, and then logs the queued events.
func (s *store) unlock() {
	events := s.pending
	s.pending = nil
	s.mu.Unlock()
	for _, ev := range events {
		s.log(ev)
	}
}
