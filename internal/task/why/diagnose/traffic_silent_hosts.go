package diagnose

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// closedSilently returns how many connections of a TCP proxy were opened and closed while no host of the cluster sent a byte. It
// leaves out probes, whose clients send nothing either and close first.
func (l *ledger) closedSilently() int64 {
	c := l.stats
	if l.unit != "connection" || !c.shows(bytesReceived) || c.of(bytesReceived) > 0 {
		return 0
	}
	closed := c.of(closedLast)
	if c.of(bytesSent) > 0 {
		closed += c.of(closedByHost)
	}
	return min(closed, c.of(attempts))
}

// addSilentHosts reports hosts that accept connections and close them without an answer, as a port that forwards to nothing does.
func (a *auditor) addSilentHosts(l *ledger) {
	n := l.closedSilently()
	if n == 0 || a.kind == history {
		return
	}
	c := Cause{
		Code: noResponse, Effect: Warning, Subject: l.subject, kind: l.kind, stage: atResponse, proxy: a.proxy.Name,
		counted: a.kind == lifetime,
		Message: fmt.Sprintf("%d of %s to %s ended %s without a byte from %s",
			n, escape.Count(int(l.total), l.unit), l.target, a.period, nameHosts(l.blamed(hostCounts.ended))),
		Evidence: slices.Concat([]Evidence{{File: a.proxy.fileOf("/stats"), Name: l.stats[0].to[bytesReceived].Name, Value: a.rise(0)}},
			a.evidence(l.stats, bytesSent, closedLast, closedByHost)),
		Fix: sentNothing.fix,
	}
	// A protocol such as syslog has no answers. Its hosts have never sent anything, and its clients close first.
	expectsAnswers := l.stats.now(bytesReceived) > 0 || 2*l.stats.of(closedLast) > n
	if expectsAnswers && l.stats.of(bytesSent) > 0 && a.rule.convinces(sample{n, l.total}) {
		c.Effect = weaker(Possible, l.limit)
	} else {
		c.Message += ", which is normal only for a protocol without answers"
	}
	a.add(c)
}
