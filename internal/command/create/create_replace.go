package create

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// resourcesKey matches the list of a response in YAML, JSON or text protobuf.
var resourcesKey = lazy.Regexp(`(?m)^resources\b|"resources"\s*:`)

// keepShape loads the file that the output replaces, if any, and returns its shape unless --to-shape is given.
func (o *createOptions) keepShape(cmd *cobra.Command) (*eds.File, eds.Shape) {
	shape := eds.Shape(o.shape)
	if !output.IsRegularFile(o.Path()) {
		return nil, shape
	}
	data, _ := os.ReadFile(o.File) // only --force replaces a file that cannot be read
	old := eds.NewLoader(eds.Options{}).Load(o.File, data, false)
	if cmd.Flags().Changed("to-shape") || old.Skipped || len(old.Resources) == 0 {
		return old, shape
	}
	switch r := old.Resources[0]; {
	case r.Unreadable && r.Absent:
		if resourcesKey().Match(data) { // a damaged file is a common reason to create it again
			shape = eds.ShapeResponse
		}
	case !r.Embedded && slices.Contains(convert.Shapes(), r.Shape):
		shape = r.Shape
	}
	return old, shape
}

// findReaders returns what would use the output, which may not exist yet, if it had an assignment with a name.
func (o *createOptions) findReaders(ctx context.Context, env *console.Process, name string) (rewrite.Readers, error) {
	bare, err := json.Marshal(map[string]string{"cluster_name": name}) // this shape also reveals a referrer that is a template
	if err != nil {
		return rewrite.Readers{}, err
	}
	return editing.FindReaders(ctx, env, o.Path(), bare)
}

// fitReferrer returns the shape to write: the one that Envoy needs if r is not nil and --to-shape is not given, or else shape.
func (o *createOptions) fitReferrer(cmd *cobra.Command, env *console.Process, r *rewrite.Referrer, shape eds.Shape) eds.Shape {
	if r == nil || shape == r.Shape || cmd.Flags().Changed("to-shape") {
		return shape
	}
	console.PrintLine(env.Stderr, "note: %s loads %s, so it is written with --to-shape %s", r.File, o.File, r.Shape)
	return r.Shape
}

// creation is an assignment that is ready to be written.
type creation struct {
	*gathered
	assignment *endpointv3.ClusterLoadAssignment
	target     convert.Target
	data       []byte
	replaced   *eds.File // nil if the file is new
	asksFor    string    // see referrer.Referrer
}

// spare refuses to replace a file that holds more than create writes.
func (o *createOptions) spare(env *console.Process, c *creation) error {
	if c.replaced == nil || o.Force {
		return nil
	}

	syncAdvice := "to change only its hosts, run: " + editing.PlainEdit(o.File, "sync", "LIST").String()
	replacement := output.Replacement{
		File: o.File, Data: c.data, Written: readingOptions(c.target), Own: []output.Content{output.Assignments, output.Clusters},
		MayRename: c.asksFor != "", // the judge compares the new name with that of the cluster
	}
	if len(rewrite.AssignmentNames(c.replaced)) > 0 {
		replacement.Advice = []string{syncAdvice}
	}
	if err := replacement.Check(env); err != nil {
		return err
	}
	return spareClusterSettings(o.File, c.replaced, syncAdvice)
}

// spareClusterSettings refuses to replace a file whose clusters have more than one that is made for a bare assignment.
func spareClusterSettings(name string, replaced *eds.File, advice ...string) error {
	for _, r := range replaced.Resources {
		if r.Cluster == nil {
			continue
		}
		if settings := convert.ClusterSettings(r.Cluster.Message); len(settings) > 0 {
			holds := fmt.Sprintf("settings of the cluster %q (%s)", r.ClusterName(), strings.Join(settings, ", "))
			return output.Spare(name, holds, advice...)
		}
	}
	return nil
}

// write judges an assignment, and writes it if it may be.
func (o *createOptions) write(ctx context.Context, env *console.Process, c *creation, validation validate.Options) error {
	if err := o.spare(env, c); err != nil {
		return err
	}
	config, err := fileflags.Configured(ctx, env)
	if err != nil {
		return err
	}

	name := cmp.Or(o.Path(), input.Stdin)
	config.ProfileFor = func(string) workspace.Profile { return workspace.Profile{Validation: validation} }
	files, err := openOutputs(ctx, config, readingOptions(c.target), map[string][]byte{name: c.data})
	if err != nil {
		return err
	}

	f, tolerance := files[name], rewrite.NoErrors
	if o.allowInvalid {
		tolerance = rewrite.AnyErrors
	}
	verdict, remarks := o.judge(f, f.WithoutOldTypes(withoutPositions(f.Parse(c.data))), tolerance)
	c.printFindings(env, slices.Concat(verdict.Errors, verdict.Warnings))

	var refusal error
	if verdict.Refusal != nil {
		refusal = editing.RefusalError(cmp.Or(o.Path(), "create"), verdict.Refusal, o.refusalHints(c, verdict)...)
	} else {
		printRemarks(env, remarks)
	}
	err = writeUnlessRefused(ctx, env, &o.FileOptions, c.target.Format, c.data, refusal)
	if err == nil && c.replaced != nil && !o.DryRun {
		console.PrintLine(env.Stderr, "note: replaced the existing file %s (shape: %s)", o.File, c.target.Shape)
		editing.WarnOfLink(env, o.File)
	}
	return err
}

// withoutPositions keeps messages from naming a line of a text that the user has not seen.
func withoutPositions(f *eds.File) *eds.File {
	for _, r := range f.Resources {
		r.Node = document.Node{}
	}
	return f
}
