package cli

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// canaryRuns are the arguments with which each command is run, in each of its formats, on each file of testdata/canary.
// FILE is a copy of that file, OLD differs from it in its secrets and a port, and SERVER is a control plane that refuses
// every stream. A command without runs reads no configuration.
func canaryRuns() map[string][]string {
	const client = " --server SERVER --plaintext -vv --node-metadata api_token=CANARY0123 --bootstrap FILE"
	return map[string][]string{
		"validate": {"FILE --client all --show-all", "FILE --fix --diff", "FILE --fix", "FILE --write-baseline OUT"},
		"simulate": {"FILE", "FILE --explain --force", "FILE --routes", "FILE --route shop/"},
		"why":      {"FILE --show-all", "FILE --route shop/", "FILE --endpoint all"},
		"diff":     {"OLD FILE", "FILE OLD --show-all"},
		"edit":     {"FILE --all drain all --dry-run", "FILE --all set-weight all 3 --allow-invalid", "FILE add name:80"},
		"format":   {"FILE --diff", "FILE --check"},
		"convert":  {"FILE --to-shape response"},
		"create":   {"web --endpoint-slice FILE"},
		"fetch":    {"web" + client},
		"watch":    {"web" + client},
		"status":   {"FILE --against OLD"},
		"serve":    {"FILE --listen 127.0.0.1:0"},
		"replay":   {"FILE"},

		"completion": nil, "rules": nil, "schema": nil, "version": nil,
	}
}

// canaryMarks has, for each command that runs until it is stopped, a word that it prints once it has used its file.
func canaryMarks() map[string]string {
	return map[string]string{"watch": "disconnected", "serve": "serving"}
}

// formatFlags returns the arguments that select each output format of a command.
func formatFlags(cmd *cobra.Command) []string {
	flags := []string{""}
	for _, name := range []string{"output", "to-format"} {
		if f := cmd.Flags().Lookup(name); f != nil {
			for _, format := range f.Annotations[flagset.ValuesAnnotation] {
				flags = append(flags, "--"+name+"="+format)
			}
		}
	}
	return flags
}

// TestCanaries fails if any command shows a secret of its input in any format.
func TestCanaries(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(testcache.Path(t, "testdata/canary/*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no input files: %v", err)
	}
	server, stop := serveStream(t, func(grpc.ServerStream) error { return io.ErrClosedPipe })
	t.Cleanup(stop)
	runs := canaryRuns()
	for _, cmd := range NewRoot(&console.Env{}).Commands() {
		lines, listed := runs[cmd.Name()]
		if !listed && cmd.Runnable() {
			t.Errorf("canaryRuns does not say how to run %s", cmd.Name())
		}
		delete(runs, cmd.Name())
		for _, line := range lines {
			formats := formatFlags(cmd)
			t.Run(cmd.Name()+" "+line, func(t *testing.T) {
				t.Parallel()
				ran := false
				for seed, file := range files {
					for _, format := range testsample.OfNames(formats, 2, uint64(seed)) {
						output, code := runOnCanary(t, file, strings.ReplaceAll(cmd.Name()+" "+line+" "+format, "SERVER", server))
						hasMark := strings.Contains(output, canaryMarks()[cmd.Name()])
						ran = ran || (code != exit.Usage && hasMark)
						if i := strings.Index(output, "CANARY"); i >= 0 {
							t.Errorf("%s %s shows a secret: %s", file, format, output[max(0, i-200):min(len(output), i+50)])
						}
					}
				}
				if !ran {
					t.Error("every run was a usage error, or ended before it had used its file")
				}
			})
		}
	}
	if len(runs) > 0 {
		t.Errorf("no such commands: %v", slices.Sorted(maps.Keys(runs)))
	}
}

// runOnCanary returns all that a command line prints or writes to OUT.
func runOnCanary(t *testing.T, file, line string) (output string, code int) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	paths := map[string]string{"FILE": filepath.Join(dir, filepath.Base(file)), "OLD": filepath.Join(dir, "old"+filepath.Ext(file)), "OUT": filepath.Join(dir, "out")}
	old := strings.NewReplacer("CANARY", "CANARYOLD", "8080", "8081").Replace(string(data))
	for name, text := range map[string]string{"FILE": string(data), "OLD": old} {
		if err := os.WriteFile(paths[name], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	args := strings.Fields(line)
	for i, arg := range args {
		if path, ok := paths[arg]; ok {
			args[i] = path
		}
	}

	if mark, isEndless := canaryMarks()[args[0]]; isEndless {
		if output, code = runUntil(t, mark, 0, args...); output == "" {
			t.Errorf("%q printed nothing", args)
		}
		return output, code
	}

	stdout, stderr, code := runMain(t, args...)
	written, _ := os.ReadFile(paths["OUT"])
	return stdout + stderr + string(written), code
}
