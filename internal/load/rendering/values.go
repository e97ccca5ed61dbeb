package rendering

import (
	"path/filepath"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

// valuesFileNeeds applies the rule for Helm's values to a changed file that is no part of a chart. It needs a rendering if it lies
// in a chart with proxy or mesh configuration, or if a changed key is a setting of such a chart.
func (a *Advisor) valuesFileNeeds(path string) []Need {
	c := a.after.catalog
	charts := slices.DeleteFunc(slices.Clone(c.all()), func(b *bundle) bool { return !b.isChart() })
	isData := input.Match([]string{"*.{yaml,yml,json}"}, filepath.ToSlash(path))
	if len(charts) == 0 || !isData || kustomize.IsFile(path) || a.after.reading(path) == WhollyRead {
		return nil
	}

	before, after := a.before.catalog.read(path), c.read(path)
	if k8s.IsManifest(before) || k8s.IsManifest(after) {
		return nil
	}

	keys := changedKeys(before, after)
	home := innermost(charts, path)
	var readers []*bundle
	for _, chart := range grouping.Where(charts, a.after.matters) {
		switch {
		case home == nil:
			readers = append(readers, a.after.chartsThatRead(keys, chart)...)
		case chart == home && !isHiddenOrTest(home.dir, path):
			readers = append(readers, chart)
		}
	}
	if len(readers) == 0 {
		return nil
	}

	need := Need{Kind: "values file", Path: c.relative(path)}
	for _, chart := range grouping.Distinct(readers) {
		need.Commands = append(need.Commands, c.command(chart)+" -f "+cmdline.Quote(need.Path))
		need.Dirs = append(need.Dirs, c.relative(chart.dir))
	}
	return []Need{need}
}

// chartsThatRead returns the charts to render if any of some keys is a setting of one. Under the chart's name, a setting reaches it
// only through a parent, which may lie in another repository.
func (v *version) chartsThatRead(keys [][2]string, chart *bundle) (readers []*bundle) {
	settings := v.catalog.settingsOf(chart)
	if slices.ContainsFunc(keys, func(key [2]string) bool { return settings[key[0]] }) {
		readers = append(readers, chart)
	}
	if !slices.ContainsFunc(keys, func(key [2]string) bool { return key[0] == chart.name && settings[key[1]] }) {
		return readers
	}

	if parents := grouping.Where(v.parentsOf(chart), (*bundle).isChart); len(parents) > 0 {
		return append(readers, parents...)
	}
	return append(readers, chart)
}

// isHiddenOrTest reports whether a file in a chart is for its own tests, or for a tool such as the CI of a chart's repository.
func isHiddenOrTest(chart, path string) bool {
	inside, _ := filepath.Rel(chart, path) // both are absolute
	return input.Match([]string{".*", ".*/**", "{ci,tests}/**"}, filepath.ToSlash(inside))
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
