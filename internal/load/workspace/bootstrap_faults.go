package workspace

import (
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// BootstrapRejections returns, for each proxy among the inputs, the first error for which Envoy rejects its bootstrap, or the
// listeners or routes that this loads. Unlike an obstacle, that error may be in any listener or static cluster.
func (inv *Inventory) BootstrapRejections(asDocumented bool) map[*deployment.Deployment]*diag.Finding {
	rejections := map[*deployment.Deployment]*diag.Finding{}
	for _, d := range inv.Deployments {
		if d.Bootstrap == nil {
			continue
		}
		f := inv.configs[d.Bootstrap.File]
		if f == nil || f.Unevaluated() {
			continue
		}

		if asDocumented && !f.Profile.Validation.AsDocumented {
			f = new(*f)
			f.Profile.Validation.AsDocumented = true
			f.report = sync.OnceValue(f.validate)
		}
		rejections[d] = f.rejectionOf(d.Bootstrap)
	}
	return rejections
}

// rejectionOf returns nil for the bootstrap of a running proxy, which has accepted all that it shows.
func (f *File) rejectionOf(b *eds.Bootstrap) *diag.Finding {
	for _, c := range f.Configs {
		if c.Entry.Bootstrap != b || c.Entry.Reported() {
			continue
		}
		if i := f.indexOf(c.Entry); i >= 0 && envoyRefuses(&f.Report().Resources[i]) {
			return f.Report().Resources[i].Subjects[diag.Envoy].Cause
		}
	}
	return nil
}

func envoyRefuses(r *validate.Resource) bool {
	kind := r.Verdicts[diag.Envoy].Kind
	return kind == diag.Rejected || kind == diag.Crashes
}

// WithoutEDSFile returns the clusters whose EDS file was not found, and for which no input has another assignment.
func (inv *Inventory) WithoutEDSFile() (clusters []*eds.Resource) {
	isMissingFile := func(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }
	for _, f := range inv.Files {
		if f.Referenced {
			continue
		}
		for _, r := range f.Used() {
			if r.Cluster != nil && !canBeSimulated(r) && slices.ContainsFunc(r.Problems, isMissingFile) {
				clusters = append(clusters, r)
			}
			isUnnamed := f.selection != nil && f.selection.outside[r.File]
			if isUnnamed && r.NamedBy != nil && slices.ContainsFunc(r.NamedBy.Problems, isMissingFile) {
				clusters = append(clusters, r.NamedBy)
			}
		}
	}
	return clusters
}
