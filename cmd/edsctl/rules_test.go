package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/pkg/diag"
)

const lintInputs = "../../testdata/lint"

// finding is what the inputs of a rule speak of.
type finding struct {
	Rule, Severity, File, Message, Hint string
	Line, Column                        int
	Clients                             map[string]struct{ Effect, Message string }
}

// line is a finding as the .out files have it, with files named from the folder of the rule.
func (f finding) line(folder string) string {
	place := filepath.ToSlash(f.File)
	if f.Line > 0 {
		place += fmt.Sprintf(":%d:%d", f.Line, f.Column)
	}
	return strings.ReplaceAll(fmt.Sprintf("%s: %s: %s [%s]", place, f.Severity, f.Message, f.Rule), folder+"/", "")
}

// lintInput is one file of testdata/lint: bad ones fire their rule, good ones do not.
type lintInput struct {
	folder, name string
	flags, env   []string // from NAME.flags: command-line flags and NAME=value words
	pages        []string // the dump or statistics beside a NAME-clusters.txt
	findings     []finding
}

func (in lintInput) path() string { return in.folder + "/" + in.name }

// inputsOf returns the validated inputs of a rule, in order of name.
func inputsOf(t *testing.T, id string) (bad, good []lintInput) {
	t.Helper()
	folder := copyOutsideRepository(t, lintInputs+"/"+id)
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		in := lintInput{folder: folder, name: e.Name()}
		kind, _, _ := strings.Cut(strings.TrimSuffix(in.name, filepath.Ext(in.name)), "-")
		if ext := filepath.Ext(in.name); ext == ".out" || ext == ".flags" || kind != "bad" && kind != "good" {
			continue
		}
		if strings.Contains(in.name, "-stats.") || strings.Contains(in.name, "-dump.") {
			continue
		}
		if strings.Contains(in.name, "-clusters.") {
			in.pages, _ = filepath.Glob(folder + "/" + kind + "-[ds]*")
		}
		words, err := os.ReadFile(in.path() + ".flags")
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
		for _, word := range strings.Fields(string(words)) {
			if strings.HasPrefix(word, "-") || !strings.Contains(word, "=") {
				in.flags = append(in.flags, word)
			} else {
				in.env = append(in.env, word)
			}
		}
		in.findings = in.validate(t)
		if kind == "bad" {
			bad = append(bad, in)
		} else {
			good = append(good, in)
		}
	}
	return bad, good
}

// copyOutsideRepository returns a copy of a directory. In place, each run would also search the rest of the repository for bootstraps.
func copyOutsideRepository(t *testing.T, dir string) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), filepath.Base(dir))
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return copied
}

func (in lintInput) validate(t *testing.T) []finding {
	t.Helper()
	var stdout, stderr bytes.Buffer
	env := console.Env{
		Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr, UserConfigDir: func() (string, error) { return "", errors.New("none") },
		Getenv: func(name string) string {
			for _, word := range in.env {
				if value, ok := strings.CutPrefix(word, name+"="); ok {
					return value
				}
			}
			return ""
		},
	}
	if _, err := os.Stat(filepath.Join(in.path(), settings.ProjectFile)); err == nil { // it applies only to the working directory
		cmd := exec.CommandContext(t.Context(), "edsctl", "validate", "--output", "json")
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = in.path(), []string{}, &stdout, &stderr
		_ = cmd.Run() // a bad input fails, and any other failure leaves no JSON
	} else {
		cli.Main(t.Context(), env, slices.Concat([]string{"validate", "--output", "json", in.path()}, in.pages, in.flags))
	}
	var out struct{ Findings []finding }
	if err := json.Unmarshal(stdout.Bytes(), &out); err != nil {
		t.Fatalf("%s: %v\n%s%s", in.path(), err, stdout.Bytes(), stderr.Bytes())
	}
	return out.Findings
}

func (in lintInput) fires(id string) bool {
	return slices.ContainsFunc(in.findings, func(f finding) bool { return f.Rule == id })
}

// TestRuleInputs: each rule has bad inputs that give what their .out files say, the rule among it, and a good input on
// which it is silent. Its page in the manual shows them. UPDATE=1 rewrites the .out files and the pages.
func TestRuleInputs(t *testing.T) {
	t.Parallel()
	for _, rule := range lint.Rules() {
		t.Run(rule.ID, func(t *testing.T) {
			t.Parallel()
			if rule.Needs == "istio" {
				needCompanion(t)
			}
			if rule.Needs == "update" { // two versions: tested with what compares them
				checkRulePage(t, &rule, nil, nil)
				return
			}
			bad, good := inputsOf(t, rule.ID)
			if len(bad) == 0 || len(good) == 0 {
				t.Fatalf("%s needs a bad and a good input", lintInputs+"/"+rule.ID)
			}
			for _, in := range bad {
				checkBad(t, in, rule.ID)
			}
			for _, in := range good {
				if in.fires(rule.ID) {
					t.Errorf("%s fires %s", in.name, rule.ID)
				}
			}
			checkRulePage(t, &rule, bad, good)
		})
	}
}

func checkBad(t *testing.T, in lintInput, id string) {
	t.Helper()
	var got strings.Builder
	for _, f := range in.findings {
		got.WriteString(f.line(in.folder) + "\n")
	}
	if !in.fires(id) {
		t.Errorf("%s does not fire %s", in.name, id)
	}
	golden(t, filepath.Join(lintInputs, id, in.name+".out"), got.String())
}

// golden compares text with a file. UPDATE=1 rewrites the file.
func golden(t *testing.T, path, got string) {
	t.Helper()
	if os.Getenv("UPDATE") != "" {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got), UPDATE=1 rewrites it:\n%s", path, diff)
	}
}

// checkExplanation requires a fix, and a paragraph for each client that the rule affects. Exceptions for DNS clusters are
// common and easy to forget, so the paragraph or the description must mention them.
func checkExplanation(t *testing.T, rule *lint.Rule) {
	t.Helper()
	text := lint.Explanation(rule.ID)
	if !strings.Contains(text, "\n\n**Fix:** ") {
		t.Errorf("the explanation of %s has no fix", rule.ID)
	}

	description, _, _ := strings.Cut(text, "\n\n**")
	for client, title := range map[diag.Client]string{diag.Envoy: "**Envoy** ", diag.GRPC: "**gRPC** "} {
		_, rest, found := strings.Cut(text, "\n\n"+title)
		if !found && rule.Effects[client].Strongest() != diag.None {
			t.Errorf("the explanation of %s has no paragraph for %s", rule.ID, client)
		}

		paragraph, _, _ := strings.Cut(rest, "\n\n")
		for _, clause := range rule.Effects[client] {
			isAboutDNS := slices.Contains(clause.Qualifiers, lint.TypeStrictDNS) || slices.Contains(clause.Qualifiers, lint.TypeLogicalDNS)
			if isAboutDNS && !strings.Contains(description+paragraph, "DNS") {
				t.Errorf("the explanation of %s lacks the exception for %s: %s", rule.ID, client, clause.Qualifiers)
			}
		}
	}
}

// TestRuleExplanations: each rule has an explanation, and there are no others.
func TestRuleExplanations(t *testing.T) {
	t.Parallel()
	entries, err := os.ReadDir("../../internal/check/lint/explain")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if lint.Lookup(strings.TrimSuffix(e.Name(), ".md")) == nil {
			t.Errorf("explain/%s is of no rule", e.Name())
		}
	}
	for _, rule := range lint.Rules() {
		checkExplanation(t, &rule)
	}
	folders, err := os.ReadDir(lintInputs)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range folders {
		if lint.Lookup(e.Name()) == nil {
			t.Errorf("%s/%s is of no rule", lintInputs, e.Name())
		}
	}
}
