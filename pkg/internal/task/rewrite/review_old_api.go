package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/oldapi"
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

// TolerateOldAPI makes Review accept the parts of the original API in a file of an old version, or one that is rejected for them.
func (f *File) TolerateOldAPI() {
	if !slices.ContainsFunc(f.Resources, oldapi.IsUsedBy) {
		return
	}

	f.isRejectedForOldAPI = map[string]bool{}
	for _, x := range f.oldAPIErrors(f.Parse(f.Data)) {
		f.isRejectedForOldAPI[x.Resource] = true
	}

	if len(f.isRejectedForOldAPI) > 0 || slices.ContainsFunc(f.Resources, oldapi.HasOldVersion) {
		f.toleratesOldAPI = true
		f.report = nil
	}
}

// PlanningSettings returns the settings for a verb that decides by shares. A rejected assignment has those only as documented.
func (f *File) PlanningSettings(settings Settings) Settings {
	if !f.toleratesOldAPI {
		return settings
	}

	return func(a *workspace.Assignment) *simulate.Options {
		options := *settings(a)
		options.AsDocumented = f.isRejectedForOldAPI[a.Name]
		return &options
	}
}

// validate returns the report by which a version is reviewed.
func (f *File) validate(version *eds.File) validate.Report {
	if f.toleratesOldAPI {
		return f.validateAsDocumented(version)
	}
	return f.ws.Report(version, f.withRoutes)
}

// validateAsDocumented looks past the original API, except in the assignments that did not use it before. It would not do to
// filter the findings, because an old type keeps all other rules from running.
func (f *File) validateAsDocumented(version *eds.File) validate.Report {
	isSound := map[string]bool{}
	for _, r := range f.Resources {
		isSound[r.Name] = !oldapi.IsUsedBy(r)
	}

	resolved := *version
	resolved.Resources = grouping.Map(version.Resources, func(r *eds.Resource) *eds.Resource {
		if isSound[r.Name] {
			return r
		}
		return oldapi.Resolve(oldapi.Lenient(r))
	})

	report := f.ws.Report(&resolved, f.withRoutes)
	report.Findings = slices.DeleteFunc(report.Findings, func(x diag.Finding) bool {
		isDocumented := x.Rule == oldapi.DropsRule || x.Rule == "named-endpoints-ignored"
		return isDocumented && !isSound[x.Resource]
	})
	return report
}

// oldAPIErrors returns the errors that a version has only because it uses the original API.
func (f *File) oldAPIErrors(version *eds.File) []diag.Finding {
	report, documented := f.ws.Report(version, f.withRoutes), f.validateAsDocumented(version)
	errs := f.countErrors(&report).increasedSince(f.countErrors(&documented))
	return filter(&report, func(x diag.Finding) bool { return errs[key{x.Resource, x.Rule}] > 0 })
}

// OldAPIWarning returns one warning if a version has parts of the original API that Review tolerates.
func (f *File) OldAPIWarning(version *eds.File) []Remark {
	if !f.toleratesOldAPI {
		return nil
	}

	errs := f.oldAPIErrors(version)
	if len(errs) == 0 {
		return nil
	}
	return []Remark{Warning(diag.Notef("old-api", "Envoy rejects %s: %s [%s]", errs[0].File, errs[0].Message, errs[0].Rule))}
}
