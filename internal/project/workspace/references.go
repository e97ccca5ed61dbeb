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

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/rendering"
)

// PathMapping says that the files that Envoy sees under From are found under To.
type PathMapping struct{ From, To string }

// ReadReferenced reads a file that the configuration in another file references, and returns the path at which it was found.
// Unless Config.PathMap translates the path, it tries the paths of the workspace's environment, the whole path, and then its longest
// ending in the nearest directory at or above that other file.
func (w *Workspace) ReadReferenced(from, name string) (string, []byte, error) {
	if w.keys != nil {
		if found, text, isKnown, err := w.keys.readReferenced(name); isKnown {
			return found, text, err
		}
	}

	name, candidates := w.placesOf(from, name)
	return w.readFirst(from, name, candidates)
}

// readFirst reads the first of some places for a referenced path that has a file.
func (w *Workspace) readFirst(from, name string, candidates iter.Seq[string]) (string, []byte, error) {
	missing := fs.ErrNotExist
	var passed []string
	for place := range candidates {
		candidate := w.focus.Spell(place)
		if w.focus.Omits(candidate) {
			return candidate, nil, errOtherAssignment
		}

		data, err := w.readRegular(candidate)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			passed = append(passed, candidate)
		case err == nil && w.confine(from, candidate, data) != nil && !w.isPlaced(candidate):
			missing = errOutside
		case w.config.Change.hasLostFile(passed, candidate):
			return name, nil, missing
		default:
			return candidate, data, err
		}
	}
	return name, nil, missing
}

// isPlaced reports whether the user has named a file to take the place of another.
func (w *Workspace) isPlaced(name string) bool { return slices.Contains(w.config.Place.Without, name) }

// placesOf returns a referenced path after Config.PathMap, and the places at which to look for it.
func (w *Workspace) placesOf(from, name string) (string, iter.Seq[string]) {
	if mapped, ok := w.mapPath(name); ok {
		return mapped, slices.Values([]string{mapped})
	}

	clean := path.Clean(filepath.ToSlash(name))
	switch {
	case from == input.Stdin || rendering.IsName(from):
		return name, slices.Values([]string{clean})
	case strings.HasPrefix(clean, "../"): // explicitly somewhere else, so a file of the same name nearby is not it
		return name, slices.Values([]string{path.Join(path.Dir(from), clean), clean})
	}

	return name, func(yield func(string) bool) {
		if listed := w.findInEnvironment(w.environment, from, clean); listed == "" || yield(listed) {
			w.placesNear(from, clean)(yield)
		}
	}
}

// placesNear returns the places for a clean reference that the file which has it can show by itself.
func (w *Workspace) placesNear(from, clean string) iter.Seq[string] {
	return func(yield func(string) bool) {
		isAbsolute := filepath.IsAbs(clean) || path.IsAbs(clean)
		comesFirst := w.config.Root == "" || w.isBelow(w.config.Root, clean)
		if isAbsolute && comesFirst && !yield(clean) {
			return
		}
		dirs := w.directoriesAbove.get(path.Dir(from), func() []string { return w.projects.DirectoriesAbove(from) })
		for _, dir := range dirs {
			if !isAbsolute && !yield(path.Join(dir, clean)) {
				return
			}
		}
		hasOwnEnding := false // as when cds/web.yaml refers to /etc/envoy/eds/web.yaml
		for _, dir := range dirs {
			for _, place := range suffixesIn(dir, clean) {
				if place == from {
					hasOwnEnding = true
				} else if !yield(place) {
					return
				}
			}
		}
		if hasOwnEnding && !yield(from) {
			return
		}
		if isAbsolute && !comesFirst {
			yield(clean)
		}
	}
}

// isBelow reports whether a name is a directory or lies in it.
func (w *Workspace) isBelow(dir, name string) bool {
	return checkout.Contains(w.scope.Abs(dir), w.scope.Abs(name))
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

// AbsPath returns the spelling of a path by which two paths are compared.
func AbsPath(name string) string { return checkout.AbsPath(name) }

func (w *Workspace) readRegular(name string) ([]byte, error) {
	return readRegular(w.config.Input.Tree, name, w.config.Input.MaxBytes)
}

var errNotRegular = errors.New("not a regular file")

// readRegular refuses pipes and devices, because the path comes from a file and not from the user.
func readRegular(tree input.Tree, name string, maxBytes int64) ([]byte, error) {
	info, err := tree.Stat(name)
	switch {
	case errors.Is(err, syscall.ENOTDIR):
		return nil, fs.ErrNotExist
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errNotRegular
	}
	return tree.ReadFile(context.Background(), name, maxBytes)
}

// LiesAt reports whether a file is at the absolute path that Envoy is given, as opposed to a copy in a checkout.
func LiesAt(file, reference string) bool {
	return filepath.IsAbs(reference) && AbsPath(file) == filepath.Clean(reference)
}
