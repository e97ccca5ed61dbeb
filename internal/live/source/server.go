package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Server is a management server, with what to ask it for and as whom.
type Server struct {
	xds.Options
	Names  []string      // empty for the assignments of all clusters
	Named  NamedClusters // see SelectClusters
	Preset string
	Proxy  *Proxy
	// JudgedFor has the clients for which the command judges the answer. Without any, it does so for Client.
	JudgedFor []diag.Client
	// HasDefaultNode is set if edsctl has made up the node id.
	HasDefaultNode bool
	// ProxyCommand, if set, is the command line that asks this server as a proxy.
	ProxyCommand string
	// TLSAdvice, if set, says how to switch between TLS and plaintext.
	TLSAdvice string
	// Open says which protocols are tried if the server refuses the one in Options.
	Open OpenChoices
	// OnFound, if set, is called once, with the protocol that the server has accepted.
	OnFound func(Protocol)
	// LacksAdminPages is set if the address was first read as that of an Envoy.
	LacksAdminPages bool
	// IsFromBootstrap is set if only the bootstrap has named the address.
	IsFromBootstrap bool
	// MayBeAdmin is set unless a probe or the form of the address has ruled out the admin interface of an Envoy.
	MayBeAdmin bool
	// IsFirstAttempt is set if the user has given only an address. A server that lists assignments then has less time for clusters.
	IsFirstAttempt bool
	// HasDefaultWait is set unless the user has chosen ClusterWait. Waits may then be longer than it; see patience.
	HasDefaultWait bool
	ClusterNeed    ClusterNeed
	// OnSlowPoll, if set, is told if the server answers over REST later than the proxy's bootstrap allows.
	OnSlowPoll func(text string)

	// The remaining fields apply to Fetch only.

	// Focus is the name of an assignment or a cluster. It is requested as an assignment if the server sends no clusters.
	Focus      string
	Targets    []string // the listeners that a gRPC client asks for
	IsGRPCNode bool     // the node is known to be a gRPC client, so Names are first tried as Targets
	// HasListenerTemplate is set if the client's listeners are not named like its targets, so the lack of one proves nothing.
	HasListenerTemplate bool
	SkipRouting         bool // listeners and routes are not requested
	// IsRunning is set if the client is a running proxy, whose state shows what it has waited for in vain.
	IsRunning bool
	// SkipClusters keeps the clusters from being requested for the sake of a missing name.
	SkipClusters bool
	// GivesUpOnNames ends the wait once the server evidently lacks the names that have not come.
	GivesUpOnNames bool
	// ReportsMissing is set if the command has a finding for each cluster without an assignment, so that its error needs no cause.
	ReportsMissing bool
	// OnNamedCluster, if set, is told that a cluster's service_name is requested in place of its name.
	OnNamedCluster func(text string)
	// OnSilence, if set, is told after two seconds what is still being waited for.
	OnSilence func(text string)
	// OnWait, if set, is told instead if the wait is probably in vain, because of the node or a name.
	OnWait func(text string)

	unrequested    []string // the clusters that the routes of a bootstrap without CDS need
	hasAnswered    atomic.Bool
	mayNeedName    atomic.Bool // it has refused CDS, and is being asked for all its assignments
	hasExpiredWait atomic.Bool // see hasWaitedInVain
	hasHeldNode    atomic.Bool // a watch has had a response; see checkNodeIsFree
	latestCDS      atomic.Pointer[xds.Event]
	withheldFor    atomic.Pointer[[]string] // the other assignments that the server wants to be asked for
	contact        connfail.Contact
}

// Prepare completes the list of subscriptions for a client that is not running. If the bootstrap leaves the clusters unknown,
// or nothing to ask for, the server is asked for all of them. It returns notes about that.
func (s *Server) Prepare() (notes []string) {
	l := s.Proxy.Subscriptions
	s.IsGRPCNode = s.Client == diag.GRPC
	if timeout := longestPollTimeout(l); timeout > 0 {
		s.RequestTimeout = timeout + pollMargin
	}
	hasRouting := !s.SkipRouting && (l.Asks(l.Listeners) || len(l.Names(l.Routes)) > 0)
	switch {
	case l.Asks(l.Clusters):
	case l.Clusters.File() != "":
		l.Clusters = subscription.Assume("")
	case len(l.Names(l.Assignments)) > 0:
		s.ClusterWait = 0 // the bootstrap has the clusters
	case !hasRouting:
		if l.MainServer() != nil && l.Clusters.Source == nil && len(s.Names) == 0 {
			notes = append(notes, "the bootstrap has no cds_config, so Envoy does not ask for this server's clusters or their assignments")
		}
		l.Clusters = subscription.Assume("")
		if !s.SkipRouting {
			s.unrequested = s.Proxy.undefinedClusters()
		}
	}
	return notes
}

// HasAnswered reports whether the server has sent any response, even an empty one.
func (s *Server) HasAnswered() bool { return s.hasAnswered.Load() }

// AwaitsClusters reports whether named assignments are being delayed for the sake of their clusters.
func (s *Server) AwaitsClusters() bool { return s.contact.AwaitsClusters.Load() }

// WasAsked reports whether a connection has taken a request, so that the server may have seen the node.
func (s *Server) WasAsked() bool { return s.contact.HasSent.Load() }

// givenNames returns the assignments that the user or the bootstrap has named, or nil.
func (s *Server) givenNames() []string {
	if names := s.FixedNames(); len(names) > 0 {
		return names
	}
	if s.Focus != "" {
		return []string{s.Focus}
	}
	return nil
}

// FixedNames returns the names of the assignments, or nil if they come from CDS.
func (s *Server) FixedNames() []string {
	if l := s.Proxy.Subscriptions; len(s.Names) == 0 && !l.Asks(l.Clusters) {
		return l.Names(l.Assignments)
	}
	return s.Names
}

// Skipped names the clusters and names for which the server has no assignment, and why. withClusters says whether the
// command's result covers the served clusters, or only their assignments.
func (s *Server) Skipped(f *Fetched, withClusters bool) diag.Notes {
	t, l := f.Tracker, s.Proxy.Subscriptions
	coversClusters := withClusters && f.Served != nil
	var notes diag.Notes
	add := func(code, format string, args ...any) {
		notes = append(notes, diag.Note{Code: code, Text: fmt.Sprintf(format, args...)})
	}

	switch text := cdsEmpty.reason(); {
	case !f.hasNoClusters:
	case s.Preset == "istio-grpc":
		add("no-clusters", "%s: istiod serves gRPC clients by name only, so give names", text)
	case l.Clusters.Assumed && s.Focus == "" && len(f.Assignments) == 0:
		add("no-clusters", "%s; %s", text, delivery.NameAssignments)
	default:
		add("no-clusters", "%s", text)
	}
	if s.Client == diag.Envoy && f.HasNoListeners() {
		notes.Add(diag.Note{Code: "no-listeners", Text: "the server has no listeners for this node", Routine: !l.IsOwed(l.Listeners)})
	}

	isShown := map[string]bool{}
	for _, a := range f.Inline {
		isShown[a.Name] = true
	}
	for _, c := range t.Clusters() {
		switch e, _ := subscription.OfCluster(c.Message); {
		case len(s.Names) > 0, l.OtherServer(e) != "", l.IsStatic(c.Name): // see Notes and Set.Shadowed
		case coversClusters && policy.ClusterType(c.Message) != policy.TypeEDS, isShown[c.Name]: // it is part of the result
		case c.Err != nil:
			add("cluster-unreadable", "cluster %q: %s", c.Name, c.Err)
		case c.Why != "" && !c.IsEDS():
			add("cluster-not-eds", "cluster %q does not use EDS: %s", c.Name, c.Why)
		}
	}

	denied := s.deniedNames(f)
	for _, name := range t.Names() {
		switch a := t.Answer(name); {
		case a == nil, isShown[name]:
		case coversClusters: // it is a finding
		case slices.Contains(denied, name): // it is an error
		case a.Error != nil && a.Error.Code == codes.NotFound:
			add("name-not-found", "%q does not exist: the server returned %s: %s%s", name, a.Error.Code, a.Error.Message, f.insteadOf(name))
		case a.Removed:
			add("name-removed", "%q does not exist: the server lists it as removed%s", name, f.insteadOf(name))
		}
	}
	return notes
}

// insteadOf names what the server has in place of a missing assignment, after a semicolon. It returns "" if that is unknown.
func (f *Fetched) insteadOf(name string) string {
	if service := f.serviceNames[name]; service != "" {
		return fmt.Sprintf("; the cluster of that name has the service_name %q", service)
	}

	others := f.Absent[name].Others
	if len(others) == 0 {
		return ""
	}
	likeness, isNarrowed := f.likeness[name]
	if !isNarrowed {
		likeness = suggest.Unrelated
	}
	return "; " + suggest.OnServer(others, likeness)
}

// Outcome turns the result of xds.Fetch into the command's error, which explains each name that got no response. what
// begins the error's text.
func (s *Server) Outcome(what string, f *Fetched, timeout time.Duration, err error) error {
	t := f.Tracker
	var noListeners error
	if f.lacksListeners {
		noListeners = Unanswered("%s: no answer for listeners within %s", what, timeout)
	}

	var failed *xds.StreamError
	switch {
	case f.Unconnected != nil:
		return s.Explain(f.Unconnected)
	case err == nil && t.Responses == 0: // no cluster uses EDS
		if refusal := cmp.Or(f.Refusals[served.Listeners], f.Refusals[served.Routes]); refusal != nil && len(f.Versions) == 0 {
			return s.Explain(refusal)
		}
		return noListeners
	case errors.As(err, &failed):
		return s.streamError(f, failed)
	case errors.Is(err, context.DeadlineExceeded):
		hasFailed := errors.As(t.LastClose, &failed) && t.Responses == 0
		isOnlySlow := hasFailed && failed.Code == codes.DeadlineExceeded && s.HasAnswered() // on an earlier connection
		if hasFailed && !isOnlySlow {
			return s.Explain(failed) // it was retried until the deadline
		}
	case err != nil:
		return err
	}

	var denial error
	if names := s.deniedNames(f); len(names) > 0 {
		denial = s.unknownNameError(what, f, names)
	}
	if silences := s.silences(f); len(silences) > 0 {
		return errors.Join(denial, s.silenceError(what, f, silences, timeout))
	}
	return errors.Join(denial, failedNames(what, f, s.Names), noListeners)
}

// streamError explains a failed request. Unary calls and REST have no other way to say that a name does not exist.
func (s *Server) streamError(f *Fetched, failed *xds.StreamError) error {
	err := s.Explain(failed)
	unknown := slices.IndexFunc(s.Names, func(name string) bool { return f.insteadOf(name) != "" })
	if unknown >= 0 {
		err = hint.With(err, fmt.Sprintf("the server has no %q%s", s.Names[unknown], f.insteadOf(s.Names[unknown])))
	}

	// The status 404 alone may be about the path or the node.
	if f.isNamed && (isNotFound(failed) || lacksPath(failed) && unknown >= 0) {
		return outcome.UnansweredError{Err: err}
	}
	return err
}

// deniedNames returns the assignments that the user or the bootstrap has named, and of which the server says that they do not
// exist. It leaves out those for which the command has a finding.
func (s *Server) deniedNames(f *Fetched) []string {
	if f.HasTargets || s.ReportsMissing && !f.isNamed {
		return nil
	}

	return slices.DeleteFunc(slices.Clone(s.FixedNames()), func(name string) bool {
		a := f.Tracker.Answer(name)
		isDenied := a != nil && (a.Removed || a.Error != nil && a.Error.Code == codes.NotFound)
		return !isDenied || f.Absent[name].Why == nil
	})
}

// failedNames is the error for names that the server answered with an error other than NotFound, and for unsupported names.
func failedNames(what string, f *Fetched, names []string) error {
	t := f.Tracker
	var errs []error
	for _, name := range t.Names() {
		a := t.Answer(name)
		hasFailed := a != nil && a.Error != nil && a.Error.Code != codes.NotFound
		if hasFailed && f.Absent[name].Why != nil {
			errs = append(errs, Unanswered("%s: the server returned an error for %q: %s: %s", what, name, a.Error.Code, a.Error.Message))
		}
	}

	if asked := t.Names(); len(asked) < len(names) {
		for _, name := range names {
			if !slices.Contains(asked, name) {
				errs = append(errs, Unanswered("%s: %q was not requested", what, name))
			}
		}
	}
	return errors.Join(errs...)
}
