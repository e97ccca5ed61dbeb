package scenario

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Context is what a report for people needs beside the results.
type Context struct {
	Condition *Condition // nil if only the flags in the results are known
	Unread    int        // inputs that could not be read
	// RejectedAt is the place of an error in a listener or route, which no result has as its obstacle. It may be empty.
	RejectedAt string
	Results    []ResultContext
}

// Condition words the what-ifs. Either part may be empty.
type Condition struct {
	Settings string // "with --set-drop lb=25%"; they may change the verdict
	Failure  string // "if zone=a fails"
}

// ResultContext belongs to one result.
type ResultContext struct {
	InBootstrap bool
	FailsHosts  bool // a what-if does
	// IsUnselected is set if all what-ifs select hosts, and none of this result.
	IsUnselected bool
	Weighted     []Weighted
	// NodeLocality is where the proxy runs. It is zero if that is unknown.
	NodeLocality simulate.LocalityID
	// MayNeedNoHosts is set if a proxy reports no hosts for a cluster of unknown type. Some types serve requests without any.
	MayNeedNoHosts bool
	Obstacle       *diag.Finding // see Subject.Obstacle
	Substitute     *Substitute   // may be nil
	// FailUndetected is the share of requests that fail until the client learns of a what-if's failure. It is computed only
	// for Plan.MaxFailed, or if a note DeniesFailover.
	FailUndetected float64
	Violations     []string // see Violation.Brief
}

// Of returns the context of a result by its position.
func (c *Context) Of(result int) ResultContext {
	if result >= len(c.Results) {
		return ResultContext{}
	}
	return c.Results[result]
}

// Contexts returns the context of each result, with its violations.
func (o *Outcome) Contexts(violations []Violation) []ResultContext {
	briefs := map[*simulate.Result][]string{}
	for _, v := range violations {
		briefs[v.Result] = append(briefs[v.Result], v.Brief)
	}
	contexts := make([]ResultContext, len(o.Results))
	for i, r := range o.Results {
		contexts[i] = o.contexts[i]
		contexts[i].Violations = briefs[r]
	}
	return contexts
}

// DeniesFailover reports whether a note says that the client would not notice the failure of a what-if.
func (c ResultContext) DeniesFailover(n diag.Note) bool {
	return c.FailsHosts && (n.Code == "unmonitored" || n.Code == "ejection-limit")
}

// contextOf returns what is known about a subject before it is simulated.
func contextOf(s *Subject) (c ResultContext) {
	c.FailsHosts = slices.ContainsFunc(s.Options.Changes, func(change simulate.Change) bool { return change.Kind == simulate.Fail })
	c.NodeLocality = simulate.LocalityOf(s.NodeLocality())
	if r := s.Resource; r != nil {
		c.InBootstrap = r.Source == eds.FromBootstrap
		reportsNoHosts := r.Reported() && len(r.Assignment.GetEndpoints()) == 0
		c.MayNeedNoHosts = reportsNoHosts && r.Cluster == nil && len(r.ProxyState()) == 0
	}
	return c
}
