package output

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Redirect is the --output of a command that prints as it goes, and so has one target. A file takes the place of
// standard output while the command runs.
type Redirect struct {
	Format  *string
	file    string
	Formats []string
	given   bool
	force   bool
	endless bool // the command runs until it is stopped, so its file is written line by line
	// Review may refuse to write Envoy configuration to the file.
	Review func(ctx context.Context, env *console.Process, r Replacement, isForced bool) error
	// FollowsSource says that the document has all that its source has. The command may set it while it runs.
	FollowsSource bool
}

func (r *Redirect) Type() string { return targetKind }

func (r *Redirect) String() string {
	if r.file == "" {
		return *r.Format
	}
	return *r.Format + "=" + r.file
}

func (r *Redirect) Set(s string) error {
	t, err := ParseTarget(s, r.Formats)
	if r.endless || err == nil && !isDocument(t.Format) {
		t, err = parseReportTarget(s, r.Formats)
	}
	if err != nil {
		return err
	}
	if r.given && t.File != r.file {
		return errors.New("this command writes only one output")
	}
	*r.Format = t.Format
	r.file = t.File
	r.given = true
	return nil
}

// isDocument reports whether a format is one of Envoy's configuration, as opposed to that of a report.
func isDocument(format string) bool { return slices.Contains(convert.Formats(), eds.Format(format)) }

// EventVar declares --output for a command that prints events until it is stopped.
func EventVar(cmd *cobra.Command, format *string, formats []string) {
	(&Redirect{Format: format, Formats: formats, endless: true}).Bind(cmd)
}

// Bind declares --output. The default is the first format.
func (r *Redirect) Bind(cmd *cobra.Command) {
	*r.Format = r.Formats[0]
	cmd.Flags().VarP(r, "output", "o", targetHelp+": "+strings.Join(r.Formats, ", "))
	flagset.DeclareValues(cmd, "output", r.Formats)
	if !r.endless {
		bindForce(cmd, &r.force, ReplaceHelp)
	}
}

// ApplyRedirect makes a command write to the file of its --output, if that is a redirect.
func ApplyRedirect(cmd *cobra.Command, env *console.Process) {
	f := cmd.Flags().Lookup("output")
	if f == nil {
		return
	}
	r, ok := f.Value.(*Redirect)
	if !ok {
		return
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if r.file == "" {
			return run(cmd, args)
		}
		if err := OverInput([]Target{{*r.Format, r.file}}, NamedFiles(cmd, args)); err != nil {
			return err
		}
		stdout := env.Stdout
		defer func() { env.Stdout = stdout }()
		if r.endless {
			file := &eventFile{env: env, name: r.file}
			env.Stdout = file
			return file.finish(run(cmd, args))
		}
		var document bytes.Buffer
		env.Stdout = &document
		err := run(cmd, args)
		switch code := exit.CodeOf(err); {
		case code == exit.Unanswered && document.Len() > 0:
			if _, statErr := os.Lstat(r.file); statErr == nil {
				console.PrintLine(env.Stderr, "note: %s was not replaced, because the result is incomplete", r.file)
				return err
			}
		case code != exit.OK && code != exit.Findings:
			if code == exit.Failure || code == exit.Unanswered {
				noteIfKept(env, r.file)
			}
			return err // an incomplete document does not replace the file
		}

		if isDocument(*r.Format) {
			if refusal := r.check(cmd.Context(), env, document.Bytes()); refusal != nil {
				return errors.Join(err, refusal)
			}
		}
		return errors.Join(err, WriteWhole(cmd.Context(), env, r.file, document.Bytes()))
	}
}

func (r *Redirect) check(ctx context.Context, env *console.Process, document []byte) error {
	replacement := Replacement{
		File: r.file, Data: document, Written: eds.Options{Format: eds.Format(*r.Format)}, Own: []Content{Assignments}, FollowsSource: r.FollowsSource,
	}
	if r.FollowsSource {
		replacement.Own = append(replacement.Own, Dump)
	}
	if err := r.Review(ctx, env, replacement, r.force); err != nil || r.force {
		return err
	}
	return replacement.Check(env)
}

// NamedFiles returns the arguments and the values of flags that may be files in use.
func NamedFiles(cmd *cobra.Command, args []string) []string {
	var names []string
	for _, flag := range []string{"bootstrap", "record", "cluster"} {
		if f := cmd.Flags().Lookup(flag); f != nil {
			names = append(names, f.Value.String())
		}
	}
	return append(names, args...)
}

// eventFile is emptied by the first write, so that a command that cannot start leaves what was there.
type eventFile struct {
	env  *console.Process
	name string
	file *os.File
}

func (e *eventFile) Write(b []byte) (int, error) {
	if e.file == nil {
		if err := e.open(); err != nil {
			return 0, fmt.Errorf("%s: %w", e.name, fserror.Bare(err))
		}
	}
	return e.file.Write(b)
}

func (e *eventFile) open() error {
	to, err := Destination(e.env, e.name)
	if err != nil {
		return err
	}
	if info, statErr := os.Stat(e.name); statErr == nil && isStream(e.name, info) {
		e.file, err = openStream(e.name)
		return err
	}
	dir, base, err := to.OpenDir()
	if err != nil {
		return err
	}
	e.file, err = dir.Create(base)
	return errors.Join(err, dir.Close())
}

// finish closes the file, and adds any failure to the command's error.
func (e *eventFile) finish(err error) error {
	if err == nil {
		_, err = e.Write(nil) // without events, the file must not keep those of an earlier run
	}
	if e.file == nil {
		noteIfKept(e.env, e.name)
		return err
	}
	return errors.Join(err, e.file.Close())
}
