package diff

import (
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/diffview"
)

// drawsIdleHosts reports whether an output has diagrams, which also show the hosts that get none of a route's requests.
func drawsIdleHosts(t output.Target) bool { return t.Format == "html" }

// withFullJSON writes JSON from the diff that has every note, and leaves the other formats to write.
func withFullJSON(full *diffview.Diff, write func(io.Writer, string, layout.Options) error) func(io.Writer, string, layout.Options) error {
	return func(w io.Writer, format string, o layout.Options) error {
		if format == "json" {
			return full.Write(w, format, o)
		}
		return write(w, format, o)
	}
}

// diffWithOrigins returns the writer of a comparison. For annotations, it moves the places in renderings to their sources.
func diffWithOrigins(d *diffview.Diff, before, after rendering.Outputs) func(io.Writer, string, layout.Options) error {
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

	return func(w io.Writer, format string, o layout.Options) error {
		if !output.AnnotatesFiles(format) || len(before)+len(after) == 0 {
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
