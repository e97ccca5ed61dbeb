package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Report validates one file of an inventory and those that it references. No rule is off, because a client rejects an error
// whatever its level. Callers share the result and must not change it.
func (f *File) Report() validate.Report {
	if f.report == nil {
		return f.validate()
	}
	return f.report()
}

func (f *File) validate() validate.Report {
	options := f.Profile.Validation
	options.RuleLevels, options.MaxFindings, options.Deployments = nil, 0, f.Deployments
	options.Responses = f.responses
	report := validate.RunFile(f.File, options)
	f.selection.dropOutside(&report)
	f.addAsides(&report, NameFilter{}, func() validate.Options { return options })
	return report
}

// Check is File.Report, but for a template it reports what holds for any values.
func (w *Workspace) Check(f *File) validate.Report {
	if f.Unevaluated() {
		_, report := w.checkRest(f, NameFilter{})
		return report
	}
	return f.Report()
}

// Findings returns those of Check with the levels that the project gives to their rules. It does not apply ignore comments.
func (w *Workspace) Findings(f *File) (findings []diag.Finding) {
	fileLevels := w.optionsFor(f).FileLevels
	for _, finding := range w.Check(f).Findings {
		levels, isLinked := fileLevels[finding.File]
		if !isLinked {
			levels = f.Profile.Validation.RuleLevels
		}
		if level, set := levels[finding.Rule]; set {
			finding.Severity = validate.AtLevel(&finding, level, f.Profile.Validation.Clients)
		}
		if finding.Severity != diag.Off {
			findings = append(findings, finding)
		}
	}
	return findings
}

// WithoutIgnored applies the ignore comments of an inventory's files to some findings.
func (w *Workspace) WithoutIgnored(inv *Inventory, findings []diag.Finding) []diag.Finding {
	report := validate.Report{Findings: slices.Clone(findings)}
	hasFindings := map[string]bool{}
	for _, f := range findings {
		hasFindings[f.File] = true
	}
	for _, f := range inv.Files {
		if hasFindings[f.Name] || slices.ContainsFunc(f.Followed, func(name string) bool { return hasFindings[name] }) {
			w.suppress(&report, f.File)
		}
	}
	// The other comments may be for findings that were not passed in.
	return slices.DeleteFunc(report.Findings, func(f diag.Finding) bool { return f.Rule == "unused-ignore" })
}

// MeshFindings returns what Validate finds in the Istio and Kubernetes objects.
func (inv *Inventory) MeshFindings() []diag.Finding {
	var report validate.Report
	problems := inv.Mesh.check()
	for _, f := range inv.Files {
		f.addMeshFindings(&report, problems)
	}
	return report.Findings
}

// Text returns the text that was parsed for an input or a referenced file, or nil.
func (inv *Inventory) Text(name string) []byte {
	for _, f := range inv.Files {
		if f.Name == name && f.Data != nil {
			return f.Data
		}
		for _, followed := range f.FollowedDocs {
			if followed.Name == name {
				return followed.Source
			}
		}
	}
	if inv.elsewhere != nil {
		return inv.elsewhere.Text(name)
	}
	return nil
}
