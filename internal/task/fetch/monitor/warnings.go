package monitor

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// warningLog keeps a warning from being repeated while its rule applies to an assignment.
type warningLog struct {
	active map[string]map[string]bool // the rules, by assignment
	fresh  []warning                  // of the current response
}

// warning is the first finding of a rule in one version of an assignment.
type warning struct {
	name, version string
	rule, message string
}

// collectWarnings takes a version of an assignment with the checker's report on it.
func (w *Watcher) collectWarnings(name, version string, r *eds.Resource, report *validate.Report) {
	if w.SelectWarnings == nil || report == nil {
		return
	}

	findings := slices.DeleteFunc(w.SelectWarnings(report), w.reading.Explains)
	for _, c := range w.held().users[name] {
		if r.Cluster != nil && r.Cluster.Message != c.message { // fetch, too, checks every cluster that shares it
			shared := *r
			shared.Cluster = &eds.Cluster{Message: c.message}
			findings = append(findings, w.SelectWarnings(w.Checker.reportAlone(shared))...)
		}
	}
	w.warnings.update(name, version, findings)
}

// refreshWarnings checks the accepted version of an assignment again, because its cluster has changed.
func (w *Watcher) refreshWarnings(name, version string) {
	s := w.state(name)
	if w.SelectWarnings == nil || s.rejected != nil { // the warnings of a rejected version stay
		return
	}

	r := w.Checker.pair(s.accepted.resource)
	w.collectWarnings(name, version, r, w.Checker.reportAlone(*r))
}

func (l *warningLog) update(name, version string, findings []*diag.Finding) {
	rules := map[string]bool{}
	for _, f := range findings {
		if !rules[f.Rule] && !l.active[name][f.Rule] {
			l.fresh = append(l.fresh, warning{name, version, f.Rule, f.Message})
		}
		rules[f.Rule] = true
	}

	if l.active == nil {
		l.active = map[string]map[string]bool{}
	}
	l.active[name] = rules
}

// reportWarnings emits the warnings that a response has brought.
func (w *Watcher) reportWarnings(ev *xds.Event) {
	for _, ofRule := range grouping.By(w.warnings.fresh, func(one warning) string { return one.rule }) {
		groups := [][]warning{ofRule}
		if len(ofRule) <= phrase.Few {
			groups = grouping.By(ofRule, func(one warning) string { return one.message })
		}
		for _, same := range groups {
			w.Emit(Event{Kind: Warning, Rule: same[0].rule, Time: ev.Time, Name: same[0].name, Version: same[0].version, Text: warningText(same)})
		}
	}
	w.warnings.fresh = nil
}

// warningText words the first of some warnings of one rule, and counts them.
func warningText(same []warning) string {
	text := fmt.Sprintf("%s [%s]", same[0].message, same[0].rule)
	if len(same) == 1 {
		return text
	}

	names := grouping.Map(same, func(one warning) string { return one.name })
	return fmt.Sprintf("%s; %d assignments get this warning: %s", text, len(names), phrase.QuotedList(names, phrase.Few))
}
