package cli

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// docsRoot is the command tree as the documentation shows it, the same on every machine.
func docsRoot() *cobra.Command {
	root := NewRoot(&console.Env{Getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	var plain func(*cobra.Command)
	plain = func(cmd *cobra.Command) {
		cmd.DisableAutoGenTag = true
		for _, sub := range cmd.Commands() {
			plain(sub)
		}
	}
	plain(root)
	return root
}

const generatedPage = "<!-- Generated from the help of the commands by make docs. -->\n"

// TestDocsCommands compares docs/cli, one page a command and one for the shared flags, with the command tree. UPDATE=1 rewrites it.
func TestDocsCommands(t *testing.T) {
	root := docsRoot()
	pages := map[string]string{"cli/options.md": optionsPage(root), "cli/edsctl.md": cobraPage(t, root)}
	for _, cmd := range root.Commands() {
		if cmd.IsAvailableCommand() {
			pages["cli/edsctl_"+cmd.Name()+".md"] = commandPage(t, cmd.Name())
		}
	}
	compareDocs(t, pages, "cli")
}

func optionsPage(root *cobra.Command) string {
	const intro = "## Shared options\n\nSeveral commands have these flags. The page of each [command](edsctl.md) names those that it takes.\n"

	var flags strings.Builder
	writeFlags(&flags, "Flags", sharedFlags(root))
	writeFlags(&flags, "Global flags", root.PersistentFlags())
	return generatedPage + intro + "\n```" + flags.String() + "```\n"
}

// commandPage describes the flags that the command's help lists as its own, and only names the others.
func commandPage(t *testing.T, name string) string {
	t.Helper()
	cmd := findSub(docsRoot(), name) // a tree of its own, because hiding a flag changes which ones count as shared
	own, _ := ownFlags(cmd)

	var shared []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if own.Lookup(f.Name) == nil && !f.Hidden {
			shared = append(shared, "`--"+f.Name+"`")
			f.Hidden = true
		}
	})

	const next = "### SEE ALSO"
	names := "It takes these [shared options](options.md): " + strings.Join(shared, ", ") + ".\n\n"
	return strings.Replace(cobraPage(t, cmd), next, names+next, 1)
}

func cobraPage(t *testing.T, cmd *cobra.Command) string {
	t.Helper()
	var page bytes.Buffer
	if err := doc.GenMarkdown(cmd, &page); err != nil {
		t.Fatal(err)
	}

	text := strings.ReplaceAll(page.String(), boolValues, strings.Repeat(" ", len(boolValues)))
	return generatedPage + strings.TrimRight(text, "\n") + "\n"
}

// TestDocsExitCodes compares the table of docs/reference/settings.md with the one table of the code.
func TestDocsExitCodes(t *testing.T) {
	page, err := os.ReadFile(testcache.Path(t, "../../docs/reference/settings.md"))
	if err != nil {
		t.Fatal(err)
	}
	if table := "```text\n" + exitCodesHelp() + "\n```"; !strings.Contains(string(page), table) {
		t.Errorf("docs/reference/settings.md does not hold\n%s", table)
	}
}

// compareDocs compares the files of folders below docs with what they should be.
func compareDocs(t *testing.T, want map[string]string, folders ...string) {
	t.Helper()
	docs := testcache.Path(t, "../../docs")
	update := os.Getenv("UPDATE") != ""
	for _, folder := range folders {
		entries, err := os.ReadDir(filepath.Join(docs, folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		for _, e := range entries {
			name := folder + "/" + e.Name()
			if _, ok := want[name]; ok {
				continue
			}
			t.Logf("%s is of no command any more", name)
			if !update {
				t.Fail()
			} else if err := os.Remove(filepath.Join(docs, name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for name, text := range want {
		path := filepath.Join(docs, filepath.FromSlash(name))
		if update {
			if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		got, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
			continue
		}
		if diff := cmp.Diff(string(got), text); diff != "" {
			t.Errorf("run make docs: %s differs (-page +commands):\n%s", path, diff)
		}
	}
}
