package workspace

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file loads the keys of one proxy of a build, under the names and with the lines of the files that have their text.

// loadedGroup is a keyGroup that has been read and linked.
type loadedGroup struct {
	workspace *Workspace
	files     []*File
	inputs    []string        // the names of those inputs that it has read
	isInline  map[string]bool // the files that have keys among other text

	inventory *Inventory
	err       error
	isTaken   bool // by a comparison
	ownErrors map[findingPlace]bool
}

// keySource is the eds.KeySource of a keyGroup.
type keySource struct {
	*keyGroup
	w     *Workspace
	roots map[string][]eds.Key // by file
	// isAlone is set if no reference is followed.
	isAlone bool

	mu       sync.Mutex
	followed map[*buildkeys.Key]bool
	texts    memo[[]byte]
}

func (g *keyGroup) load(ctx context.Context) *loadedGroup {
	if g.loaded != nil {
		return g.loaded
	}

	// A key that another refers to is read with that one. Only a bootstrap shows which those are.
	isRoot := func(key *buildkeys.Key) bool { return key.IsBootstrap }
	s, files := g.read(ctx, isRoot, false)
	for range 2 { // the second time for the keys to which the others refer
		earlier := s
		isRoot := func(key *buildkeys.Key) bool { return key.IsBootstrap || key.IsConfiguration && !earlier.followed[key] }
		if !maps.EqualFunc(s.roots, g.inlineKeys(isRoot), slices.Equal) {
			s, files = g.read(ctx, isRoot, false)
		}
	}

	l := &loadedGroup{workspace: s.w, files: files, isInline: map[string]bool{}}
	for _, keys := range g.ByName {
		for _, key := range keys {
			l.isInline[key.Shown] = l.isInline[key.Shown] || key.Form == kustomize.Inline || key.Form == kustomize.Literal
		}
	}
	for _, f := range files {
		f.group, f.isServedToBuild = g, !g.IsDeployed
		f.Manifests = followedTexts(f.File, func(text eds.FollowedFile) bool { return l.isInline[text.Name] })
	}

	oneCircle := map[string]int{}
	for _, f := range files {
		oneCircle[f.Name] = 0
	}
	s.w.chooseClients(files, nil, oneCircle, nil)
	g.link(files)
	s.w.checkNames(files, nil)

	isRead := func(f *File) bool { return !f.Skipped || f.Referenced || len(f.Configs) > 0 }
	for _, name := range grouping.Distinct(withFollowed(slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return !isRead(f) }))) {
		if in := g.builds.inputs[s.w.scope.RealPath(name)]; in != nil {
			l.inputs = append(l.inputs, in.Name)
		}
	}
	g.loaded = l
	return l
}

// inlineKeys returns those that pass a test, by their files.
func (g *keyGroup) inlineKeys(test func(*buildkeys.Key) bool) map[string][]eds.Key {
	byFile := map[string][]eds.Key{}
	for _, key := range g.Keys {
		if key.Form == kustomize.Inline && test(key) {
			byFile[key.Shown] = append(byFile[key.Shown], key.Inline())
		}
	}
	return byFile
}

// read reads the whole files of a group, and the inline keys that pass a test.
func (g *keyGroup) read(ctx context.Context, isRoot func(*buildkeys.Key) bool, isAlone bool) (*keySource, []*File) {
	outer := g.builds.w
	s := &keySource{keyGroup: g, w: outer.derive(), roots: g.inlineKeys(isRoot), isAlone: isAlone, followed: map[*buildkeys.Key]bool{}}
	s.w.keys = s
	s.w.clusters, s.w.clusterDeployments, s.w.clusterFiles = outer.clusters, outer.clusterDeployments, outer.clusterFiles
	s.w.config.ParsedOnce = nil
	s.w.config.Progress = func(int) (step, done func()) { return func() {}, func() {} }

	var inputs []*input.File
	var unreadable []*File
	isAdded := map[string]bool{}
	for _, key := range g.Keys {
		in := g.builds.inputs[key.File]
		isFile := key.Form == kustomize.WholeFile && (key.IsConfiguration || hasConfigExtension(key.Shown))
		isRead := isFile || s.roots[key.Shown] != nil && key.Form == kustomize.Inline || key.Form == kustomize.Literal && key.IsBootstrap
		if !isRead || isAdded[key.Shown] {
			continue
		}
		isAdded[key.Shown] = true

		text, err := s.textOf(key)
		if err != nil {
			unreadable = append(unreadable, outer.failed(key.Shown, false, err))
			continue
		}
		file := input.InMemory(key.Shown, text)
		file.Named = isFile && key.IsConfiguration && in != nil && in.Named && !isAlone
		inputs = append(inputs, file)
	}
	return s, append(s.w.readAll(ctx, inputs), unreadable...)
}

func (s *keySource) textOf(key *buildkeys.Key) ([]byte, error) {
	if key.Form == kustomize.Literal {
		return key.Text, nil
	}
	return s.w.readRegular(key.File)
}

// KeysIn implements eds.KeySource.
func (s *keySource) KeysIn(file string) ([]eds.Key, bool) { return s.roots[file], s.roots[file] != nil }

// Follow implements eds.KeySource.
func (s *keySource) Follow(written string) (eds.Key, []byte, bool) {
	key, _ := s.resolve(written)
	if key == nil || key.Form != kustomize.Inline {
		return eds.Key{}, nil, false
	}

	s.mu.Lock()
	s.followed[key] = true
	s.mu.Unlock()
	text := s.texts.get(key.Shown, func() []byte {
		text, _ := s.textOf(key) // the key is then not found in it
		return s.w.fillReferenced(key.Shown, s.w.prepare(key.Shown, text), false)
	})
	return key.Inline(), text, true
}

// resolve returns the key that a path means: the one that is mounted there, or else one with its name. isKnown is false if the
// file may come from somewhere else, such as the image.
func (s *keySource) resolve(written string) (key *buildkeys.Key, isKnown bool) {
	if s.isAlone {
		return nil, true
	}
	if _, isMapped := s.w.mapPath(written); isMapped {
		return nil, false
	}

	clean := path.Clean(filepath.ToSlash(written))
	if key, whyAbsent := s.Find(clean); key != nil || whyAbsent != "" {
		return key, true
	}
	if keys := s.ByName[path.Base(clean)]; len(keys) > 0 {
		return keys[0], true
	}
	return nil, s.Removed[path.Base(clean)]
}

// Absence says why the proxy of a build is certain to have no file at a path. It returns "" if it may have one.
func (w *Workspace) Absence(written string) string {
	if _, isMapped := w.mapPath(written); isMapped || w.keys == nil {
		return ""
	}
	if _, why := w.keys.Find(written); why != "" {
		return buildkeys.AbsentMessage(written, why)
	}
	return ""
}

// readReferenced is Workspace.ReadReferenced within a build. isKnown is false if the build does not decide.
func (s *keySource) readReferenced(written string) (name string, text []byte, isKnown bool, err error) {
	key, isKnown := s.resolve(written)
	switch {
	case key == nil || key.Form == kustomize.Unknown:
		return written, nil, isKnown, fs.ErrNotExist
	case key.Form == kustomize.Inline:
		return key.Shown, key.Text, true, nil
	}

	text, err = s.textOf(key)
	return key.Shown, text, true, err
}

// findTemplate is Workspace.findTemplate within a build: a key that a container fills in, or the source of a generated file.
func (s *keySource) findTemplate(written string) (name string, text []byte, isKnown bool) {
	key, isKnown := s.resolve(written)
	if key != nil && key.Form == kustomize.Unknown {
		if templates := s.w.templatesIn(path.Dir(key.Shown))[key.Name]; len(templates) == 1 && s.w.isInside(key.Shown, templates[0]) {
			text, _ = s.w.readRegular(templates[0])
			return templates[0], text, true
		}
	}

	for _, key := range s.Keys {
		if output, isTemplate := placeholder.RenderedName(key.Name); isTemplate && output == path.Base(written) && key.Form == kustomize.WholeFile && !s.isAlone {
			text, _ = s.textOf(key)
			return key.Shown, text, true
		}
	}
	return "", nil, isKnown
}

// IsBuild reports whether the workspace reads one proxy of a Kustomize build, in which ReadReferenced finds the keys.
func (w *Workspace) IsBuild() bool { return w.keys != nil }

// FollowsKey reports whether the loader has read an inline key of a build for a path.
func (w *Workspace) FollowsKey(written string) bool {
	if w.keys == nil {
		return false
	}
	key, _ := w.keys.resolve(written)
	return w.keys.followed[key]
}

// workspaceOf returns the workspace that has read a file.
func (w *Workspace) workspaceOf(f *File) *Workspace {
	if f.group == nil {
		return w
	}
	return f.group.loaded.workspace
}
