package workspace

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
)

// PathMapping says that the files that Envoy sees under From are found under To.
type PathMapping struct{ From, To string }

// ReadReferenced reads a file that the configuration in another file references, and returns the path at which it was found.
func (w *Workspace) ReadReferenced(from, name string) (string, []byte, error) {
	name, candidates := w.placesOf(from, name)
	missing := fs.ErrNotExist
	for _, candidate := range candidates {
		if w.focus.omits(candidate) {
			return candidate, nil, errOtherAssignment
		}
		data, err := w.readRegular(candidate)
		w.focus.classify(candidate, data)
		switch {
		case w.focus.omits(candidate):
			return candidate, nil, errOtherAssignment
		case errors.Is(err, fs.ErrNotExist):
		case err == nil && w.confine(from, candidate, data) != nil:
			missing = errOutside
		default:
			return w.focus.spell(candidate), data, err
		}
	}
	return name, nil, missing
}

// placesOf returns a referenced path after Config.PathMap, and the places at which to look for it.
func (w *Workspace) placesOf(from, name string) (string, []string) {
	if mapped, ok := w.mapPath(name); ok {
		return mapped, []string{mapped}
	}
	return name, withinRoot(w.config.Root, from, name, candidatePaths(from, name))
}

func (w *Workspace) mapPath(name string) (string, bool) {
	clean := path.Clean(filepath.ToSlash(name))
	for _, m := range w.config.PathMap {
		if rest, ok := strings.CutPrefix(clean, m.From); ok && (rest == "" || m.From == "/" || strings.HasPrefix(rest, "/")) {
			return path.Join(m.To, rest), true
		}
	}
	return "", false
}

// candidatePaths lists the path as written and its suffixes beside the referencing file, longest first, so that
// /etc/a/eds.yaml is a/eds.yaml rather than eds.yaml.
func candidatePaths(from, name string) []string {
	clean := path.Clean(filepath.ToSlash(name))
	paths := []string{clean}
	if from == input.Stdin || rendering.IsName(from) {
		return paths
	}
	if strings.HasPrefix(clean, "../") { // explicitly somewhere else, so a file of the same name nearby is not it
		return []string{path.Join(path.Dir(from), clean), clean}
	}
	for suffix, more := strings.TrimPrefix(clean, "/"), true; more; _, suffix, more = strings.Cut(suffix, "/") {
		paths = append(paths, path.Join(path.Dir(from), suffix))
	}
	for _, dir := range []string{"config", "configs", "conf", "xds"} { // commonly mounted under another name
		paths = append(paths, path.Join(path.Dir(from), dir, path.Base(clean)))
	}
	if !path.IsAbs(clean) { // ./eds.yaml in prod/envoy.yaml means prod/eds.yaml, wherever edsctl runs
		paths[0], paths[1] = paths[1], paths[0]
	}
	return paths
}

// withinRoot puts the candidates inside a directory first, and adds the path's suffixes in each directory from that of the
// referencing file up to it.
func withinRoot(root, from, name string, candidates []string) []string {
	if root == "" {
		return candidates
	}
	cwd := AbsPath(".") // once, because it takes system calls
	abs := func(name string) string {
		if filepath.IsLocal(name) {
			return filepath.Join(cwd, name)
		}
		return AbsPath(name)
	}
	root = abs(root)
	inside := func(name string) bool {
		rel, err := filepath.Rel(root, abs(name))
		return err == nil && filepath.IsLocal(rel)
	}
	var own, others []string
	for _, candidate := range candidates {
		if inside(candidate) && (path.IsAbs(name) || candidate != path.Clean(name)) {
			own = append(own, candidate)
		} else {
			others = append(others, candidate)
		}
	}
	for suffix, more := strings.TrimPrefix(path.Clean(filepath.ToSlash(name)), "/"), !strings.HasPrefix(name, "../"); more; _, suffix, more = strings.Cut(suffix, "/") {
		for dir := path.Dir(from); inside(dir) && abs(dir) != abs(path.Join(dir, "..")); dir = path.Join(dir, "..") {
			own = append(own, path.Join(dir, suffix))
		}
	}
	return append(own, others...)
}

// AbsPath returns the spelling of a path by which two paths are compared.
func AbsPath(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		return abs
	}
	return name
}

func (w *Workspace) readRegular(name string) ([]byte, error) {
	return readRegular(w.config.Input.Tree, name, w.config.Input.MaxBytes)
}

// readRegular refuses pipes and devices, because the path comes from a file and not from the user.
func readRegular(tree input.Tree, name string, maxBytes int64) ([]byte, error) {
	info, err := tree.Stat(name)
	switch {
	case errors.Is(err, syscall.ENOTDIR):
		return nil, fs.ErrNotExist
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("not a regular file")
	}
	return tree.ReadFile(context.Background(), name, maxBytes)
}
