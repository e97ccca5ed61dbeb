package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/engine/textedit"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/view/editview"
)

// outputFile holds the flags of a command whose -o names a file.
type outputFile struct {
	file   string
	dryRun bool
}

func (o *outputFile) bind(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&o.file, "output-file", "o", "", "write to this file instead of standard output")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "show what would change without writing any file")
	flagset.NoEnv(cmd.Flags(), "output-file", "dry-run")
}

// path returns the file to write, or "" for standard output.
func (o *outputFile) path() string {
	if o.file == stdoutName {
		return ""
	}
	return o.file
}

// begin checks the name of the output file and locks it, so that it can safely be an input too.
func (o *outputFile) begin(cmd *cobra.Command, env *console.Process) (unlock func(), err error) {
	if format := eds.Format(strings.ToLower(o.file)); slices.Contains(convert.Formats(), format) {
		advice := "this command always writes JSON"
		if cmd.Flags().Lookup("to-format") != nil {
			advice = "to choose the format, use --to-format " + string(format)
		}
		console.PrintLine(env.Stderr, "warning: -o writes to a file named %q; %s", o.file, advice)
	}
	return o.lock(cmd.Context(), env)
}

func (o *outputFile) lock(ctx context.Context, env *console.Process) (unlock func(), err error) {
	file := o.path()
	if file == "" {
		return func() {}, nil
	}
	to, err := destination(env, file) // a dry run would show the file
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if o.dryRun {
		return func() {}, nil
	}
	return lockFile(ctx, env, file, to)
}

// isOneOf reports whether the output is one of the files, under any name.
func (o *outputFile) isOneOf(files []fs.FileInfo) bool {
	output, err := os.Stat(o.path())
	return err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, output) })
}

// statInputs identifies the regular files among the inputs, including one that standard input is redirected from.
func statInputs(env *console.Process, names []string) []fs.FileInfo {
	var files []fs.FileInfo
	for _, name := range names {
		info, err := os.Stat(name)
		if stdin, ok := env.Stdin.(*os.File); ok && (name == "-" || name == input.Stdin) {
			info, err = stdin.Stat()
		}
		if err == nil && info.Mode().IsRegular() {
			files = append(files, info)
		}
	}
	return files
}

// write writes the output or, with --dry-run, shows how the file would change.
func (o *outputFile) write(ctx context.Context, env *console.Process, format eds.Format, data []byte) error {
	file := o.path()
	if file == "" && format != eds.Binary && ctx.Err() == nil {
		if _, err := env.DocumentOutput().Write(data); err != nil {
			return fmt.Errorf("standard output: %w", atomicfile.BareError(err))
		}
		return nil
	}
	if !o.dryRun || file == "" {
		return writeWhole(ctx, env, file, data)
	}
	var old []byte
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		if old, err = os.ReadFile(file); err != nil {
			return err
		}
	}
	if format == eds.Binary && !bytes.Equal(old, data) {
		console.PrintLine(env.Stdout, "%s: would write %s", file, escape.Count(len(data), "byte"))
		return nil
	}
	return printDiff(env, file, old, data)
}

// printDiff prints a patch. Its secrets are masked, because it often ends up in a log.
func printDiff(env *console.Process, name string, before, after []byte) error {
	before, after = redact.Text(before), redact.Text(after)
	out, patch := env.DocumentOutput(), textedit.UnifiedDiff(escape.Line(name), before, after)
	if env.Colors(env.Stdout) {
		out, patch = env.Stdout, editview.ColorPatch(patch)
	}
	_, err := io.WriteString(out, patch)
	return err
}
