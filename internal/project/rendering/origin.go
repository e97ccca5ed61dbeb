package rendering

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// Origin returns the file and line from which a line of an output most likely comes. place is as Place returns it. ok is
// false for other inputs, and if the command uses no known file.
func (outputs Outputs) Origin(place string, line int) (file string, at int, ok bool) {
	i := slices.IndexFunc(outputs, func(o *Output) bool {
		rest, found := strings.CutPrefix(place, o.Name)
		isWholeName := rest == "" || rest[0] == '/' || rest[0] == ' '
		return found && isWholeName
	})
	if i < 0 {
		return "", 0, false
	}

	o := outputs[i]
	template, _, _ := strings.Cut(strings.TrimPrefix(place, o.Name), " (")
	best := -1
	rendered := trimmedLines(o.Data, line)
	for _, path := range o.uses.sourcesOf(template) {
		lines := trimmedLines(o.uses.catalog.read(path), -1)
		for n := range lines {
			if score := resemblance(lines[:n+1], rendered); score > best {
				best = score
				file = path
				at = n + 1
			}
		}
	}
	if best < 0 {
		return "", 0, false
	}
	return o.uses.catalog.relative(file), at, true
}

// sourcesOf returns the file of a template such as /shop/templates/proxy.yaml. If there is none, it returns all used files,
// Chart.yaml and kustomizations first.
func (u *usage) sourcesOf(template string) []string {
	files := slices.Sorted(maps.Keys(u.files))
	if dir, name, found := strings.Cut(template, "/templates/"); found {
		for _, path := range files {
			home, isTemplate := strings.CutSuffix(filepath.ToSlash(path), "/templates/"+name)
			if chart := u.catalog.bundles[filepath.FromSlash(home)]; isTemplate && chart != nil && chart.name == filepath.Base(dir) {
				return []string{path}
			}
		}
	}
	others := slices.DeleteFunc(slices.Clone(files), func(path string) bool { return IsBundleFile(path) || filepath.Ext(path) == ".tgz" })
	return append(slices.DeleteFunc(files, func(path string) bool { return !IsBundleFile(path) }), others...)
}

// trimmedLines returns the first count lines of a text without their indentation, or all if count is negative.
func trimmedLines(text []byte, count int) (lines [][]byte) {
	for line := range bytes.Lines(text) {
		if len(lines) == count {
			break
		}
		lines = append(lines, bytes.TrimSpace(line))
	}
	return lines
}

// resemblance scores how likely the last line of a source gave the last line of a rendering. Both must have the same first
// key. The length of their common start counts, and so do equal lines before them.
func resemblance(source, rendered [][]byte) (score int) {
	if len(rendered) == 0 {
		return 0
	}
	a, b := source[len(source)-1], rendered[len(rendered)-1]
	for score < min(len(a), len(b)) && a[score] == b[score] {
		score++
	}
	if key, _, _ := bytes.Cut(b, []byte(":")); score < len(key) {
		return 0
	}
	const context = 5
	for back := 2; back <= min(context+1, len(source), len(rendered)); back++ {
		if bytes.Equal(source[len(source)-back], rendered[len(rendered)-back]) {
			score++
		}
	}
	return score
}
