package admindump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/delivery"
)

// SubjectKind says what a fact is about.
type SubjectKind string

// The kinds of subjects.
const (
	OfType     SubjectKind = "type" // all resources of "CDS" or "LDS"
	OfCluster  SubjectKind = "cluster"
	OfListener SubjectKind = "listener"
	OfRoutes   SubjectKind = "route_configuration"
	OfSecret   SubjectKind = "secret"
	OfFilter   SubjectKind = "filter"
	OfResource SubjectKind = "resource" // of a type that the input does not show
)

// Evidence is a statistic, or a place on another page, with its value.
type Evidence struct {
	Page  string `json:"page"`
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
}

// Check is something that a judgement of a proxy needs evidence for. The values appear in JSON output.
type Check string

// The checks.
const (
	CheckConnection Check = "connection"
	CheckRejections Check = "rejected_updates"
	CheckDelivery   Check = "missing_updates" // resources that never arrived or have expired
	CheckWarming    Check = "warming"
)

// Subject is what a fact is about. The zero value is the whole proxy.
type Subject struct {
	Kind SubjectKind
	Name string
}

var (
	wholeProxy = Subject{}
	allCDS     = Subject{OfType, "CDS"}
	allLDS     = Subject{OfType, "LDS"}
)

func clusterNamed(name string) Subject { return Subject{OfCluster, name} }

// The pages of evidence.
const (
	pageStats    = "/stats"
	pageDump     = "/config_dump"
	pageClusters = "/clusters"
	pageCSDS     = "CSDS"
)

// Fact is one thing that a proxy's pages show about its state.
type Fact struct {
	Code Code
	Subject
	Message  string // the fact as a sentence
	Detail   string // the proxy's own text of an error
	File     string // that the proxy could not parse, by its path on the proxy's host
	Evidence []Evidence
	Why      *delivery.Explanation // if the pages show it
	Line     int                   // in the config dump, if the loader has found the subject there

	// For a gRPC client:
	Assignment string // set if the fact is about this assignment of the subject
	Unusable   bool   // it has no version to go on with, so the calls that need the resource fail
	Awaited    bool   // it has asked for the resource, and has not given up yet
	// stopsAllCalls is set for an unusable listener or route configuration if the process has no other.
	stopsAllCalls bool

	// ServerIsReached is set for a subscription without a stream if another one has a stream to the same server.
	ServerIsReached bool
	// ServerAnswers has, for a subscription without a stream, the evidence that its server is connected and answers with status 200.
	ServerAnswers []Evidence
}

// Code identifies a kind of fact.
type Code int

// The codes, from the most general fact to the most specific.
const (
	Disconnected Code = iota
	ConnectionPending
	Rejected         // the proxy records the error, so it is current
	RejectionCounted // at some time since the proxy started
	FileUnparsable
	Initializing
	AllListenersStopped
	SomeListenersStopped
	NotReceived
	NoAssignment
	NoLEDSEndpoints
	Expired
	WarmingCluster
	WarmingListener
	WarmingUpdate // the previous version, if there is one, is in use
	ClusterMissing
	ConnectionUnknown
	AssignmentUnknown
	HostsEjected
	RejectedEarlier // counted, but the dump would record it if it still applied
	StreamsReset    // the server keeps closing the connection
	NoListeners     // LDS has left the proxy without any
	PollsFailed     // some REST polls, and the pages do not show whether the last one did
)

// Names are what the commands call a fact. They appear in JSON, so they must not change.
type Names struct {
	Rule   string // of validate, and the code of simulate's note; empty if the fact is only a limit or a remark
	Reason string // of status
	Cause  string // of why; empty if it reports the fact as a note or a gap, or with the hosts
}

var names = map[Code]Names{
	Disconnected:         {ControlPlaneDisconnected, "disconnected", "disconnected"},
	ConnectionPending:    {ControlPlaneDisconnected, "connection_pending", "disconnected"},
	Rejected:             {UpdateRejected, "rejected", "rejected"},
	RejectionCounted:     {RejectionsCounted, "rejected", "rejected"},
	FileUnparsable:       {RejectionsCounted, "file_unparsable", "rejected"},
	Initializing:         {ListenerWarming, "initializing", "initializing"},
	AllListenersStopped:  {ListenerWarming, "listeners_stopped", "listeners-stopped"},
	SomeListenersStopped: {SomeDrained, "listeners_stopped", "listeners-stopped"},
	NotReceived:          {ResourceNotReceived, "not_received", "not-received"},
	NoAssignment:         {AssignmentNotHeld, "not_received", "not-received"},
	NoLEDSEndpoints:      {ResourceNotReceived, "not_received", "not-received"},
	Expired:              {AssignmentNotHeld, "expired", "expired"},
	WarmingCluster:       {ClusterWarming, "warming", "warming"},
	WarmingListener:      {ListenerWarming, "warming", "warming"},
	WarmingUpdate:        {UpdateWarming, "warming", "warming"},
	ClusterMissing:       {ClusterNotHeld, "cluster_missing", "cluster-missing"},
	ConnectionUnknown:    {"", "connection_unknown", ""},
	AssignmentUnknown:    {"", "assignment_unknown", ""},
	HostsEjected:         {"", "hosts_ejected", ""},
	RejectedEarlier:      {RejectionsCounted, "rejected_earlier", ""},
	NoListeners:          {"", "no_listeners", "no-listener"},
	PollsFailed:          {"", "polls_failed", ""},
	StreamsReset:         {"", "streams_reset", "streams-reset"},
}

// Names returns what the commands call facts with this code.
func (c Code) Names() Names { return names[c] }

type factKey struct {
	code Code
	Subject
}

// State is what a proxy's own pages say about it, without a comparison. The zero value has no facts.
type State struct {
	Facts          []*Fact // at most one for each code and resource
	IsGRPC         bool    // the facts come from the status of a gRPC process
	UserAgent      string  // of that process
	Unchecked      []Check // for lack of evidence
	Limit          string  // why checks were skipped, if there is one cause
	ShowsListeners bool    // the pages list the listeners, even if there are none
	SeemsFiltered  bool    // the dump lacks static resources of its bootstrap, and so may lack any other
	Overrides      Stat    // above 0 if /runtime_modify has set a value, such as maintenance mode

	Link       Link
	CDSVersion string // of the last accepted update
	LDSVersion string // likewise
	// RouteVersions has the last accepted version of each route configuration that comes from a server.
	RouteVersions map[string]string
	RouteFiles    map[string]string // by route configuration, the file that it comes from
	// Polled has the REST subscriptions, by the cluster of their server.
	Polled map[string][]Subject

	knowsRouteUse bool
	routesInUse   map[string]bool // by the active listeners
	stats         Stats
	statNames     map[string]string // of the clusters that have another name in statistics
	lacksStats    bool              // see LacksStats
	hidesOthers   bool              // a stats_matcher hides the update counters of CDS, LDS or RDS
	uncounted     map[string]bool   // the clusters whose update counters a stats_matcher hides
	servers       map[string]bool   // the clusters of management servers
	index         map[factKey]*Fact
}

// Add records a fact, or more evidence for it.
func (s *State) Add(code Code, of Subject, evidence ...Evidence) *Fact {
	fact := s.Find(of, code)
	if fact == nil {
		if s.index == nil {
			s.index = map[factKey]*Fact{}
		}
		fact = &Fact{Code: code, Subject: of}
		s.index[factKey{code, of}] = fact
		s.Facts = append(s.Facts, fact)
	}
	for _, e := range evidence {
		if !slices.Contains(fact.Evidence, e) {
			fact.Evidence = append(fact.Evidence, e)
		}
	}
	return fact
}

// Find returns the fact about a subject that has the first of the codes, or nil.
func (s *State) Find(of Subject, codes ...Code) *Fact {
	for _, code := range codes {
		if fact := s.index[factKey{code, of}]; fact != nil {
			return fact
		}
	}
	return nil
}

func (s *State) remove(code Code, of Subject) {
	fact := s.Find(of, code)
	delete(s.index, factKey{code, of})
	s.Facts = slices.DeleteFunc(s.Facts, func(f *Fact) bool { return f == fact })
}

// skip records that the pages lack the evidence for a check.
func (s *State) skip(check Check) {
	if !slices.Contains(s.Unchecked, check) {
		s.Unchecked = append(s.Unchecked, check)
	}
}

// ClusterStats returns the statistics of the cluster with this name.
func (s *State) ClusterStats(name string) Scope { return s.stats.Cluster(s.StatName(name)) }

// AssignmentVersion returns the version of the last EDS update that a cluster accepted, or "" if that is not shown.
func (s *State) AssignmentVersion(cluster string) string {
	return s.ClusterStats(cluster)["version_text"].Value
}

// UpdateFailures returns the update_failure of the subscription that delivers a subject. For gRPC, it counts lost streams.
func (s *State) UpdateFailures(of Subject) uint64 {
	var scope Scope
	switch {
	case of == allCDS:
		scope = s.stats.Of(CDSScope)
	case of == allLDS:
		scope = s.stats.Of(LDSScope)
	case of.Kind == OfRoutes:
		scope = s.stats[RouteScope][of.Name]
	case of.Kind == OfCluster:
		scope = s.ClusterStats(of.Name)
	}
	return scope[updateFailure].Count()
}

// NeverAssigned reports whether the statistics show that a cluster has never accepted an assignment.
func (s *State) NeverAssigned(cluster string) bool { return neverUpdated(s.ClusterStats(cluster)) }

// StatName returns the name of a cluster in statistics.
func (s *State) StatName(cluster string) string { return cmp.Or(s.statNames[cluster], cluster) }

// IsRetired reports whether no active listener uses a route configuration. Envoy keeps that of a removed listener or filter
// chain while it drains, but no new connection reaches it. s may be nil.
func (s *State) IsRetired(routeConfig string) bool {
	return s != nil && s.knowsRouteUse && !s.routesInUse[routeConfig]
}

// HidesRejections reports whether a stats_matcher hides the rejected updates of a cluster's assignment.
func (s *State) HidesRejections(cluster string) bool { return s.uncounted[cluster] }

// HidesAnyRejections is HidesRejections for all assignments, and for CDS, LDS and RDS. s may be nil.
func (s *State) HidesAnyRejections() bool {
	if s == nil {
		return false
	}
	return s.hidesOthers || slices.Contains(slices.Collect(maps.Values(s.uncounted)), true)
}

// LacksStats reports whether the pages have no statistic at all, although the proxy hides none.
func (s *State) LacksStats() bool { return s.lacksStats }

// IsControlPlane reports whether the proxy gets configuration through a cluster.
func (s *State) IsControlPlane(cluster string) bool { return s.servers[cluster] }

// ShowsDelivery reports whether a fact would say so if the assignment of a cluster without hosts had never arrived.
func (s *State) ShowsDelivery(cluster string) bool {
	return !slices.Contains(s.Unchecked, CheckDelivery) && s.Find(clusterNamed(cluster), AssignmentUnknown) == nil
}

// statEvidence returns those of the named statistics that the scope has.
func statEvidence(scope Scope, names ...string) []Evidence {
	var out []Evidence
	for _, name := range names {
		if stat, ok := scope[name]; ok {
			out = append(out, Evidence{pageStats, stat.Name, stat.Value})
		}
	}
	return out
}

// entry names an element of a list in the config dump.
func entry(list, name string) string { return fmt.Sprintf("%s[%s]", list, name) }
