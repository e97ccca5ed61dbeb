package findings

import (
	"fmt"
	"strconv"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// refusal is the verdict of a client that does not accept a resource.
type refusal struct {
	diag.Verdict
	resource *validate.Resource
	client   diag.Client
}

// findingSite identifies a finding. Its line or its resource is enough, because variables move the one, and several resources
// can share a finding.
type findingSite struct {
	rule, path     string
	line, resource int
}

func sitesOf(f *diag.Finding, resource int) (byLine, byResource findingSite) {
	path := f.Path.String()
	return findingSite{f.Rule, path, f.Span.Start.Line, -1}, findingSite{f.Rule, path, -1, resource}
}

// unexplainedRefusals returns the refusals of the selected clients whose finding is not in the report, as when its rule is off.
// An error that several resources share counts once.
func (v *Validation) unexplainedRefusals(quiet bool) (refusals []refusal) {
	reported := map[findingSite]bool{}
	stated := map[statement]bool{}
	templates, omittedRules := map[string]bool{}, map[string]bool{}
	for i := range v.Findings {
		f := &v.Findings[i]
		byLine, byResource := sitesOf(f, f.ResourceIndex)
		reported[byLine], reported[byResource] = true, true
		stated[statementOf(f)] = f.Span.IsKnown()
		if f.Rule == "template-unrendered" && f.Severity == diag.Error { // it stands for the errors that placeholders cause
			templates[f.File] = true
		}
	}
	for _, o := range v.Omitted {
		omittedRules[o.Rule] = true
	}

	for i := range v.Resources {
		r := &v.Resources[i]
		for _, client := range v.clientsOf(r) {
			verdict, cause := r.Verdicts[client], r.Subjects[client].Cause
			switch {
			case r.Subjects[client].Sibling.Decides() && r.Subjects[client].Obstacle == nil: // see siblings
				continue
			case verdict.Kind == diag.Unknown && cause == nil: // no finding explains it
			case quiet, verdict.Kind == diag.Accept, verdict.Kind == diag.NotApplicable:
				continue
			case cause != nil:
				byLine, byResource := sitesOf(cause, i)
				isReported := reported[byLine] || reported[byResource] || stated[statementOf(cause)]
				if isReported || templates[cause.File] || omittedRules[cause.Rule] {
					continue
				}
				reported[byLine] = cause.Span.IsKnown()
			}
			refusals = append(refusals, refusal{verdict, r, client})
		}
	}
	return refusals
}

// verdicts writes the refusals that no finding explains.
func (t *findingWriter) verdicts(advice string) {
	refusals := t.v.unexplainedRefusals(t.Quiet)
	var folded []refusal
	if len(refusals) > layout.ManyItems && !t.ShowsEverything() {
		refusals, folded = layout.Shortlist(refusals, layout.FewItems, func(r refusal) string { return fmt.Sprint(r.client, r.Kind, r.Rule) })
	}
	for _, r := range refusals {
		t.message("", placeOf(r.resource.File, r.resource.Start), layout.Span{Text: ": " + report.ClientTitle(r.client.String()) + " "}, report.VerdictSpan(r.Kind),
			layout.Span{Text: " " + r.object() + " "}, layout.RuleSpan(r.Rule))
		if r.Message != "" {
			t.message("  ", layout.Span{Text: t.logged(r.Message)})
		}
	}
	if len(folded) > 0 {
		t.message("", layout.Span{Text: fmt.Sprintf("... and %d more for the same reasons%s", len(folded), advice)})
	}
	t.siblings()
}

// object names what is refused. A cluster is not blamed for an error around it.
func (f refusal) object() string {
	r, subject := f.resource, f.resource.Subjects[f.client]
	isCluster := r.Absent || subject.Kind == coverage.Cluster || subject.Kind == coverage.Bootstrap
	switch {
	case subject.Kind == coverage.Bootstrap && subject.Obstacle != nil:
		return "the bootstrap"
	case r.Kind != "" && r.Name == "":
		return "the " + r.Kind
	case r.Cluster != nil && isCluster:
		return "cluster " + strconv.Quote(report.Shortened(r.Cluster.Name, report.MaxName))
	case r.Name == "" && r.Absent:
		return "this input"
	case r.Name == "":
		return "an " + label(r)
	}
	return label(r)
}
