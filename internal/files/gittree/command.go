package gittree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// runner starts git in a directory.
type runner struct {
	root     string
	env      []string
	settings [][2]string // keys and values
}

// quietSettings keep git from starting the programs of a stranger's checkout, from taking its files for a repository, and from
// writing to the real one.
func quietSettings() []string {
	return []string{
		"-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull, "-c", "core.splitIndex=false", "-c", "core.safecrlf=false",
		"-c", "maintenance.auto=false", "-c", "gc.auto=0", "-c", "safe.bareRepository=explicit",
	}
}

// disarm overrides the filters, hooks and merge drivers that git's settings define.
func (r *runner) disarm(ctx context.Context) {
	keys, _ := r.git(ctx, "config", "-z", "--name-only", "--get-regexp", `^(filter\..*|hook\..*\.event|merge\..*\.driver)$`) // it fails if there are none
	for key := range strings.FieldsFuncSeq(keys, isNUL) {
		value := ""
		if strings.HasPrefix(key, "merge.") { // a driver cannot be empty, and .git/info/attributes may still choose it
			value = "git merge-file --quiet %A %O %B"
		}
		r.settings = append(r.settings, [2]string{key, value})
	}
}

// with returns a runner that has further variables.
func (r runner) with(env ...string) runner {
	r.env = slices.Concat(r.env, env)
	return r
}

// withIndex returns a runner that has an index of its own, which lists every file.
func (r runner) withIndex(file string) runner {
	r.settings = slices.Concat(r.settings, [][2]string{{"core.sparseCheckout", "false"}})
	return r.with("GIT_INDEX_FILE=" + file)
}

func (r runner) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "git", slices.Concat(quietSettings(), args)...)
	cmd.Dir, cmd.Env = r.root, slices.Concat(os.Environ(), r.env, []string{"GIT_OPTIONAL_LOCKS=0"})

	count, _ := strconv.Atoi(os.Getenv("GIT_CONFIG_COUNT")) // -c cannot set a key that contains "="
	for i, setting := range r.settings {
		cmd.Env = append(cmd.Env, fmt.Sprintf("GIT_CONFIG_KEY_%d=%s", count+i, setting[0]), fmt.Sprintf("GIT_CONFIG_VALUE_%d=%s", count+i, setting[1]))
	}
	cmd.Env = append(cmd.Env, fmt.Sprint("GIT_CONFIG_COUNT=", count+len(r.settings)))
	return cmd
}

// git returns the output of a command without the final line break.
func (r runner) git(ctx context.Context, args ...string) (string, error) {
	return r.feed(ctx, "", args...)
}

// feed is git with a standard input.
func (r runner) feed(ctx context.Context, stdin string, args ...string) (string, error) {
	cmd := r.command(ctx, args...)
	cmd.Stdin = strings.NewReader(stdin)
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = &gitError{args[0], exit.Stderr, exit}
		if command := safeDirectory().Find(exit.Stderr); command != nil {
			err = hint.With(err, "if you trust this checkout, run: "+string(command))
		}
	}
	return strings.TrimSuffix(string(out), "\n"), err
}

// safeDirectory matches the command that git suggests for a checkout of another user.
var safeDirectory = lazy.Regexp(`git config .*safe\.directory .*`)

// gitError has the first line of what a failed command has said.
type gitError struct {
	command string
	stderr  []byte
	cause   error
}

func (e *gitError) Error() string {
	first, _, _ := bytes.Cut(e.stderr, []byte("\n"))
	return fmt.Sprintf("git %s: %s", e.command, bytes.TrimPrefix(first, []byte("fatal: ")))
}

func (e *gitError) Unwrap() error { return e.cause }

// exitCode returns 0 unless err comes from a process that has failed.
func exitCode(err error) int {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	return 0
}

// records joins the items of a list as git's -z takes them.
func records(items []string) string {
	return strings.Join(append(slices.Clip(items), ""), "\x00")
}
