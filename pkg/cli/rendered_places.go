package cli

import (
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/render"
)

// annotatesFiles reports whether a format is shown beside the files of a pull request, where a rendering has no place.
func annotatesFiles(format string) bool {
	return format == "github" || format == "gitlab" || format == "sarif"
}

// withOrigins returns the writer of a validation. For annotations, it moves the findings in renderings to their sources.
func withOrigins(v *render.Validation, outputs rendering.Outputs) func(io.Writer, string, render.Options) error {
	return func(w io.Writer, format string, o render.Options) error {
		if !annotatesFiles(format) || len(outputs) == 0 {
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

// diffWithOrigins is withOrigins for the reasons and changes of a comparison.
func diffWithOrigins(d *render.Diff, before, after rendering.Outputs) func(io.Writer, string, render.Options) error {
	move := func(file *string, line *int, inOld bool) {
		outputs := after
		if inOld {
			outputs = before
		}
		if source, at, ok := outputs.Origin(*file, *line); ok {
			*file = source
			*line = at
		}
	}

	return func(w io.Writer, format string, o render.Options) error {
		if !annotatesFiles(format) || len(before)+len(after) == 0 {
			return d.Write(w, format, o)
		}

		moved := *d
		moved.Assignments = slices.Clone(d.Assignments)
		for i, a := range moved.Assignments {
			result := *a.Result
			result.Changes = slices.Clone(a.Changes)
			for j := range result.Changes {
				c := &result.Changes[j]
				move(&c.File, &c.Line, c.InOld)
			}

			result.Traffic = slices.Clone(a.Traffic)
			for j := range result.Traffic {
				if t := &result.Traffic[j]; t.NewCause != nil {
					t.NewCause = new(*t.NewCause)
					move(&t.NewCause.File, &t.NewCause.Span.Start.Line, false)
				}
			}
			moved.Assignments[i].Result = &result
		}

		if d.Gate != nil {
			moved.Gate = new(*d.Gate)
			moved.Gate.MoveToSource = move
		}
		return moved.Write(w, format, o)
	}
}
