package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// actionScript returns the script of a step of the GitHub action.
func actionScript(t *testing.T, id string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("..", "..", "action.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var action struct {
		Runs struct{ Steps []struct{ ID, Run string } }
	}
	if _, err := yaml.YAMLToJSONStrict(data); err != nil { // GitHub refuses a repeated key
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(data, &action); err != nil {
		t.Fatal(err)
	}
	for _, step := range action.Runs.Steps {
		if step.ID == id {
			return step.Run
		}
	}
	t.Fatalf("the action has no step %q", id)
	return ""
}

// gitLabScript returns the last command of the manual's recipe for GitLab, which runs the gate.
func gitLabScript(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "guide", "ci.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, recipe, _ := strings.Cut(string(page), "## GitLab\n\n```yaml\n")
	recipe, _, _ = strings.Cut(recipe, "```")

	var jobs struct{ Envoy struct{ Script []string } }
	if err := yaml.Unmarshal([]byte(recipe), &jobs); err != nil || len(jobs.Envoy.Script) == 0 {
		t.Fatalf("the recipe for GitLab has no script: %v", err)
	}
	return jobs.Envoy.Script[len(jobs.Envoy.Script)-1]
}

func TestActionScripts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("shell scripts stand in for curl and go")
	}
	testcache.DependOn(t, "../../.ci/action-build")
	revisionStep, diffStep, gitLabStep := actionScript(t, "revision"), actionScript(t, "diff"), gitLabScript(t)
	validateStep := actionScript(t, "validate")
	testscript.Run(t, testscript.Params{
		Dir: "../../testdata/action",
		Setup: func(env *testscript.Env) error {
			checkout, err := filepath.Abs("../..")
			env.Setenv("CHECKOUT", checkout)
			env.Setenv("REVISION_STEP", revisionStep)
			env.Setenv("DIFF_STEP", diffStep)
			env.Setenv("VALIDATE_STEP", validateStep)
			env.Setenv("GITLAB_STEP", gitLabStep)
			return err
		},
	})
}

func TestActionNeedsCompanion(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the companion is not available for Windows")
	}
	t.Parallel()
	script := actionScript(t, "istio")
	for _, tt := range []struct{ variable, project, want string }{
		{"INPUT_ARGS= ", "", "false"},
		{"INPUT_ARGS=--exclude my--workload", "# workload: shop/web", "false"},
		{"INPUT_ARGS=--workload shop/web ", "", "true"},
		{"INPUT_ARGS=--strict\n--workload=shop/web", "", "true"},
		{"INPUT_ARGS= --all-workloads", "", "true"},
		{"EDSCTL_WORKLOAD=shop/web", "", "true"},
		{"INPUT_ARGS= ", "flags: {all-workloads: true}", "true"},
		{"INPUT_ARGS= ", "flags:\n  'workload': shop/web", "true"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, ".edsctl.yaml"), []byte(tt.project), 0o600); err != nil {
			t.Fatal(err)
		}
		output := filepath.Join(dir, "output")
		cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", script)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GITHUB_OUTPUT=" + output, tt.variable}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if got, err := os.ReadFile(output); err != nil || strings.TrimSpace(string(got)) != "needed="+tt.want {
			t.Errorf("%q with %q: got %q, %v", tt.variable, tt.project, got, err)
		}
	}
}

// runDiffStep returns the arguments with which the action would run edsctl in a directory.
func runDiffStep(t *testing.T, dir string, inputs ...string) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("echo stands in for edsctl")
	}
	temp := t.TempDir()
	program := filepath.Join(temp, "edsctl", "edsctl")
	if err := errors.Join(os.Mkdir(filepath.Dir(program), 0o700), os.Symlink("/bin/echo", program)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", actionScript(t, "diff"))
	cmd.Dir = dir
	cmd.Env = append(inputs, "PATH="+os.Getenv("PATH"), "RUNNER_TEMP="+temp, "INPUT_BASE=main", "GITHUB_STEP_SUMMARY="+filepath.Join(temp, "summary"))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func TestActionGroupsQuotedWords(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a shell function stands in for edsctl")
	}
	t.Parallel()
	const stub = `function ./edsctl/edsctl { printf '<%s>' "$@"; }` + "\n"
	for _, step := range []string{"validate", "diff"} {
		for args, want := range map[string]string{
			" --accept 'a b'\n--name=\"it's\" ''": "<--accept><a b><--name=it's><><-->",
			`* "$PATH" $(true) ~ a\b`:             `<*><$PATH><$(true)><~><a\b><-->`,
			"--accept 'a":                         "not closed\n",
		} {
			cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", stub+actionScript(t, step))
			cmd.Dir = t.TempDir()
			cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "RUNNER_TEMP=.", "GITHUB_STEP_SUMMARY=summary", "INPUT_BASE=main", "INPUT_ARGS=" + args}
			if out, err := cmd.CombinedOutput(); !strings.HasSuffix(string(out), want) {
				t.Errorf("%s with %q: got %q, %v; want %q", step, args, out, err, want)
			}
		}
	}
}

func TestActionPassesTheLimits(t *testing.T) {
	t.Parallel()
	for inputs, want := range map[string]string{
		"":                                    "",
		"INPUT_GATE=harm":                     "--gate harm",
		"INPUT_MAX_SHIFT=10%":                 "--max-shift 10%",
		"INPUT_GATE=harm INPUT_MAX_LOAD=1.5":  "--gate harm --max-load 1.5",
		"INPUT_MAX_SHIFT=5% INPUT_MAX_LOAD=2": "--max-load 2 --max-shift 5%",
	} {
		if args := runDiffStep(t, t.TempDir(), strings.Fields(inputs)...); !strings.HasPrefix(args, strings.TrimSpace("diff --base main "+want)+" --output") {
			t.Errorf("%q: got %q, want %q", inputs, args, want)
		}
	}
}
