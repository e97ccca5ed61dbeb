package diagnose

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// mayBeOfRemovedHosts reports whether most failures of an entry can be those of hosts that /clusters no longer lists. A host's
// counters go with it, while those of its cluster stay.
func (a *auditor) mayBeOfRemovedHosts(l *ledger, e *entry) bool {
	if e.blame == nil || len(l.hosts) == 0 || !l.hosts[0].shows(hostRequests) {
		return false
	}

	uncounted := sample{e.n - grouping.SumOf(l.hosts, e.blame), e.n}
	if !uncounted.mostlyFailed() {
		return false
	}
	if e.hostStat == hostRefusals { // a request without a connection is no attempt
		return true
	}

	sent := l.stats.of(attempts)
	if l.inMesh {
		sent = l.total
	}
	elsewhere := sent - grouping.SumOf(l.hosts, func(h hostCounts) int64 { return h.of(hostRequests) })
	if a.kind == window && negligible(elsewhere, sent) { // the two pages are not read at the same instant
		return false
	}
	return 2*elsewhere > uncounted.failed
}

// addFailuresOfRemovedHosts blames only those of the present hosts that fail by their own counters. The effect stays, because
// pages that were saved at different times look the same.
func (a *auditor) addFailuresOfRemovedHosts(l *ledger, e *entry, effect Effect) {
	failing := slices.DeleteFunc(l.blamed(e.blame), func(h hostCounts) bool { return !a.rule.convinces(h.attempts(e.reason)) })
	isExplained := a.explanation(l, e) != nil
	a.addFailures(l, e, effect, failing)
	if e.cause == nil || isExplained {
		return
	}

	const format = "; the present hosts count %d of these failures, so the rest may be from hosts that were removed or replaced"
	e.cause.Message += fmt.Sprintf(format, grouping.SumOf(l.hosts, e.blame))
}
