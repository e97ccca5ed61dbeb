package drift

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/controlplane"
)

// Reason is one fact behind a verdict.
type Reason struct {
	Code Code `json:"code"`
	// State is the state that the fact causes. It is empty for a remark, which does not keep a proxy from being in sync.
	State    State                 `json:"state,omitempty"`
	Kind     admindump.SubjectKind `json:"subject_kind,omitempty"` // empty if the fact is about the whole proxy
	Subject  string                `json:"subject,omitempty"`
	Detail   string                `json:"detail,omitempty"` // the text of an error
	Evidence []admindump.Evidence  `json:"evidence,omitempty"`
	// HeldVersion and SourceVersion are the versions of a subject that differs from a control plane, where they are known.
	HeldVersion   string `json:"held_version,omitempty"`
	SourceVersion string `json:"source_version,omitempty"`
	File          string `json:"file,omitempty"` // that defines the subject
	// Explanation says why an update has not arrived.
	Explanation *delivery.Explanation `json:"explanation,omitempty"`

	Rejection Rejection `json:"-"` // the parts of a Detail that was found by validating the source
	Changes   []Change  `json:"-"` // of a subject that differs
	// Follows is the subject of the rejected, missing or warming update that accounts for a difference.
	Follows *admindump.Subject `json:"-"`
}

// Code identifies a Reason. The values appear in JSON output.
type Code string

// The codes. docs/reference/codes.md is made of these comments.
const (
	// Unreachable: there is no reply, or it is truncated, larger than `--max-msg-size` or not from Envoy.
	CodeUnreachable Code = "unreachable"
	// Disconnected: the proxy gets no updates. Check that the control plane is running, and that the proxy can reach it.
	//
	// With gRPC, the evidence is a `connected_state` of 0, or a subscription whose server has no active request. With REST,
	// recent polls were refused or got errors, and none succeeded.
	CodeDisconnected Code = "disconnected"
	// Disconnected: the proxy's request to the control plane still waits for a connection, although `connected_state` is 1.
	CodeConnectionPending Code = "connection_pending"
	// Rejected: the proxy refused an update of a cluster, assignment, listener, route configuration, filter or secret. Envoy
	// shows this in `update_rejected` or an `error_state`, and gRPC as a NACK.
	CodeRejected Code = "rejected"
	// Rejected: Envoy could not parse a file that it watches (`update_failure` is above 0).
	CodeFileUnparsable Code = "file_unparsable"
	// Stale: the proxy has not finished starting, according to `workers_started` or `server.state`.
	CodeInitializing Code = "initializing"
	// Stale: listeners were stopped (`listener_stopped` is above 0). This is not reported after a hot restart, which inherits
	// that counter.
	CodeListenersStopped Code = "listeners_stopped"
	// Stale: the proxy has no active or warming listener, so it accepts no connections. Either an LDS update left it without
	// any, or the control plane has listeners that the proxy does not ask for.
	CodeNoListeners Code = "no_listeners"
	// Stale: the proxy asked for clusters, endpoints (EDS or LEDS), listeners, routes, a filter or a secret, and never
	// received them. An empty assignment counts as received.
	CodeNotReceived Code = "not_received"
	// Stale: a cluster lost its endpoints because no update came within `endpoint_stale_after` (`assignment_stale` is above
	// 0).
	CodeExpired Code = "expired"
	// Stale: a cluster or a listener is warming.
	CodeWarming Code = "warming"
	// Stale: an active listener routes to a cluster that the proxy lacks, or to an aggregate cluster of which it lacks all
	// members. This does not apply with on-demand CDS.
	CodeClusterMissing Code = "cluster_missing"
	// Stale: the proxy holds other endpoints, cluster settings, routes or listeners than it should.
	CodeDiffers Code = "differs"
	// Stale: with REST, a cluster returns to earlier endpoints within a few polls.
	CodeAlternates Code = "alternates"
	// Stale: the proxy still holds a removed host (`pending_dynamic_removal`), and that host is not draining.
	CodePendingRemoval Code = "pending_removal"
	// Unknown: the source that `--against` names did not answer for this proxy, has none of its clusters, or has a missing or
	// broken file.
	//
	// Unknown: edsctl had to read the proxy a second time, and that failed.
	CodeComparisonFailed Code = "comparison_failed"
	// Unknown: `stats_matcher` hides every sign of the connection.
	CodeConnectionUnknown Code = "connection_unknown"
	// Unknown: a cluster has no endpoints, and `stats_matcher` hides whether its assignment is empty or never arrived. Pass
	// `--against` to find out. This does not apply if `initial_fetch_timeout` is 0s.
	CodeAssignmentUnknown Code = "assignment_unknown"
	// Any state: outlier detection has ejected hosts. That does not put the proxy out of sync.
	CodeHostsEjected Code = "hosts_ejected"
	// Any state: the proxy has both rejected and accepted updates of its listeners, and does not show which came last. No
	// listener has an `error_state`, but that proves nothing, because Envoy sets none when an update violates a constraint
	// of the API. Give `--against` the control plane to find out.
	CodeRejectedEarlier Code = "rejected_earlier"
	// Any state: the control plane keeps closing the connection, probably because of the proxy's keepalive pings.
	CodeStreamsReset Code = "streams_reset"
	// Any state: some of the proxy's REST polls have failed, and edsctl cannot tell whether they still do. It must see the next
	// poll to find out, so you get this for saved pages, or if no poll ends while it waits.
	CodePollsFailed Code = "polls_failed"
	// In sync: there was nothing to compare the proxy with. Pass `--against`, or another proxy with the same EDS clusters.
	CodeNotCompared Code = "not_compared"
)

type meaning struct {
	code   Code
	state  State
	phrase string // %s is the list of subjects
}

// meanings is in the order in which a verdict lists its reasons. The first reason decides the state.
var meanings = []meaning{
	{CodeUnreachable, Unreachable, ""},
	{CodeDisconnected, Disconnected, "not connected to its control plane"},
	{CodeConnectionPending, Disconnected, "still trying to connect to its control plane"},
	{CodeRejected, Rejected, "rejected an update of %s"},
	{CodeFileUnparsable, Rejected, "could not parse the file of %s"},
	{CodeInitializing, Stale, "still initializing"},
	{CodeListenersStopped, Stale, "has stopped listeners after /drain_listeners or for a shutdown"},
	{CodeNotReceived, Stale, "has received nothing for %s"},
	{CodeNoListeners, Stale, "has no listeners"},
	{CodeExpired, Stale, "dropped the endpoints of %s after endpoint_stale_after"},
	{CodeWarming, Stale, "still warming %s"},
	{CodeClusterMissing, Stale, "routes to %s, but has no such cluster"},
	{CodeDiffers, Stale, "differs in %s"},
	{CodeAlternates, Stale, "goes back and forth between different endpoints in %s"},
	{CodePendingRemoval, Stale, "holds removed endpoints in %s"},
	{CodeComparisonFailed, Unknown, ""},
	{CodeConnectionUnknown, Unknown, "stats_matcher hides whether it is connected"},
	{CodeAssignmentUnknown, Unknown, "has no endpoints in %s, and stats_matcher hides whether an assignment arrived"},
	{CodeHostsEjected, "", "has ejected hosts in %s"},
	{CodeRejectedEarlier, "", "rejected an update of %s, probably an earlier one; --against the control plane checks that"},
	{CodeStreamsReset, "", "keeps losing its connection"},
	{CodePollsFailed, "", "some polls for %s have failed; not checked: whether the last one did"},
	{CodeNotCompared, "", "compared with nothing"},
}

func (c Code) rank() int {
	return slices.IndexFunc(meanings, func(m meaning) bool { return m.code == c })
}

type subject struct {
	kind admindump.SubjectKind
	name string
}

var (
	wholeProxy = subject{}
	allCDS     = subject{admindump.OfType, "CDS"}
	allLDS     = subject{admindump.OfType, "LDS"}
)

func clusterNamed(name string) subject { return subject{admindump.OfCluster, name} }

func listenerNamed(name string) subject { return subject{admindump.OfListener, name} }

func routesNamed(name string) subject { return subject{admindump.OfRoutes, name} }

func (s subject) exported() *admindump.Subject { return &admindump.Subject{Kind: s.kind, Name: s.name} }

type reasonKey struct {
	code Code
	subject
}

// reasons holds at most one reason for each code and subject.
type reasons map[reasonKey]*Reason

// add records a reason, or more evidence for it.
func (rs reasons) add(code Code, of subject, evidence ...admindump.Evidence) *Reason {
	key := reasonKey{code, of}
	if rs[key] == nil {
		rs[key] = &Reason{Code: code, State: meanings[code.rank()].state, Kind: of.kind, Subject: of.name}
	}
	for _, e := range evidence {
		if !slices.Contains(rs[key].Evidence, e) {
			rs[key].Evidence = append(rs[key].Evidence, e)
		}
	}
	return rs[key]
}

func (rs reasons) get(code Code, of subject) *Reason { return rs[reasonKey{code, of}] }

func (rs reasons) has(of subject, codes ...Code) bool {
	return slices.ContainsFunc(codes, func(code Code) bool { return rs.get(code, of) != nil })
}

func (rs reasons) remove(code Code, of subject) { delete(rs, reasonKey{code, of}) }

func (s *snapshot) addFacts(facts []*admindump.Fact) {
	for _, fact := range facts {
		if plane := controlplane.OfPlaceholder(fact.Name); plane != nil && fact.Code == admindump.ClusterMissing { // no update is missing
			s.remark("requests to it fail, because "+plane.Name+" cannot use a backend; 'edsctl why' names the route", fact.Name)
			continue
		}
		r := s.found.add(Code(fact.Code.Names().Reason), subject{fact.Kind, fact.Name}, fact.Evidence...)
		r.Detail = cmp.Or(r.Detail, fact.Detail)
		r.Explanation = cmp.Or(r.Explanation, fact.Why)
	}
}

// takeState records what a proxy says about itself.
func (s *snapshot) takeState(state *admindump.State) {
	s.addFacts(state.Facts)
	s.unchecked = state.Unchecked
	s.limit = state.Limit
	s.link = state.Link
	s.routeFiles = state.RouteFiles
	maps.DeleteFunc(s.routes, func(name string, _ *routeConfig) bool { return state.IsRetired(name) })
	s.versions[allCDS] = state.CDSVersion
	s.versions[allLDS] = state.LDSVersion
	for name, version := range state.RouteVersions {
		s.versions[routesNamed(name)] = version
	}
	for name := range s.clusters {
		if version := state.AssignmentVersion(name); version != "" {
			s.versions[clusterNamed(name)] = version
		}
	}
	for name := range s.warming {
		s.neverAssigned[name] = state.NeverAssigned(name)
	}
	for _, fact := range state.Facts {
		s.lostStreams[subject{fact.Subject.Kind, fact.Subject.Name}] = state.UpdateFailures(fact.Subject)
	}
}

// describe returns one clause for each run of reasons with the same code and kind of subject.
func describe(all []*Reason) []string {
	var clauses []string
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].Code == all[0].Code && all[n].Kind == all[0].Kind {
			n++
		}
		clauses, all = append(clauses, clause(all[:n])), all[n:]
	}
	return slices.Compact(clauses)
}

func clause(run []*Reason) string {
	// One invalid resource fails the whole response, so the others need no mention.
	if explained := slices.DeleteFunc(slices.Clone(run), func(r *Reason) bool { return r.Detail == "" }); len(explained) > 0 {
		run = explained
	}
	first, names := run[0], make([]string, len(run))
	for i, r := range run {
		names[i] = r.Subject
	}
	subjects := listNames(names)
	if first.Kind != admindump.OfType && first.Kind != admindump.OfCluster {
		subjects = strings.ReplaceAll(string(first.Kind), "_", " ") + " " + subjects
	}
	text := strings.Replace(meanings[first.Code.rank()].phrase, "%s", subjects, 1)
	if text != "" && first.Detail != "" {
		text += ": "
	}
	return text + first.Detail
}
