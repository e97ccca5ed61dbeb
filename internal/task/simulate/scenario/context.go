package scenario

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Context is what a report for people needs beside the results.
type Context struct {
	Question  *Question // nil if only the flags in the results are known
	EditNotes diag.Notes
	Results   []ResultContext
	Swept     []*simulate.Result // see Outcome.Swept
}

// Question is what the user asked for.
type Question struct {
	Edits    []string // as typed; a report gets them among the WhatIfs too
	WhatIfs  []string // in words: "zone=a fails"
	Compares bool     // the shares before and after were asked for, even beside a ranking of failures

	// These hold both before and after the what-ifs.
	AsDocumented bool
	Weighting    string // "locality-weighted"; may be empty

	Assertions []string
	MaxFailed  *float64 // may be nil
}

// ResultContext belongs to one result.
type ResultContext struct {
	// Before is the result without the what-ifs. It is nil if there are none.
	Before *simulate.Result
	// BeforeDetection is the result while Envoy has detected none of the unreachable endpoints. It is nil if it never detects any.
	BeforeDetection *simulate.Result

	InBootstrap bool // the assignment is, or the error for which it is rejected
	FailsHosts  bool // a what-if does
	// LacksMetadataMatch is set for a cluster if neither a known route nor an option says which subset its requests select.
	LacksMetadataMatch bool
	// IsUnselected is set if all what-ifs select hosts, and none of this result.
	IsUnselected bool
	// HasEditedAssignment is set if an edit changes the assignment, even if no traffic moves.
	HasEditedAssignment bool
	Weighted            []Weighted
	// NodeLocality is where the proxy runs. It is zero if that is unknown.
	NodeLocality simulate.LocalityID
	// MayNeedNoHosts is set if a proxy reports no hosts for a cluster of unknown type. Some types serve requests without any.
	MayNeedNoHosts bool
	Obstacle       *diag.Finding // see Subject.Obstacle
	Substitute     *Substitute   // may be nil
	// FailUndetected is the share of requests that fail until the client learns of a what-if's failure. It is computed only
	// for Plan.MaxFailed, if a note IsAboutUnnoticedFailure, or for people if the cluster is unknown.
	FailUndetected float64
	// FailUndetectedIfWeighted is the same with locality weights. It is nil unless the cluster may or may not use them.
	FailUndetectedIfWeighted *float64
	SetsLocalityMode         bool // a flag says whether it does

	FalseAssertions  []string
	AssertionsHold   bool // without any reservation
	ExceedsMaxFailed bool
	// ExceedsAsSimulated is set if MaxFailed is exceeded even without any of the ranked failures.
	ExceedsAsSimulated bool
	// IsUndecided is set if the limits hold for only one weighting. The fields above then describe that without locality weights.
	IsUndecided bool

	usual    *simulate.Result // see Subject.usual
	isExempt bool             // see withExemptions
	// route names the route of the result, and limitedRoute the one that the capacity is about. Both are empty unless
	// the routes to the cluster differ.
	route, limitedRoute string
}

// Of returns the context of a result by its position.
func (c *Context) Of(result int) ResultContext {
	if result >= len(c.Results) {
		return ResultContext{}
	}
	return c.Results[result]
}

// Context returns what a report for people needs.
func (o *Outcome) Context(notes InputNotes) Context {
	if o.plan.Sweep != nil {
		return Context{Question: o.plan.question(), Results: o.unsweptContexts(), Swept: o.Swept}
	}
	return Context{Question: o.plan.question(), Results: o.contexts, EditNotes: notes.OfEdits}
}

// unsweptContexts returns the context of each result in NotSwept.
func (o *Outcome) unsweptContexts() (contexts []ResultContext) {
	for _, r := range o.NotSwept {
		contexts = append(contexts, o.contexts[slices.Index(o.Results, r)])
	}
	return contexts
}

func (p *Plan) question() *Question {
	q := p.Question
	q.WhatIfs = slices.Concat(q.Edits, q.WhatIfs)
	q.Compares = p.Compare
	q.MaxFailed = p.MaxFailed
	for _, a := range p.Assertions {
		q.Assertions = append(q.Assertions, a.String())
	}
	if p.Failures != "" {
		q.WhatIfs = append(q.WhatIfs, "each "+string(p.Failures)+" fails in turn")
	}
	return &q
}

// isInBootstrap reports whether a bootstrap holds a resource, or the error for which it is rejected. Both may be nil.
func isInBootstrap(r *eds.Resource, cause *diag.Finding) bool {
	switch {
	case r == nil:
		return false
	case r.Source == eds.FromBootstrap:
		return true
	case cause == nil || r.Bootstrap == nil:
		return false
	case r.Embedded && !isAboutCluster(cause): // one ConfigMap may hold the bootstrap and the EDS file
		return false
	}
	return cause.File == r.Bootstrap.File
}

func isAboutCluster(f *diag.Finding) bool {
	field, _, _ := strings.Cut(f.Path.String(), ".")
	return field == "cluster"
}

// IsAboutUnnoticedFailure reports whether a note says that the client would not notice failed endpoints by itself.
func IsAboutUnnoticedFailure(n diag.Note) bool {
	return n.Code == "unmonitored" || n.Code == "ejection-limit"
}

// contextOf returns what is known about a subject before it is simulated.
func contextOf(s *Subject) (c ResultContext) {
	c.FailsHosts = slices.ContainsFunc(s.Options.Changes, func(change simulate.Change) bool { return change.Kind == simulate.Fail })
	c.NodeLocality = simulate.LocalityOf(s.NodeLocality())
	c.SetsLocalityMode = s.Options.LocalityWeighted != nil
	c.LacksMetadataMatch = len(s.Arrivals.List) > 0 && !s.Arrivals.HaveRoutes && s.Options.MetadataMatch == nil
	c.usual, c.isExempt = s.usual, s.isExempt
	if len(s.Arrivals.List) > 1 {
		c.route = s.followed.Route()
		c.limitedRoute = c.route
	}
	if s.usual != nil {
		c.limitedRoute = s.Arrivals.List[0].Route()
	}

	if r := s.Resource; r != nil {
		reportsNoHosts := r.Reported() && len(r.Assignment.GetEndpoints()) == 0
		c.MayNeedNoHosts = reportsNoHosts && r.Cluster == nil && len(r.ProxyState()) == 0

		if s.Unedited != nil && s.Unedited.Resource != nil {
			c.HasEditedAssignment = !proto.Equal(r.Assignment, s.Unedited.Resource.Assignment)
		}
	}
	return c
}
