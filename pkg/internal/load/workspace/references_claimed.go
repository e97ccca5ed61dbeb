package workspace

import (
	"iter"
	"path"
	"regexp"
	"sync"

	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

var (
	configSourceKey = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[celr]ds(_c|C)onfig|onfig(_s|S)ource`) })
	siblingPath     = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`path"?: *["']?(?:\./|/\S*/)?([^\s"',}/]+)[\s"',}]`) })
)

// withoutClaimed omits the places of a path such as ./eds.yaml that belong to another deployment: those outside the directory
// of the referencing file that a file beside them already loads. An example whose own file is missing does not mean that one.
func (w *Workspace) withoutClaimed(from, name string, places iter.Seq[string]) iter.Seq[string] {
	if path.Clean(name) != path.Base(name) {
		return places
	}
	return func(yield func(string) bool) {
		for place := range places {
			if !w.isClaimed(place, path.Dir(from)) && !yield(place) {
				return
			}
		}
	}
}

func (w *Workspace) isClaimed(place, ownDir string) bool {
	if path.Dir(place) == ownDir || checkout.Contains(w.scope.Abs(ownDir), w.scope.Abs(place)) {
		return false
	}
	if _, err := w.config.Input.Tree.Stat(place); err != nil {
		return false
	}
	return w.claimsIn(path.Dir(place))[path.Base(place)]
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
		if !hasConfigExtension(entry.Name()) {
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
