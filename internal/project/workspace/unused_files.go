package workspace

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file names the files of a project that may matter to a result, but have no part in it.

// unusedNotes names the variants of referenced files, the unreadable neighbours, and the settings that do not apply.
func (l *loading) unusedNotes() diag.Notes {
	notes := l.variantNotes(l.inputs, l.neighbours)
	if l.search != nil {
		notes = append(notes, l.search.unreadableNotes()...)
	}

	names := namesOf(grouping.Where(l.inputs, func(f *File) bool { return !f.Skipped && !f.isNeighbour && l.isInTree(f) }))
	for _, key := range l.builds.setAside {
		names = append(names, key.Name)
	}
	return append(notes, l.unusedSettingsNotes(names)...)
}

// unreadableNotes names the files that would have been searched, in one note for each cause.
func (s *search) unreadableNotes() (notes diag.Notes) {
	byCause := map[string][]string{}
	for key, value := range s.unreadable.Range {
		name, err := key.(string), value.(error)
		isFile := !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errNotRegular)
		isMember := s.beside[name] || !s.aloof[name] && !s.projects.Place(name).IsApart
		if isFile && isMember && !s.isLeftOut(name) {
			cause := fserror.Bare(err).Error()
			byCause[cause] = append(byCause[cause], name)
		}
	}

	for _, cause := range slices.Sorted(maps.Keys(byCause)) {
		const format = "cannot read %s: %s; any clusters and routes there are left out"
		notes = append(notes, diag.Notef("file-unreadable", format, phrase.Names(byCause[cause]), cause))
	}
	return notes
}

// unusedSettingsNotes names the project files in the directories of some files, and between those and the working directory. Only
// the one at or above the working directory applies, and that of a directory which is a side of a comparison.
func (w *Workspace) unusedSettingsNotes(files []string) (notes diag.Notes) {
	isSeen := map[string]bool{path.Clean(w.config.Directory): true}
	for _, file := range files {
		for dir := path.Dir(file); !isSeen[dir] && !w.isBelow(dir, "."); dir = path.Join(dir, "..") {
			isSeen[dir] = true
			for _, base := range settings.ProjectFiles() {
				name := path.Join(dir, base)
				if _, err := w.config.Input.Tree.Stat(name); err == nil {
					notes.Add(diag.Note{Code: "settings-unused", File: name, Text: "these settings are not used; to apply them, run edsctl in " + dir})
				}
			}
		}
	}
	return notes
}
