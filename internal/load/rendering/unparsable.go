package rendering

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/read/document"
)

// Unparsable is a kustomization with a syntax error, which may be due to the placeholders of a template. Its namespace and
// its edits are unknown.
type Unparsable struct {
	File string // relative to the working directory
	Err  *document.SyntaxError
	// Affected are the files that it names, directly or through other kustomizations, and those beside it.
	Affected []string
}

// Unparsable returns the kustomizations with a syntax error that may use any of some files.
func (c *Catalog) Unparsable(files []string) (all []Unparsable) {
	for _, b := range withIncluded(c.all()...) {
		if b.syntaxErr == nil || c.isInChart(b.kustomization) {
			continue
		}

		used := withIncluded(b)
		affected := slices.DeleteFunc(slices.Clone(files), func(name string) bool {
			paths := c.spellings(name)
			path := paths[len(paths)-1]
			if isKustomization(path) {
				return true
			}
			isListed := slices.ContainsFunc(used, func(inner *bundle) bool { return inner.has(path) })
			isBeside := filepath.Dir(path) == b.dir
			return !isListed && !isBeside
		})
		if len(affected) > 0 {
			all = append(all, Unparsable{File: c.relative(b.kustomization), Err: b.syntaxErr, Affected: affected})
		}
	}
	return all
}

// isInChart reports whether a file belongs to a chart. A template called kustomization.yaml usually holds an object for Flux.
func (c *Catalog) isInChart(path string) bool {
	return slices.ContainsFunc(c.all(), func(b *bundle) bool { return b.isChart() && b.has(path) })
}

var (
	topLevelKey = regexp.MustCompile(`^(\w+):`)
	pathWord    = regexp.MustCompile(`[\pL\pN_./:@+-]+`)
	// notLiteral matches a comment, and a word with a placeholder, of which the rest may be the name of something else.
	notLiteral = regexp.MustCompile(`#.*|[^\s,\[]*\{\{.*?\}\}[^\s,]*`)
)

// includeMentioned adds the files and directories that the lines of an unparsable kustomization name.
func (c *Catalog) includeMentioned(b *bundle, text string) {
	key := ""
	for line := range strings.Lines(text) {
		line = notLiteral.ReplaceAllString(line, "")
		if match := topLevelKey.FindStringSubmatch(line); match != nil {
			key = match[1]
			line = line[len(match[0]):]
		}
		for _, word := range pathWord.FindAllString(line, -1) {
			switch {
			case slices.Contains(resourceKeys(), key):
				c.include(b, word, roleResource)
			case c.isFile(resolve(b.dir, word)): // a name or a label may also be that of a directory
				c.include(b, word, roleInstruction)
			}
		}
	}
}
