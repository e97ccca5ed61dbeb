package cli

import (
	"fmt"
	"os"
	"regexp"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/atomicfile"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
)

// resourcesKey matches the list of a response in YAML, JSON or text protobuf.
var resourcesKey = regexp.MustCompile(`(?m)^resources\b|"resources"\s*:`)

// keepShape loads the file that the output replaces, if any, and makes its shape the default of --to-shape.
func (o *createOptions) keepShape(cmd *cobra.Command) (*eds.File, error) {
	if info, err := os.Stat(o.file); err != nil || !info.Mode().IsRegular() {
		return nil, nil //nolint:nilerr // writing reports what is wrong with the path
	}
	data, err := os.ReadFile(o.file)
	if err != nil && !cmd.Flags().Changed("to-shape") {
		return nil, hint.With(fmt.Errorf("%s: %w", o.file, atomicfile.BareError(err)), "to replace it without reading it, use --to-shape")
	}
	old := eds.NewLoader(eds.Options{}).Load(o.file, data, false)
	if cmd.Flags().Changed("to-shape") || old.Skipped || len(old.Resources) == 0 {
		return old, nil
	}
	switch r := old.Resources[0]; {
	case r.Unreadable && r.Absent:
		if resourcesKey.Match(data) { // a damaged file is a common reason to create it again
			o.shape = string(eds.ShapeResponse)
		}
	case r.Embedded, r.Shape != "" && !slices.Contains(convert.Shapes(), r.Shape):
		return nil, hint.With(usagef("create: cannot write the shape that %s has", o.file),
			"to replace it, choose a shape with --to-shape", "to change only its hosts, use 'edsctl edit FILE sync LIST'")
	case r.Shape != "":
		o.shape = string(r.Shape)
	}
	return old, nil
}

// hasHosts reports whether a file, which may be nil, has any endpoint.
func hasHosts(f *eds.File) bool {
	return f != nil && slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool {
		return slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) > 0 })
	})
}

// reportReplaced says that a file was replaced, and names the other assignments that it held.
func (o *createOptions) reportReplaced(env *Env, old *eds.File, name string) {
	printLine(env.Stderr, "note: replaced the existing file %s (shape: %s)", o.file, o.shape)
	warnOfLostAssignments(env, old, []string{name})
}
