package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
)

// redirect is the --output of a command that prints as it goes, and so has one target. A file takes the place of
// standard output while the command runs.
type redirect struct {
	format  *string
	file    string
	formats []string
	given   bool
	endless bool // the command runs until it is stopped, so its file is written line by line
	// review, if set, sees the document before it is written to the file.
	review func(ctx context.Context, env *console.Process, file string, document []byte) error
}

func (r *redirect) Type() string { return targetKind }

func (r *redirect) String() string {
	if r.file == "" {
		return *r.format
	}
	return *r.format + "=" + r.file
}

func (r *redirect) Set(s string) error {
	parse := parseTarget
	if r.endless {
		parse = parseReportTarget
	}
	t, err := parse(s, r.formats)
	if err != nil {
		return err
	}
	if r.given && t.file != r.file {
		return errors.New("this command writes only one output")
	}
	*r.format = t.format
	r.file = t.file
	r.given = true
	return nil
}

// outputVar declares --output for a command that prints one document. The default is the first format.
func outputVar(cmd *cobra.Command, format *string, formats []string) {
	(&redirect{format: format, formats: formats}).bind(cmd)
}

// eventOutputVar is outputVar for a command that prints events until it is stopped.
func eventOutputVar(cmd *cobra.Command, format *string, formats []string) {
	(&redirect{format: format, formats: formats, endless: true}).bind(cmd)
}

func (r *redirect) bind(cmd *cobra.Command) {
	*r.format = r.formats[0]
	cmd.Flags().VarP(r, "output", "o", targetHelp+": "+strings.Join(r.formats, ", "))
	flagset.DeclareValues(cmd, "output", r.formats)
}

// applyRedirect makes a command write to the file of its --output, if that is a redirect.
func applyRedirect(cmd *cobra.Command, env *console.Process) {
	f := cmd.Flags().Lookup("output")
	if f == nil {
		return
	}
	r, ok := f.Value.(*redirect)
	if !ok {
		return
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if r.file == "" {
			return run(cmd, args)
		}
		if err := overInput([]target{{*r.format, r.file}}, namedFiles(cmd, args)); err != nil {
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

		if r.review != nil {
			err = errors.Join(err, r.review(cmd.Context(), env, r.file, document.Bytes()))
		}
		return errors.Join(err, writeWhole(cmd.Context(), env, r.file, document.Bytes()))
	}
}

// namedFiles returns the arguments and the values of flags that may be files in use.
func namedFiles(cmd *cobra.Command, args []string) []string {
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
			return 0, fmt.Errorf("%s: %w", e.name, atomicfile.BareError(err))
		}
	}
	return e.file.Write(b)
}

func (e *eventFile) open() error {
	to, err := destination(e.env, e.name)
	if err != nil {
		return err
	}
	if info, statErr := os.Stat(e.name); statErr == nil && !info.Mode().IsRegular() {
		e.file, err = os.OpenFile(e.name, os.O_WRONLY, 0)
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
