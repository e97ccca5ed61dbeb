package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
)

// TestDocsExamples runs the examples of README.md and docs/: every line "$ command" of a console block, through a shell,
// in a folder that holds testdata/example and the files of the page's earlier blocks ("```yaml title=eds.yaml"). What
// comes out, on either stream, must be the lines below the command. UPDATE=1 rewrites them.
//
// A line "..." stands for omitted lines, "<!-- setup: command -->" runs a command that the reader does not see, and
// edsctl serve keeps running as if it had a terminal of its own.
func TestDocsExamples(t *testing.T) {
	pages := []string{"../../README.md"}
	err := filepath.WalkDir("../../docs", func(path string, d fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".md" {
			pages = append(pages, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		t.Run(filepath.ToSlash(strings.TrimPrefix(page, "../../")), func(t *testing.T) {
			t.Parallel()
			if filepath.Base(page) == "istio.md" {
				needCompanion(t)
			}
			runPage(t, page)
		})
	}
}

// edsctlOnPath makes a folder with this test binary under the name edsctl, with which it is edsctl (see TestMain).
// Unlike the edsctl on PATH, it always runs in a process of its own.
func edsctlOnPath(t *testing.T) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.Symlink(self, filepath.Join(dir, "edsctl")); err != nil {
		t.Fatal(err)
	}
	return dir
}

func runPage(t *testing.T, page string) {
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(data, []byte("```console")) {
		return
	}
	dir := t.TempDir()
	for _, name := range []string{"testdata/example", "testdata/fleet"} {
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS("../../"+name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, ".edsctl.yaml"), []byte("exclude: [testdata]\n"), 0o600); err != nil { // as in a clone
		t.Fatal(err)
	}
	shell := &exampleShell{t: t, dir: dir, servers: map[string]string{}}
	got := rewritePage(string(data), func(name, text string) {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(shell.withActualAddresses(text)), 0o644); err != nil {
			t.Fatal(err)
		}
	}, shell.run)
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(page, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(strings.Split(string(data), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("run UPDATE=1 go test -run TestDocs ./cmd/... (-page +run):\n%s", diff)
	}
}

// rewritePage goes through the blocks of a page: it hands files to write, and commands to run, whose results take the
// place of the lines below the commands.
func rewritePage(page string, write func(name, text string), run func(command string) string) string {
	var out strings.Builder
	lines := strings.SplitAfter(page, "\n")
	for i := 0; i < len(lines); i++ {
		out.WriteString(lines[i])
		if setup, ok := strings.CutPrefix(lines[i], "<!-- setup: "); ok {
			run(strings.TrimSuffix(setup, " -->\n"))
		}
		info, opens := strings.CutPrefix(strings.TrimRight(lines[i], "\n"), "```")
		if !opens || info == "" {
			continue
		}
		end := i + 1
		for end < len(lines) && !strings.HasPrefix(lines[end], "```") {
			end++
		}
		block := lines[i+1 : min(end, len(lines))]
		_, title, hasTitle := strings.Cut(info, " title=")
		switch {
		case hasTitle:
			write(title, strings.Join(block, ""))
			out.WriteString(strings.Join(block, ""))
		case info == "console":
			out.WriteString(runBlock(block, run))
		default:
			out.WriteString(strings.Join(block, ""))
		}
		if end < len(lines) {
			out.WriteString(lines[end])
		}
		i = end
	}
	return out.String()
}

// runBlock runs the commands of a console block. A backslash at the end of a line continues a command.
func runBlock(block []string, run func(command string) string) string {
	var out strings.Builder
	for i := 0; i < len(block); i++ {
		command, ok := strings.CutPrefix(block[i], "$ ")
		if !ok {
			continue // what an earlier run printed
		}
		out.WriteString(block[i])
		for strings.HasSuffix(strings.TrimRight(command, "\n"), "\\") && i+1 < len(block) {
			i++
			command += block[i]
			out.WriteString(block[i])
		}
		result := run(strings.TrimSpace(command))
		if result != "" && !strings.HasSuffix(result, "\n") {
			result += "\n"
		}
		end := i + 1
		for end < len(block) && !strings.HasPrefix(block[end], "$ ") {
			end++
		}
		if shown := block[i+1 : end]; abridges(shown, result) {
			result = strings.Join(shown, "")
		}
		out.WriteString(result)
	}
	return out.String()
}

// abridges reports whether the lines are the output, with a line "..." for each omitted run of lines.
func abridges(lines []string, output string) bool {
	var pattern strings.Builder
	for _, line := range lines {
		if line == "...\n" {
			pattern.WriteString(`(?:.*\n)+`)
		} else {
			pattern.WriteString(regexp.QuoteMeta(line))
		}
	}
	return regexp.MustCompile(`\A` + pattern.String() + `\z`).MatchString(output)
}

// GitHub shows about 110 columns of a code block without scrolling.
func TestReadmeExamplesFit(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	inBlock := false
	for line := range strings.SplitSeq(string(readme), "\n") {
		if strings.HasPrefix(line, "```") {
			inBlock = !inBlock
		}
		if width := utf8.RuneCountInString(line); inBlock && width > 110 {
			t.Errorf("%d columns: %s", width, line)
		}
	}
}

func TestExamplesMayOmitLines(t *testing.T) {
	const output = "a\nb\nc\nd\n"
	for shown, want := range map[string]string{
		"a\n...\n":         "a\n...\n",
		"...\nc\n...\n":    "...\nc\n...\n",
		"a\n...\nd\n":      "a\n...\nd\n",
		"a\n":              output,
		"b\n...\n":         output,
		"a\n...\nb\n...\n": output,
		"...\nx\n...\n":    output,
	} {
		const before = "<!-- setup: prepare -->\n```console\n$ print\n"
		var ran []string
		got := rewritePage(before+shown+"```\n", nil, func(command string) string {
			ran = append(ran, command)
			return map[string]string{"print": output}[command]
		})
		if got != before+want+"```\n" || strings.Join(ran, " ") != "prepare print" {
			t.Errorf("%q: ran %q and got %q, want %q", shown, ran, got, want)
		}
	}
}
