package workspace

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// configNotes names the first error outside the clusters of a file and of each LDS or RDS file that it references. Such an
// error does not stop a simulation, but the proxy may never route the way the result says.
func configNotes(f *File) []string {
	if len(f.Configs) == 0 {
		return nil
	}
	report := validate.RunFile(&eds.File{Configs: f.Configs}, f.Profile.Validation)
	var notes []string
	noted := map[string]bool{}
	for _, finding := range report.Findings {
		if finding.Severity != diag.Error || noted[finding.File] {
			continue
		}
		noted[finding.File] = true
		place, effect := finding.File, "Envoy ignores part of this file"
		if finding.Span.IsKnown() {
			place += ":" + finding.Span.Start.String()
		}
		if report.Resources[finding.ResourceIndex].Verdicts[diag.Envoy].Kind == diag.Rejected {
			effect = "Envoy rejects this configuration"
		}
		notes = append(notes, fmt.Sprintf("%s: %s: %s; run 'edsctl validate' for details", place, effect, finding.Message))
	}
	return notes
}
