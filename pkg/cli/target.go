package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// target is one --output: a format and where it goes; no file is standard output.
type target struct{ format, file string }

// stdoutName as the name of an output file is standard output.
const stdoutName = "-"

// How the help describes --output.
const (
	targetKind = "FORMAT[=FILE]"
	targetHelp = "output format, or a file with its extension"
)

// targetsVar declares --output, repeatable. The default is the first format on standard output.
func targetsVar(cmd *cobra.Command, targets *[]target, formats []string) *targetList {
	*targets = []target{{format: formats[0]}}
	parse := func(s string) (target, error) { return parseReportTarget(s, formats) }
	l := &targetList{List: flagset.List[target]{Items: targets, Kind: targetKind, Texts: formats[:1], Parse: parse}}
	cmd.Flags().VarP(l, "output", "o", targetHelp+" (repeatable): "+strings.Join(formats, ", "))
	flagset.DeclareValues(cmd, "output", formats)
	return l
}

// textOrJSONVar is targetsVar for the commands that have two formats. text is their name for the first.
func textOrJSONVar(cmd *cobra.Command, targets *[]target, text string) {
	targetsVar(cmd, targets, []string{text, "json"}).lastWins = true
}

// targetList is a list whose first value takes the place of the default.
type targetList struct {
	flagset.List[target]
	given     bool
	lastWins  bool                      // a second format for standard output replaces the first, instead of being an error
	onReplace func(format string) error // is told of the replaced one; may be nil
}

func (l *targetList) Set(s string) error {
	if !l.given {
		l.given = true
		return l.Replace([]string{s})
	}
	return l.Append(s)
}

func (l *targetList) Append(s string) error {
	if err := l.List.Append(s); err != nil {
		return err
	}
	items := *l.Items
	last := items[len(items)-1]
	for i, other := range items[:len(items)-1] {
		if other.file == last.file && last.file == "" {
			if l.lastWins {
				*l.Items = slices.Delete(items, i, i+1)
				l.Texts = slices.Delete(l.Texts, i, i+1)
				if l.onReplace == nil || other == last {
					return nil
				}
				return l.onReplace(other.format)
			}
			return fmt.Errorf("%q already goes to standard output; use FORMAT=FILE for one of them", other.format)
		}
		if workspace.AbsPath(other.file) == workspace.AbsPath(last.file) {
			return fmt.Errorf("goes to the same file as %q", other.format)
		}
	}
	return nil
}

func (l *targetList) Replace(texts []string) error {
	*l.Items, l.Texts = nil, nil
	for _, s := range texts {
		if err := l.Append(s); err != nil {
			return err
		}
	}
	return nil
}

// writeTargets writes a result to every target. Files are written beside their place and put there when all of them
// are complete, so that a failure or an interrupt leaves what was there.
func writeTargets(ctx context.Context, env *console.Process, targets []target, write func(w io.Writer, format string, o layout.Options) error, options func(target) layout.Options) error {
	var pending pendingFiles
	defer pending.cleanup()
	for _, t := range targets {
		if t.file == "" {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := pending.write(env, t.file, func(w io.Writer) error { return write(w, t.format, options(t)) }); err != nil {
			return fmt.Errorf("%s: %w", t.file, atomicfile.BareError(err))
		}
	}
	if err := ctx.Err(); err != nil { // what was interrupted leaves what was there
		return err
	}
	for _, t := range targets {
		env.Replaced = append(env.Replaced, t.file)
	}
	for i, f := range pending.files {
		if err := atomicfile.Commit(f); err != nil {
			return fmt.Errorf("%s: %w", pending.names[i], err)
		}
	}
	for _, t := range targets {
		if t.file == "" {
			if err := write(env.Stdout, t.format, options(t)); err != nil {
				return fmt.Errorf("standard output: %w", atomicfile.BareError(err))
			}
		}
	}
	return nil
}

// overInput refuses a report in the place of a file that it is about. names are files and what else stands for inputs.
func overInput(targets []target, names []string) error {
	for _, t := range targets {
		to, err := os.Stat(t.file)
		if t.file == "" || err != nil || !to.Mode().IsRegular() {
			continue
		}
		for _, name := range names {
			if from, err := os.Stat(name); err == nil && os.SameFile(from, to) {
				return exit.Usagef("-o %s=%s: would overwrite the input %s", t.format, t.file, name)
			}
		}
	}
	return nil
}

// writeWhole writes bytes to a file, atomically, or to standard output when none or "-" is named.
func writeWhole(ctx context.Context, env *console.Process, file string, data []byte) error {
	if file == stdoutName {
		file = ""
	}
	write := func(w io.Writer, _ string, _ layout.Options) error {
		_, err := w.Write(data)
		return err
	}
	return writeTargets(ctx, env, []target{{file: file}}, write, func(target) layout.Options { return layout.Options{} })
}

// annotatesFiles reports whether a format is shown beside the files of a pull request, where a rendering has no place.
func annotatesFiles(format string) bool {
	return format == "github" || format == "gitlab" || format == "sarif"
}

// renderOptions returns the options for each target. Only a terminal gets colour and bars.
func renderOptions(cmd *cobra.Command, env *console.Process) func(target) layout.Options {
	showAll, _ := cmd.Flags().GetBool("show-all") // false for commands without the flag
	verbose, _ := cmd.Flags().GetCount("verbose")
	return func(t target) layout.Options {
		return layout.Options{
			Color: t.file == "" && console.UseColor(cmd, env, env.Stdout), Terminal: t.file == "" && console.IsTerminal(env.Stdout),
			Version: env.Version.Number, ShowAll: showAll, Verbose: verbose > 0, Width: t.width(env),
		}
	}
}

// width returns the width of a target, which is 0 for a file.
func (t target) width(env *console.Process) int {
	if t.file != "" {
		return 0
	}
	return env.Width(env.Stdout)
}
