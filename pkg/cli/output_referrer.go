package cli

import (
	"bytes"
	"context"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// referrer is a file from which Envoy is led to an output file.
type referrer struct {
	file  string
	shape eds.Shape // in which Envoy can load the output
	// asksFor is the name that the assignment must have. It is empty if that is not known.
	asksFor string
	// isMisshapen is set if Envoy cannot load the output, because of its shape.
	isMisshapen bool
	clusters    []*workspace.Assignment // that would use the assignment, with their proxies
}

// findReferrer returns a file nearby that would load the output file if that had some content, or nil.
func (o *outputFile) findReferrer(ctx context.Context, env *Env, pathMap []workspace.PathMapping, content []byte) (*referrer, error) {
	if o.file == "" || o.file == "-" {
		return nil, nil
	}

	tree := workspace.StdinAs(input.Disk(bytes.NewReader(content)), o.file)
	ws, err := workspace.Open(ctx, workspace.Config{Input: input.Options{Tree: tree}, PathMap: pathMap})
	if err != nil {
		return nil, err
	}

	nearby := ws.Referrers(ctx, o.file)
	for _, f := range nearby.Files {
		for _, r := range f.Resources {
			if r.Followed && workspace.AbsPath(r.File) == workspace.AbsPath(o.file) {
				return newReferrer(f, r), nil
			}
		}
	}

	for _, note := range nearby.Notes {
		printLine(env.Stderr, "note: %s", note.Text)
	}
	return nil, nil
}

// newReferrer describes how f refers to the file that holds r.
func newReferrer(f *workspace.File, r *eds.Resource) *referrer {
	found := &referrer{file: f.Name, shape: eds.ShapeCDS, isMisshapen: workspace.IsMisshapen(r)}
	if r.NamedBy != nil {
		found.file, found.shape = r.NamedBy.File, eds.ShapeResponse
	}
	if r.NamedBy != nil && !f.Unevaluated() {
		found.asksFor = r.NamedBy.Name
	}
	if r.Cluster != nil {
		found.clusters = append(found.clusters, &workspace.Assignment{Resource: r, Deployment: f.Deployments.Of(r)})
	}
	return found
}

func (r *referrer) warnOfShape(env *Env, output string) {
	printLine(env.Stderr, "warning: %s loads %s, which Envoy can read only with --to-shape %s", r.file, output, r.shape)
}

// fitReferrer makes the shape in which Envoy loads the output file the default of --to-shape, if a file nearby references it. It
// warns if Envoy could not use the assignment with a name, and returns the clusters that would use it.
func (o *createOptions) fitReferrer(cmd *cobra.Command, env *Env, name string) ([]*workspace.Assignment, error) {
	pathMap, err := configuredPathMap(cmd.Context(), env)
	if err != nil {
		return nil, err
	}
	// The file may not exist yet. A bare assignment also reveals a referrer that is a template.
	r, err := o.findReferrer(cmd.Context(), env, pathMap, []byte(`{"cluster_name": "any"}`))
	if r == nil {
		return nil, err
	}
	switch {
	case o.shape == string(r.shape):
	case cmd.Flags().Changed("to-shape"):
		r.warnOfShape(env, o.file)
	default:
		o.shape = string(r.shape)
		printLine(env.Stderr, "note: %s loads %s, so it is written with --to-shape %s", r.file, o.file, r.shape)
	}
	if r.asksFor != "" && r.asksFor != name {
		printLine(env.Stderr, "warning: the cluster in %s asks for %q, so Envoy rejects an assignment named %q", r.file, r.asksFor, name)
	}
	return r.clusters, nil
}
