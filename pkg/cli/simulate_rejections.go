package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func isForPrograms(format string) bool {
	return format == "json" || format == "yaml" || format == "csv"
}

// withCauses returns a copy of some results whose rejections are in the words of validate. verbose adds the client's own.
func withCauses(env *Env, results []*simulate.Result, verbose bool) []*simulate.Result {
	results = slices.Clone(results)
	for i, r := range results {
		if !scenario.Rejected(r) {
			continue
		}
		cause := obstacle.Describe(r)
		if verbose && (r.Cause != nil || len(cause) < len(r.Message)) {
			cause += "\n" + r.Client + " reports: " + r.Message
		}
		results[i] = new(*r)
		results[i].Message = cause
		if r.Cause != nil { // the finding about several drop categories says the same as their note
			results[i].Notes = nil
			results[i].AddNotes(slices.DeleteFunc(slices.Clone(r.TypedNotes()), func(n diag.Note) bool { return n.Code == "drop-categories" })...)
		}
	}
	return redact.HideConfidential(results, env.confidential)
}

// writeDocumented continues a report for people with the results that --as-documented would give in place of rejections.
func writeDocumented(w io.Writer, s *render.Simulation, format string, o render.Options) error {
	if len(s.Results) == 0 || format != "table" && format != "markdown" {
		return nil
	}
	title := "If the drops were applied as the API documents them (--as-documented):"
	if format == "markdown" {
		title = "## " + strings.TrimSuffix(title, ":")
	}
	if _, err := fmt.Fprintf(w, "\n%s\n\n", title); err != nil {
		return err
	}
	return s.Write(w, format, o)
}
