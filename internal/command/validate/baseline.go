package validate

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/report/findings"
)

type baselineOptions struct {
	readFrom, writeTo string
}

func (o *baselineOptions) bind(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.readFrom, "baseline", "", "ignore the findings recorded in `FILE`")
	cmd.Flags().StringVar(&o.writeTo, "write-baseline", "", "record all current findings in `FILE`")
	flagset.NoEnv(cmd.Flags(), "write-baseline")
}

// apply removes known findings from the result. A new baseline is written only after a complete run.
func (o *baselineOptions) apply(
	ctx context.Context, env *console.Process, result *findings.Validation, source baseline.Source, complete, quiet bool,
) error {
	if o.writeTo != "" && !complete {
		console.PrintLine(env.Stderr, "note: %s was not written, because this run is incomplete", o.writeTo)
	}

	var known *baseline.Baseline
	var err error
	switch {
	case o.writeTo != "" && complete:
		known = baseline.New(o.writeTo, result.Findings, source)
		err = o.write(ctx, env, known)
	case o.readFrom != "":
		known, err = o.read(ctx)
	}
	if known == nil || err != nil {
		return err
	}
	fresh, unused := known.Filter(result.Findings, source, result.Read)
	result.Baselined, result.Findings = len(result.Findings)-len(fresh), fresh
	if unused > 0 && !quiet {
		console.PrintFacts(env.Stderr, "note: "+o.readFrom+" lists "+escape.Count(unused, "fixed finding"), "update it with --write-baseline")
	}
	return nil
}

func (o *baselineOptions) read(ctx context.Context) (known *baseline.Baseline, err error) {
	data, err := input.ReadFile(ctx, o.readFrom, input.DefaultMaxBytes)
	if err == nil {
		known, err = baseline.Parse(o.readFrom, data)
	}
	if err != nil {
		return nil, hint.With(fmt.Errorf("--baseline %s: %w", o.readFrom, err), "create a baseline with --write-baseline FILE")
	}
	return known, nil
}

func (o *baselineOptions) write(ctx context.Context, env *console.Process, b *baseline.Baseline) error {
	if o.writeTo == output.StdoutName {
		return exit.Usagef("--write-baseline needs a file, because paths in a baseline are relative to it")
	}
	// "--write-baseline *.yaml" must not destroy the first input.
	if info, err := os.Stat(o.writeTo); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		if old, err := input.ReadFile(ctx, o.writeTo, input.DefaultMaxBytes); err != nil || !baseline.IsBaseline(old) {
			return exit.Usagef("--write-baseline %s: the file exists and is not a baseline", o.writeTo)
		}
	}
	data, err := b.Marshal()
	if err != nil {
		return err
	}
	return output.WriteWhole(ctx, env, o.writeTo, data)
}
