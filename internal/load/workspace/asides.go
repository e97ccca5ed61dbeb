package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// addAsides adds to the report on a file the requests that fail in its doubtful pairs, as warnings, and in its pairs with
// assignments that are not selected.
func (f *File) addAsides(report *validate.Report, filter NameFilter, options func() validate.Options) {
	var asides []deployment.Aside
	for _, name := range withFollowed([]*File{f}) {
		asides = append(asides, f.Deployments.AsidesOf(name)...)
	}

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
