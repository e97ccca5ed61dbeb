package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// releasedDir holds what the last release promised; see its README.
const releasedDir = "../../testdata/released"

func pinnedLines(t *testing.T, name string) []string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(releasedDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' || r == '\r' })
}

// checkPinned fails for each line of the named file that is not in current. With PIN=1 it then records current, so
// pinning a release can add lines but never drop one.
func checkPinned(t *testing.T, name string, current []string) {
	t.Helper()
	slices.Sort(current)
	current = slices.Compact(current)
	for _, line := range pinnedLines(t, name) {
		if _, ok := slices.BinarySearch(current, line); !ok {
			t.Errorf("%s: removed or changed since the release: %s", name, line)
		}
	}
	if os.Getenv("PIN") != "" && !t.Failed() {
		if err := os.WriteFile(filepath.Join(releasedDir, name), []byte(strings.Join(current, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// runInReleasedProject runs edsctl in the project that was written for the release.
func runInReleasedProject(t *testing.T, args ...string) (stdout []byte, exitCode int) {
	t.Helper()
	return runInReleased(t, "project", args...)
}

func runInReleased(t *testing.T, dir string, args ...string) (stdout []byte, exitCode int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "edsctl", args...)
	cmd.Dir = filepath.Join(copyOutsideRepository(t, releasedDir), dir)
	cmd.Env = append(cmd.Environ(), "XDG_CONFIG_HOME="+t.TempDir())
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if exitCode = cmd.ProcessState.ExitCode(); exitCode != 0 && exitCode != 1 {
		t.Fatalf("edsctl %s: %v\n%s", args, err, &stderr)
	}
	return stdout, exitCode
}

func TestReleasedFlags(t *testing.T) {
	var lines []string
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		lines = append(lines, cmd.CommandPath())
		add := func(f *pflag.Flag) {
			value := ""
			if f.NoOptDefVal == "" {
				value = " VALUE"
			}
			lines = append(lines, fmt.Sprintf("%s --%s%s", cmd.CommandPath(), f.Name, value))
			if f.Shorthand != "" {
				lines = append(lines, fmt.Sprintf("%s -%s = --%s", cmd.CommandPath(), f.Shorthand, f.Name))
			}
		}
		cmd.LocalFlags().VisitAll(add)
		cmd.InheritedFlags().VisitAll(add)
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(cli.NewRoot(&console.Env{Getenv: func(string) string { return "" }}))
	checkPinned(t, "flags.txt", lines)
}

func TestReleasedRules(t *testing.T) {
	t.Parallel()
	out, _ := runInReleasedProject(t, "rules", "-o", "json")
	var list struct{ Rules []struct{ ID string } }
	if err := json.Unmarshal(out, &list); err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, rule := range list.Rules {
		ids = append(ids, rule.ID)
	}
	checkPinned(t, "rules.txt", ids)
}

// TestReleasedJSON pins the exit code of each command, and the path and type of each field that it prints.
func TestReleasedJSON(t *testing.T) {
	t.Parallel()
	var lines []string
	for name, args := range map[string]string{
		"validate": "validate . vendor/rejected.yaml -o json",
		"sarif":    "validate . vendor/rejected.yaml -o sarif",
		"simulate": "simulate new.yaml --fail zone=a=1 --compare --explain --requests 100 --rps 10 --hash-key k --assert true -o json",
		"sweep":    "simulate new.yaml --sweep zone=a -o json",
		"diff":     "diff old.yaml new.yaml -o json",
		"replay":   "replay watch.rec -o ndjson",
		"rules":    "rules -o json",
		"version":  "version -o json",

		"gitlab":     "validate . vendor/rejected.yaml -o gitlab",
		"baseline":   "validate ../deployment/mistakes.yaml --baseline ../deployment/baseline.json --client envoy --rule port-zero=warning -o json",
		"route":      "simulate ../deployment/old.yaml --route shop/ -o json",
		"routes":     "simulate ../deployment/old.yaml --routes -o json",
		"fleet":      "simulate ../deployment/old.yaml --name stable --caller a=1 --caller b=2 -o json",
		"failures":   "simulate ../deployment/old.yaml --name stable --failures zone --rps 100 --capacity 80 -o json",
		"route-diff": "diff ../deployment/old.yaml ../deployment/new.yaml -o json",
		"status":     "status ../deployment/proxy-1.clusters.txt ../deployment/proxy-2.clusters.txt --against ../deployment/old.yaml -o json",

		"gate":         "diff ../deployment/old.yaml ../deployment/new.yaml --max-shift 0 -o json",
		"gate-accept":  "diff ../deployment/old.yaml ../deployment/new.yaml --max-shift 0 --accept shift -o json",
		"outcome":      "simulate ../deployment/old.yaml --route shop/ --unreachable zone=a -o json",
		"status-pages": "status ../proxy -o json",
		"why":          "why ../proxy/edge.dump.json ../proxy/edge.stats.txt --client envoy -o json",
		"why-log":      "why ../deployment/old.yaml ../access-long.log --client envoy -o json",
		// Only the short log gets a note, so the two runs together have the pinned fields.
		"why-log/short": "why ../deployment/old.yaml ../access.log --client envoy -o json",
	} {
		name, _, _ = strings.Cut(name, "/")
		out, code := runInReleasedProject(t, strings.Fields(args)...)
		lines = append(lines, fmt.Sprintf("%s exits %d", name, code))
		for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
			var value any
			if err := dec.Decode(&value); err != nil {
				t.Fatalf("edsctl %s: %v", args, err)
			}
			lines = appendJSONPaths(lines, name+" ", value)
		}
	}
	checkPinned(t, "json.txt", lines)
}

func appendJSONPaths(lines []string, path string, value any) []string {
	switch value := value.(type) {
	case map[string]any:
		for key, v := range value {
			lines = appendJSONPaths(lines, path+"."+key, v)
		}
	case []any:
		for _, v := range value {
			lines = appendJSONPaths(lines, path+"[]", v)
		}
	default:
		lines = append(lines, fmt.Sprintf("%s %T", path, value))
	}
	return lines
}

// TestReleasedJSONTags covers the output fields that TestReleasedJSON does not reach, such as those of serve's events.
func TestReleasedJSONTags(t *testing.T) {
	t.Parallel()
	tag := regexp.MustCompile("`json:\"(\\w+)")
	var lines []string
	sources := os.DirFS("../..")
	for output, patterns := range map[string]string{
		"events": "internal/task/fetch/eventview/*.go internal/task/serve/serveview/*.go internal/task/serve/reload/source.go", "diff": "internal/task/diff/diffview/*.go",
		"validate":  "internal/report/findings/*.go internal/report/json.go",
		"recording": "internal/live/xds/record*.go", "version": "internal/cli/version.go",
		"simulate": "internal/task/simulate/simulateview/*.go", "rules": "internal/command/rules/*.go",
		"status":   "internal/task/status/drift/report*.go internal/traffic/shares/observed.go",
		"reason":   "internal/task/status/drift/reason*.go internal/admin/admindump/fact.go",
		"load":     "internal/traffic/hostload/*.go internal/task/diff/result/loads.go",
		"delivery": "internal/admin/delivery/delivery.go",
		"baseline": "internal/check/baseline/*.go",
		"why":      "internal/task/why/diagnose/report*.go",
		"gate":     "internal/task/diff/gate/*.go internal/task/diff/result/reason.go",
	} {
		var files []string
		for pattern := range strings.FieldsSeq(patterns) {
			matches, err := fs.Glob(sources, pattern)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, matches...)
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			data, err := fs.ReadFile(sources, file)
			if err != nil {
				t.Fatal(err)
			}
			for _, match := range tag.FindAllSubmatch(data, -1) {
				lines = append(lines, output+" "+string(match[1]))
			}
		}
	}
	checkPinned(t, "json-tags.txt", lines)
}

func TestReleasedRecording(t *testing.T) {
	t.Parallel()
	last := filepath.Join(t.TempDir(), "last.yaml")
	out, _ := runInReleasedProject(t, "replay", "watch.rec", "-o", "yaml")
	if err := os.WriteFile(last, out, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, code := runInReleasedProject(t, "diff", last, "new.yaml"); code != 0 {
		t.Errorf("the recording does not end with new.yaml:\n%s", out)
	}
	if out, _ := runInReleasedProject(t, "replay", "watch.rec", "-o", "ndjson"); !bytes.Contains(out, []byte("192.0.2.2")) {
		t.Errorf("the replay does not mention the endpoint that was removed:\n%s", out)
	}
}

// TestReleasedConfig checks the effect of each section of the released .edsctl.yaml.
func TestReleasedConfig(t *testing.T) {
	t.Parallel()
	out, code := runInReleasedProject(t, "validate", ".", "-o", "json")
	var report struct {
		Findings []struct{ File, Rule, Severity string }
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range report.Findings {
		if f.Rule == "port-zero" || f.Rule == "locality-missing" {
			got = append(got, filepath.ToSlash(f.File)+" "+f.Rule+" "+f.Severity)
		}
	}
	slices.Sort(got)
	want := []string{"legacy/port.yaml locality-missing error", "port.yaml locality-missing error", "port.yaml port-zero info"}
	if code != 1 || !slices.Equal(got, want) {
		t.Errorf("exit code %d with findings %q, want 1 with %q", code, got, want)
	}
}

// TestReleasedEnvironments checks the paths, assertions, renderer and limits in the released settings of environments.
func TestReleasedEnvironments(t *testing.T) {
	t.Parallel()
	out, _ := runInReleased(t, "environments", "validate", ".", "--allow-render", "-o", "json")
	var report struct {
		Findings []struct {
			Rule, Resource string
			Environments   []string
		}
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}

	var failed []string
	for _, f := range report.Findings {
		if f.Rule == "assertion-failed" {
			failed = append(failed, f.Resource+"@"+strings.Join(f.Environments, ","))
		}
	}
	slices.Sort(failed)
	if want := []string{"shop-cart@prod", "shop-edge@edge"}; !slices.Equal(failed, want) {
		t.Errorf("got the false assertions %q, want %q", failed, want)
	}

	for environment, want := range map[string]int{"prod": 1, "staging": 0} {
		out, code := runInReleased(t, "environments", "diff", "three-hosts.txt", environment+"/cart.yaml")
		if code != want {
			t.Errorf("the loss of a host in %s has the exit code %d, want %d:\n%s", environment, code, want, out)
		}
	}
}

func TestReleasedBaseline(t *testing.T) {
	t.Parallel()
	out, code := runInReleasedProject(t, "validate", "../deployment/mistakes.yaml", "--baseline", "../deployment/baseline.json",
		"--client", "envoy", "--rule", "port-zero=warning", "-o", "json")
	var report struct {
		Summary struct{ Errors, Warnings, Baselined int }
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	if s := report.Summary; code != 0 || s.Errors != 0 || s.Warnings != 0 || s.Baselined != 3 {
		t.Errorf("exit code %d with %+v, want 0 with all three findings in the baseline", code, s)
	}
}
