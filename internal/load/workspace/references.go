package workspace

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/input"
)

// PathMapping says that the files that Envoy sees under From are found under To.
type PathMapping struct{ From, To string }

// ReadReferenced reads a file that the configuration in another file references, and returns the path at which it was found.
// Unless Config.PathMap translates the path, it tries the path itself and its endings in and near the directory of that other
// file, and last the top of the work tree.
func (w *Workspace) ReadReferenced(from, name string) (string, []byte, error) {
	if w.keys != nil {
		if found, text, isKnown, err := w.keys.readReferenced(name); isKnown {
			return found, text, err
		}
	}

	name, candidates := w.placesOf(from, name)
	missing := fs.ErrNotExist
	for place := range candidates {
		if w.focus.omits(place, nil) {
			return place, nil, errOtherAssignment
		}
		candidate := w.focus.spell(place)
		data, err := w.readRegular(candidate)
		switch {
		case w.focus.omits(candidate, data):
			return candidate, nil, errOtherAssignment
		case errors.Is(err, fs.ErrNotExist):
			w.focus.recordMissing(candidate)
		case w.isClaimed(from, name, place, data):
		case err == nil && w.confine(from, candidate, data) != nil:
			missing = errOutside
		default:
			return candidate, data, err
		}
	}
	return name, nil, missing
}

// placesOf returns a referenced path after Config.PathMap, and the places at which to look for it. Where edsctl runs says nothing
// about a bootstrap that a search has found, so its relative paths are not tried there, nor its bare file names at the top.
func (w *Workspace) placesOf(from, name string) (string, iter.Seq[string]) {
	if mapped, ok := w.mapPath(name); ok {
		return mapped, slices.Values([]string{mapped})
	}
	isSearch := w.focus != nil
	candidates := candidatePaths(from, name)
	switch {
	case len(candidates) == 1:
		return name, slices.Values(candidates)
	case isSearch && !path.IsAbs(name):
		candidates = slices.Delete(candidates, 1, 2)
	case !isSearch && w.config.Root != "":
		return name, slices.Values(w.withinRoot(from, name, candidates))
	}
	return name, func(yield func(string) bool) {
		if !yield(candidates[0]) { // the others take system calls
			return
		}
		others := slices.Concat(w.inEnclosing(from, name), candidates[1:], aboveRoleDirectories(from, name))
		if project := w.scope.Project(); !isSearch && filepath.IsLocal(name) && w.isBelow(project, from) {
			others = append(others, path.Join(project, name)) // so that a subdirectory gives the same result as the top
		}
		slices.Values(others)(yield)
	}
}

// isBelow reports whether a name is a directory or lies in it.
func (w *Workspace) isBelow(dir, name string) bool {
	return checkout.Contains(w.scope.Abs(dir), w.scope.Abs(name))
}

// inEnclosing returns the places of a path such as data/eds.yaml in the directories above the referencing file, nearest first, up
// to the top of its work tree. That keeps a second checkout or a subproject to its own files.
func (w *Workspace) inEnclosing(from, name string) (paths []string) {
	if !filepath.IsLocal(name) || path.Clean(name) == path.Base(name) {
		return nil
	}

	project := w.scope.Abs(w.scope.Project())
	isEnclosed := func(dir string) bool {
		switch {
		case dir == filepath.Dir(dir):
			return false
		case checkout.Contains(w.scope.WorkTree(from), w.scope.RealPath(dir)):
			return true
		case dir == project:
			return false
		}
		isInRoot := w.config.Root != "" && w.isBelow(w.config.Root, dir)
		return isInRoot || checkout.Contains(project, dir)
	}

	for dir := path.Join(path.Dir(from), ".."); isEnclosed(w.scope.Abs(dir)); dir = path.Join(dir, "..") {
		paths = append(paths, path.Join(dir, name))
	}
	return paths
}

// aboveRoleDirectories lists the suffixes of a path above a folder such as bootstrap/ that holds the referencing file.
func aboveRoleDirectories(from, name string) (paths []string) {
	if clean := path.Clean(filepath.ToSlash(name)); !strings.HasPrefix(clean, "../") {
		for _, dir := range roleParents(path.Dir(from)) {
			paths = append(paths, suffixesIn(dir, clean)...)
		}
	}
	return paths
}

// roleParents returns the directories above one, nearest first, for as long as the one below only sorts a deployment's files.
func roleParents(dir string) (parents []string) {
	for absolute := AbsPath(dir); deployment.IsRoleDirectory(filepath.Base(absolute)); absolute = filepath.Dir(absolute) {
		dir = path.Join(dir, "..")
		parents = append(parents, dir)
	}
	return parents
}

// suffixesIn joins a directory with each suffix of a clean path, longest first.
func suffixesIn(dir, name string) (paths []string) {
	for suffix, more := strings.TrimPrefix(name, "/"), true; more; _, suffix, more = strings.Cut(suffix, "/") {
		paths = append(paths, path.Join(dir, suffix))
	}
	return paths
}

func (w *Workspace) mapPath(name string) (string, bool) {
	clean := path.Clean(filepath.ToSlash(name))
	for _, m := range w.config.PathMap {
		rest, hasPrefix := strings.CutPrefix(clean, m.From)
		endsAtSeparator := rest == "" || m.From == "/" || strings.HasPrefix(rest, "/")
		if hasPrefix && endsAtSeparator {
			return path.Join(m.To, rest), true
		}
	}
	return "", false
}

// candidatePaths lists the path as written and its suffixes beside the referencing file, longest first, so that
// /etc/a/eds.yaml is a/eds.yaml rather than eds.yaml. A relative path as written comes second.
func candidatePaths(from, name string) []string {
	clean := path.Clean(filepath.ToSlash(name))
	paths := []string{clean}
	if from == input.Stdin || rendering.IsName(from) {
		return paths
	}
	if strings.HasPrefix(clean, "../") { // explicitly somewhere else, so a file of the same name nearby is not it
		return []string{path.Join(path.Dir(from), clean), clean}
	}
	paths = append(paths, suffixesIn(path.Dir(from), clean)...)
	for _, dir := range []string{"config", "configs", "conf", "xds"} { // commonly mounted under another name
		paths = append(paths, path.Join(path.Dir(from), dir, path.Base(clean)))
	}
	if !path.IsAbs(clean) { // ./eds.yaml in prod/envoy.yaml means prod/eds.yaml, wherever edsctl runs
		paths[0], paths[1] = paths[1], paths[0]
	}
	return paths
}

// withinRoot puts the candidates inside Config.Root first, and adds the path's suffixes in each directory from that of the
// referencing file up to it.
func (w *Workspace) withinRoot(from, name string, candidates []string) []string {
	var own, others []string
	for _, candidate := range candidates {
		if w.isBelow(w.config.Root, candidate) && (path.IsAbs(name) || candidate != path.Clean(name)) {
			own = append(own, candidate)
		} else {
			others = append(others, candidate)
		}
	}
	for suffix, more := strings.TrimPrefix(path.Clean(filepath.ToSlash(name)), "/"), !strings.HasPrefix(name, "../"); more; _, suffix, more = strings.Cut(suffix, "/") {
		for dir := path.Dir(from); w.isBelow(w.config.Root, dir) && !w.isBelow(dir, path.Join(dir, "..")); dir = path.Join(dir, "..") {
			own = append(own, path.Join(dir, suffix))
		}
	}
	return append(own, others...)
}

// AbsPath returns the spelling of a path by which two paths are compared.
func AbsPath(name string) string { return checkout.AbsPath(name) }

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

// LiesAt reports whether a file is at the absolute path that Envoy is given, as opposed to a copy in a checkout.
func LiesAt(file, reference string) bool {
	return filepath.IsAbs(reference) && AbsPath(file) == filepath.Clean(reference)
}
