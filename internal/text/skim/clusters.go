package skim

import (
	"bytes"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// HasEDSClusters reports whether a text has the settings of an EDS cluster.
func HasEDSClusters(text []byte) bool {
	return bytes.Contains(text, []byte("eds_cluster_config")) || bytes.Contains(text, []byte("edsClusterConfig"))
}

// inlineAssignment finds the name of a load_assignment in YAML or JSON.
var inlineAssignment = lazy.Regexp(`load_?[aA]ssignment"?:[\s{]*"?cluster_?[nN]ame"?:\s*["']?([^\s"',}]+)`)

// WithoutStaticClusters removes the names for which a text that cannot be parsed has hosts of its own. A name stays if an EDS
// cluster has it too, because a template may choose between the two.
func WithoutStaticClusters(names []string, text []byte) []string {
	isInline := grouping.Set(inlineAssignment().FindAllSubmatch(text, -1), func(match [][]byte) string { return string(match[1]) })
	if len(isInline) == 0 {
		return names
	}

	served := edsClusterText(text)
	return slices.DeleteFunc(names, func(name string) bool { return isInline[name] && !ContainsWord(served, name) })
}

// edsClusterText returns the lines of the EDS clusters in a text. A cluster ends where the indentation decreases.
func edsClusterText(text []byte) []byte {
	isOutsideStructure := func(line []byte) bool {
		line = bytes.TrimSpace(line)
		return len(line) == 0 || line[0] == '#' || bytes.HasPrefix(line, []byte("{{")) || bytes.HasPrefix(line, []byte("{%"))
	}
	lines := slices.DeleteFunc(slices.Collect(bytes.Lines(text)), isOutsideStructure)

	var found []byte
	for i := 0; i < len(lines); i++ {
		if !HasEDSClusters(lines[i]) {
			continue
		}

		depth := countLeading(lines[i], " \t-")
		isInside := func(line []byte) bool { return countLeading(line, " \t") >= depth }
		first := i
		for first > 0 && isInside(lines[first]) {
			first--
		}
		for i+1 < len(lines) && isInside(lines[i+1]) {
			i++
		}
		found = append(found, bytes.Join(lines[first:i+1], nil)...)
	}
	return found
}

func countLeading(line []byte, chars string) int { return len(line) - len(bytes.TrimLeft(line, chars)) }
