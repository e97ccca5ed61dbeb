package monitor

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Problems collects the errors and warnings in events, to tell at the end which of them are over.
type Problems struct {
	findings []diag.Finding  // a fault of the server has no rule
	stalled  map[string]bool // the assignments that have failed to arrive, or have expired
	loops    int             // warnings of a loop of resends
	silences int             // warnings that something is not delivered, which name no assignment
}

// Add takes an event that was printed.
func (p *Problems) Add(ev Event) {
	switch {
	case ev.Code == CodeResendLoop:
		p.loops++
	case ev.Code == CodeNoResponse, ev.Code == CodeWrongType, ev.Code == CodeWrongName:
		p.silences++
	case ev.Kind == Warning:
		p.add(diag.Warning, ev.Name, ev.Rule)
	case ev.Kind == Failed:
		p.add(diag.Error, ev.Name, "")
	}

	if ev.Report != nil {
		for _, f := range ev.Report.Findings {
			if f.IsInvalid() { // warnings and outages have events of their own
				p.findings = append(p.findings, f)
			}
		}
	}
	if ev.Change != nil {
		for _, problem := range ev.Change.Problems {
			p.add(lint.Lookup(problem.Rule).Severity, ev.Name, problem.Rule)
		}
	}

	if slices.Contains([]Kind{Stalled, Expired, Failed}, ev.Kind) || ev.Code == CodeUnknownName || ev.Code == CodeEmptied {
		if p.stalled == nil {
			p.stalled = map[string]bool{}
		}
		p.stalled[ev.Name] = true
	}
}

func (p *Problems) add(severity diag.Severity, name, rule string) {
	p.findings = append(p.findings, diag.Finding{Severity: severity, Resource: name, Rule: rule})
}

// End compares the problems with the watcher's last state and the final report.
func (p *Problems) End(w *Watcher, final *validate.Report) outcome.Ending {
	end := outcome.Ending{IsLooping: p.loops > 0 && w.isRepeating()}
	isSilent := w.current().tracker.Responses == 0
	for _, name := range w.subscriptions() {
		isUndelivered := p.silences > 0 && w.Checker.shows(name) && !w.hasAssignment(name) && !w.holds(name)
		hasRecovered := w.holds(name) && w.states[name].hasEndpoints()
		if isUndelivered || p.stalled[name] && !hasRecovered {
			end.Stalled = append(end.Stalled, name)
		}
		isSilent = isSilent || isUndelivered
	}

	end.Errors, end.Warnings = p.over(diag.Error, final, end.Stalled), p.over(diag.Warning, final, end.Stalled)
	if !end.IsLooping {
		end.Warnings += p.loops
	}
	if !isSilent {
		end.Warnings += p.silences
	}
	return end
}

// over counts the problems of a severity that the final report does not have. A fault of the server lasts while its
// assignment is stalled.
func (p *Problems) over(severity diag.Severity, final *validate.Report, stalled []string) (n int) {
	for _, f := range p.findings {
		isLasting := f.Rule == "" && slices.Contains(stalled, f.Resource)
		if f.Severity == severity && !isLasting && !hasFinding(final, f) {
			n++
		}
	}
	return n
}
