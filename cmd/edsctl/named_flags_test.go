package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// flagLogVariable names the file in which the runs of a script report flags that their command lacks. An exit code would
// not do, because many scripts expect a failure.
const flagLogVariable = "FOREIGN_FLAG_LOG"

// failOnForeignFlags makes a script fail if the output of any of its runs names a flag that the command lacks.
func failOnForeignFlags(env *testscript.Env, dir string) {
	log := filepath.Join(dir, "flags")
	env.Setenv(flagLogVariable, log)
	env.Defer(func() {
		text, err := os.ReadFile(log)
		if !errors.Is(err, fs.ErrNotExist) {
			env.T().Fatal(fmt.Sprintf("output names flags that the command lacks (error: %v):\n%s", err, text))
		}
	})
}

// runWithFlagCheck is run, followed by a check of what it printed.
func runWithFlagCheck() int {
	stdout := &copyingWriter{file: os.Stdout}
	stderr := &copyingWriter{file: os.Stderr}
	code := run(stdout, stderr)
	found := foreignFlags(os.Args[1:], stdout.String()+"\n"+stderr.String())
	if log := os.Getenv(flagLogVariable); log != "" && len(found) > 0 {
		report := fmt.Sprintf("edsctl %s: %s\n", strings.Join(os.Args[1:], " "), strings.Join(found, ", "))
		if err := appendToFile(log, report); err != nil {
			panic(err)
		}
	}
	return code
}

func appendToFile(name, text string) error {
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// copyingWriter keeps a copy of what is written to a file.
type copyingWriter struct {
	file *os.File
	mu   sync.Mutex
	text strings.Builder
}

func (w *copyingWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	w.text.Write(p)
	w.mu.Unlock()
	return w.file.Write(p)
}

// Fd lets edsctl see whether the file is a terminal.
func (w *copyingWriter) Fd() uintptr { return w.file.Fd() }

func (w *copyingWriter) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.String()
}

const programs = `(?:edsctl|envoy|git|kubectl|istioctl|egctl|helm|curl)\s`

var (
	// namedCommand matches a command line in quotes, where it may be wrapped, or else up to the end of its clause.
	namedCommand = regexp.MustCompile(`'` + programs + `[^']*'|\b` + programs + `[^\n;'"]*`)
	namedFlag    = regexp.MustCompile("(?:^|[\\s(\\[`'\">])--([a-z][a-z0-9-]*)")
	styleSheet   = regexp.MustCompile(`(?s)<style.*?</style>| style="[^"]*"|var\(--[\w-]+`)

	// envoyFlags appear in Envoy's messages and in advice on how to start it.
	envoyFlags = []string{
		"service-node", "service-cluster", "service-zone", "reject-unknown-dynamic-fields",
		"allow-unknown-static-fields", "ignore-unknown-dynamic-fields",
	}
)

// commandTree is built once, because a worker checks thousands of runs.
var commandTree = sync.OnceValue(func() *cobra.Command {
	return cli.NewRoot(&console.Env{Getenv: func(string) string { return "" }})
})

// foreignFlags returns the flags that the output of a run names and that do not exist. A flag belongs to the command line
// that it is quoted in, or else to the command that ran.
func foreignFlags(args []string, output string) []string {
	if !strings.Contains(output, "--") {
		return nil
	}
	root := commandTree()
	var found []string
	check := func(cmd *cobra.Command, text string) {
		for _, match := range namedFlag.FindAllStringSubmatch(text, -1) {
			name := match[1]
			typed := slices.ContainsFunc(args, func(arg string) bool { return arg == "--"+name || strings.HasPrefix(arg, "--"+name+"=") })
			if !hasFlag(cmd, name) && !typed && !slices.Contains(envoyFlags, name) {
				found = append(found, cmd.Name()+" --"+name)
			}
		}
	}
	output = styleSheet.ReplaceAllString(output, "")
	rest := namedCommand.ReplaceAllStringFunc(output, func(line string) string {
		words := strings.Fields(strings.Trim(line, "'"))
		if words[0] != "edsctl" {
			return " "
		}
		named := commandOf(root, words[1:])
		if named == root { // a sentence about edsctl
			return line
		}
		check(named, line)
		return " "
	})
	running := commandOf(root, args)
	switch running.Name() {
	case "completion": // it prints a shell script
		return nil
	case "rules": // it describes all commands
		running = root
	}
	check(running, rest)
	slices.Sort(found)
	return slices.Compact(found)
}

// commandOf returns the command that some arguments select, or the root.
func commandOf(root *cobra.Command, args []string) *cobra.Command {
	cmd, _, err := root.Find(args)
	if err != nil || !cmd.Runnable() || cmd.Name() == "help" {
		return root
	}
	return cmd
}

// hasFlag reports whether a command has a flag. The root stands for any command.
func hasFlag(cmd *cobra.Command, name string) bool {
	return name == "help" || cmd.Flag(name) != nil ||
		slices.ContainsFunc(cmd.Commands(), func(sub *cobra.Command) bool { return hasFlag(sub, name) })
}

func TestForeignFlags(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ command, output, want string }{
		{"why", "note: endpoints are unknown (--local-cluster FILE)", "why --local-cluster"},
		{"simulate", "note: endpoints are unknown (--local-cluster FILE)", ""},
		{"why", `{"notes": ["--age has no effect"]}`, "why --age"},
		{"why", "run 'edsctl simulate\n  --explain' to see each step", ""},
		{"why", "run 'edsctl validate --explain', or use --fleet", "validate --explain, why --fleet"},
		{"why", "edsctl cannot tell without --fleet", "why --fleet"},
		{"diff", "run 'git fetch --unshallow'; use --routes", "diff --routes"},
		{"validate --bogus=1", "unknown flag --bogus", ""},
		{"help selectors", "--fail takes one, and so does --bogus", "edsctl --bogus"},
	} {
		got := strings.Join(foreignFlags(strings.Fields(tt.command), tt.output), ", ")
		if got != tt.want {
			t.Errorf("%s printed %q: got %q, want %q", tt.command, tt.output, got, tt.want)
		}
	}
}
