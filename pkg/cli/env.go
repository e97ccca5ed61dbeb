package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/edsctl/edsctl/pkg/config"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

// Env is the world around a run: streams and environment. Commands use it instead of package os.
type Env struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	UserConfigDir  func() (string, error) // os.UserConfigDir
	Version        Version
	// Interruptible makes a context that ends when the user interrupts; nil: the context of Main is one already. It is
	// not called for a command that ends at once, since to wait for signals is a sixth of the time in which one starts.
	Interruptible func(context.Context) context.Context
	// Exit ends the process when a run goes on for a second after the context has ended, in the midst of a long computation;
	// nil: nothing does. Files are replaced as a whole, so nothing is left half written.
	Exit func(code int)
}

// process is an Env with the state that the parts of one run share.
type process struct {
	*Env

	projectConfig, userConfig func() (*config.File, error)
	root                      *cobra.Command  // has the flag --color
	scope                     *checkout.Scope // of the files that are written
	sweeper                   *atomicfile.Sweeper
	confidential              *redact.Confidential // what the inputs hold inside Kubernetes Secrets
	assumedDirectory          bool                 // see assumeDirectory
	replaced                  []string             // the files of --output that this run has written
}

// newProcess returns the state of a run that has read and written nothing.
func newProcess(env *Env) *process {
	return &process{Env: env, scope: &checkout.Scope{}, sweeper: &atomicfile.Sweeper{}, confidential: &redact.Confidential{}}
}

// Version of the program, as the linker or the module's build information tells it.
type Version struct {
	Number string // "1.2.0", or "devel"
	Commit string // of the sources, empty when unknown
	Date   string // of the commit, RFC 3339, empty when unknown
}

// messageWriter makes a stream safe for notes and errors, which quote text from files and servers.
func messageWriter(w io.Writer) io.Writer { return escape.Writer{Raw: redact.Writer{Raw: w}} }

// unfiltered returns the stream behind a messageWriter.
func unfiltered(stream any) any {
	switch w := stream.(type) {
	case escape.Writer:
		return unfiltered(w.Raw)
	case redact.Writer:
		return w.Raw
	}
	return stream
}

// isTerminal tells whether a stream is a terminal.
func isTerminal(stream any) bool {
	f, ok := unfiltered(stream).(interface{ Fd() uintptr })
	return ok && term.IsTerminal(int(f.Fd()))
}

// rawStderr returns standard error without the escaping that Main adds, for colour and progress bars. It still redacts.
func (e *process) rawStderr() io.Writer {
	if w, ok := e.Stderr.(escape.Writer); ok {
		return w.Raw
	}
	return e.Stderr
}

// documentOutput returns standard output for a document or a patch: exact in a pipe or file, escaped on a terminal.
func (e *process) documentOutput() io.Writer {
	if isTerminal(e.Stdout) {
		return escape.Writer{Raw: e.Stdout}
	}
	return e.Stdout
}

// printLine prints exactly one line, even if the arguments contain line breaks.
func printLine(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, escape.Line(fmt.Sprintf(format, args...)))
}
