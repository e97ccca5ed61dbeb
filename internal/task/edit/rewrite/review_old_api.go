package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// HasBootstrap reports whether the file is a bootstrap, or a known one uses it.
func (f *File) HasBootstrap() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Bootstrap != nil })
}

// HasPlainPercentages reports whether a drop_percentage is a number, as in the API's example.
func (f *File) HasPlainPercentages() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.WithPlainPercentages() != r })
}

// TolerateOldAPI makes Review accept the parts of the original API in the assignments that already have one.
func (f *File) TolerateOldAPI() {
	if slices.ContainsFunc(f.Resources, isOld) {
		f.toleratesOldAPI, f.report = true, nil
	}
}

func isOld(r *eds.Resource) bool { return oldapi.HasOldVersion(r) || oldapi.IsUsedBy(r) }

// PlanningSettings returns the settings for a verb that decides by shares. A rejected assignment has those only as documented.
func (f *File) PlanningSettings(settings Settings) Settings {
	if !f.toleratesOldAPI {
		return settings
	}

	return func(a *workspace.Assignment) *simulate.Options {
		options := *settings(a)
		options.OriginalAPI = options.OriginalAPI || oldapi.IsUsedBy(a.Resource)
		options.AsDocumented = oldapi.Lenient(a.Resource) != a.Resource
		return &options
	}
}

// validate returns the report by which a version is reviewed.
func (f *File) validate(version *eds.File) validate.Report {
	report := f.validateTolerantly(version)
	if f.isOutput {
		report.Findings = grouping.Where(report.Findings, f.concernsOutput)
	}
	return report
}

func (f *File) validateTolerantly(version *eds.File) validate.Report {
	if !f.toleratesOldAPI {
		return f.ws.Report(version, f.Profile, f.withRoutes)
	}

	wasCurrent := map[string]bool{}
	for _, r := range f.Resources {
		wasCurrent[r.Name] = !isOld(r)
	}
	tolerated := *version
	tolerated.Resources = grouping.Map(version.Resources, func(r *eds.Resource) *eds.Resource {
		if wasCurrent[r.Name] {
			return r
		}
		return oldapi.Lenient(oldapi.Resolve(r))
	})
	return f.ws.Report(&tolerated, f.Profile, f.withRoutes)
}

// OldAPIWarning returns one warning if a version has errors that Review tolerates only because of TolerateOldAPI.
func (f *File) OldAPIWarning(version *eds.File) []Remark {
	if !f.toleratesOldAPI {
		return nil
	}

	strict, tolerant := f.ws.Report(version, f.Profile, f.withRoutes), f.validate(version)
	tolerated := f.countErrors(&strict).increasedSince(f.countErrors(&tolerant))
	errs := filter(&strict, func(x diag.Finding) bool { return tolerated[key{x.Resource, x.Rule}] > 0 })
	if len(errs) == 0 {
		return nil
	}
	return []Remark{Warning(diag.Notef("old-api", "Envoy rejects %s: %s [%s]", errs[0].File, errs[0].Message, errs[0].Rule))}
}
