package deployment

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Inference names the files of a pair that no setting or reference confirms, as the project's settings would spell them. Cluster
// and Routes may equal another of them, and Routes may be "".
type Inference struct{ Hosts, Cluster, Routes string }

// Advice names the files, and the settings that would separate them.
func (files Inference) Advice() string {
	hosts, routes := []string{files.Hosts}, []string{files.Routes}
	if files.Cluster != files.Hosts && files.Cluster != files.Routes {
		hosts, routes = append(hosts, files.Cluster), append(routes, files.Cluster)
	}

	excluded := func(file string) string { return globsOf("/" + file) } // without the slash, a bare name matches at any depth

	const format = "%s was paired with %s by name. If one is not deployed, add `exclude: [%s]` or `exclude: [%s]` to .edsctl.yaml. " +
		"If they are deployed apart, add `environments: {a: {paths: [%s]}, b: {paths: [%s]}}`"
	return fmt.Sprintf(format, files.Hosts, files.Routes, excluded(files.Hosts), excluded(files.Routes), globsOf(hosts...), globsOf(routes...))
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
