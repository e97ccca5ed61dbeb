package output

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// Target is one --output: a format and where it goes; no file is standard output.
type Target struct{ Format, File string }

// StdoutName as the name of an output file is standard output.
const StdoutName = "-"

// How the help describes --output.
const (
	targetKind = "FORMAT[=FILE]"
	targetHelp = "output format, or a file with its extension"
)

// TargetsVar declares --output, repeatable. The default is the first format on standard output.
func TargetsVar(cmd *cobra.Command, targets *[]Target, formats []string) *TargetList {
	*targets = []Target{{Format: formats[0]}}
	parse := func(s string) (Target, error) { return parseReportTarget(s, formats) }
	l := &TargetList{List: flagset.List[Target]{Items: targets, Kind: targetKind, Texts: formats[:1], Parse: parse}}
	cmd.Flags().VarP(l, "output", "o", targetHelp+" (repeatable): "+strings.Join(formats, ", "))
	flagset.DeclareValues(cmd, "output", formats)
	return l
}

// TextOrJSONVar is TargetsVar for the commands that have two formats. text is their name for the first.
func TextOrJSONVar(cmd *cobra.Command, targets *[]Target, text string) {
	TargetsVar(cmd, targets, []string{text, "json"}).lastWins = true
}

// TargetList is a list whose first value takes the place of the default.
type TargetList struct {
	flagset.List[Target]
	given     bool
	lastWins  bool                      // a second format for standard output replaces the first, instead of being an error
	OnReplace func(format string) error // is told of the replaced one; may be nil
}

func (l *TargetList) Set(s string) error {
	if !l.given {
		l.given = true
		return l.Replace([]string{s})
	}
	return l.Append(s)
}

func (l *TargetList) Append(s string) error {
	if err := l.List.Append(s); err != nil {
		return err
	}
	items := *l.Items
	last := items[len(items)-1]
	for i, other := range items[:len(items)-1] {
		if other.File == last.File && last.File == "" {
			if l.lastWins {
				*l.Items = slices.Delete(items, i, i+1)
				l.Texts = slices.Delete(l.Texts, i, i+1)
				if l.OnReplace == nil || other == last {
					return nil
				}
				return l.OnReplace(other.Format)
			}
			return hint.Errorf("%q already goes to standard output; use FORMAT=FILE for one of them", other.Format)
		}
		if workspace.AbsPath(other.File) == workspace.AbsPath(last.File) {
			return fmt.Errorf("goes to the same file as %q", other.Format)
		}
	}
	return nil
}

func (l *TargetList) Replace(texts []string) error {
	*l.Items, l.Texts = nil, nil
	for _, s := range texts {
		if err := l.Append(s); err != nil {
			return err
		}
	}
	return nil
}

// WriteTargets writes a result to every target. Files are written beside their place and put there when all of them
// are complete, so that a failure or an interrupt leaves what was there.
func WriteTargets(ctx context.Context, env *console.Process, targets []Target, write writeFunc, options func(Target) layout.Options) error {
	defer lockTargets(ctx, env, targets)()
	return writeLocked(ctx, env, targets, write, options)
}

type writeFunc = func(w io.Writer, format string, o layout.Options) error

func writeLocked(ctx context.Context, env *console.Process, targets []Target, write writeFunc, options func(Target) layout.Options) error {
	var pending pendingFiles
	defer pending.cleanup()
	for _, t := range targets {
		if t.File == "" {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := pending.write(env, t.File, func(w io.Writer) error { return write(w, t.Format, options(t)) }); err != nil {
			return fmt.Errorf("%s: %w", t.File, fserror.Bare(err))
		}
	}
	if err := ctx.Err(); err != nil { // what was interrupted leaves what was there
		return err
	}
	for _, t := range targets {
		env.Replaced = append(env.Replaced, t.File)
	}
	for i, f := range pending.files {
		if err := atomicfile.Commit(f); err != nil {
			return fmt.Errorf("%s: %w", pending.names[i], err)
		}
	}
	for _, t := range targets {
		if t.File == "" {
			if err := write(env.Stdout, t.Format, options(t)); err != nil {
				return fmt.Errorf("standard output: %w", fserror.Bare(err))
			}
		}
	}
	return nil
}

// OverInput refuses a report in the place of a file that it is about. names are files and what else stands for inputs.
func OverInput(targets []Target, names []string) error {
	for _, t := range targets {
		to, err := os.Stat(t.File)
		if t.File == "" || err != nil || !to.Mode().IsRegular() {
			continue
		}
		for _, name := range names {
			if from, err := os.Stat(name); err == nil && os.SameFile(from, to) {
				return exit.Usagef("-o %s=%s: would overwrite the input %s", t.Format, t.File, name)
			}
		}
	}
	return nil
}

// WriteWhole writes bytes to a file, atomically, or to standard output when none or "-" is named.
func WriteWhole(ctx context.Context, env *console.Process, file string, data []byte) error {
	if file == StdoutName {
		file = ""
	}
	defer lockTargets(ctx, env, []Target{{File: file}})()
	return writeWholeLocked(ctx, env, file, data)
}

func writeWholeLocked(ctx context.Context, env *console.Process, file string, data []byte) error {
	write := func(w io.Writer, _ string, _ layout.Options) error {
		_, err := w.Write(data)
		return err
	}
	return writeLocked(ctx, env, []Target{{File: file}}, write, func(Target) layout.Options { return layout.Options{} })
}

// AnnotatesFiles reports whether a format is shown beside the files of a pull request, where a rendering has no place.
func AnnotatesFiles(format string) bool {
	return format == "github" || format == "gitlab" || format == "sarif"
}

// RenderOptions returns the options for each target. Only a terminal gets colour and bars.
func RenderOptions(cmd *cobra.Command, env *console.Process) func(Target) layout.Options {
	showAll, _ := cmd.Flags().GetBool("show-all") // false for commands without the flag
	verbose, _ := cmd.Flags().GetCount("verbose")
	return func(t Target) layout.Options {
		return layout.Options{
			Color: t.File == "" && console.UseColor(cmd, env, env.Stdout), Terminal: t.File == "" && console.IsTerminal(env.Stdout),
			Version: env.Version.Number, ShowAll: showAll, Verbose: verbose > 0, Width: t.Width(env), Rows: t.rows(env),
		}
	}
}

// Width returns the width of a target, which is 0 for a file.
func (t Target) Width(env *console.Process) int {
	if t.File != "" {
		return 0
	}
	return env.Width(env.Stdout)
}

func (t Target) rows(env *console.Process) int {
	if t.File != "" {
		return 0
	}
	return console.Rows(env.Stdout)
}
