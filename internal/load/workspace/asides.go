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
	for _, name := range withFollowed([]*File{f}) {
		addFailures(report, f.Deployments.AsidesOf(name), filter, options)
	}
}

// addOutsideAsides is addAsides for the pairs that the keys of builds have with the rest of the project, which is linked in direct.
func (w *Workspace) addOutsideAsides(files []*File, reports []validate.Report, filter NameFilter, direct *part) {
	isOutside := func(aside deployment.Aside) bool { return !direct.builds.isKey(aside.File) }
	isDone := map[string]bool{} // many builds can have one key
	for i, f := range files {
		if f.group == nil || !f.group.IsDeployed || f.Skipped || f.Referenced {
			continue
		}

		options := func() validate.Options {
			options := w.optionsFor(f)
			options.Deployments = direct.linked
			return options
		}
		for _, name := range withFollowed([]*File{f}) {
			if !isDone[name] {
				isDone[name] = true
				addFailures(&reports[i], grouping.Where(direct.linked.AsidesOf(name), isOutside), filter, options)
			}
		}
	}
}

func addFailures(report *validate.Report, asides []deployment.Aside, filter NameFilter, options func() validate.Options) {
	for _, aside := range asides {
		if !filter.Selects(aside.Resource) {
			continue
		}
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
