package monitor

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Problems collects the errors and warnings in events, to tell at the end which of them are over.
type Problems struct {
	findings []diag.Finding  // a fault of the server has no rule
	stalled  map[string]bool // the assignments that have failed to arrive, or have expired
}

// Add takes an event that was printed.
func (p *Problems) Add(ev Event) {
	switch ev.Kind {
	case Warning:
		p.add(diag.Warning, ev.Name, ev.Rule)
	case Failed:
		p.add(diag.Error, ev.Name, "")
	}

	if ev.Report != nil {
		for _, f := range ev.Report.Findings {
			if f.Severity == diag.Error { // warnings have events of their own
				p.findings = append(p.findings, f)
			}
		}
	}
	if ev.Change != nil {
		for _, problem := range ev.Change.Problems {
			p.add(lint.Lookup(problem.Rule).Severity, ev.Name, problem.Rule)
		}
	}

	if slices.Contains([]Kind{Stalled, Expired, Failed}, ev.Kind) || ev.Code == CodeUnknownName {
		if p.stalled == nil {
			p.stalled = map[string]bool{}
		}
		p.stalled[ev.Name] = true
	}
}

func (p *Problems) add(severity diag.Severity, name, rule string) {
	p.findings = append(p.findings, diag.Finding{Severity: severity, Resource: name, Rule: rule})
}

// Over counts the problems of a severity that the final report does not have. A fault of the server lasts while its
// assignment is stalled.
func (p *Problems) Over(severity diag.Severity, final *validate.Report, stalled []string) (n int) {
	for _, f := range p.findings {
		isLasting := f.Rule == "" && slices.Contains(stalled, f.Resource)
		if f.Severity == severity && !isLasting && !hasFinding(final, f) {
			n++
		}
	}
	return n
}

// StillStalled returns the assignments that failed to arrive or expired, and for which the client still has no endpoints.
func (p *Problems) StillStalled(w *Watcher) (names []string) {
	for _, name := range w.subscriptions() {
		hasRecovered := w.holds(name) && w.states[name].hasEndpoints()
		if p.stalled[name] && !hasRecovered {
			names = append(names, name)
		}
	}
	return names
}
