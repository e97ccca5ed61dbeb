package rendering

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
)

// Need is a chart, a kustomization or a file of values whose changes show only in a rendering.
type Need struct {
	Kind     string   // "chart", "kustomization" or "values file"
	Path     string   // relative to the working directory
	Commands []string // that render the top-level charts or overlays
	Dirs     []string // of those
}

// Reading says how much of a file was read as Envoy configuration, in either version.
type Reading int

// The readings.
const (
	Unread Reading = iota
	// PartlyRead is a file of another kind with some configuration inside, such as a ConfigMap.
	PartlyRead
	WhollyRead
)

// Advisor says what has to be rendered to see the effect of a change.
type Advisor struct {
	before, after *version
	isRendered    func(path string) bool
	suspects      map[string]map[string]bool // see suspectsIn
}

// version is one side of a change.
type version struct {
	catalog  *Catalog
	relevant func(text []byte) bool
	reading  func(path string) Reading

	relevantFiles map[string]bool
	relevantNodes map[document.Node]bool
	parents       map[*bundle][]*bundle
	mattering     map[*bundle]bool
	effects       map[*bundle]effects
	allEffects    map[fingerprint]effect
	variables     map[*kustomize.Key][]string
}

// NewAdvisor returns an advisor for the old and the new version. It considers only the charts and kustomizations that have a
// relevant file. reading and isRendered are given an absolute path.
func NewAdvisor(catalogs [2]*Catalog, relevant func(text []byte) bool, reading func(path string) Reading, isRendered func(path string) bool) *Advisor {
	newVersion := func(c *Catalog) *version {
		return &version{
			catalog: c, relevant: relevant, reading: reading,
			relevantFiles: map[string]bool{}, relevantNodes: map[document.Node]bool{}, mattering: map[*bundle]bool{}, effects: map[*bundle]effects{},
			variables: map[*kustomize.Key][]string{},
		}
	}
	return &Advisor{before: newVersion(catalogs[0]), after: newVersion(catalogs[1]), isRendered: isRendered, suspects: map[string]map[string]bool{}}
}

// Needs returns what has to be rendered because a file has changed.
func (a *Advisor) Needs(name string) (needs []Need) {
	if input.Match([]string{"*.md", "NOTES.txt"}, name) {
		return nil
	}

	path := resolve(a.after.catalog.cwd, name)
	mayBeValues := true
	for _, v := range []*version{a.after, a.before} {
		for _, b := range v.catalog.all() {
			if !b.has(path) {
				continue
			}
			mayBeValues = mayBeValues && b.files[path] == kustomize.Content
			if users := v.usersOf(b); len(users) > 0 && a.needsRendering(v, b, users, path) {
				needs = append(needs, v.need(b))
			}
		}
		if len(needs) > 0 {
			return needs
		}
	}

	if !mayBeValues {
		return nil
	}
	return a.valuesFileNeeds(path)
}

// needsRendering decides for a file of a bundle.
func (a *Advisor) needsRendering(v *version, b *bundle, users []*bundle, path string) bool {
	switch role := b.files[path]; {
	case b.isChart():
		return v.reading(path) != WhollyRead || path == resolve(b.dir, defaultValues)
	case role == kustomize.Instruction:
		return true
	case !slices.ContainsFunc(users, func(user *bundle) bool { return !user.isComponent() }): // Flux or Argo CD may add it to any build
		return role != kustomize.Resource && v.reading(path) == Unread
	}

	paths := v.catalog.spellings(path)
	return slices.ContainsFunc(users, func(user *bundle) bool {
		suspects := a.suspectsIn(user.dir)
		return suspects[paths[0]] || suspects[paths[len(paths)-1]]
	})
}

// suspectsIn returns the files that may be the cause of a change in the effects of the kustomization in a directory.
func (a *Advisor) suspectsIn(dir string) map[string]bool {
	if known := a.suspects[dir]; known != nil {
		return known
	}

	suspects := map[string]bool{}
	a.suspects[dir] = suspects
	old, current := a.before.catalog.load(dir), a.after.catalog.load(dir)
	was, now := a.before.effectsOf(old), a.after.effectsOf(current)
	changed := a.changedEffects(was, now)
	if files := append(a.strandedFiles(was, now), a.lostOverrides(was, now)...); len(files) > 0 {
		changed = append(changed, effect{files: files})
	}
	if len(changed) == 0 {
		return suspects
	}

	for _, e := range changed {
		for _, file := range e.files {
			suspects[file] = true
		}
	}
	for _, b := range withIncluded(slices.DeleteFunc([]*bundle{old, current}, func(b *bundle) bool { return b == nil })...) {
		if !b.isChart() {
			suspects[b.kustomization.File] = true
		}
	}
	return suspects
}

// changedEffects returns the effects that only one version of a build has. An overlay that is new, renamed or newly included may
// start a proxy as another one does, and the gate itself judges the proxies of one that is removed.
func (a *Advisor) changedEffects(was, now effects) (changed []effect) {
	for id, e := range now.described {
		mayBeCopy := !was.exists || e.subject == ofProxy
		if !was.has(id) && (!mayBeCopy || !a.before.hasEffect(id)) {
			changed = append(changed, e)
		}
	}
	for id, e := range was.described {
		isHarmless := !now.exists && (e.subject != ofMeshObject || a.after.hasEffect(id))
		if !now.has(id) && !isHarmless {
			changed = append(changed, e)
		}
	}
	return changed
}

// strandedFiles returns the files that remain, but are no longer their keys, although no other file has taken their place.
func (a *Advisor) strandedFiles(was, now effects) (files []string) {
	hasNewFile := map[string]bool{}
	for key := range now.listed {
		hasNewFile[key.name] = hasNewFile[key.name] || !was.listed[key]
	}

	for key := range was.listed {
		if now.exists && !now.listed[key] && !hasNewFile[key.name] && a.after.catalog.isFile(key.file) {
			files = append(files, key.file)
		}
	}
	return files
}

// lostOverrides returns the files that replaced a key which the build now deploys, unless they only repeated its text.
func (a *Advisor) lostOverrides(was, now effects) (files []string) {
	for key, overrides := range was.replacedBy {
		differs := func(override string) bool {
			text := a.before.catalog.read(override) // empty if it cannot be read
			return len(text) == 0 || !bytes.Equal(text, a.after.catalog.read(key.file))
		}
		if now.deployed[key] && now.replacedBy[key] == nil {
			files = append(files, grouping.Where(overrides, differs)...)
		}
	}
	return files
}

// hasEffect reports whether any build has an effect.
func (v *version) hasEffect(id fingerprint) bool {
	if v.allEffects == nil {
		v.allEffects = map[fingerprint]effect{}
		for _, b := range v.catalog.all() {
			maps.Copy(v.allEffects, v.effectsOf(b).described)
		}
	}
	_, found := v.allEffects[id]
	return found
}

func (v *version) need(b *bundle) Need {
	need := Need{Kind: "kustomization", Path: v.catalog.relative(b.dir)}
	if b.isChart() {
		need.Kind = "chart"
	}
	for _, top := range v.topsOf(b) {
		need.Commands = append(need.Commands, v.catalog.command(top))
		need.Dirs = append(need.Dirs, v.catalog.relative(top.dir))
	}
	return need
}

// usersOf returns the bundles through which one can change something relevant, which may include itself.
func (v *version) usersOf(b *bundle) []*bundle {
	if !b.isChart() && !b.isComponent() && !v.matters(b) { // unlike helpers, patches reach only what the kustomization includes
		return nil
	}

	users := slices.DeleteFunc(closure([]*bundle{b}, v.parentsOf), func(outer *bundle) bool {
		inflatesChart := b.isChart() && !outer.isChart()
		return !v.matters(outer) || inflatesChart && !v.matters(b)
	})
	slices.SortFunc(users, func(x, y *bundle) int { return strings.Compare(x.dir, y.dir) })
	return users
}

func (v *version) parentsOf(b *bundle) []*bundle {
	if v.parents == nil {
		v.parents = map[*bundle][]*bundle{}
		for _, outer := range v.catalog.all() {
			for _, inner := range outer.includes {
				v.parents[inner] = append(v.parents[inner], outer)
			}
		}
	}
	return v.parents[b]
}

// topsOf returns the outermost users of a bundle.
func (v *version) topsOf(b *bundle) []*bundle {
	users := v.usersOf(b)
	isIncluded := map[*bundle]bool{}
	for _, outer := range users {
		for _, inner := range outer.includes {
			isIncluded[inner] = true
		}
	}

	tops := slices.DeleteFunc(slices.Clone(users), func(user *bundle) bool { return isIncluded[user] })
	if len(tops) == 0 { // they include each other
		return users
	}
	return tops
}

// matters reports whether a bundle, or one that it includes, has a relevant file.
func (v *version) matters(outer *bundle) bool {
	if _, isKnown := v.mattering[outer]; !isKnown {
		v.mattering[outer] = slices.ContainsFunc(withIncluded(outer), func(b *bundle) bool {
			return b.remoteProxy || slices.ContainsFunc(slices.Collect(maps.Keys(b.files)), v.isRelevantFile)
		})
	}
	return v.mattering[outer]
}

func (v *version) isRelevantFile(path string) bool {
	if _, isKnown := v.relevantFiles[path]; !isKnown {
		v.relevantFiles[path] = filepath.Ext(path) != ".md" && v.relevant(v.catalog.read(path))
	}
	return v.relevantFiles[path]
}

// command returns the command that renders a bundle.
func (c *Catalog) command(b *bundle) string {
	words := []string{"kustomize build", cmdline.Quote(c.relative(b.dir))}
	if b.isChart() {
		words[0] = "helm template"
	}
	for _, inner := range withIncluded(b) {
		if inner.flag != "" && inner.isChart() == b.isChart() {
			words = append(words, inner.flag)
			break
		}
	}
	return strings.Join(words, " ")
}
