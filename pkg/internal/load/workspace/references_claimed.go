package workspace

import (
	"iter"
	"path"
	"regexp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

var (
	configSourceKey = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[celr]ds(_c|C)onfig|onfig(_s|S)ource`) })
	siblingPath     = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`path"?: *["']?(?:\./|/\S*/)?([^\s"',}/]+)[\s"',}]`) })
	assignmentName  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`cluster(?:_n|N)ame"?: *["']?([^\s"',}]+)`) })
)

// withoutClaimed omits the places of a path such as ./eds.yaml that belong to another deployment, so that an example whose own
// file is missing does not make that one fail.
func (w *Workspace) withoutClaimed(from, name string, places iter.Seq[string]) iter.Seq[string] {
	if path.Clean(name) != path.Base(name) {
		return places
	}
	return func(yield func(string) bool) {
		for place := range places {
			if !w.isClaimed(place, from) && !yield(place) {
				return
			}
		}
	}
}

// isClaimed reports whether a place is outside the directory of the referencing file, is loaded by a file beside it, and has only
// assignments that the referencing file does not mention.
func (w *Workspace) isClaimed(place, from string) bool {
	ownDir := path.Dir(from)
	if path.Dir(place) == ownDir || checkout.Contains(w.scope.Abs(ownDir), w.scope.Abs(place)) {
		return false
	}
	if _, err := w.config.Input.Tree.Stat(place); err != nil || !w.claimsIn(path.Dir(place))[path.Base(place)] {
		return false
	}
	data, err := w.readRegular(place)
	if err != nil || !holdsOnlyAssignments(data) {
		return false
	}
	referrer, err := w.readRegular(from)
	isMentioned := func(match [][]byte) bool { return containsWord(referrer, string(match[1])) }
	return err == nil && !slices.ContainsFunc(assignmentName().FindAllSubmatch(data, -1), isMentioned)
}

// claimsIn returns the names that the config sources in a directory's files may refer to. It does not parse the files, because
// that would follow their references in turn.
func (w *Workspace) claimsIn(dir string) map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.claims[dir] != nil {
		return w.claims[dir]
	}
	names := map[string]bool{}
	entries, _ := w.config.Input.Tree.ReadDir(dir) // a directory that cannot be listed claims nothing
	for _, entry := range entries {
		if !hasConfigExtension(entry.Name()) || entry.Name()[0] == '.' {
			continue
		}
		data, err := readRegular(w.config.Input.Tree, path.Join(dir, entry.Name()), maxNeighbourBytes)
		if err != nil || holdsOnlyAssignments(data) || !configSourceKey().Match(data) {
			continue
		}
		for _, match := range siblingPath().FindAllSubmatch(data, -1) {
			names[string(match[1])] = true
		}
	}
	w.claims[dir] = names
	return names
}
