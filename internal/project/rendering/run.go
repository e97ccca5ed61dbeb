package rendering

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// Timeout is how long a command may run. It allows for downloading the dependencies of a chart.
const Timeout = 5 * time.Minute

const (
	maxMessageBytes = 1 << 20
	maxMessageLines = 20
)

// Site is a place in which commands run.
type Site struct {
	Catalog *Catalog // of the files that the commands see
	// Dir is the working directory of the commands, which may be in a copy of the files. Empty means the current one.
	Dir string
	// Copy, if set, replaces any of Roots at the start of an absolute path in the arguments and the environment.
	Copy  string
	Roots []string
	// CheckoutCopy is the copy of the working tree, if Copy holds another revision.
	CheckoutCopy string

	MaxBytes int64 // of each output
}

// Run runs the commands one after the other, because two may update the dependencies of one chart.
func (s Site) Run(ctx context.Context, commands []Command) Outputs {
	outputs := make(Outputs, len(commands))
	for i, c := range commands {
		out := &Output{Name: scheme + c.Name, Environment: c.Environment, Namespace: c.namespace()}
		data, err := s.run(ctx, c, Timeout)
		if err != nil {
			out.err = &Error{Name: out.Name, Err: err}
		}
		out.Data = withoutProgress(c.Words[0], data)
		out.uses = s.Catalog.usedBy(c, out.charts())
		if err == nil && len(bytes.TrimSpace(out.Data)) == 0 { // whatever it did with its files, they were not rendered
			out.uses = &usage{catalog: s.Catalog}
		}
		outputs[i] = out
	}
	return outputs
}

// RunBoth runs the commands for an old and a new version. A failure is no error if only the old version has it, if the
// chart or kustomization does not exist in that version, or if the command is retired.
func RunBoth(ctx context.Context, commands []Command, sites [2]Site) (outputs [2]Outputs, err error) {
	parallel.For(len(sites), len(sites), func(i int) { outputs[i] = sites[i].Run(ctx, commands) })
	if ctx.Err() != nil {
		return outputs, ctx.Err()
	}
	for i, c := range commands {
		if out := outputs[1][i]; out.err != nil && c.IsRetired {
			out.Excused, out.Absent, out.err = out.err, true, nil
		}
		for side, site := range sites {
			other := 1 - side
			missing := func(dir string) bool { return site.Catalog.at(dir) == nil && sites[other].Catalog.at(dir) != nil }
			out := outputs[side][i]
			if out.err == nil || !slices.ContainsFunc(c.Paths(), missing) {
				continue
			}
			if side == 0 && outputs[1][i].uses.adoptsFrom(site.Catalog) { // an empty old side would hide the changes in those files
				out.err.Err = ErrPlainFiles
				continue
			}
			out.err = nil
			out.Absent = true
		}
		if old := outputs[0][i]; old.err != nil {
			old.Excused = old.err
			old.Absent = true
		}
	}
	return outputs, outputs[1].Err()
}

// ErrPlainFiles is the failure for an old version whose files became a chart or kustomization only later.
var ErrPlainFiles = errors.New("its files are in no chart or kustomization")

// Error is the failure of a command.
type Error struct {
	Name string
	Err  error
	// IsFromRename is set if the command fails on a new version that has only renamed its files.
	IsFromRename bool
}

func (e *Error) Error() string { return e.Name + ": " + e.Err.Error() }

func (e *Error) Unwrap() error { return e.Err }

func (s Site) run(parent context.Context, c Command, timeout time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(parent, timeout)
	defer cancel()

	words := s.relocate(c.Words)
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir = filepath.Join(s.Dir, c.Dir)
	if s.Copy != "" {
		cmd.Env = s.relocateEnvironment()
		if program := s.relocatePath(cmd.Path); exists(program) { // a script on PATH may look for files beside itself
			cmd.Path = program
		}
	}

	stdout := &limitedBuffer{limit: s.MaxBytes, onFull: cancel}
	stderr := &limitedBuffer{limit: maxMessageBytes, onFull: func() {}}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	cmd.WaitDelay = time.Second // a child of the program may keep the pipes open
	endWithChildren(cmd)

	err := cmd.Run()
	switch {
	case parent.Err() != nil:
		return nil, parent.Err()
	case stdout.full:
		return nil, fmt.Errorf("%s printed %v", words[0], &input.TooLargeError{Limit: s.MaxBytes})
	case err == nil:
		return s.withOriginalPaths(stdout.data.Bytes()), nil
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%s did not finish within %v", words[0], timeout)
	case errors.Is(err, exec.ErrNotFound):
		return nil, fmt.Errorf("%s is not installed or not in PATH", words[0])
	}
	return nil, failure(words[0], err, s.redacted(c, stderr.data.Bytes()))
}

// redacted returns a command's message without secrets. A renderer may quote any part of its arguments or files, also
// without the key that shows it to be secret.
func (s Site) redacted(c Command, message []byte) string {
	var sources [][]byte
	for _, word := range c.Words {
		for setting := range strings.SplitSeq(strings.TrimPrefix(word, "--set="), ",") {
			if path, value, found := strings.Cut(setting, "="); found { // as in --set db.password=VALUE
				sources = append(sources, fmt.Appendf(nil, "%q: %q", path[strings.LastIndex(path, ".")+1:], value))
			}
		}
	}
	for path := range s.Catalog.usedBy(c, nil).files {
		sources = append(sources, s.Catalog.read(path))
	}
	text := redact.Prose(redact.InText(sources...).Hide(string(message)))
	return string(redact.Text(s.withOriginalPaths([]byte(text))))
}

// failure returns an error with the main line of the program's own message, and the others as hints.
func failure(program string, err error, message string) error {
	lines := strings.FieldsFunc(message, func(r rune) bool { return r == '\n' || r == '\r' })
	if len(lines) == 0 {
		return fmt.Errorf("%s failed: %w", program, err)
	}
	lines = lines[max(0, len(lines)-maxMessageLines):]
	main := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(strings.ToLower(line), "error") })
	if main < 0 {
		main = len(lines) - 1
	}
	err = fmt.Errorf("%s failed (%w): %s", program, err, lines[main])
	return hint.With(err, slices.Delete(lines, main, main+1)...)
}

// limitedBuffer discards what would exceed its limit.
type limitedBuffer struct {
	data   bytes.Buffer
	limit  int64
	full   bool
	onFull func()
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if b.full || int64(b.data.Len()+len(p)) > b.limit {
		b.full = true
		b.onFull()
		return len(p), nil
	}
	return b.data.Write(p)
}
