package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

func (d *diagnosis) hasLogs() bool {
	return slices.ContainsFunc(d.inv.Files, func(f *workspace.File) bool { return f.Log != nil })
}

func (d *diagnosis) addLogs() {
	var requests []loggedRequests
	state := slices.DeleteFunc(slices.Clone(d.Causes), func(c *Cause) bool { return c.proxy == "" || c.passed })
	for _, f := range d.inv.Files {
		if f.Log == nil {
			continue
		}
		d.Checked.Logs++
		d.addEvents(f, state)
		d.gapForLines(f.Name, f.Log.Unknown, "message", "at warning level or above that edsctl does not know")
		d.gapForLines(f.Name, f.Log.Unread, "line", "in a format that edsctl does not read")
		d.gapForLines(f.Name, f.Log.Merged, "line", "without their hosts and reasons, because too many differ")
		for _, r := range f.Log.Requests {
			requests = append(requests, judgeLogged(f.Name, r))
		}
	}
	d.addAccessLogs(requests)
	d.addHostEvents()
}

func (d *diagnosis) gapForLines(file string, lines envoylog.Lines, noun, what string) {
	if lines.Count > 0 {
		d.gap(fmt.Sprintf("%s %s, the first at %s:%d", escape.Count(lines.Count, noun), what, file, lines.First), "")
	}
}

// during says when something was logged, after a space. It returns "" if the log has no times.
func during(p envoylog.Period) string {
	first, last := p.First.Time.Format(time.DateTime), p.Last.Time.Format(time.DateTime)
	switch {
	case p.First.Time.IsZero() || p.Last.Time.IsZero():
		return ""
	case first == last:
		return " at " + first
	}
	return " from " + first + " to " + strings.TrimPrefix(last, p.First.Time.Format(time.DateOnly+" "))
}

func at(p envoylog.Place) string { return during(envoylog.Period{First: p, Last: p}) }

// evidenceOf points to the last entry of an event, and says when it was logged.
func evidenceOf(file string, e *envoylog.Event) Evidence {
	value := strings.TrimSpace(during(e.Period))
	if e.Count > 1 {
		value = fmt.Sprintf("the last of %d such messages%s", e.Count, during(e.Period))
	}
	if e.Source != "" {
		value = strings.TrimSpace("in " + e.Source + " " + value)
	}
	return Evidence{File: file, Line: e.Last.Line, Value: value}
}

// addEvents adds the events about the process and its configuration. state has the causes in the pages of running proxies.
func (d *diagnosis) addEvents(f *workspace.File, state []*Cause) {
	repeated, unusable := joinRejections(f.Log.Events)
	for _, e := range f.Log.Events {
		c, ok := describeEvent(e)
		if !ok || repeated[e] {
			continue
		}
		if e.Kind == envoylog.Closed && isRoutine(e) {
			d.note("stream-ended", "%s:%d: a stream to the control plane ended without an error, as many do at intervals", f.Name, e.Last.Line)
			continue
		}
		c.Evidence = []Evidence{evidenceOf(f.Name, e)}
		if unusable[e] {
			c.Effect = Failing
			c.Message += "; it has no earlier version, so calls fail"
		}
		d.addEvent(c, e, state)
	}
}

// joinRejections finds the events that only repeat an error of a gRPC client, and the rejections that they repeat.
func joinRejections(events []*envoylog.Event) (repeated, unusable map[*envoylog.Event]bool) {
	repeated = map[*envoylog.Event]bool{}
	unusable = map[*envoylog.Event]bool{}
	latest := map[string]*envoylog.Event{}      // by source and type
	reported := map[string]bool{}               // by source and reason
	for _, e := range slices.Backward(events) { // the client may log an error just before its first rejection
		if e.Kind == envoylog.Rejected && e.GRPC {
			latest[e.Source+e.Type] = e
		}
	}

	for _, e := range events {
		if e.Kind == envoylog.Unusable {
			reported[e.Source+e.Detail] = true
		}
		switch rejection := latest[e.Source+e.Type]; {
		case e.Kind == envoylog.ResolverError:
			repeated[e] = reported[e.Source+e.Detail]
		case e.Kind == envoylog.Rejected && e.GRPC:
			latest[e.Source+e.Type] = e
		case e.Kind == envoylog.Unusable && repeatsReason(e, rejection):
			repeated[e] = true
			unusable[rejection] = e.Recovered.Line == 0 && rejection.Recovered.Line == 0
		}
	}
	return repeated, unusable
}

// repeatsReason reports whether an event gives the reason of a rejection, which may be nil.
func repeatsReason(e, rejection *envoylog.Event) bool {
	return rejection != nil && e.Detail != "" && strings.Contains(rejection.Detail, e.Detail)
}

// describeEvent returns the cause for an event if that still applied. It returns false for events about hosts.
func describeEvent(e *envoylog.Event) (c Cause, ok bool) {
	c = Cause{Effect: NotApplied, Subject: e.Type, kind: admindump.OfType}
	subject := admindump.Subject{Kind: admindump.OfType, Name: e.Type}.String()
	c.reason = cmp.Or(e.Detail, "no reason is given")
	client := "the proxy"
	if e.GRPC {
		client = "the gRPC client"
	}

	switch e.Kind {
	case envoylog.Rejected:
		c.Code, c.stage, c.Fix = rejected, atRejection, fixRejected
		c.Message = fmt.Sprintf("%s rejected an update of %s: %s", client, subject, c.reason)
	case envoylog.TimedOut:
		c.Code, c.stage, c.Fix = notReceived, atDelivery, fixNotServed
		c.Message = fmt.Sprintf("the proxy stopped waiting for %s after initial_fetch_timeout, and went on without them", subject)
		if e.Type != "CDS" && e.Type != "LDS" {
			c.Message = "the proxy stopped waiting for one of " + subject +
				" after initial_fetch_timeout; the log does not say which, or whether it came later"
		}
	case envoylog.Unusable:
		describeUnusable(&c, e, subject)
	case envoylog.NoVirtualHost, envoylog.NoAPIListener, envoylog.ResolverError:
		describeResolverError(&c, e)
	case envoylog.Closed:
		c.Code, c.stage, c.Fix = disconnected, atConnection, fixForStream(e)
		c.Message = "the stream to the control plane was closed"
		if e.Status >= 0 {
			c.Message += fmt.Sprintf(" with gRPC status %d", e.Status)
		}
		if e.Detail != "" {
			c.Message += ": " + e.Detail
		}
	case envoylog.PollFailed: // Envoy logs no poll that succeeds, and a server may hold one until it times out
		c.Code, c.stage, c.Effect = disconnected, atConnection, Possible
		c.Message = "the proxy failed to poll its control plane over REST for " + subject
		c.Fix = "check that the control plane is running, and that it answers with status 200 within the request_timeout of the api_config_source"
	case envoylog.Unwatched:
		c.Code, c.stage, c.Effect = resendLoop, atDelivery, Warning
		c.Message = fmt.Sprintf("the control plane keeps sending %s in a loop, although the proxy asks for none (Ignoring unwatched type URL)", subject)
		c.Fix = "make the server take an empty resource_names, after one with names, as the end of the subscription, and not answer an ACK with the same version"
		return c, e.IsFlood()
	case envoylog.StartFailed:
		c.Code, c.stage, c.Effect = startFailed, atStartUp, Failing
		c.Message = "Envoy did not start: " + c.reason
		c.Fix = "correct the bootstrap; 'edsctl validate' shows the place"
	case envoylog.Crashed:
		c.Code, c.stage, c.Effect = crashed, atStartUp, Failing
		c.Message = "Envoy crashed: " + c.reason
		c.Fix = "run 'edsctl validate', which knows some configurations that crash Envoy; otherwise report the backtrace to Envoy"
	default:
		return c, false
	}
	return c, true
}

func describeUnusable(c *Cause, e *envoylog.Event, subject string) {
	c.Code, c.stage, c.Effect = notReceived, atDelivery, Failing
	c.Fix = "make the control plane serve a valid resource under exactly that name, to this node's id and cluster"
	c.Message = fmt.Sprintf("the gRPC client lacks %q among %s, so the calls that need it fail", e.Name, subject)
	if e.Detail == "" || strings.HasSuffix(e.Detail, "has been removed") { // grpc-go says that also if it never came
		c.Message += ": the control plane has not sent it, or has removed it"
		return
	}
	c.Message += ": " + e.Detail
}

// addEvent adds the cause for an event, as a warning if that is over: a later line shows an accepted update of its type, or it
// fails no requests and the proxy's pages no longer show it. A closed stream, a failed poll and a crash are also over if the log
// goes on without them.
func (d *diagnosis) addEvent(c Cause, e *envoylog.Event, state []*Cause) {
	switch {
	case e.Recovered.Line > 0:
		end := "accepted a later update"
		if c.stage == atStartUp {
			end = "started later"
		}
		c.Effect = Warning
		c.Message += "; it " + end
		c.Evidence = append(c.Evidence, Evidence{File: c.Evidence[0].File, Line: e.Recovered.Line, Value: "it was over" + at(e.Recovered)})
	case d.addToState(&c, state):
		return
	case e.Source == "" && d.contradicted(&c, state): // the pages may be those of another pod
		c.Effect = Warning
		c.Message += "; its admin pages no longer show that"
	case e.Old && (c.Code == disconnected || c.Code == crashed): // a client logs each failed attempt to connect
		c.Effect = Warning
		c.Message += "; the log goes on for more than " + recentMinutes() + " without that"
	case e.Old && c.Effect == Failing && e.GRPC:
		c.Effect = Possible
		c.gap = Gap{"whether the gRPC client has received the resource since, which it logs only at verbose levels", askGRPCClient}
	case e.Kind == envoylog.PollFailed:
		c.gap = Gap{"whether a later poll has succeeded, which the log does not show", askProxy}
	case e.Kind == envoylog.Closed:
		c.Message += "; the log shows no update after that"
	}
	d.add(c)
}

func recentMinutes() string { return escape.Count(int(envoylog.Recent.Minutes()), "minute") }

// addToState gives an event to the causes that show the same in the pages of the only proxy, and reports whether there are any.
func (d *diagnosis) addToState(event *Cause, state []*Cause) (found bool) {
	if len(d.proxies) != 1 {
		return false
	}

	for _, c := range state {
		if c.showsEvent(event) {
			c.takeEvent(event)
			found = true
		}
	}
	return found
}

// showsEvent reports whether a cause from a proxy's pages is the same fault as an event in its log.
func (c *Cause) showsEvent(event *Cause) bool {
	types := map[admindump.SubjectKind]string{
		admindump.OfCluster: "EDS", admindump.OfListener: "LDS", admindump.OfRoutes: "RDS", admindump.OfSecret: "SDS",
	}
	switch {
	case c.Code != event.Code:
		return false
	case c.Code == disconnected:
		return true
	case cmp.Or(types[c.kind], c.Subject) != event.Subject:
		return false
	}

	hasRecordedReason := c.Code == rejected && !c.validated && c.stage != atCountedRejection
	return !hasRecordedReason || sameRejection(c.reason, event.reason)
}

// takeEvent completes a cause with what the log says about it.
func (c *Cause) takeEvent(event *Cause) {
	evidence := event.Evidence[0]
	switch {
	case c.Code == disconnected:
		c.Fix = event.Fix
		evidence.Value = event.Message
	case c.stage == atCountedRejection && !c.validated:
		c.stage = atRejection
		c.Fix = fixRejected
		c.reason = event.reason
		c.Message += "; its log gives the reason: " + event.reason
	}
	c.Evidence = append(c.Evidence, evidence)
}

// sameRejection reports whether a log repeats a known reason. Only its last part is compared, because Envoy begins the
// text differently in logs and dumps.
func sameRejection(known, logged string) bool {
	parts := strings.Split(known, ": ")
	return known != "" && strings.Contains(logged, parts[len(parts)-1])
}

// contradicted reports whether the admin pages, which show the present, have no trace of an event in a log.
func (d *diagnosis) contradicted(event *Cause, state []*Cause) bool {
	for _, p := range d.proxies {
		if len(p.Unchecked) > 0 || !p.ShowsListeners {
			return false
		}
	}

	isTrace := func(c *Cause) bool {
		leftClusterEmpty := event.Code == notReceived && c.Code == noHosts
		return c.Code == event.Code || leftClusterEmpty
	}
	wouldLeaveTrace := event.Effect == NotApplied || event.Effect == Possible
	return len(d.proxies) > 0 && wouldLeaveTrace && !slices.ContainsFunc(state, isTrace)
}

// isRoutine reports whether a stream ended as it does when a server limits the age of its connections.
func isRoutine(e *envoylog.Event) bool {
	const ok, canceled, internal = 0, 1, 13
	if e.GRPC && (e.Status == canceled || e.Detail == "EOF") { // the client or the server has finished
		return true
	}
	wasResetSilently := e.Status == internal && e.Detail == ""
	return e.Status == ok || wasResetSilently
}

func fixForStream(e *envoylog.Event) string {
	const unknown, denied, exhausted, unimplemented, unauthenticated = 2, 7, 8, 12, 16
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(e.Detail, word) })
	}
	// These texts are from the gRPC libraries of servers. In a gRPC client's log, they may be about its own limit.
	serverRefusedSize := !e.GRPC && has("grpc: received message", "SERVER: Received message larger", "gRPC message exceeds maximum size")

	switch {
	case serverRefusedSize:
		return "raise the control plane's limit on received messages (MaxRecvMsgSize in grpc-go), because the server refused the proxy's request as too large"
	case e.Status == unimplemented:
		return "make the control plane serve the discovery service and API version that the bootstrap asks for"
	case e.Status == denied || e.Status == unauthenticated:
		return "check the token or client certificate"
	case has("too_many_pings", "Too many pings", "ENHANCE_YOUR_CALM"):
		return "the server refuses the keepalive pings: send them less often, or lower the server's keepalive enforcement (MinTime)"
	case e.Status == exhausted:
		return "raise the limit on messages or streams that the error names"
	case has("TLS", "x509", "CERTIFICATE", "handshake"):
		return "check the certificates, the trusted CA and the server name on both sides"
	case e.GRPC && e.Status != unknown:
		return "check that the control plane is running, and server_uri and channel_creds in the client's bootstrap"
	case has("no healthy upstream", "no such host", "lookup "):
		return "check that the control plane's name resolves, and that the cluster that leads to it has a healthy host"
	case has("protocol error", "connection termination"):
		return "check that the cluster that leads to the control plane uses HTTP/2 and TLS as the server expects, and that the server was not restarted"
	case e.Status == unknown:
		return "read the control plane's log, since it ended the stream with this error"
	}
	return fixConnection
}
