package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// fitReferrer makes the shape in which Envoy loads the output file the default of --to-shape, if a file nearby references it. It
// warns if Envoy could not use the assignment with a name.
func (o *createOptions) fitReferrer(cmd *cobra.Command, env *Env, name string) error {
	if o.file == "" || o.file == "-" {
		return nil
	}
	// The file may not exist yet, and its old content does not matter.
	tree := workspace.StdinAs(input.Disk(strings.NewReader(`{"resources": []}`)), o.file)
	ws, err := workspace.Open(cmd.Context(), workspace.Config{Input: input.Options{Tree: tree}})
	if err != nil {
		return err
	}
	for _, f := range ws.Referrers(cmd.Context(), o.file) {
		for _, r := range f.Resources {
			if !r.Followed || workspace.AbsPath(r.File) != workspace.AbsPath(o.file) {
				continue
			}
			shape, referrer := eds.ShapeCDS, f.Name
			if r.NamedBy != nil {
				shape, referrer = eds.ShapeResponse, r.NamedBy.File
			}
			switch {
			case o.shape == string(shape):
			case cmd.Flags().Changed("to-shape"):
				printLine(env.Stderr, "warning: %s loads %s, which Envoy can read only with --to-shape %s", referrer, o.file, shape)
			default:
				o.shape = string(shape)
				printLine(env.Stderr, "note: %s loads %s, so it is written with --to-shape %s", referrer, o.file, shape)
			}
			if r.NamedBy != nil && r.NamedBy.Name != name {
				printLine(env.Stderr, "warning: the cluster in %s asks for %q, so Envoy rejects an assignment named %q", referrer, r.NamedBy.Name, name)
			}
			return nil
		}
	}
	return nil
}
