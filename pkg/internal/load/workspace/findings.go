package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Check validates one file of an inventory and those that it references. It does not apply their ignore comments. For a template,
// it reports what holds for any values.
func (w *Workspace) Check(f *File) validate.Report {
	if f.Unevaluated() {
		_, report := w.checkRest(f, nil)
		return report
	}
	options := f.Profile.Validation
	options.Deployments = f.Deployments
	options.FileLevels = w.optionsFor(f.File, f.Deployments).FileLevels
	report := validate.RunFile(f.File, options)
	f.dropContextFindings(&report)
	return report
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
	return nil
}
