package monitor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// proxyState is what the previous poll of a client showed about its subscriptions.
type proxyState struct {
	seen         bool
	disconnected string                       // the message of that fact, or ""
	rejections   map[admindump.Subject]uint64 // counted since the proxy started
	recorded     map[string]bool              // the messages of those that the client records
	faults       map[faultKey]bool            // the other things that are wrong
	rising       map[admindump.Subject]int    // the number of polls in a row that counted more rejections
}

type faultKey struct {
	admindump.Subject
	code admindump.Code
	rule string
}

// followState reports what has gone wrong since the previous poll. Rejections that were counted before the first one may be
// long past, so they are left out. stalled are the names whose absence another event has reported.
func (w *Watcher) followState(facts []*admindump.Fact, stalled []string, now time.Time) {
	was := w.proxy
	next := proxyState{
		seen: true, rejections: map[admindump.Subject]uint64{}, recorded: map[string]bool{}, faults: map[faultKey]bool{},
		rising: map[admindump.Subject]int{},
	}

	var fresh []*admindump.Fact
	for _, f := range facts {
		switch {
		case f.Rule() == admindump.ControlPlaneDisconnected:
			next.disconnected = cmp.Or(next.disconnected, f.Explained())
		case f.Code == admindump.Rejected:
			next.recorded[f.Message] = true
			if !was.recorded[f.Message] {
				w.Emit(Event{Kind: Failed, Code: CodeProxyRejected, Time: now, Name: f.ResourceName(), Text: f.Message})
			}
		case f.IsCounted():
			n, _ := strconv.ParseUint(f.Evidence[0].Value, 10, 64)
			next.rejections[f.Subject] += n
		case f.IsCurrentFault():
			key := faultKey{f.Subject, f.Code, f.Rule()}
			next.faults[key] = true
			isStalled := f.Code == admindump.NoAssignment || f.IsGRPC() && slices.ContainsFunc(stalled, f.IsAbout)
			if !was.faults[key] && !isStalled {
				fresh = append(fresh, f)
			}
		}
	}

	w.reportFaults(fresh, now)
	w.reportRejections(was, next, now)
	switch {
	case next.disconnected != "" && was.disconnected == "":
		w.Emit(Event{Kind: Warning, Code: CodeProxyDisconnected, Time: now, Text: next.disconnected})
	case next.disconnected == "" && was.disconnected != "":
		w.Emit(Event{Kind: Connected, Code: CodeProxyConnected, Time: now, Text: "the proxy is connected to its control plane again"})
	}
	w.proxy = next
}

// reportFaults emits a warning for each fact, or one for many of a kind.
func (w *Watcher) reportFaults(faults []*admindump.Fact, now time.Time) {
	emit := func(f *admindump.Fact, others string) {
		text := fmt.Sprintf("%s [%s]%s", f.Explained(), f.Rule(), others)
		w.Emit(Event{Kind: Warning, Code: CodeClientState, Time: now, Name: f.ResourceName(), Text: text})
	}

	for _, similar := range grouping.By(faults, (*admindump.Fact).Rule) {
		if len(similar) > phrase.Few {
			names := grouping.Map(similar[1:], (*admindump.Fact).ResourceName)
			emit(similar[0], "; likewise for "+phrase.QuotedList(names, phrase.Many))
			continue
		}
		for _, f := range similar {
			emit(f, "")
		}
	}
}

// reportRejections reports the counters that have risen, and fills in next.rising. Envoy counts one response for every cluster
// in it, so those are one event. A server may resend for ever, so a run of rejections is reported only when it begins and once
// it is evidently a loop.
func (w *Watcher) reportRejections(was, next proxyState, now time.Time) {
	const loopingPolls = 3
	type group struct {
		subject string // empty for assignments
		polls   int
	}

	clusters := map[group][]string{}
	for of, n := range next.rejections {
		// A recorded rejection of a listener hides the counter, which then only seems to rise.
		wasHidden := of.Kind == admindump.OfType && len(was.recorded) > 0 && was.rejections[of] == 0
		if !was.seen || n <= was.rejections[of] || wasHidden {
			continue
		}
		next.rising[of] = was.rising[of] + 1
		g := group{polls: next.rising[of]}
		if of.Kind != admindump.OfCluster {
			g.subject = of.String()
		}
		clusters[g] = append(clusters[g], of.Name)
	}

	groups := slices.SortedFunc(maps.Keys(clusters), func(a, b group) int {
		return cmp.Or(cmp.Compare(a.subject, b.subject), a.polls-b.polls)
	})
	for _, g := range groups {
		out := Event{Kind: Failed, Code: CodeProxyRejected, Time: now}
		subject := g.subject
		if names := clusters[g]; subject == "" {
			slices.Sort(names)
			subject = "the assignments of " + escape.Count(len(names), "cluster") + " (" + phrase.QuotedList(names, phrase.Few) + ")"
			if len(names) == 1 {
				out.Name = names[0]
				subject = fmt.Sprintf("the assignment of cluster %q", names[0])
			}
		}

		switch g.polls {
		case 1:
			out.Text = "the proxy rejected an update of " + subject + "; its log has the reason, and 'edsctl why' finds it in the source"
		case loopingPolls:
			out.Text = "the proxy keeps rejecting updates of " + subject + "; the server probably resends after every NACK"
		default:
			continue
		}
		w.Emit(out)
	}
}
