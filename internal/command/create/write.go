package create

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// writeOptions say what is written, and where.
type writeOptions struct {
	output.FileOptions
	format, shape, version string
}

// bind declares the flags. Empty defaults keep what the input has.
func (o *writeOptions) bind(cmd *cobra.Command, shape, version string) {
	var formats, shapes []string
	for _, f := range convert.Formats() {
		formats = append(formats, string(f))
	}
	for _, s := range convert.Shapes() {
		shapes = append(shapes, string(s))
	}
	flagset.EnumVar(cmd, &o.format, "to-format", "", formats, "output format (default: from the file extension)")
	flagset.EnumVar(cmd, &o.shape, "to-shape", shape, shapes, "output shape")
	flagset.EnumVar(cmd, &o.version, "to-api-version", version, []string{"v2", "v3alpha", "v3"}, "output API version")
	o.FileOptions.Bind(cmd, "write even an outage or errors, and replace any file")
}

// readFormatWord takes "-o json" for the format. It wins over a default from the settings, but not over a typed flag.
func (o *writeOptions) readFormatWord(cmd *cobra.Command) error {
	format, ok := o.TakeFormat()
	if !ok {
		return nil
	}
	if flagset.IsOnCommandLine(cmd.Flags().Lookup("to-format")) && o.format != string(format) {
		err := exit.Usagef("-o %s: cannot be combined with --to-format %s", format, o.format)
		return hint.With(err, "for a file of that name, write -o ./"+string(format))
	}
	o.format = string(format)
	return nil
}

// formatOf is the format to write.
func (o *writeOptions) formatOf(byDefault eds.Format) eds.Format {
	if o.format != "" {
		return eds.Format(o.format)
	}
	if f := flagset.FormatByExtension(o.File); f != "" {
		return f
	}
	return byDefault
}

// readingOptions say how to read what is written to a target.
func readingOptions(t convert.Target) eds.Options {
	options := eds.Options{Format: t.Format, APIVersion: t.Version}
	if t.Format == eds.Binary { // it does not state its type
		options.Shape = t.Shape
	}
	return options
}

// openOutputs returns the files that some contents would replace. The name of standard output is input.Stdin.
func openOutputs(ctx context.Context, c workspace.Config, written eds.Options, contents map[string][]byte) (map[string]*rewrite.File, error) {
	profileFor := c.ProfileFor
	c.ProfileFor = func(name string) workspace.Profile {
		p := profileFor(name)
		p.Format, p.Shape, p.APIVersion = written.Format, written.Shape, written.APIVersion
		return p
	}
	return rewrite.OpenOutputs(ctx, c, contents)
}

// judge decides on a new version of an output, and returns the warnings about its traffic.
func (o *writeOptions) judge(f *rewrite.File, after *eds.File, tolerance rewrite.Tolerance) (rewrite.Verdict, []rewrite.Remark) {
	settings := func(a *workspace.Assignment) *simulate.Options { return a.SimulationOptions(nil) }
	report := &rewrite.Report{}
	verdict := f.Judge(report, rewrite.Proposal{
		After: after, Settings: settings, MaxLoad: hostload.DefaultLimit, Tolerance: tolerance, Force: o.Force,
	})
	return verdict, report.Remarks
}

func printRemarks(env *console.Process, remarks []rewrite.Remark) {
	for _, r := range remarks {
		console.PrintLine(env.Stderr, "warning: %s", r.Format(nil))
	}
}

// writeUnlessRefused writes a result, and returns the refusal if there is one. A dry run shows the result either way.
func writeUnlessRefused(ctx context.Context, env *console.Process, to *output.FileOptions, format eds.Format, data []byte, refusal error) error {
	isPreview := to.DryRun && to.Path() != ""
	if refusal != nil && !isPreview {
		return refusal
	}
	return errors.Join(to.Write(ctx, env, format, data), refusal)
}
