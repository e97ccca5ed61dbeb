package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/diff"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	rulePages     = "../../docs/rules"
	generatedRule = "<!-- Generated from internal/check/lint and testdata/lint by make docs. -->\n"
)

// checkRulePage compares the page of a rule with its source: the registry, the explanation, the inputs and what validate says about
// them. The first input of each kind is also what `edsctl rules ID` shows.
func checkRulePage(t *testing.T, rule *lint.Rule, bad, good []lintInput) {
	t.Helper()
	golden(t, rulePages+"/"+rule.ID+".md", generatedRule+rulePage(t, rule)+examples(t, rule.ID, bad, good))
	if os.Getenv("UPDATE") != "" {
		return // the embedded page is still the old one
	}
	first := examples(t, rule.ID, bad[:min(1, len(bad))], good[:min(1, len(good))])
	if diff := cmp.Diff(first, lint.Examples(rule.ID)); diff != "" {
		t.Errorf("lint.Examples (-want +got):\n%s", diff)
	}
}

// TestDocsRules checks the index of the rules. TestRuleInputs checks their pages.
func TestDocsRules(t *testing.T) {
	t.Parallel()
	golden(t, rulePages+"/README.md", generatedRule+ruleIndex(t))
	pages, err := filepath.Glob(rulePages + "/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		if id := strings.TrimSuffix(filepath.Base(page), ".md"); id != "README" && lint.Lookup(id) == nil {
			t.Errorf("%s is of no rule", page)
		}
	}
}

const rulesIntro = `# Rules

What ` + "`edsctl validate`" + ` reports, by id. ` + "`edsctl rules ID`" + ` explains one on the terminal.

The table gives the severity for Envoy. A finding has a lower severity if the mistake does less
harm in that input. A rule's page leaves out a client that is not affected, and says so if a client is not checked.
Mistakes in a file's text count for both clients.

A client stops at the first error, so the order of its checks decides which error it reports. ` + "`edsctl rules -o json`" + ` gives
each rule's stages in that order. A rule that does not affect the verdict has none.

| Client | Stages |
|---|---|
| Envoy | The file's syntax (00), the types of the response and its resources (01 to 04), unknown fields (05), durations (06), constraints (07), the subscribed name (08), the EDS cluster (09), creating the cluster (10), its policy (11), its hosts (12), sums of weights (13), using the hosts (14), listeners and routes (15) |
| gRPC | The response and the Cluster (00), decoding (02 to 04), drops (05), each locality (06), priorities (07), the subscribed name (08) |

| rule | severity for Envoy | about |
|---|---|---|
`

func ruleIndex(t *testing.T) string {
	t.Helper()
	var b strings.Builder
	b.WriteString(rulesIntro)
	for _, r := range lint.Rules() {
		forEnvoy, _, _ := strings.Cut(ruleProperty(t, &r, "severity"), ";")
		fmt.Fprintf(&b, "| [`%s`](%s.md) | %s | %s |\n", r.ID, r.ID, forEnvoy, r.Summary)
	}
	return b.String()
}

// ruleProperty returns a property of a rule in the words of `edsctl rules ID`.
func ruleProperty(t *testing.T, r *lint.Rule, name string) string {
	t.Helper()
	var explained strings.Builder
	env := console.Env{
		Stdin: strings.NewReader(""), Stdout: &explained, Stderr: t.Output(),
		Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return "", os.ErrNotExist },
	}
	if code := cli.Main(t.Context(), env, []string{"rules", r.ID}); code != 0 {
		t.Fatalf("edsctl rules %s exits with %d", r.ID, code)
	}
	return regexp.MustCompile(`(?m)^  ` + name + ` +(.*)`).FindStringSubmatch(explained.String())[1]
}

func rulePage(t *testing.T, r *lint.Rule) string {
	t.Helper()
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n> %s\n\n", r.ID, r.Summary)
	fmt.Fprintf(&b, "Severity: %s. Needs: %s.", ruleProperty(t, r, "severity"), ruleProperty(t, r, "needs"))
	if r.Since != "" {
		fmt.Fprintf(&b, " Since: Envoy %s.", r.Since)
	}
	b.WriteString("\n\n" + strings.TrimSpace(lint.Explanation(r.ID)) + "\n")
	return b.String()
}

// examples shows inputs that fire a rule and inputs that do not.
func examples(t *testing.T, id string, bad, good []lintInput) string {
	t.Helper()
	var b strings.Builder
	for _, in := range bad {
		writeInput(t, &b, "Fires", in, nil)
		b.WriteString("\nreports\n\n" + fenced("text", reported(t, in, id)))
	}
	for _, in := range good {
		writeInput(t, &b, "Silent", in, bad)
	}
	return b.String()
}

// writeInput shows an input with the flags that it was given with, and the files beside it. If that is shorter, it shows
// only the difference from the first of the earlier inputs.
func writeInput(t *testing.T, b *strings.Builder, title string, in lintInput, earlier []lintInput) {
	t.Helper()
	fmt.Fprintf(b, "\n## %s: `%s`\n\n", title, in.name)
	if words := append(append([]string{}, in.env...), in.flags...); len(words) > 0 {
		fmt.Fprintf(b, "With `%s`.\n\n", strings.Join(words, " "))
	}
	if files, err := os.ReadDir(in.path()); err == nil {
		b.WriteString("A directory with these files.\n")
		for _, e := range files {
			fmt.Fprintf(b, "\n`%s`:\n\n%s", e.Name(), shown(t, in.path()+"/"+e.Name()))
		}
		return
	}

	content := shown(t, in.path())
	if len(earlier) > 0 && filepath.Ext(earlier[0].name) == filepath.Ext(in.name) {
		changes := shownAsDiff(earlier[0].name, shown(t, earlier[0].path()), in.name, content)
		if len(changes) < len(content) {
			content = changes
		}
	}
	b.WriteString(content)

	src, err := os.ReadFile(in.path())
	if err != nil {
		t.Fatal(err)
	}
	others, err := os.ReadDir(in.folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range others {
		if bytes.Contains(src, []byte("path: ./"+e.Name())) || slices.Contains(in.pages, filepath.Join(in.folder, e.Name())) {
			fmt.Fprintf(b, "\nBeside it `%s`:\n\n%s", e.Name(), shown(t, in.folder+"/"+e.Name()))
		}
	}
}

// maxShown is the length of a line that a page shows in full.
const maxShown = 400

// shown is the content of a file as a block.
func shown(t *testing.T, path string) string {
	t.Helper()
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	ext := strings.TrimPrefix(filepath.Ext(path), ".")
	switch {
	case ext == "pb":
		return fenced("text", fmt.Sprintf("%d bytes of protobuf: %q\n", len(src), src))
	case !utf8.Valid(src), bytes.HasPrefix(src, []byte("\ufeff")):
		var b strings.Builder
		for line := range strings.Lines(string(src)) {
			fmt.Fprintf(&b, "%q\n", line)
		}
		return fenced("text", b.String())
	case ext != "yaml" && ext != "json":
		ext = "text"
	}
	var b strings.Builder
	for line := range strings.Lines(string(src)) {
		if len(line) > maxShown {
			line = line[:maxShown] + " ...\n"
		}
		b.WriteString(line)
	}
	return fenced(ext, b.String())
}

// shownAsDiff is the unified diff of two blocks that shown returned.
func shownAsDiff(oldName, oldBlock, newName, newBlock string) string {
	if oldBlock == newBlock {
		return "The file is the same as `" + oldName + "`.\n"
	}

	unified := diff.Diff(oldName, unfenced(oldBlock), newName, unfenced(newBlock))
	_, withoutCommand, _ := strings.Cut(string(unified), "\n")
	return fenced("diff", withoutCommand)
}

func unfenced(block string) []byte {
	_, body, _ := strings.Cut(block, "\n")
	return []byte(strings.TrimSuffix(body, "```\n"))
}

func fenced(language, text string) string {
	return "```" + language + "\n" + strings.TrimRight(text, "\n") + "\n```\n"
}

// reported is what validate says about an input, with the clients' texts for the findings of the rule.
func reported(t *testing.T, in lintInput, id string) string {
	t.Helper()
	var b strings.Builder
	for _, f := range in.findings {
		b.WriteString(f.line(in.folder) + "\n")
		if f.Rule != id {
			continue
		}
		for _, client := range diag.Clients {
			outcome := f.Clients[client.String()]
			if outcome.Effect == "" || outcome.Effect == diag.None.String() {
				continue
			}
			effect, err := diag.ParseEffect(outcome.Effect)
			if err != nil {
				t.Fatal(err)
			}
			line := "  " + client.String() + ": " + lint.Consequence(id, client, effect)
			if outcome.Message != "" {
				line += ": " + strings.ReplaceAll(outcome.Message, in.folder+"/", "")
			}
			b.WriteString(strings.Join(strings.Fields(line), " ") + "\n")
		}
		if f.Hint != "" {
			b.WriteString("hint: " + f.Hint + "\n")
		}
	}
	return b.String()
}
