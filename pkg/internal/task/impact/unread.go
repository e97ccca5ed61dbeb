package impact

import (
	"bytes"
	"context"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// neverConfiguration matches the base names of documents, images, compiled source code and the files of build tools. Scripts
// and Dockerfiles are not among them, because they often write or choose a proxy's configuration.
var neverConfiguration = regexp.MustCompile(`(?i)` +
	`\.(md|mdx|markdown|rst|adoc|pdf|html|css|png|jpe?g|gif|svg|ico|drawio|go|java|kt|rs|c|cc|cpp|h|cs|mk|lock)$|` +
	`^(readme|licen[cs]e|notice|notes|changelog|authors|(code)?owners|(gnu)?makefile|justfile|requirements)(\.txt)?$|` +
	`^(go\.(mod|sum)|package(-lock)?\.json|\.(git|docker)ignore|\.gitattributes|\.editorconfig)$`)

const codeUnread = "files-unread"

// unreadFile is a changed file that had no part in the comparison. A version that does not exist has no text.
type unreadFile struct {
	name          string
	before, after []byte
}

// unreadFiles returns those that could be configuration. With a checkout, others are the changed files that nothing has read.
func (c *comparison) unreadFiles(others []string, changed []filePair) (files []unreadFile) {
	read := func(s *side, name string) []byte {
		data, _ := s.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes) // it may exist on one side only
		return data
	}
	for _, name := range others {
		files = append(files, unreadFile{name: name})
	}
	for _, p := range changed {
		isUnread := func(f *workspace.File) bool {
			return f == nil || f.Skipped && len(f.Configs) == 0 && f.Rendering == nil
		}
		switch {
		case c.Checkout != nil || !c.whole() || !isUnread(p.Old) || !isUnread(p.New) || c.sameFile(p):
		case p.New == nil:
			files = append(files, unreadFile{name: p.Old.Name, before: read(c.was, p.Old.Name)})
		case p.Old == nil:
			files = append(files, unreadFile{name: p.New.Name, after: read(c.now, p.New.Name)})
		default:
			files = append(files, unreadFile{p.New.Name, read(c.was, p.Old.Name), read(c.now, p.New.Name)})
		}
	}
	for _, p := range c.files.roots { // the search of a directory skips hidden files
		if c.Checkout != nil || !c.whole() || p.Old == nil || p.New == nil || len(p.New.Variables()) == 0 {
			continue
		}
		oldName, name := path.Join(path.Dir(p.Old.Name), ".env"), path.Join(path.Dir(p.New.Name), ".env")
		if !slices.ContainsFunc(files, func(f unreadFile) bool { return f.name == name }) {
			files = append(files, unreadFile{name, read(c.was, oldName), read(c.now, name)})
		}
	}
	files = slices.DeleteFunc(files, func(f unreadFile) bool { return neverConfiguration.MatchString(filepath.Base(f.name)) })
	for i, f := range files {
		if c.Checkout != nil {
			files[i].before, files[i].after = read(c.was, f.name), read(c.now, f.name)
		}
	}
	return files
}

// accountForUnread asks for a review of the files that have Envoy configuration in a form that edsctl does not read. A note
// counts the others, and the short report names only those whose change bears on Envoy.
func (c *comparison) accountForUnread(files []unreadFile, compared map[string]bool) {
	var names, related []string
	for _, f := range files {
		if compared[workspace.AbsPath(f.name)] {
			continue
		}
		if c.holdsConfiguration(f) {
			at := diff.Change{File: f.name, Line: firstDifferentLine(f.before, f.after), InOld: f.after == nil}
			c.reviewUncompared(f.name, at, "the Envoy configuration in it")
		} else if c.Checkout != nil {
			names = append(names, f.name)
			if c.bearsOnEnvoy(f) {
				related = append(related, f.name)
			}
		}
	}
	c.report.Notes = append(c.report.Notes, unreadNotes(names)...)
	c.report.relatedUnread = related
}

func unreadNotes(names []string) diag.Notes {
	if len(names) == 0 {
		return nil
	}
	count := escape.Count(len(names), "other changed file")
	return diag.Notes{diag.Notef(codeUnread, "%s, not read as proxy or mesh configuration: %s", count, phrase.List(names, phrase.Few))}
}

func (c *comparison) holdsConfiguration(f unreadFile) bool {
	if known := c.now.files[f.name]; known != nil && known.SkipReason == eds.SkippedReport {
		return false
	}
	defines := workspace.DefinesEnvoy(f.before) || workspace.DefinesEnvoy(f.after)
	return defines && textDigest(f.name, f.before) != textDigest(f.name, f.after)
}

// startsEnvoy matches a line that chooses Envoy's image or its arguments.
var startsEnvoy = regexp.MustCompile(`envoyproxy/|\benvoy(:v?\d|["', ]+--?\w)|--(config-(path|yaml)|service-(cluster|node|zone))\b`)

// bearsOnEnvoy reports whether the configuration names a file, or its changed lines start Envoy or name one of its files.
func (c *comparison) bearsOnEnvoy(f unreadFile) bool {
	lines := changedLines(f.before, f.after)
	mentions := func(text []byte, word string) bool { return word != "" && bytes.Contains(text, []byte(word)) }
	return startsEnvoy.Match(lines) || slices.ContainsFunc(c.now.Files, func(config *workspace.File) bool {
		if !isConfiguration(config) && !config.Unevaluated() {
			return false
		}
		return mentions(config.Data, filepath.Base(f.name)) || mentions(lines, filepath.Base(config.Name))
	})
}

// changedLines returns the lines that only one of two texts has.
func changedLines(before, after []byte) (lines []byte) {
	balance := map[string]int{}
	for sign, text := range map[int][]byte{-1: before, 1: after} {
		for line := range bytes.Lines(text) {
			balance[string(bytes.TrimSpace(line))] += sign
		}
	}
	for line, n := range balance {
		if n != 0 {
			lines = append(append(lines, line...), '\n')
		}
	}
	return lines
}
