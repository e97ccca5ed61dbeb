package diagnose

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// pastFailure is a reason for which a few requests failed before the observation, and none during it.
type pastFailure struct {
	ledger *ledger
	entry  *entry
}

// collectRareFailures sets aside the earlier failures of a ledger that are too few to matter one by one.
func (a *auditor) collectRareFailures(l *ledger) {
	outsideQuestion := l.kind != "" && a.narrowed() && !a.examined[l.subject]
	if a.kind != history || l.limit == Warning || outsideQuestion {
		return
	}
	for _, e := range l.entries {
		ofAnyRoute := e.perRoute && a.Request != nil && l.kind == ""
		if e.of == nil && !ofAnyRoute && !a.isReportedNow(l, e) {
			a.rare = append(a.rare, pastFailure{l, e})
		}
	}
}

// isReportedNow reports whether a cause about the present covers an earlier failure.
func (a *auditor) isReportedNow(l *ledger, e *entry) bool {
	now := cmp.Or(a.present.ledgerLike(l), &ledger{})
	continues := slices.ContainsFunc(now.entries, func(x *entry) bool { return x.reason == e.reason })
	return continues || e.code == certificateExpired || a.explanation(l, e) != nil
}

// addRareFailures reports the most frequent one and counts the others, since a proxy that has run for long has many.
func (a *auditor) addRareFailures() {
	if len(a.rare) == 0 {
		return
	}
	worst := slices.MaxFunc(a.rare, func(x, y pastFailure) int { return cmp.Compare(x.entry.n, y.entry.n) })
	a.addEntry(worst.ledger, worst.entry, Warning)
	if others := grouping.SumOf(a.rare, func(f pastFailure) int64 { return f.entry.n }) - worst.entry.n; others > 0 {
		a.note("earlier-failures", "%s counted %s earlier; --observe 0 lists all", a.proxy.Name, escape.Count(int(others), "other failure"))
	}
}
