package output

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

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/task/edit/editview"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FileOptions holds the flags of a command whose -o names a file.
type FileOptions struct {
	File   string
	DryRun bool
	Force  bool
}

// ReplaceHelp describes --force for a command that judges only what it would replace.
const ReplaceHelp = "replace the output file, whatever it holds"

// Bind declares the flags. forceHelp describes --force.
func (o *FileOptions) Bind(cmd *cobra.Command, forceHelp string) {
	cmd.Flags().StringVarP(&o.File, "output-file", "o", "", "write to this file instead of standard output")
	cmd.Flags().BoolVar(&o.DryRun, "dry-run", false, "show what would change without writing any file")
	flagset.NoEnv(cmd.Flags(), "output-file", "dry-run")
	bindForce(cmd, &o.Force, forceHelp)
}

func bindForce(cmd *cobra.Command, force *bool, help string) {
	cmd.Flags().BoolVar(force, "force", false, help)
	flagset.NoEnv(cmd.Flags(), "force") // a setting that was meant for simulate or serve must not allow a loss
}

// Path returns the file to write, or "" for standard output.
func (o *FileOptions) Path() string {
	if o.File == StdoutName {
		return ""
	}
	return o.File
}

// TakeFormat returns the format if -o names one, as it does in other commands. The output then goes to standard output.
func (o *FileOptions) TakeFormat() (format eds.Format, ok bool) {
	word := strings.ToLower(o.File)
	if !isDocument(word) {
		return "", false
	}
	o.File = ""
	return eds.Format(word), true
}

// Lock locks the output file, so that it can safely be an input too.
func (o *FileOptions) Lock(ctx context.Context, env *console.Process) (unlock func(), err error) {
	file := o.Path()
	if file == "" {
		return func() {}, nil
	}
	to, err := Destination(env, file) // a dry run would show the file
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if o.DryRun {
		return func() {}, nil
	}
	return LockFile(ctx, env, file, to)
}

// IsOneOf reports whether the output is one of the files, under any name.
func (o *FileOptions) IsOneOf(files []fs.FileInfo) bool {
	output, err := os.Stat(o.Path())
	return err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, output) })
}

// StatInputs identifies the regular files among the inputs, including one that standard input is redirected from.
func StatInputs(env *console.Process, names []string) []fs.FileInfo {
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

// Write writes the output or, with --dry-run, shows how the file would change. Call Lock first.
func (o *FileOptions) Write(ctx context.Context, env *console.Process, format eds.Format, data []byte) error {
	file := o.Path()
	if file == "" && format != eds.Binary && ctx.Err() == nil {
		if _, err := env.DocumentOutput().Write(data); err != nil {
			return fmt.Errorf("standard output: %w", fserror.Bare(err))
		}
		return nil
	}
	if !o.DryRun || file == "" {
		return writeWholeLocked(ctx, env, file, data)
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
	return PrintDiff(env, file, old, data)
}

// PrintDiff prints a patch. Its secrets are masked, because it often ends up in a log.
func PrintDiff(env *console.Process, name string, before, after []byte) error {
	before, after = redact.Text(before), redact.Text(after)
	out, patch := env.DocumentOutput(), textedit.UnifiedDiff(escape.Line(name), before, after)
	if env.Colors(env.Stdout) {
		out, patch = env.Stdout, editview.ColorPatch(patch)
	}
	_, err := io.WriteString(out, patch)
	return err
}
