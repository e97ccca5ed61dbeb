package server

import (
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
)

// Gaps says what a list of assignments may lack. The zero value means that the list is complete.
type Gaps struct {
	// Files cannot be used, and what they held is not known. A client may have it from an earlier server.
	Files []string
	// Clusters names the assignments whose real cluster may be in these files.
	Clusters []string
	// Assignments names those whose real hosts may be in these files.
	Assignments []string
	// Readable has the clusters that could be read, by the name of their assignment. If that is missing, the clients
	// that have the cluster keep it, and with it their last hosts.
	Readable map[string]*clusterv3.Cluster
}

// mayLack reports whether a client may have a better version of a resource than e, which is nil if there is none.
func (g Gaps) mayLack(e *entry) bool {
	return len(g.Files) > 0 && (e == nil || e.isStandIn)
}

func markStandIns(types map[string]*resources, gaps Gaps) {
	for _, name := range gaps.Assignments {
		if e := types[assignmentURL].entries[name]; e != nil {
			e.isStandIn = true
		}
	}
	isListed := map[string]bool{}
	for _, name := range gaps.Clusters {
		isListed[name] = true
	}
	for _, e := range types[clusterURL].entries {
		e.isStandIn = isListed[e.service]
	}
	for name, e := range types[routeURL].entries {
		e.isStandIn = isListed[name]
	}
}

// withholdIfHarmful makes a state-of-the-world request wait until the gaps are closed, if a response would take something
// from the client that cannot be restored. It reports whether the request waits, and queues the event that says so.
func (s *store) withholdIfHarmful(st *stream, url string, w *watch) bool {
	version := w.sotw.GetVersionInfo()
	isRestored := url == clusterURL && st.restored != nil
	if isRestored || !s.wouldTakeAway(st, url, version, w.sotw.GetResourceNames()) {
		return false
	}

	isWildcard := w.sub.IsWildcard()
	if isWildcard && url == clusterURL && s.restoreClusters(st, version) {
		return false
	}

	awaitsAssignmentNames := isWildcard && st.isAggregated && st.asking[assignmentURL] == nil
	if !awaitsAssignmentNames {
		s.noteWithheld(st, url, w, nil)
	}
	return true
}

// wouldTakeAway reports whether a state-of-the-world response could remove or reset what a reconnecting client has.
// Such a response cannot leave one resource as it is, so it is withheld as a whole. Assignments are not removed by absence.
func (s *store) wouldTakeAway(st *stream, url, version string, names []string) bool {
	if len(s.gaps.Files) == 0 || url == assignmentURL {
		return false
	}

	r := s.types[url]
	hasOtherContent := version != "" && version != r.version && version != emptyVersion()
	isAnswered := st.sent[url] != ""
	if !hasOtherContent || isAnswered {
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

// keptByClient returns the resources that a client brought to its stream, and that stay as they are because of the gaps.
func (s *store) keptByClient(st *stream, url string, w *watch) map[string]string {
	if st.inherited[url] == nil {
		st.inherited[url] = w.initialVersions()
	}
	kept := st.inherited[url]
	maps.DeleteFunc(kept, func(name, tag string) bool {
		e := s.types[url].entries[name]
		isCurrent := e != nil && e.tag == tag
		return isCurrent || !s.gaps.mayLack(e)
	})

	names := slices.Sorted(maps.Keys(kept))
	if url == assignmentURL { // a missing assignment is reported with its cluster
		names = slices.DeleteFunc(names, func(name string) bool { return s.types[url].entries[name] == nil })
	}
	if len(names) > 0 {
		s.noteWithheld(st, url, w, names)
	}
	return kept
}

// initialVersions returns what the first request of a stream says that the client has. State of the world gives only names.
func (w *watch) initialVersions() map[string]string {
	versions := map[string]string{}
	maps.Copy(versions, w.delta.GetInitialResourceVersions())
	if w.sotw.GetVersionInfo() != "" {
		for _, name := range w.sotw.GetResourceNames() {
			versions[name] = ""
		}
	}
	return versions
}

// noteWithheld queues an event, unless it repeats the previous one. Without names, each change that is withheld gets one.
func (s *store) noteWithheld(st *stream, url string, w *watch, names []string) {
	subject := names
	if len(names) == 0 {
		subject = []string{s.types[url].version}
	}
	if slices.Equal(st.withheld[url], subject) {
		return
	}
	st.withheld[url] = subject
	s.pending = append(s.pending, Event{
		Kind: Withheld, Stream: st.id, Delta: w.delta != nil, Client: st.client, TypeURL: url, Names: names,
		Message: strings.Join(s.gaps.Files, ", ") + " cannot be used or may be unfinished",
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
