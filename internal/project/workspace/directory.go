package workspace

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
)

// directory has the linked inputs that are directly in one directory.
type directory struct {
	path  string
	files []*File
}

// directoriesOf groups the inputs that are files in the tree.
func (w *Workspace) directoriesOf(files []*File) []directory {
	stored := slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		isFetched := w.config.External[f.Name] != nil || w.config.Documents[f.Name] != nil
		return isFetched || f.Name == input.Stdin || f.sidecar != nil || f.Rendering != nil
	})
	pathOf := func(f *File) string { return filepath.Dir(f.Name) }
	return grouping.Map(grouping.By(stored, pathOf), func(group []*File) directory { return directory{pathOf(group[0]), group} })
}

// isComplete reports whether the inputs include all YAML and JSON files of the directory, apart from hidden ones.
func (d directory) isComplete(tree input.Tree) bool {
	isInput := grouping.Set(d.files, func(f *File) string { return filepath.Base(f.Name) })
	entries, err := tree.ReadDir(d.path)
	return err == nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		isVisibleFile := !e.IsDir() && !strings.HasPrefix(e.Name(), ".")
		return isVisibleFile && isYAMLOrJSON(e.Name()) && !isInput[e.Name()]
	})
}

func isYAMLOrJSON(name string) bool {
	extension := strings.ToLower(filepath.Ext(name))
	return isYAML(extension) || extension == ".json"
}
