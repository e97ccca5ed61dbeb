package cli

import (
	"bytes"
	"context"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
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

// findReferrer returns a file nearby that would load an output file if that had some content, or nil.
func findReferrer(ctx context.Context, env *console.Process, file string, pathMap []workspace.PathMapping, content []byte) (*referrer, error) {
	if file == "" || file == "-" {
		return nil, nil
	}

	tree := workspace.StdinAs(input.Disk(bytes.NewReader(content)), file)
	ws, err := workspace.Open(ctx, workspace.Config{Input: input.Options{Tree: tree}, PathMap: pathMap})
	if err != nil {
		return nil, err
	}

	nearby := ws.Referrers(ctx, file)
	for _, f := range nearby.Files {
		for _, r := range f.Resources {
			if r.Followed && workspace.AbsPath(r.File) == workspace.AbsPath(file) {
				return newReferrer(f, r), nil
			}
		}
	}

	for _, note := range nearby.Notes {
		console.PrintLine(env.Stderr, "note: %s", note.Text)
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
