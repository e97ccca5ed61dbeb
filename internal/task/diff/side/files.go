package side

import (
	"bytes"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// HasDump reports whether a file holds a config dump.
func HasDump(f *workspace.File) bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump })
}

// SameText reports whether two files, and those that they reference, have the same bytes and format.
func SameText(a, b *workspace.File) bool {
	return bytes.Equal(a.Data, b.Data) && path.Ext(a.Name) == path.Ext(b.Name) &&
		slices.EqualFunc(a.FollowedDocs, b.FollowedDocs, func(x, y eds.FollowedFile) bool { return bytes.Equal(x.Source, y.Source) })
}

// FileName returns the name of a file, or "" for nil.
func FileName(f *workspace.File) string {
	if f == nil {
		return ""
	}
	return f.Name
}

// DocumentsOf returns the documents of a file, including the embedded ones, and those of the files that it references.
func DocumentsOf(f *workspace.File) []eds.FollowedFile {
	return append([]eds.FollowedFile{{Name: f.Name, Docs: slices.Concat(f.Docs, f.Embedded)}}, f.FollowedDocs...)
}

// FileContent is what one side has at a path.
type FileContent struct {
	Name string            // as the side names it
	root *workspace.File   // the file itself, or the input that references it
	text *eds.FollowedFile // nil unless it is referenced
	// HasResources is set if a bootstrap, listener, route configuration, cluster or assignment was decoded from it.
	HasResources bool
}

// contentsOf indexes the files of a side, and those that they reference, by their names.
func contentsOf(roots []*workspace.File) map[string]*FileContent {
	contents := map[string]*FileContent{}
	for _, f := range roots {
		contents[f.Name] = &FileContent{Name: f.Name, root: f}
		for i, text := range f.FollowedDocs {
			contents[text.Name] = &FileContent{Name: text.Name, root: f, text: &f.FollowedDocs[i]}
		}
	}

	for _, f := range roots {
		for _, name := range filesWithResources(f) {
			if content := contents[name]; content != nil {
				content.HasResources = true
			}
		}
	}
	return contents
}

// filesWithResources names the files from which the resources of an input come. A name may repeat.
func filesWithResources(f *workspace.File) (names []string) {
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment {
			names = append(names, r.File)
		}
		if r.Cluster != nil {
			names = append(names, r.Cluster.File)
		}
	}
	for _, m := range f.Manifests { // each key that is loaded has its own verdict
		names = append(names, m.Name)
	}
	for _, config := range f.Configs {
		if config.Message != nil {
			names = append(names, config.Entry.File)
		}
	}
	return names
}

// IsReferenced reports whether the file was reached through a path in another one.
func (f *FileContent) IsReferenced() bool { return f.text != nil }

// IsGenerated reports whether the file is a template or a rendering, whose text alone does not say what a proxy gets.
func (f *FileContent) IsGenerated() bool {
	return !f.IsReferenced() && (f.root.IsTemplate() || f.root.Rendering != nil)
}

// ContentText returns the text of a root or of a referenced file.
func (s *Index) ContentText(f *FileContent) ([]byte, error) {
	if f.IsReferenced() {
		return f.text.Source, nil
	}
	return s.ReadText(f.root)
}
