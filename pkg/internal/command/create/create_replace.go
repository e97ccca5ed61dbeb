package create

import (
	"fmt"
	"os"
	"regexp"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/fserror"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// resourcesKey matches the list of a response in YAML, JSON or text protobuf.
var resourcesKey = regexp.MustCompile(`(?m)^resources\b|"resources"\s*:`)

// keepShape loads the file that the output replaces, if any, and returns its shape unless --to-shape is given.
func (o *createOptions) keepShape(cmd *cobra.Command) (*eds.File, eds.Shape, error) {
	shape := eds.Shape(o.shape)
	if info, err := os.Stat(o.Path()); err != nil || !info.Mode().IsRegular() {
		return nil, shape, nil //nolint:nilerr // writing reports what is wrong with the path
	}
	data, err := os.ReadFile(o.File)
	if err != nil && !cmd.Flags().Changed("to-shape") {
		return nil, "", hint.With(fmt.Errorf("%s: %w", o.File, fserror.Bare(err)), "to replace it without reading it, use --to-shape")
	}
	old := eds.NewLoader(eds.Options{}).Load(o.File, data, false)
	if cmd.Flags().Changed("to-shape") || old.Skipped || len(old.Resources) == 0 {
		return old, shape, nil
	}
	switch r := old.Resources[0]; {
	case r.Unreadable && r.Absent:
		if resourcesKey.Match(data) { // a damaged file is a common reason to create it again
			shape = eds.ShapeResponse
		}
	case r.Embedded, r.Shape != "" && !slices.Contains(convert.Shapes(), r.Shape):
		return nil, "", hint.With(exit.Usagef("create: cannot write the shape that %s has", o.File),
			"to replace it, choose a shape with --to-shape", "to change only its hosts, use 'edsctl edit FILE sync LIST'")
	case r.Shape != "":
		shape = r.Shape
	}
	return old, shape, nil
}

// fitReferrer returns the shape to write: the one that Envoy needs if a file nearby loads the output and --to-shape is not given,
// or else shape. It warns if Envoy could not use the assignment with a name, and also returns the clusters that would use it.
func (o *createOptions) fitReferrer(cmd *cobra.Command, env *console.Process, name string, shape eds.Shape) (eds.Shape, []*workspace.Assignment, error) {
	pathMap, err := fileflags.ConfiguredPathMap(cmd.Context(), env)
	if err != nil {
		return shape, nil, err
	}
	// The file may not exist yet. A bare assignment also reveals a referrer that is a template.
	r, err := editing.FindReferrer(cmd.Context(), env, o.File, pathMap, []byte(`{"cluster_name": "any"}`))
	if r == nil {
		return shape, nil, err
	}
	switch {
	case shape == r.Shape:
	case cmd.Flags().Changed("to-shape"):
		warnOfShape(env, r, o.File)
	default:
		shape = r.Shape
		console.PrintLine(env.Stderr, "note: %s loads %s, so it is written with --to-shape %s", r.File, o.File, r.Shape)
	}
	if r.AsksFor != "" && r.AsksFor != name {
		console.PrintLine(env.Stderr, "warning: the cluster in %s asks for %q, so Envoy rejects an assignment named %q", r.File, r.AsksFor, name)
	}
	return shape, r.Clusters, nil
}

func warnOfShape(env *console.Process, r *editing.Referrer, output string) {
	console.PrintLine(env.Stderr, "warning: %s loads %s, which Envoy can read only with --to-shape %s", r.File, output, r.Shape)
}

// hasHosts reports whether a file, which may be nil, has any endpoint.
func hasHosts(f *eds.File) bool {
	return f != nil && slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool {
		return slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) > 0 })
	})
}

// reportReplaced says that a file was replaced, and names the other assignments that it held.
func (o *createOptions) reportReplaced(env *console.Process, old *eds.File, name string, shape eds.Shape) {
	console.PrintLine(env.Stderr, "note: replaced the existing file %s (shape: %s)", o.File, shape)
	editing.WarnOfLostAssignments(env, old, []string{name})
}
