package rendering

import (
	"bytes"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// valuesFileNeeds applies the rule for Helm's values to a changed file that is no part of a chart. It needs a rendering if it lies
// in a chart with proxy or mesh configuration, or if a changed key is a setting of such a chart.
func (a *Advisor) valuesFileNeeds(path string) []Need {
	c := a.after.catalog
	charts := slices.DeleteFunc(slices.Clone(c.all()), func(b *bundle) bool { return !b.isChart() })
	home := innermost(charts, path)
	if len(charts) == 0 || home == nil && !mayHoldValues(path) || kustomize.IsFile(path) || a.after.reading(path) == WhollyRead {
		return nil
	}

	before, after := a.before.catalog.read(path), c.read(path)
	if k8s.IsManifest(before) || k8s.IsManifest(after) {
		return nil
	}

	keys := changedKeys(before, after)
	var readers []*bundle
	for _, chart := range grouping.Where(charts, a.after.matters) {
		switch {
		case home == nil && a.isRendered(resolve(chart.dir, chartFile)) && !a.after.isMostlyFor(chart, before) && !a.after.isMostlyFor(chart, after):
		case home == nil:
			readers = append(readers, a.after.chartsThatRead(keys, chart)...)
		case chart == home && mayBeInput(home.dir, path) && (mayHoldValues(path) || c.readsFiles(chart)):
			readers = append(readers, chart)
		}
	}
	if len(readers) == 0 {
		return nil
	}

	need := Need{Kind: "values file", Path: c.relative(path)}
	option := " -f " + cmdline.Quote(need.Path)
	if !mayHoldValues(path) {
		need.Kind, option = "chart's file", ""
	}
	for _, chart := range grouping.Distinct(readers) {
		need.Commands = append(need.Commands, c.command(chart)+option)
		need.Dirs = append(need.Dirs, c.relative(chart.dir))
	}
	return []Need{need}
}

// mayHoldValues reports whether the name of a file is that of data, of a template for data, or of values.
func mayHoldValues(path string) bool {
	output, _ := placeholder.RenderedName(filepath.Base(path))
	isTemplate := placeholder.MatchesSourceGlobs(filepath.Base(path)) && filepath.Ext(output) == ""
	return isTemplate || input.Match([]string{"*.{yaml,yml,json}", "values", "*.values", "values.*"}, output)
}

// isMostlyFor reports whether most top-level keys of a text are for a chart. That tells the values of another of its releases from
// the file of another program.
func (v *version) isMostlyFor(chart *bundle, text []byte) bool {
	keys := grouping.Distinct(grouping.Map(changedKeys(nil, text), func(key [2]string) string { return key[0] }))
	settings, sections := v.catalog.settingsOf(chart), v.sectionsOf(chart)
	own := grouping.Where(keys, func(key string) bool { return settings[key] || key == "global" })
	return 2*len(own) > len(keys) || slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(sections, key) })
}

// sectionsOf returns the keys under which the values of a parent reach a chart.
func (v *version) sectionsOf(chart *bundle) []string {
	names := []string{chart.name}
	for _, parent := range v.parentsOf(chart) {
		names = append(names, parent.aliases[chart.name]...)
	}
	return names
}

// chartsThatRead returns the charts to render if any of some keys is a setting of one. Under the chart's name or alias, a setting reaches it
// only through a parent, which may lie in another repository.
func (v *version) chartsThatRead(keys [][2]string, chart *bundle) (readers []*bundle) {
	settings := v.catalog.settingsOf(chart)
	if slices.ContainsFunc(keys, func(key [2]string) bool { return settings[key[0]] }) {
		readers = append(readers, chart)
	}

	sections := v.sectionsOf(chart)
	if !slices.ContainsFunc(keys, func(key [2]string) bool { return slices.Contains(sections, key[0]) && settings[key[1]] }) {
		return readers
	}

	if parents := grouping.Where(v.parentsOf(chart), (*bundle).isChart); len(parents) > 0 {
		return append(readers, parents...)
	}
	return append(readers, chart)
}

// mayBeInput is false for the documents and tests of a chart, and for the files of tools such as its repository's CI.
func mayBeInput(chart, path string) bool {
	inside, _ := filepath.Rel(chart, path) // both are absolute
	others := []string{".*", ".*/**", "{ci,tests,docs}/**", "{README,LICENSE,NOTICE,CHANGELOG,OWNERS,CODEOWNERS,Makefile}*", "*.{png,svg,jpg}"}
	return !input.Match(others, filepath.ToSlash(inside))
}

// readsFiles reports whether a template of a chart can include its other files.
func (c *Catalog) readsFiles(chart *bundle) bool {
	for path := range chart.files {
		if bytes.Contains(c.read(path), []byte(".Files")) {
			return true
		}
	}
	return false
}

// settingsOf returns the top-level keys that a chart's values.yaml or its templates name.
func (c *Catalog) settingsOf(chart *bundle) map[string]bool {
	if chart.settings == nil {
		defaults := k8s.Fields(root(c.read(resolve(chart.dir, defaultValues))))
		chart.settings = grouping.Set(defaults, func(f k8s.Field) string { return f.Key.Text() })
		for path := range chart.files {
			for _, match := range usedValue().FindAllSubmatch(c.read(path), -1) {
				chart.settings[string(match[1])] = true
			}
		}
	}
	return chart.settings
}

var usedValue = lazy.Regexp(`\.Values\.(\w+)`)

var topLevelKey = lazy.Regexp(`(?m)^["']?([\w.-]+)["']?:`)

// changedKeys returns the first two keys on the way to each value that differs. If a text does not parse, which is usual for a
// template, any of its keys may have changed.
func changedKeys(before, after []byte) (keys [][2]string) {
	for _, text := range [][]byte{before, after} {
		if _, err := k8s.Parse(text, document.Limits{}); err != nil {
			for _, match := range topLevelKey().FindAllSubmatch(text, -1) {
				keys = append(keys, [2]string{string(match[1])})
			}
		}
	}

	was, now := merged(before), merged(after)
	for _, key := range differentKeys(was, now) {
		keys = append(keys, [2]string{key})
		for _, inner := range differentKeys(was[key], now[key]) {
			keys = append(keys, [2]string{key, inner})
		}
	}
	return keys
}

// merged returns the values in a text. Helm merges its documents, and a null removes a default.
func merged(text []byte) map[string]any {
	var all any = map[string]any{}
	docs, _ := k8s.Parse(text, document.Limits{})
	for _, doc := range docs {
		if doc.Root.Kind() == document.Mapping {
			all = k8s.Merge(all, k8s.Value(doc.Root))
		}
	}
	return all.(map[string]any)
}

func differentKeys(a, b any) (keys []string) {
	first, _ := a.(map[string]any)
	second, _ := b.(map[string]any)
	for key, value := range first {
		if other, found := second[key]; !found || !reflect.DeepEqual(value, other) {
			keys = append(keys, key)
		}
	}
	for key := range second {
		if _, found := first[key]; !found {
			keys = append(keys, key)
		}
	}
	return keys
}
