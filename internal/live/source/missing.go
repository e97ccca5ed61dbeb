package source

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// requests records the requests for assignments and their responses. It is safe for concurrent use.
type requests struct {
	given map[string]bool // if set, other names are requested only for their sake, and are not awaited

	mu        sync.Mutex
	waiting   map[string]*request // by name
	arrived   map[string]bool
	streams   map[int]*request
	responses int
	listed    []string // the sorted names of all the server's assignments, if it lists them
	hasListed bool     // it has been asked for them
}

// request is what one stream has asked for.
type request struct {
	names      []string
	isADS      bool
	isDelta    bool
	isOpened   bool
	isAnswered bool
}

func newRequests() *requests {
	return &requests{waiting: map[string]*request{}, arrived: map[string]bool{}, streams: map[int]*request{}}
}

func (r *requests) add(ev *xds.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.streams[ev.Stream] == nil {
		r.streams[ev.Stream] = &request{isADS: strings.Contains(ev.Method, "Aggregated"), isDelta: strings.Contains(ev.Method, "/Delta")}
	}
	switch stream := r.streams[ev.Stream]; {
	case ev.Kind == xds.Opened:
		stream.isOpened = true
	case ev.IsCDS():
	case ev.Kind == xds.Sent && len(ev.Names) > 0:
		stream.names = ev.Names
		for _, name := range ev.Names {
			isAwaited := len(r.given) == 0 || r.given[name]
			if isAwaited && !r.arrived[name] {
				r.waiting[name] = stream
			}
		}
	case ev.Kind == xds.Received:
		if stream.isOpened { // polls are repeated whether or not anything has changed
			r.responses++
		}
		stream.isAnswered = true
		for _, item := range ev.Resources {
			if item.Asked {
				r.arrived[item.Name] = true
				delete(r.waiting, item.Name)
			}
		}
	}
}

// pending returns the sorted names that have not come, and a number that grows with every new name and response.
func (r *requests) pending() (names []string, progress int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Keys(r.waiting)), r.responses + len(r.waiting) + len(r.arrived)
}

// names returns the assignments that have come or are awaited.
func (r *requests) names() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.AppendSeq(slices.Collect(maps.Keys(r.arrived)), maps.Keys(r.waiting))
}

// awaitStall returns the pending names once nothing has happened for some time, or nil when ctx ends. Assignments that wait
// for their clusters have not stalled.
func (f *fetch) awaitStall(ctx context.Context, quiet time.Duration) []string {
	const steps = 4
	for last, idle := 0, 0; sleep(ctx, quiet/steps); {
		names, progress := f.requests.pending()
		if idle++; progress != last {
			last, idle = progress, 1
		}
		if idle >= steps && len(names) > 0 && !f.server.AwaitsClusters() {
			return names
		}
	}
	return nil
}

// listAssignments asks which assignments the server has, through the service that was asked for one of them.
func (f *fetch) listAssignments(ctx context.Context, name string, wait time.Duration) {
	r := f.requests
	r.listed = f.listing.get(ctx, r.of(name).isADS, wait)
	r.hasListed = true
}

// of returns the request for a pending name, or the zero value.
func (r *requests) of(name string) request {
	r.mu.Lock()
	defer r.mu.Unlock()
	return *cmp.Or(r.waiting[name], &request{})
}

func (r *requests) isListed(name string) bool {
	_, found := slices.BinarySearch(r.listed, name)
	return found
}

// isStateOfWorldByName reports whether a request is of the kind that a server in ADS mode may withhold.
func (r request) isStateOfWorldByName() bool { return !r.isDelta && len(r.names) > 0 }

// isWithheld reports whether the server has an assignment, and ignores its request because that leaves out another.
func (r *requests) isWithheld(name string) bool {
	asked := r.of(name)
	isPending := asked.isStateOfWorldByName() && !asked.isAnswered
	if !isPending || !r.isListed(name) || r.answersPart() {
		return false
	}
	return len(r.listed) > len(asked.names) || len(without(r.listed, asked.names)) > 0
}

// answersPart reports whether the server has answered a request for only some of its assignments, and so is not in ADS mode.
func (r *requests) answersPart() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, stream := range r.streams {
		if stream.isAnswered && stream.isStateOfWorldByName() && len(stream.names) < len(r.listed) {
			return true
		}
	}
	return false
}

// mayCome reports whether the server's list leaves hope for a pending name.
func (r *requests) mayCome(name string) bool {
	if len(r.listed) == 0 {
		return true
	}
	return r.isListed(name) && !r.isWithheld(name)
}

// without returns the names that are not among others.
func without(names, others []string) []string {
	isOther := make(map[string]bool, len(others))
	for _, name := range others {
		isOther[name] = true
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return isOther[name] })
}

// explainAssignments records why each subscription to an assignment has none.
func (f *fetch) explainAssignments(ctx context.Context) {
	t, r := f.Tracker, f.requests
	absent := slices.DeleteFunc(f.absentNames(), f.isInline)
	if len(absent) > 0 && !r.hasListed && ctx.Err() == nil {
		f.listAssignments(ctx, absent[0], minPatience)
	}
	r.listed = f.listing.latest // the check for withheld names may have waited longer for them
	if len(f.server.Names) == 0 {
		absent = without(absent, f.skipOtherServers(absent))
	}
	if len(r.listed) > 0 {
		f.server.hasAnswered.Store(true)
	}
	if len(absent) == 0 {
		return
	}

	var used, inline []string // they show what the user may have meant
	if f.isNamed {
		used, inline = clusterNames(f.clusters.resources)
	}
	unused := without(slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.listed, t.Strangers)))), t.Names())
	others := without(slices.Compact(slices.Sorted(slices.Values(slices.Concat(unused, used, inline)))), t.Names())
	causes := map[string]string{}
	for _, silence := range t.Explain(f.server.Options, f.server.Preset) {
		causes[silence.Name] = silence.Cause
	}

	for _, name := range absent {
		m := served.Missing{Type: served.Assignments, Name: name, Others: nearestFirst(name, others), Silent: true}
		if f.isNamed {
			m.Others, f.likeness[name] = f.suggestions(name, others)
			if service := f.serviceName(name); service != name {
				f.serviceNames[name] = service
			}
		}

		a, asked := t.Answer(name), r.of(name)
		hasError := a != nil && a.Error != nil
		isUnused := f.isNamed && f.clusters.answered && !slices.Contains(used, name)
		showsAbsence := len(r.listed) > 0 || asked.isAnswered || isUnused || f.endedEarly
		switch {
		case hasError && a.Error.Code == codes.Unimplemented:
			m.Why = delivery.Unimplemented("EDS")
		case hasError && a.Error.Code != codes.NotFound:
			m.Why = delivery.Unanswered(fmt.Sprintf("the server returned %s: %s", a.Error.Code, a.Error.Message))
		case a != nil, !r.isListed(name) && showsAbsence:
			m.Silent = false
			m.Why = delivery.NoAssignment(name, m.Others)
			f.knownCauses[name] = delivery.Cause{Kind: delivery.LacksName}
		case r.isWithheld(name):
			m.Withheld = true
			m.Others = nearestFirst(name, unused)
			m.Why = delivery.Withheld(unused)
			if len(asked.names) < len(t.Names()) {
				m.Why = delivery.WithheldFromOwnStream()
			}
			f.knownCauses[name] = f.withheldCause(m.Why, without(unused, asked.names))
		case t.EDSResponses > 0 && (!asked.isAnswered || r.isListed(name)): // the other responses say nothing about this name
			m.Why = delivery.OutOfTime()
			f.knownCauses[name] = delivery.Cause{Kind: delivery.Slow, Text: m.Why.Message}
		default:
			m.Why = delivery.Unanswered(causes[name])
		}
		f.Absent[name] = m
		f.set.Missing = append(f.set.Missing, m)
	}
}

// withheldCause blames the server only if the client's own request would be ignored too. omitted are the assignments that
// edsctl's request left out.
func (f *fetch) withheldCause(why *delivery.Explanation, omitted []string) delivery.Cause {
	if fault := f.server.rejectedClusterOf(omitted); fault != nil {
		return withheldByRejection(fault)
	}
	if !f.isNamed || len(omitted) == 0 {
		return delivery.Cause{Text: why.Message, Remedy: why.Fix}
	}

	leftovers := f.leftovers()
	if len(leftovers) == 0 {
		const format = "the server withholds assignments from a client that does not also ask for %s, as a snapshot cache in ADS mode does"
		return delivery.Cause{Text: fmt.Sprintf(format, phrase.QuotedList(omitted, phrase.Few)), Remedy: delivery.TryDelta}
	}

	why = delivery.Withheld(leftovers)
	if f.server.Proxy.config == nil {
		return delivery.Cause{Text: why.Message, Remedy: "if a static cluster uses it, pass --bootstrap; otherwise " + why.Fix}
	}
	return delivery.Cause{Text: why.Message, Remedy: why.Fix}
}

// leftovers returns the server's assignments that none of Envoy's clusters uses, or nil if those are unknown.
func (f *fetch) leftovers() []string {
	used := grouping.Map(f.edsClusters(), envoyapi.EDSName)
	lacksClusters := f.list.Asks(f.list.Clusters) && !f.clusters.answered
	if lacksClusters || len(used) == 0 || !f.server.namesAreSelection() {
		return nil
	}
	return without(f.requests.listed, used)
}

// nearestFirst moves the name that is most like a given one to the front.
func nearestFirst(name string, others []string) []string {
	if near, ok := diag.Nearest(name, others); ok {
		return append([]string{near}, without(others, []string{near})...)
	}
	return others
}

// skipOtherServers notes and returns the assignments that come from another server. Without a bootstrap, that is taken to be so
// if the clusters name several servers, and this one has none of the assignments of one of them.
func (f *fetch) skipOtherServers(absent []string) []string {
	l := f.list
	f.noteNotAsked(served.Assignments, l.Assignments...)

	isThisServer := map[string]bool{}
	for _, e := range l.Assignments {
		if l.Asks(e) && (f.requests.isListed(e.Name) || !slices.Contains(absent, e.Name)) {
			isThisServer[subscription.ServerName(e.API())] = true
		}
	}
	if len(isThisServer) == 0 {
		return nil
	}

	var names, servers []string
	for _, e := range l.Assignments {
		server := subscription.ServerName(e.API())
		namesOtherServer := server != "" && !isThisServer[server]
		if namesOtherServer && l.Asks(e) && !l.IsOwed(e) {
			names = append(names, e.Name)
			servers = append(servers, server)
		}
	}

	if len(names) > 0 {
		f.Unread[served.Assignments] = fmt.Sprintf("this server did not send %s; the eds_config names %s, which is probably another server that edsctl did not ask (--bootstrap settles that)",
			phrase.QuotedList(names, phrase.Few), phrase.QuotedList(slices.Compact(servers), phrase.Few))
	}
	return names
}

// noteNotAsked records the subscriptions that go to other servers.
func (f *fetch) noteNotAsked(t served.Type, entries ...subscription.Entry) {
	var names []string
	servers := map[string]bool{}
	for _, e := range entries {
		if server := f.list.OtherServer(e); server != "" {
			names = append(names, e.Name)
			servers[server] = true
		}
	}
	if len(names) == 0 {
		return
	}
	what := "them"
	if names[0] != "" {
		what = phrase.QuotedList(slices.Compact(slices.Sorted(slices.Values(names))), phrase.Few)
	}
	f.Unread[t] = fmt.Sprintf("the proxy gets %s from another server (%s), which edsctl did not ask", what, phrase.List(slices.Sorted(maps.Keys(servers)), phrase.Few))
}
