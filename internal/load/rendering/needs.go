package rendering

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

// Need is a chart, a kustomization or a file of values whose changes show only in a rendering.
type Need struct {
	Kind     string   // "chart", "kustomization" or "values file"
	Path     string   // relative to the working directory
	Commands []string // that render the top-level charts or overlays
	Dirs     []string // of those
}

// Advisor says what has to be rendered to see the effect of a file.
type Advisor struct {
	catalog  *Catalog
	relevant func(text []byte) bool
	own      map[*bundle]bool            // whether its own files are relevant
	tops     map[*bundle][]*bundle       // see topsOf
	keys     map[*bundle]map[string]bool // see knownKeys
}

// NewAdvisor returns an advisor that considers only the charts and kustomizations that have a relevant file.
func NewAdvisor(c *Catalog, relevant func(text []byte) bool) *Advisor {
	return &Advisor{catalog: c, relevant: relevant, own: map[*bundle]bool{}, tops: map[*bundle][]*bundle{}, keys: map[*bundle]map[string]bool{}}
}

// Needs returns what a file is part of. understood says that its content was evaluated without a renderer.
func (a *Advisor) Needs(name string, understood bool) (needs []Need) {
	path := resolve(a.catalog.cwd, name)
	if input.Match([]string{"*.md", "NOTES.txt"}, name) {
		return nil
	}
	included := false
	for _, b := range a.catalog.all() {
		r, ok := b.files[path]
		if !ok {
			continue
		}
		included = true
		if tops := a.topsOf(b); len(tops) > 0 && a.needsRendering(path, r, understood, tops) {
			needs = append(needs, a.need(b, tops))
		}
	}
	if included {
		return needs
	}
	chart := a.chartForValues(path)
	if chart == nil || len(a.topsOf(chart)) == 0 {
		return nil
	}
	command := a.command(chart) + " -f " + cmdline.Quote(a.relative(path))
	return []Need{{Kind: "values file", Path: a.relative(path), Commands: []string{command}, Dirs: []string{a.relative(chart.dir)}}}
}

func (a *Advisor) needsRendering(path string, r role, understood bool, tops []*bundle) bool {
	switch r {
	case roleResource:
		return !understood && a.isCopiedFrom(path, tops)
	case roleContent:
		return !understood
	}
	return true
}

// isCopiedFrom reports whether a replacement takes a value from an object in a file.
func (a *Advisor) isCopiedFrom(path string, tops []*bundle) bool {
	docs, _ := k8s.Parse(a.catalog.read(path), document.Limits{}) // the renderer reports a syntax error
	for _, o := range k8s.Objects(docs...) {
		// An overlay may have given the name a prefix or suffix.
		selects := func(source k8s.ID) bool {
			return cmp.Or(source.Kind, o.Kind) == o.Kind && (source.Name == "" || strings.Contains(source.Name, o.Name))
		}
		if slices.ContainsFunc(withIncluded(tops...), func(b *bundle) bool { return slices.ContainsFunc(b.sources, selects) }) {
			return true
		}
	}
	return false
}

func (a *Advisor) need(b *bundle, tops []*bundle) Need {
	need := Need{Kind: "kustomization", Path: a.relative(b.dir)}
	if b.isChart() {
		need.Kind = "chart"
	}
	for _, top := range tops {
		need.Commands = append(need.Commands, a.command(top))
		need.Dirs = append(need.Dirs, a.relative(top.dir))
	}
	return need
}

// topsOf returns the outermost bundles through which a bundle can change something relevant.
func (a *Advisor) topsOf(b *bundle) []*bundle {
	if _, known := a.tops[b]; !known {
		a.tops[b] = a.findTops(b)
	}
	return a.tops[b]
}

func (a *Advisor) findTops(b *bundle) []*bundle {
	if !b.isChart() && !b.isComponent && !a.matters(b) { // unlike helpers, patches reach only what the kustomization includes
		return nil
	}

	around := slices.DeleteFunc(slices.Clone(a.catalog.all()), func(outer *bundle) bool {
		if !slices.Contains(withIncluded(outer), b) || !a.matters(outer) {
			return true
		}
		inflatesChart := b.isChart() && !outer.isChart()
		return inflatesChart && !a.matters(b)
	})

	tops := slices.DeleteFunc(slices.Clone(around), func(inner *bundle) bool {
		return slices.ContainsFunc(around, func(outer *bundle) bool { return slices.Contains(outer.includes, inner) })
	})
	if len(tops) == 0 { // they include each other
		return around
	}
	return tops
}

// matters reports whether a bundle, or one that it includes, has a relevant file.
func (a *Advisor) matters(outer *bundle) bool {
	return slices.ContainsFunc(withIncluded(outer), func(b *bundle) bool {
		if _, known := a.own[b]; !known {
			relevant := func(path string) bool { return filepath.Ext(path) != ".md" && a.relevant(a.catalog.read(path)) }
			a.own[b] = b.remoteProxy || slices.ContainsFunc(slices.Collect(maps.Keys(b.files)), relevant)
		}
		return a.own[b]
	})
}

// chartForValues returns the chart to which a file would most likely be given with -f, or nil if it holds no values.
func (a *Advisor) chartForValues(path string) *bundle {
	charts := slices.DeleteFunc(slices.Clone(a.catalog.all()), func(b *bundle) bool { return !b.isChart() })
	if len(charts) == 0 || !input.Match([]string{"*.{yaml,yml}"}, filepath.ToSlash(path)) {
		return nil
	}
	if !a.catalog.isFile(path) { // the side that has it decides
		return nil
	}

	home := innermost(charts, path)
	if home != nil {
		if dir := filepath.Dir(path); dir == resolve(home.dir, "ci") || dir == resolve(home.dir, "tests") {
			return nil // for the chart's own tests
		}
		charts = []*bundle{home}
	}

	keys := k8s.Fields(root(a.catalog.read(path)))
	name := a.relative(path)
	namedAsValues := isValuesFile(name)
	var best *bundle
	bestScore := -1
	for _, b := range charts {
		if b != home && !a.matters(b) {
			continue
		}
		known := a.knownKeys(b, keys)
		knowsAll := known > 0 && known >= len(keys)
		if !namedAsValues && !knowsAll {
			continue
		}

		score := known
		if strings.Contains(name, b.name) {
			score += len(keys)
		}
		if score > bestScore {
			best = b
			bestScore = score
		}
	}
	if best == nil {
		return nil
	}

	for _, other := range charts {
		if a.knownKeys(other, keys) > a.knownKeys(best, keys) && a.isNamedAfter(path, other, best) {
			best = other // which may have nothing to do with proxies
		}
	}
	return best
}

// innermost returns the bundle with the deepest directory that contains a path, or nil.
func innermost(bundles []*bundle, path string) *bundle {
	var home *bundle
	for _, b := range bundles {
		if !isWithin(b.dir, path) {
			continue
		}
		if home == nil || isWithin(home.dir, b.dir) {
			home = b
		}
	}
	return home
}

// isNamedAfter reports whether the name of a file or its directory has a word that only one of two charts has in its name,
// and none that only its rival has.
func (a *Advisor) isNamedAfter(path string, chart, rival *bundle) bool {
	words := func(text string) []string {
		return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("-_./", r) })
	}
	name := a.relative(path)
	found := words(filepath.Base(filepath.Dir(name)) + "/" + filepath.Base(name))
	namesOnly := func(one, other *bundle) bool {
		return slices.ContainsFunc(words(one.name), func(word string) bool {
			return slices.Contains(found, word) && !slices.Contains(words(other.name), word)
		})
	}
	return namesOnly(chart, rival) && !namesOnly(rival, chart)
}

// knownKeys counts the keys that a chart has defaults for, or that name its subcharts.
func (a *Advisor) knownKeys(chart *bundle, fields []k8s.Field) (n int) {
	known := a.keys[chart]
	if known == nil {
		known = map[string]bool{}
		for _, f := range k8s.Fields(root(a.catalog.read(resolve(chart.dir, defaultValues)))) {
			known[f.Key.Text()] = true
		}
		for _, inner := range chart.includes {
			known[inner.name] = true
		}
		a.keys[chart] = known
	}
	for _, f := range fields {
		if known[f.Key.Text()] {
			n++
		}
	}
	return n
}

func (a *Advisor) command(b *bundle) string {
	words := []string{"kustomize build", cmdline.Quote(a.relative(b.dir))}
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

func (a *Advisor) relative(path string) string { return a.catalog.relative(path) }
