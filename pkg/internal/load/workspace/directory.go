package workspace

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/validate"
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

// emptiedFiles returns the blank files that are among nothing but Envoy resources. One that is named or loaded has an error instead.
func (w *Workspace) emptiedFiles(files []*File) map[*File]bool {
	emptied := map[*File]bool{}
	for _, d := range w.directoriesOf(files) {
		texts := slices.DeleteFunc(slices.Clone(d.files), func(f *File) bool { return !isYAMLOrJSON(f.Name) })
		others := slices.DeleteFunc(slices.Clone(texts), (*File).holdsResources)
		if len(texts) < 2 || len(others) != 1 {
			continue
		}

		f := others[0]
		isLoaded := f.Referenced || f.isLoadedByNeighbour()
		emptied[f] = f.isBlank && !f.Named && !isLoaded && d.isComplete(w.config.Input.Tree)
	}
	return emptied
}

// holdsResources reports whether a file is Envoy's, as opposed to another kind of document that may embed such a text.
func (f *File) holdsResources() bool {
	return !f.isBlank && hasContent(f.File) && len(f.Embedded) == 0
}

// emptiedReport has the finding of an emptied file. It has no verdict, because no client is known to read the file.
func emptiedReport(f *File) validate.Report {
	entry := eds.AbsentResource(f.Name, diag.Problem{
		Rule: "file-empty", Message: "the file is empty, and all other YAML and JSON files in its directory are Envoy resources",
		Hint: "restore its content, or delete it",
	})
	findings := validate.Run([]*eds.Resource{entry}, f.Profile.Validation).Findings
	for i := range findings {
		findings[i].ResourceIndex = -1
	}
	return validate.Report{Findings: findings}
}
