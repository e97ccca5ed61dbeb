package console

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/text/redact"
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

// Process is an Env with the state that the parts of one run share.
type Process struct {
	*Env

	ProjectConfig, UserConfig func() (*settings.File, error)
	Root                      *cobra.Command  // has the flag --color
	Scope                     *checkout.Scope // of the files that are written
	Sweeper                   *atomicfile.Sweeper
	Confidential              *redact.Confidential // what the inputs hold inside Kubernetes Secrets
	AssumedDirectory          bool                 // see AssumeDirectory
	Replaced                  []string             // the files of --output that this run has written
}

// NewProcess returns the state of a run that has read and written nothing.
func NewProcess(env *Env) *Process {
	return &Process{Env: env, Scope: &checkout.Scope{}, Sweeper: &atomicfile.Sweeper{}, Confidential: &redact.Confidential{}}
}

// Version of the program, as the linker or the module's build information tells it.
type Version struct {
	Number string // "1.2.0", or "devel"
	Commit string // of the sources, empty when unknown
	Date   string // of the commit, RFC 3339, empty when unknown
}

// MessageWriter makes a stream safe for notes and errors, which quote text from files and servers.
// On a terminal it also wraps them. That comes last, because a line break could hide a secret from the redaction.
func (e *Process) MessageWriter(stream io.Writer) io.Writer {
	w := stream
	if IsTerminal(stream) {
		w = wrappingWriter{terminal: stream, width: func() int { return e.Width(stream) }}
	}
	return escape.Writer{Raw: redact.Writer{Raw: w}}
}

// Unfiltered returns the stream behind a MessageWriter.
func Unfiltered(stream any) any {
	switch w := stream.(type) {
	case escape.Writer:
		return Unfiltered(w.Raw)
	case redact.Writer:
		return Unfiltered(w.Raw)
	case wrappingWriter:
		return w.terminal
	}
	return stream
}

// IsTerminal tells whether a stream is a terminal.
func IsTerminal(stream any) bool {
	f, ok := Unfiltered(stream).(interface{ Fd() uintptr })
	return ok && term.IsTerminal(int(f.Fd()))
}

// RawStderr returns standard error without the escaping that Main adds, for colour and progress bars. It still redacts.
func (e *Process) RawStderr() io.Writer {
	if w, ok := e.Stderr.(escape.Writer); ok {
		return w.Raw
	}
	return e.Stderr
}

// DocumentOutput returns standard output for a document or a patch: exact in a pipe or file, escaped on a terminal.
func (e *Process) DocumentOutput() io.Writer {
	if IsTerminal(e.Stdout) {
		return escape.Writer{Raw: e.Stdout}
	}
	return e.Stdout
}

// PrintLine prints exactly one line, even if the arguments contain line breaks.
func PrintLine(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, escape.Line(fmt.Sprintf(format, args...)))
}

// PrintNote writes a note as reports do, with a line for each fact.
func PrintNote(w io.Writer, text string) {
	answer, further := phrase.Facts(text)
	PrintFacts(w, "note: "+answer, further...)
}

// PrintFacts prints a line, and each further fact on an indented line below it.
func PrintFacts(w io.Writer, first string, further ...string) {
	PrintLine(w, "%s", first)
	for _, fact := range further {
		PrintLine(w, noteIndent+"%s", fact)
	}
}
