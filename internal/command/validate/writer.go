package validate

import (
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reportWriter returns the writer of a validation. Its summary advises --fix only if the run could have that flag.
func (r *validateRun) reportWriter(v *findings.Validation) func(io.Writer, string, layout.Options) error {
	return func(w io.Writer, format string, options layout.Options) error {
		shown := *v
		if format != "junit" { // there, each assignment is a test that fails on its own
			shown = *v.WithoutRepeats()
		}
		if hasFixesAsData := format == "json" || format == "sarif"; !r.canFix && !hasFixesAsData {
			shown.Findings = slices.Clone(shown.Findings)
			for i := range shown.Findings {
				shown.Findings[i].Fix = nil
			}
		}
		return withOrigins(&shown, r.inputs.Rendered)(w, format, options)
	}
}

// withOrigins returns the writer of a validation. For annotations, it moves the findings in renderings to their sources.
func withOrigins(v *findings.Validation, outputs rendering.Outputs) func(io.Writer, string, layout.Options) error {
	return func(w io.Writer, format string, o layout.Options) error {
		if !output.AnnotatesFiles(format) || len(outputs) == 0 {
			return v.Write(w, format, o)
		}
		moved := *v
		moved.Findings = slices.Clone(v.Findings)
		for i := range moved.Findings {
			f := &moved.Findings[i]
			if file, line, ok := outputs.Origin(f.File, f.Span.Start.Line); ok {
				f.Message += fmt.Sprintf(" (in %s:%d)", f.File, f.Span.Start.Line)
				f.File = file
				f.Span = diag.Span{Start: diag.Position{Line: line, Column: 1}, End: diag.Position{Line: line, Column: 1}}
				f.Fix = nil
			}
		}
		return moved.Write(w, format, o)
	}
}
