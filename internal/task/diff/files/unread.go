package files

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// neverConfiguration matches the base names of documents, images, compiled source code and the files of build tools. Scripts
// and Dockerfiles are not among them, because they often write or choose a proxy's configuration.
var neverConfiguration = lazy.Regexp(`(?i)` +
	`\.(md|mdx|markdown|rst|adoc|pdf|html|css|png|jpe?g|gif|svg|ico|drawio|go|java|kt|rs|c|cc|cpp|h|cs|mk|lock)$|` +
	`^(readme|licen[cs]e|notice|notes|changelog|authors|(code)?owners|(gnu)?makefile|justfile|requirements)(\.txt)?$|` +
	`^(go\.(mod|sum)|package(-lock)?\.json|\.(git|docker)ignore|\.gitattributes|\.editorconfig)$`)

// changedFile has the two texts of a file. A version that does not exist has none.
type changedFile struct {
	name          string
	before, after []byte
}

// readChanged reads a file from both sides. Either name is empty if that side lacks the file.
func readChanged(was, now *side.Index, oldName, newName string) changedFile {
	read := func(s *side.Index, name string) (data []byte) {
		if name != "" {
			data, _ = s.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes) // it may exist on one side only
		}
		return data
	}
	return changedFile{cmp.Or(newName, oldName), read(was, oldName), read(now, newName)}
}

// differs reports whether more than the formatting has changed.
func (f changedFile) differs() bool {
	return textDigest(f.name, f.before) != textDigest(f.name, f.after)
}

// unreadFiles returns the changed files that had no part in the comparison, and could be configuration. A checkout supplies
// their names. Between two directories, they are the files that the search skipped.
func (c *Comparer) unreadFiles(names []string) (files []changedFile) {
	add := func(oldName, newName string) {
		if !neverConfiguration().MatchString(filepath.Base(cmp.Or(newName, oldName))) {
			files = append(files, readChanged(c.Old, c.New, oldName, newName))
		}
	}
	for _, name := range names {
		add(name, name)
	}
	if c.Checkout != nil || !c.BothWhole() {
		return files
	}

	isUnread := func(f *workspace.File) bool {
		if f == nil {
			return true
		}
		return isUnreadFile(f) && f.Rendering == nil
	}
	for _, p := range c.Files.Changed {
		if isUnread(p.Old) && isUnread(p.New) && !sameFile(c.Old, c.New, p) {
			add(side.FileName(p.Old), side.FileName(p.New))
		}
	}

	for _, p := range c.Files.Roots { // the search of a directory skips hidden files
		if p.Old == nil || p.New == nil || len(p.New.Variables()) == 0 {
			continue
		}
		name := path.Join(path.Dir(p.New.Name), ".env")
		if !slices.ContainsFunc(files, func(f changedFile) bool { return f.name == name }) {
			add(path.Join(path.Dir(p.Old.Name), ".env"), name)
		}
	}
	return files
}

// accountForUnread asks for a review of the files that have Envoy configuration in a form that edsctl does not read. A note
// counts the others, and the short report names only those whose change bears on Envoy.
func (c *Comparer) accountForUnread(files []changedFile, compared map[string]bool) {
	var names []string
	for _, f := range files {
		if compared[workspace.AbsPath(f.name)] {
			continue
		}
		if holdsConfiguration(f, c.New.RootNamed[f.name]) {
			u := result.Uncompared{Field: result.ReasonNotCompared, File: f.name, Line: firstDifferentLine(f.before, f.after), InOld: f.after == nil}
			c.Add(u.ReviewBecause(f.name, "edsctl cannot compare the Envoy configuration in it"))
		} else if c.Checkout != nil && !kustomize.IsFile(f.name) {
			names = append(names, f.name)
			if bearsOnEnvoy(f, c.New.Files) {
				c.Report.RelatedUnread = append(c.Report.RelatedUnread, f.name)
			}
		}
	}
	c.Report.Notes = append(c.Report.Notes, UnreadNotes(names)...)
}

// holdsConfiguration reports whether Envoy's keys are in a file that has changed. loaded is its new version, or nil.
func holdsConfiguration(f changedFile, loaded *workspace.File) bool {
	if loaded != nil && loaded.SkipReason == eds.SkippedReport {
		return false
	}

	definesEnvoy := workspace.DefinesEnvoy(f.before) || workspace.DefinesEnvoy(f.after)
	return definesEnvoy && f.differs()
}

// startsEnvoy matches a line that chooses Envoy's image or its arguments.
var startsEnvoy = lazy.Regexp(`envoyproxy/|\benvoy(:v?\d|["', ]+--?\w)|--(config-(path|yaml)|service-(cluster|node|zone))\b`)

// bearsOnEnvoy reports whether the configuration names a file, or its changed lines start Envoy or name one of its files.
func bearsOnEnvoy(f changedFile, loaded []*workspace.File) bool {
	lines := changedLines(f.before, f.after)
	mentions := func(text []byte, word string) bool { return word != "" && bytes.Contains(text, []byte(word)) }
	return startsEnvoy().Match(lines) || slices.ContainsFunc(loaded, func(config *workspace.File) bool {
		if !config.IsConfiguration() && !config.Unevaluated() {
			return false
		}
		return mentions(config.Data, filepath.Base(f.name)) || mentions(lines, filepath.Base(config.Name))
	})
}

// changedLines returns the lines that only one of two texts has.
func changedLines(before, after []byte) []byte {
	changed := grouping.Growth(strings.Split(string(before), "\n"), strings.Split(string(after), "\n"), strings.TrimSpace)
	return []byte(strings.Join(slices.Collect(maps.Keys(changed)), "\n"))
}

// countFiles counts the changed files that were compared and those that were not read.
func (c *Comparer) countFiles(compared map[string]bool) {
	absPath := checkout.AbsPaths()
	for _, p := range c.Files.Changed {
		f := cmp.Or(p.New, p.Old)
		switch {
		case f.IsConfiguration():
			c.Report.ReadFiles++
		case compared[absPath(f.Name)] && !c.needsRendering[f.Name] && !sameFile(c.Old, c.New, p):
			c.Report.ReadFiles++
		case c.Checkout == nil && f.Rendering == nil && !sameFile(c.Old, c.New, p):
			c.Report.UnreadFiles++
		}
	}

	for _, out := range c.New.Workspace.Renderings() {
		if len(bytes.TrimSpace(out.Data)) > 0 { // it may depend on files that no argument names
			c.Report.ReadFiles++
		}
	}

	for _, name := range c.unread {
		if !compared[absPath(name)] || c.needsRendering[name] {
			c.Report.UnreadFiles++
		}
	}
}

// isUnreadFile reports whether the loader took nothing from a file.
func isUnreadFile(f *workspace.File) bool {
	return f.Skipped && len(f.Configs) == 0 && f.SkipReason != workspace.SkippedBuilt
}

// sameFile reports whether both sides have a file with the same text.
func sameFile(was, now *side.Index, p result.FilePair) bool {
	if p.Old == nil || p.New == nil {
		return false
	}

	bothSkipped := p.Old.Skipped && p.New.Skipped
	knownUnchanged := p.Old.Name == p.New.Name && (p.Old.Unchanged || p.New.Unchanged)
	if bothSkipped && knownUnchanged { // most files of a repository
		return true
	}

	before, oldErr := was.ReadText(p.Old)
	after, err := now.ReadText(p.New)
	return oldErr == nil && err == nil && bytes.Equal(before, after)
}
