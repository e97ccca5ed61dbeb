package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// addAsides adds to the report on a file the requests that fail in its doubtful pairs, as warnings, and in its pairs with
// assignments that are not selected.
func (f *File) addAsides(report *validate.Report, filter NameFilter, options func() validate.Options) {
	addFailures(report, grouping.Where(f.asides(), func(a deployment.Aside) bool { return filter.Selects(a.Resource) }), options)
}

func (f *File) asides() (asides []deployment.Aside) {
	for _, name := range withFollowed([]*File{f}) {
		asides = append(asides, f.Deployments.AsidesOf(name)...)
	}
	return asides
}

func addFailures(report *validate.Report, asides []deployment.Aside, options func() validate.Options) {
	for _, aside := range asides {
		for _, finding := range validate.Run([]*eds.Resource{aside.Resource}, options()).Findings {
			isKnown := func(other diag.Finding) bool {
				return other.File == finding.File && other.Span == finding.Span && other.Message == finding.Message
			}
			if !finding.FailsRequests || slices.ContainsFunc(report.Findings, isKnown) {
				continue
			}

			finding.ResourceIndex = slices.IndexFunc(report.Resources, func(r validate.Resource) bool { return r.File == aside.File && r.Name == aside.Name })
			if aside.IsDoubtful {
				finding.Severity, finding.FailsRequests = min(finding.Severity, diag.Warning), false
			}
			report.Findings = append(report.Findings, finding)
		}
	}
}

// Doubts returns the warnings about the doubtful pairs of some files, if the two sides of a Change have different settings. A scope
// has only certain pairs, so new paths could otherwise hide the harm of the same change.
func (inv *Inventory) Doubts(names map[string]bool) []diag.Finding {
	if !inv.workspace.HasNewSettings() {
		return nil
	}

	var report validate.Report
	for _, f := range inv.Files {
		if !f.Referenced && names[f.Name] {
			asides := grouping.Where(f.asides(), func(a deployment.Aside) bool { return a.IsDoubtful })
			addFailures(&report, asides, func() validate.Options { return inv.workspace.optionsFor(f) })
		}
	}
	return report.Findings
}
