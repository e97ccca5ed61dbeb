package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/render/internal/htmlreport"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The kinds of problem, least severe first. The share of requests that a problem affects ranks it within its kind.
const (
	mayFailUnreported = 2 * (iota + 1)
	mayOverload
	mayFail
	drops
	overloads
	fails
	violates
	refused
)

// problem is the worst fact about a result.
type problem struct {
	severity        float64 // 0 if there is none
	status, details string
}

// kind is equal for problems that differ only in their figures.
func (p problem) kind() string { return withoutNumbers(p.status) }

func refusalStatus(verdict string) string {
	if verdict == string(diag.Rejected) {
		return "rejected"
	}
	return "verdict: " + verdict
}

func worstProblem(r *simulate.Result) problem {
	dead := deadShare(r)
	switch {
	case r.Verdict == string(diag.NotApplicable):
		return problem{status: "not simulated"}
	case !r.Accepted():
		return problem{refused, refusalStatus(r.Verdict), oneLine(headline(r))}
	case r.Outcome != nil && r.Outcome.Failed > r.Dropped+r.Unavailable+1e-12:
		failed := phrase.PercentColumn(r.Outcome.Failed)
		return problem{fails + r.Outcome.Failed, failed + " fail", failed + " of requests fail"}
	case r.Unavailable > 0 && r.Unavailable >= dead:
		return problem{fails + r.Unavailable + dead, phrase.PercentColumn(r.Unavailable) + " unavailable", phrase.PercentColumn(r.Unavailable) + " of requests reach no endpoint"}
	case dead > 0:
		return problem{fails + r.Unavailable + dead, phrase.PercentColumn(dead) + " to unhealthy endpoints", phrase.PercentColumn(dead) + " of requests go to unhealthy endpoints"}
	case r.Capacity != nil && r.Capacity.Overloaded > 0:
		hosts := escape.Count(r.Capacity.Overloaded, "host")
		return problem{overloads, hosts + " overloaded", fmt.Sprintf("%s above the capacity of %g requests/s", hosts, r.Capacity.RPS)}
	}
	worst := worstFailure(r.Failures)
	switch {
	case r.Dropped > 0:
		return problem{drops + r.Dropped, phrase.PercentColumn(r.Dropped) + " dropped", phrase.PercentColumn(r.Dropped) + " of requests are dropped"}
	case worst.severity > 0:
		return worst
	case r.Untraced > 0:
		return problem{status: phrase.PercentColumn(r.Untraced) + " not traced"}
	case len(r.Endpoints) == 0 && r.LocalReply > 0:
		return problem{status: "answered by the proxy"}
	}
	return problem{status: escape.Count(len(r.Endpoints), "endpoint")}
}

func worstFailure(failures []simulate.Failure) (worst problem) {
	for _, f := range failures {
		var p problem
		if lost := f.Lost + f.ToDead; lost > 0 {
			p = problem{mayFail + lost, "one failure can lose requests", fmt.Sprintf("if %s fails, %s of requests fail", f.Name, phrase.PercentColumn(lost))}
			if f.FailUnreported > lost+1e-12 {
				p.details += ", or " + phrase.PercentColumn(f.FailUnreported) + " if its hosts are not marked down"
			}
		} else if f.Overloaded > 0 {
			p = problem{mayOverload, "one failure can overload a host", fmt.Sprintf("if %s fails, it overloads %s", f.Name, escape.Count(f.Overloaded, "host"))}
		} else if f.FailUnreported > 0 {
			p = problem{mayFailUnreported + f.FailUnreported, "a failure can lose requests until hosts are marked down",
				fmt.Sprintf("if %s fails and its hosts are not marked down, %s of requests fail", f.Name, phrase.PercentColumn(f.FailUnreported))}
		}
		if p.severity > worst.severity {
			worst = p
		}
	}
	return worst
}

func deadShare(r *simulate.Result) float64 {
	share := 0.0
	for i := range r.Endpoints {
		if isDead(&r.Endpoints[i]) {
			share += r.Endpoints[i].Share
		}
	}
	return share
}

func (p problem) cell() htmlreport.Cell {
	return htmlreport.Cell{Text: p.status, Alert: p.severity > 0}
}

// resultStatus names the most serious problem of a result, or its size if it has none.
func resultStatus(r *simulate.Result) htmlreport.Cell { return worstProblem(r).cell() }

// simulationLead is the first statement of a report. groups are sorted with the worst first.
func simulationLead(s *Simulation, groups []*resultGroup, sharedNotes []string) htmlreport.Lead {
	problems := 0
	for _, g := range groups {
		if g.problem.severity > 0 {
			problems += len(g.members)
		}
	}
	untraced := func(r *simulate.Result) bool { return r.Untraced > 0 || !r.Accepted() }
	undetected := undetectedFailure(s, sharedNotes)
	switch {
	case problems > 0:
		worst := groups[0]
		lead := htmlreport.Lead{Text: cmp.Or(worst.members[0].Name, "(no name)") + ": " + worst.problem.details, Alert: true}
		if len(s.Results) > 1 {
			lead.Detail = fmt.Sprintf("Results with problems: %d of %d", problems, len(s.Results))
		} else if failure := worstFailure(s.Results[0].Failures); failure.severity > 0 && failure != worst.problem {
			lead.Detail = "Also, " + failure.details + "."
		}
		return lead
	case undetected != "":
		return htmlreport.Lead{Text: "Requests are lost until the failed hosts are marked down", Detail: undetected, Alert: true}
	case len(s.Notes) > 0 || len(s.Results) == 0: // such as a false assertion or an unreadable file, which then come first
		return htmlreport.Lead{}
	case slices.ContainsFunc(s.Results, untraced):
		return htmlreport.Lead{Text: "Some requests could not be followed to an endpoint", Detail: "No problem was found with the others."}
	case len(sharedNotes) > 0 || slices.ContainsFunc(s.Results, func(r *simulate.Result) bool { return len(r.Notes) > 0 }):
		return htmlreport.Lead{Text: "The shares show no lost requests", Detail: "They rest on the assumptions and limits listed below."}
	}
	return htmlreport.Lead{Text: "No requests are dropped, unavailable or sent to unhealthy endpoints"}
}

// undetectedFailure returns the first note for which deniesFailover is true, or "".
func undetectedFailure(s *Simulation, sharedNotes []string) string {
	for _, r := range s.Results {
		for _, note := range slices.Concat(r.Notes, sharedNotes) {
			if deniesFailover(r, note) {
				return note
			}
		}
	}
	return ""
}

// underWhatIfs starts a lead with the what-ifs, so that nobody takes their result for the present state.
func underWhatIfs(lead htmlreport.Lead, whatIfs []string) htmlreport.Lead {
	if len(whatIfs) == 0 {
		return lead
	}
	lead.WhatIf = "What if " + strings.Join(whatIfs, " ") + "?"
	return lead
}
