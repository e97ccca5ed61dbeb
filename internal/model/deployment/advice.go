package deployment

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Inference names the files of a pair that no setting or reference confirms, as the project's settings would spell them. Answer
// has the hosts or routes that Asker needs. Cluster is deployed with both, and may equal either.
type Inference struct{ Answer, Cluster, Asker string }

// canBeSeparated reports whether settings could name the files, and put them in different environments.
func (files Inference) canBeSeparated() bool {
	return files.Answer != "" && files.Cluster != "" && files.Asker != "" && files.Answer != files.Asker
}

// Advice names the files, and the settings that would separate them.
func (files Inference) Advice() string {
	answering, asking := []string{files.Answer}, []string{files.Asker}
	if files.Cluster != files.Answer && files.Cluster != files.Asker {
		answering, asking = append(answering, files.Cluster), append(asking, files.Cluster)
	}

	excluded := func(file string) string { return globsOf("/" + file) } // without the slash, a bare name matches at any depth

	const format = "%s was paired with %s by name; if one is not deployed, add `exclude: [%s]` or `exclude: [%s]` to .edsctl.yaml; " +
		"if they are deployed apart, add `environments: {a: {paths: [%s]}, b: {paths: [%s]}}`"
	return fmt.Sprintf(format, files.Answer, files.Asker, excluded(files.Answer), excluded(files.Asker), globsOf(answering...), globsOf(asking...))
}

// Declaration returns the settings for some environments, given the paths of each by its name.
func Declaration(paths map[string][]string) string {
	entries := grouping.Map(slices.Sorted(maps.Keys(paths)), func(name string) string {
		return globsOf(name) + ": {paths: [" + globsOf(paths[name]...) + "]}"
	})
	return "`environments: {" + strings.Join(entries, ", ") + "}`"
}

var (
	globSyntax = lazy.Regexp(`[*?[\]{}\\]`)
	plainPath  = lazy.Regexp(`^[\w./][\w./-]*$`)
)

// globsOf returns the items of a YAML list that match exactly some files.
func globsOf(files ...string) string {
	return strings.Join(grouping.Map(files, func(file string) string {
		if plainPath().MatchString(file) {
			return file
		}
		return strconv.Quote(globSyntax().ReplaceAllString(file, `\$0`))
	}), ", ")
}
