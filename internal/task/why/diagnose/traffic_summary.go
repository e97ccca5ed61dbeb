package diagnose

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
)

// summarize says what the period shows if nothing in it failed.
func (a *auditor) summarize() {
	if a.restarted {
		a.addRestart()
		return
	}

	serving := slices.DeleteFunc(slices.Clone(a.clusters), func(l *ledger) bool {
		isAskedAbout := !a.narrowed() || a.examined[l.subject]
		return l.limit == Warning || !isAskedAbout
	})
	ended := map[string]int64{}
	for _, l := range serving {
		ended[l.unit] += l.total
	}
	requests, connections := ended["request"], ended["connection"]
	failed := grouping.SumOf(serving, (*ledger).failed) + grouping.SumOf(serving, (*ledger).closedSilently)
	ofWholeProxy := !a.narrowed() && !a.proxy.narrowed
	if ofWholeProxy {
		if a.front().shows(answered) { // the clusters also count the calls of filters
			requests = a.front().of(answered)
		}
		failed += grouping.SumOf(a.listeners, (*ledger).failed)
	}

	who, which := "the proxy", ""
	if len(a.proxies) > 1 {
		who = a.proxy.Name
	}
	if !ofWholeProxy {
		which = " to these clusters"
	}

	blind := !a.showsManagers() && len(a.to.stats[admindump.MeshScope]) == 0
	unexplained := grouping.SumOf(serving, func(l *ledger) int64 { return l.unexplained })
	if unexplained > 0 && (a.kind != window || failed == 0) {
		a.note("uncounted-errors", "the hosts of %s have %s that no cluster counted: either gRPC calls failed, or /clusters and /stats were read at different times",
			who, escape.Count(int(unexplained), "error"))
	}
	if a.kind != window {
		return
	}
	if failed > 0 {
		a.sawResponses = a.sawResponses || !blind
		return
	}

	if connections > 0 {
		a.note("connections-passed", "%s passed %s%s to a host %s; its counters do not show whether each was answered",
			who, escape.Count(int(connections), "connection"), which, a.period)
	}
	switch {
	case requests == 0 && connections > 0:
	case requests == 0:
		what := fmt.Sprintf("what clients receive, because %s finished no request%s %s", who, which, a.period)
		a.idle = append(a.idle, Gap{what, a.proxy.addressed(observeLonger)})
	case blind:
		a.idle = append(a.idle, Gap{"the requests that reach no host, because " + who + " hides the statistics of its listeners", saveAccessLog})
		if unexplained == 0 {
			a.successes = append(a.successes, fmt.Sprintf("%s passed %s to a host %s", who, escape.Count(int(requests), "request"), a.period))
		}
	case unexplained > 0:
		a.sawResponses = true
	default:
		a.sawResponses = true
		a.successes = append(a.successes, fmt.Sprintf("%s handled %s%s %s", who, escape.Count(int(requests), "request"), which, a.period))
	}
}

// noteSuccesses says that no observed request failed. A cause can still fail others, such as those of a route without traffic.
func (d *diagnosis) noteSuccesses() {
	outcome := "and none failed"
	if slices.ContainsFunc(d.Causes, func(c *Cause) bool { return c.Effect == Failing }) {
		outcome = "but they did not include any that the causes affect"
	}
	for _, requests := range d.successes {
		d.note("none-failed", "%s, %s", requests, outcome)
	}
}

// leadWithMeasurements puts the count of failures before the message of each cause that has one.
func (d *diagnosis) leadWithMeasurements() {
	for _, c := range d.Causes {
		m := c.Measured
		if m == nil {
			continue
		}
		if c.Code == hostFailing && c.Effect == Warning {
			c.Code = hostErrors
		}
		link := ", because "
		if m.joined {
			link = ": "
		}
		target := m.ledger.target
		if m.severalTargets {
			target = "these clusters"
		}
		c.Message = fmt.Sprintf("%d of %s to %s failed %s%s%s",
			m.Failed, escape.Count(int(m.Total), m.ledger.unit), target, m.period, link, c.Message)
		if m.tooFew && c.Effect == Warning && !m.joined {
			c.Message += tooFewRequests
		}
	}
	if slices.ContainsFunc(d.Causes, func(c *Cause) bool { return c.counted }) {
		d.insertNote(0, diag.Notef("counters-are-totals", "counters are totals since the host was added or the proxy started, so a failure that they "+
			"show may be over, and one that has just begun looks small; 'edsctl why' on the running proxy shows the present"))
	}
}
