package workspace

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// ConfigNotes names the first error outside the clusters of a file and of each LDS or RDS file that it references. Such an
// error does not stop a simulation, but the proxy may never route the way the result says. A rejection takes precedence.
func ConfigNotes(f *File) diag.Notes {
	if len(f.Configs) == 0 {
		return nil
	}
	options := f.Profile.Validation
	forGRPC := slices.Contains(options.Clients, diag.GRPC)
	if forGRPC { // a target is checked with its routes
		options.Deployments = f.Deployments
	}
	report := validate.RunFile(&eds.File{Configs: f.Configs}, options)

	var notes diag.Notes
	positions := map[string]int{} // of each file's note
	for _, finding := range report.Findings {
		isError := finding.IsInvalid() || forGRPC && obstacle.FailsCalls(&finding)
		if !isError || admindump.IsStateRule(finding.Rule) {
			continue
		}

		note := obstacle.Note(&finding)
		switch i, isNoted := positions[finding.File]; {
		case !isNoted:
			positions[finding.File] = len(notes)
			notes = append(notes, note)
		case obstacle.IsRejection(note) && !obstacle.IsRejection(notes[i]):
			notes[i] = note
		}
	}
	return notes
}

// rejectionNotes names each file that Envoy rejects for one of some resources. These are not simulated, so no result would say so.
func rejectionNotes(resources []*eds.Resource, options validate.Options) (notes diag.Notes) {
	if len(resources) == 0 {
		return nil
	}

	noted := map[string]bool{}
	for _, finding := range validate.Run(resources, options).Findings {
		if note := obstacle.Note(&finding); obstacle.IsRejection(note) && !noted[finding.File] {
			noted[finding.File] = true
			notes = append(notes, note)
		}
	}
	return notes
}

// customTypeNotes names the third-party types that a simulation assumes the proxy to have. Istio's are known not to matter.
func customTypeNotes(f *File) diag.Notes {
	entries := slices.Clone(f.Resources)
	for _, c := range f.Configs {
		if !c.Unchecked {
			entries = append(entries, c.Entry)
		}
	}
	assumed := map[string]bool{}
	for _, r := range entries {
		problems := slices.Concat(r.Problems, r.Around)
		if r.Cluster != nil {
			problems = append(problems, r.Cluster.Problems...)
		}
		for _, p := range problems {
			if p.Rule == decode.CustomType && envoyapi.Vendor(p.Type) != "istio" && !f.Deployments.BuildOf(r, f.Profile.Validation.CustomTypes).Has(p.Type) {
				assumed[p.Type] = true
			}
		}
	}
	if len(assumed) == 0 {
		return nil
	}
	text := "a custom build is assumed, because the stock Envoy rejects the file for " +
		phrase.List(slices.Sorted(maps.Keys(assumed)), phrase.Many) + "; the effect of such types is not modelled"
	return diag.Notes{{Code: decode.CustomType, File: f.Name, Text: text}}
}
