package monitor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Checker validates assignments as they arrive and keeps the latest report for each name.
type Checker struct {
	Client  diag.Client // whose rejection becomes a NACK
	Options validate.Options
	Source  string   // shown as the file of findings
	Off     bool     // validate nothing
	NACKs   bool     // rejections are sent to the server
	Only    []string // the names to report on; empty for all

	StaticClusters []string // clusters that CDS cannot redefine

	// fetchedNames are those of a named fetch. Unless NACKs is set, the clusters of other assignments are only screened.
	fetchedNames []string
	named        source.NamedClusters
	fetched      []*xds.Event // its EDS responses, in case their clusters come later

	reports   map[string]validate.Report
	resources map[string]*eds.Resource // that the reports are about
	order     []string
	rejection error // of the latest EDS response as a whole
	clusters  checkedClusters
	// rejectedClusters has the reports on those with which a recording ends.
	rejectedClusters []validate.Report
}

func (c *Checker) shows(name string) bool { return len(c.Only) == 0 || slices.Contains(c.Only, name) }

// checked is one resource of a response with its own report.
type checked struct {
	validate.Report
	resource *eds.Resource
	index    int // in the response
}

// Event validates a response and returns the reason for which the client would reject it.
func (c *Checker) Event(ev *xds.Event) error {
	switch {
	case ev.Kind != xds.Received:
		return nil
	case ev.IsCDS():
		return c.checkClusters(ev)
	case c.Off:
		return nil
	}
	if len(c.Only) == 0 || slices.ContainsFunc(ev.Resources, func(r xds.Resource) bool { return c.shows(r.Name) }) {
		c.rejection = ev.Refused
	}
	all := make([]checked, 0, len(ev.Resources))
	for i := range ev.Resources {
		item := &ev.Resources[i]
		if r := cmp.Or(item.Assignment, item.Broken); r != nil && !item.Heartbeat && !item.Inline {
			all = append(all, checked{resource: c.pair(r), index: i})
		}
	}
	if len(all) == 0 {
		return nil
	}

	responses, first := c.group(all), all[0].resource
	if c.Client == diag.Envoy { // the errors of the others are reported with the resources that they affect
		all = slices.DeleteFunc(all, func(one checked) bool { return !ev.Resources[one.index].Asked || !c.shows(one.resource.Name) })
	}
	c.validate(all, responses)
	c.store(all, ev)
	if c.Client == diag.GRPC {
		if c.Options.Libraries&^diag.LibrariesOf(diag.GRPCGo) != 0 { // on the wire, the client is grpc-go
			asGo := &Checker{Options: c.Options}
			asGo.Options.Libraries = 0
			all = grouping.Map(all, func(one checked) checked { return checked{resource: one.resource, index: one.index} })
			asGo.validate(all, responses)
		}
		return grpcNACK(all)
	}
	return envoyNACK(responses.Faults(first))
}

// CheckInline validates assignments that came inside their clusters. They have no part in the answer to an EDS response.
func (c *Checker) CheckInline(assignments []xds.Resource) {
	if c.Off || len(assignments) == 0 {
		return
	}
	all := make([]checked, len(assignments))
	for i, a := range assignments {
		all[i] = checked{resource: c.pair(a.Assignment), index: i}
	}
	c.validate(all, c.group(all))
	c.store(all, &xds.Event{Resources: assignments})
}

// group names the source of some resources, and returns their responses and those of their clusters.
func (c *Checker) group(all []checked) *validate.Responses {
	resources := c.clusters.invalid()
	for _, one := range all {
		one.resource.File = c.Source
		resources = append(resources, one.resource)
	}

	responses := &validate.Responses{}
	responses.Add(resources, c.Options)
	return responses
}

// validate checks the resources together and gives each its own report.
func (c *Checker) validate(all []checked, responses *validate.Responses) {
	options := c.Options
	options.Responses = responses
	report := validate.Run(grouping.Map(all, func(one checked) *eds.Resource { return one.resource }), options)
	// Positions would refer to the text of a reply, which the user does not see.
	for i := range all {
		report.Resources[i].Start = diag.Position{}
		all[i].Resources = report.Resources[i : i+1]
	}
	for _, f := range report.Findings {
		if i := f.ResourceIndex; i >= 0 {
			f.Span, f.ResourceIndex = diag.Span{}, 0
			all[i].Findings = append(all[i].Findings, f)
		}
	}
}

// store keeps the reports of subscribed names. Findings in a duplicate go with the copy that the client uses.
func (c *Checker) store(all []checked, ev *xds.Event) {
	if c.reports == nil {
		c.reports = make(map[string]validate.Report, len(all))
	}
	if c.resources == nil {
		c.resources = make(map[string]*eds.Resource, len(all))
	}
	stored := make(map[string]bool, len(all))
	for _, duplicates := range []bool{false, true} {
		for _, one := range all {
			name, item := one.resource.Name, &ev.Resources[one.index]
			if item.Passed != duplicates || !item.Asked || !c.shows(name) {
				continue
			}
			report, known := c.reports[name]
			if !known {
				c.order = append(c.order, name)
			}
			if stored[name] {
				report.Findings = slices.Concat(report.Findings, slices.DeleteFunc(one.Findings, isAboutRepetition))
			} else {
				report, c.resources[name] = one.Report, one.resource
			}
			c.reports[name], stored[name] = report, true
		}
	}
}

// isAboutRepetition is true for the finding that every copy of a repeated name has.
func isAboutRepetition(f diag.Finding) bool { return f.Rule == "resource-duplicate-name" }

func (c *Checker) forget(name string) {
	if _, isKnown := c.reports[name]; isKnown {
		delete(c.reports, name)
		delete(c.resources, name)
		c.order = slices.DeleteFunc(c.order, func(other string) bool { return other == name })
	}
}

// reportAlone validates an assignment apart from its response, and stores nothing. It returns nil if validation is off.
func (c *Checker) reportAlone(r eds.Resource) *validate.Report {
	if c.Off {
		return nil
	}

	r.Response, r.NamedBy = nil, nil
	all := []checked{{resource: &r}}
	c.validate(all, nil)
	return &all[0].Report
}

// latest returns the report on the latest version of an assignment, or nil.
func (c *Checker) latest(name string) *validate.Report {
	if r, ok := c.reports[name]; ok {
		return &r
	}
	return nil
}

// rejects reports whether the client rejects the latest version of an assignment.
func (c *Checker) rejects(name string) bool {
	r, ok := c.reports[name]
	return ok && isRejection(r.Resources[0].Verdicts[c.Client])
}

// sibling returns the resource that affects the latest version of an assignment by sharing its response, or that of its cluster.
func (c *Checker) sibling(name string) coverage.Sibling {
	if r, ok := c.reports[name]; ok {
		return r.Resources[0].Subjects[c.Client].Sibling
	}
	return coverage.Sibling{}
}

// hasErrors reports whether the latest report on an assignment has an error, which may be that of a sibling that is not shown.
func (c *Checker) hasErrors(name string) bool {
	return slices.ContainsFunc(c.reports[name].Findings, func(f diag.Finding) bool { return f.IsInvalid() })
}

func isRejection(v diag.Verdict) bool { return v.Kind == diag.Rejected || v.Kind == diag.Crashes }

// Report joins the latest reports of all names.
func (c *Checker) Report() validate.Report {
	out := validate.Report{Resources: make([]validate.Resource, 0, len(c.order))}
	assignments := grouping.Map(c.order, func(name string) validate.Report { return c.reports[name] })
	for _, r := range slices.Concat(c.rejectedClusters, assignments) {
		for _, f := range r.Findings {
			f.ResourceIndex = len(out.Resources)
			out.Findings = append(out.Findings, f)
		}
		out.Resources = append(out.Resources, r.Resources...)
	}
	return out
}

// Rejection returns why the client rejects the latest response as a whole, unless a finding already says so.
func (c *Checker) Rejection() error {
	if slices.ContainsFunc(c.order, c.rejects) || len(c.rejectedClusters) > 0 {
		return nil
	}
	if c.clusters.isRejected() && len(c.order) == 0 {
		f := clusterFinding(c.clusters.faults[0])
		return fmt.Errorf("cluster %q: %s [%s]", f.Resource, f.Message, f.Rule)
	}
	return c.rejection
}
