package impact

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

// neverConfiguration matches the base names of documents, images, compiled source code and the files of build tools. Scripts
// and Dockerfiles are not among them, because they often write or choose a proxy's configuration.
var neverConfiguration = regexp.MustCompile(`(?i)` +
	`\.(md|mdx|markdown|rst|adoc|pdf|html|css|png|jpe?g|gif|svg|ico|drawio|go|java|kt|rs|c|cc|cpp|h|cs|mk|lock)$|` +
	`^(readme|licen[cs]e|notice|notes|changelog|authors|(code)?owners|(gnu)?makefile|justfile|requirements)(\.txt)?$|` +
	`^(go\.(mod|sum)|package(-lock)?\.json|\.(git|docker)ignore|\.gitattributes|\.editorconfig)$`)

const codeUnread = "files-unread"

// changedFile has the two texts of a file. A version that does not exist has none.
type changedFile struct {
	name          string
	before, after []byte
}

// readChanged reads a file from both sides. Either name is empty if that side lacks the file.
func readChanged(was, now *side, oldName, newName string) changedFile {
	read := func(s *side, name string) (data []byte) {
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
func (c *fileComparer) unreadFiles(names []string) (files []changedFile) {
	add := func(oldName, newName string) {
		if !neverConfiguration.MatchString(filepath.Base(cmp.Or(newName, oldName))) {
			files = append(files, readChanged(c.was, c.now, oldName, newName))
		}
	}
	for _, name := range names {
		add(name, name)
	}
	if c.Checkout != nil || !c.whole() {
		return files
	}

	isUnread := func(f *workspace.File) bool {
		if f == nil {
			return true
		}
		return isUnreadFile(f) && f.Rendering == nil
	}
	for _, p := range c.files.changed {
		if isUnread(p.Old) && isUnread(p.New) && !sameFile(c.was, c.now, p) {
			add(nameOf(p.Old), nameOf(p.New))
		}
	}

	for _, p := range c.files.roots { // the search of a directory skips hidden files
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

func nameOf(f *workspace.File) string {
	if f == nil {
		return ""
	}
	return f.Name
}

// accountForUnread asks for a review of the files that have Envoy configuration in a form that edsctl does not read. A note
// counts the others, and the short report names only those whose change bears on Envoy.
func (c *fileComparer) accountForUnread(files []changedFile, compared map[string]bool) {
	var names []string
	for _, f := range files {
		if compared[workspace.AbsPath(f.name)] {
			continue
		}
		if holdsConfiguration(f, c.now.files[f.name]) {
			u := uncompared{Field: reasonUncompared, File: f.name, Line: firstDifferentLine(f.before, f.after), InOld: f.after == nil}
			c.add(u.reviewBecause(f.name, "edsctl cannot compare the Envoy configuration in it"))
		} else if c.Checkout != nil {
			names = append(names, f.name)
			if bearsOnEnvoy(f, c.now.Files) {
				c.report.relatedUnread = append(c.report.relatedUnread, f.name)
			}
		}
	}
	c.report.Notes = append(c.report.Notes, unreadNotes(names)...)
}

func unreadNotes(names []string) diag.Notes {
	if len(names) == 0 {
		return nil
	}
	count := escape.Count(len(names), "other changed file")
	return diag.Notes{diag.Notef(codeUnread, "%s, not read as proxy or mesh configuration: %s", count, phrase.List(names, phrase.Few))}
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
var startsEnvoy = regexp.MustCompile(`envoyproxy/|\benvoy(:v?\d|["', ]+--?\w)|--(config-(path|yaml)|service-(cluster|node|zone))\b`)

// bearsOnEnvoy reports whether the configuration names a file, or its changed lines start Envoy or name one of its files.
func bearsOnEnvoy(f changedFile, loaded []*workspace.File) bool {
	lines := changedLines(f.before, f.after)
	mentions := func(text []byte, word string) bool { return word != "" && bytes.Contains(text, []byte(word)) }
	return startsEnvoy.Match(lines) || slices.ContainsFunc(loaded, func(config *workspace.File) bool {
		if !isConfiguration(config) && !config.Unevaluated() {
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

const ruleSyntax = "syntax"

// reviewUnparsed reports a changed configuration or rendering that could not be read on one of the sides, unless another
// reason is about that file already.
func (c *fileComparer) reviewUnparsed(p filePair) {
	current := c.now.unreadableParts(p.New)
	for i, problem := range slices.Concat(current, c.was.unreadableParts(p.Old)) {
		inOld := i >= len(current)
		f := versionsOf(c.was, c.now, p, problem.File)
		isOldDecodingError := inOld && problem.Rule != ruleSyntax
		if !f.differs() || isOldDecodingError || explains(c.report.all(), f.name, problem.Rule, inOld) {
			continue
		}
		if problem.Rule != ruleSyntax && f.keepsObjectAt(problem.Span.Start.Line) {
			continue
		}

		cause := "cannot be parsed"
		if inOld {
			cause = "its old version cannot be parsed"
		}
		u := uncompared{Field: reasonUnparsed, File: problem.File, Line: problem.Span.Start.Line, InOld: inOld}
		c.add(u.reviewBecause(f.name, cause+": "+redact.InText(f.before, f.after).Hide(problem.Message)))
		return
	}
}

// keepsObjectAt reports whether a line of the new text is in a Kubernetes object that the old text has unchanged.
func (f changedFile) keepsObjectAt(line int) bool {
	var d envoyjson.Digester
	for _, o := range slices.Backward(objectsIn(f.after)) {
		if span := o.Node.Span(); span.Start.Line <= line && line <= span.End.Line {
			digest := d.Digest(o.Node)
			return slices.ContainsFunc(objectsIn(f.before), func(old k8s.Object) bool { return d.Digest(old.Node) == digest })
		}
	}
	return false
}

// unreadableParts returns the problems for which parts of a file, or of those that it references, were not decoded.
func (s *side) unreadableParts(f *workspace.File) []diag.Finding {
	switch {
	case isConfiguration(f):
		return slices.DeleteFunc(s.problemsOf(f), func(p diag.Finding) bool { return !decode.IsFatal(p.Rule) })
	case f.Rendering != nil && !f.Unevaluated() && f.Rendering.SyntaxError() != nil:
		return []diag.Finding{{Rule: ruleSyntax, File: f.Name, Message: f.Rendering.SyntaxError().Error()}}
	}
	return nil
}

// versionsOf returns the texts of a pair, or of the named file if the pair references it.
func versionsOf(was, now *side, p filePair, name string) changedFile {
	find := func(s *side, f *workspace.File) (string, []byte) {
		for _, followed := range f.FollowedDocs {
			if name != p.Old.Name && name != p.New.Name && path.Base(followed.Name) == path.Base(name) {
				return followed.Name, followed.Source
			}
		}
		text, _ := s.text(f) // a configuration and a rendering are in memory
		return f.Name, text
	}
	_, before := find(was, p.Old)
	newName, after := find(now, p.New)
	return changedFile{newName, before, after}
}

// explains reports whether the results say enough about a file that breaks a rule: a client rejects it, it is compared as
// text, or the problem leaves the rest readable and that has changes.
func explains(results []*Result, file, rule string, inOld bool) bool {
	isRejected := func(r *Result) bool { return r.NewFile == file && r.isRejected() }
	if !inOld && slices.ContainsFunc(results, isRejected) {
		return true
	}

	return hasChange(results, func(_ *Result, c *diff.Change) bool {
		isReason := c.Kind == kindFile && (c.Field == reasonRejected || c.Effect == diff.NotComputed)
		return c.File == file && (isReason || rule != ruleSyntax)
	})
}
