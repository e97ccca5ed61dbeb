// Package manual checks the links of the manual, and writes the pages that come from Go declarations.
// The examples are run by the tests of cmd/edsctl.
package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	root      = "../../../"
	generated = "<!-- Generated from the comments in the Go source by make docs. -->\n"
)

func read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(root + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// filesBelow lists the files with an extension in some folders, by their paths from the root of the repository.
func filesBelow(t *testing.T, ext string, folders ...string) []string {
	t.Helper()
	var names []string
	for _, folder := range folders {
		err := fs.WalkDir(os.DirFS(root), folder, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.Name() == "testdata":
				return fs.SkipDir
			case path.Ext(name) == ext:
				names = append(names, name)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return names
}

// checkGenerated compares a page with what it should hold. UPDATE=1 rewrites it.
func checkGenerated(t *testing.T, page, text string) {
	t.Helper()
	want := generated + text
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(root+page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(read(t, page), want); diff != "" {
		t.Errorf("run make docs: %s differs (-page +source):\n%s", page, diff)
	}
}

var (
	fencedBlock = regexp.MustCompile("(?ms)^```.*?^```")
	codeSpan    = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
	sourceFile  = regexp.MustCompile(`([\w/]+\.(?:go|proto))\b(?:\]\(([^)\s]+)\))?`)
	pageName    = regexp.MustCompile(`(?m)(?:^|[ ("]|blob/main/)(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
)

// anchors returns the fragments that GitHub gives to the headings of a page.
func anchors(text string) []string {
	var fragments []string
	for _, match := range heading.FindAllStringSubmatch(fencedBlock.ReplaceAllString(text, ""), -1) {
		words := punctuation.ReplaceAllString(strings.ToLower(match[1]), "")
		fragments = append(fragments, strings.ReplaceAll(words, " ", "-"))
	}
	return fragments
}

func checkTarget(t *testing.T, from, file, fragment string) {
	t.Helper()
	if _, err := os.Stat(root + file); err != nil {
		t.Errorf("%s refers to %s, which does not exist", from, file)
		return
	}
	if fragment != "" && !slices.Contains(anchors(read(t, file)), fragment) {
		t.Errorf("%s refers to %s#%s, but no heading has that name", from, file, fragment)
	}
}

// TestLinks follows every relative link, and requires that each page is linked from another.
func TestLinks(t *testing.T) {
	pages := filesBelow(t, ".md", "docs")
	linked := map[string]bool{}
	for _, page := range slices.Concat(pages, []string{"README.md", "CONTRIBUTING.md", "CHANGELOG.md", ".github/SECURITY.md"}) {
		prose := codeSpan.ReplaceAllString(fencedBlock.ReplaceAllString(read(t, page), ""), "")
		for _, match := range link.FindAllStringSubmatch(prose, -1) {
			if strings.Contains(match[1], "://") {
				continue
			}
			target, fragment, _ := strings.Cut(match[1], "#")
			file := page
			if target != "" {
				file = path.Join(path.Dir(page), target)
				linked[file] = true
			}
			checkTarget(t, page, file, fragment)
		}
	}
	for _, page := range pages {
		if !linked[page] {
			t.Errorf("no page links to %s", page)
		}
	}
}

// TestWhereToStart requires that the tour of the code names each source file in a link to that file.
func TestWhereToStart(t *testing.T) {
	const page = "docs/development/architecture.md"
	_, section, _ := strings.Cut(read(t, page), "\n## Where to start\n")
	section, _, _ = strings.Cut(section, "\n## ")

	files := sourceFile.FindAllStringSubmatch(section, -1)
	if len(files) == 0 {
		t.Fatalf("%s names no file under Where to start", page)
	}
	for _, match := range files {
		name, target := match[1], match[2]
		if !strings.HasSuffix(target, "/"+name) {
			t.Errorf("%s names %s without a link to it", page, name)
			continue
		}
		checkTarget(t, page, path.Join(path.Dir(page), target), "")
	}
}

// TestPagesNamedInSource checks the pages that messages, help and comments name.
func TestPagesNamedInSource(t *testing.T) {
	for _, name := range append(filesBelow(t, ".go", "cmd", "internal", "pkg"), "action.yml", "Makefile") {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		for _, match := range pageName.FindAllStringSubmatch(read(t, name), -1) {
			file, fragment, _ := strings.Cut(match[1], "#")
			checkTarget(t, name, file, fragment)
		}
	}
}
