package editing

import (
	"bytes"
	"context"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/unsaved"
)

// Referrer is a file from which Envoy is led to an output file.
type Referrer struct {
	File  string
	Shape eds.Shape // in which Envoy can load the output
	// AsksFor is the name that the assignment must have. It is empty if that is not known.
	AsksFor string
	// IsMisshapen is set if Envoy cannot load the output, because of its shape.
	IsMisshapen bool
	Clusters    []*workspace.Assignment // that would use the assignment, with their proxies
}

// FindReferrer returns a file nearby that would load an output file if that had some content, or nil.
func FindReferrer(ctx context.Context, env *console.Process, file string, pathMap []workspace.PathMapping, content []byte) (*Referrer, error) {
	if file == "" || file == "-" {
		return nil, nil
	}

	tree := unsaved.WithStdin(input.Disk(bytes.NewReader(content)), file)
	ws, err := workspace.Open(ctx, workspace.Config{Input: input.Options{Tree: tree}, PathMap: pathMap})
	if err != nil {
		return nil, err
	}

	nearby := ws.NeighboursAmong(ctx, nil, file)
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
func newReferrer(f *workspace.File, r *eds.Resource) *Referrer {
	found := &Referrer{File: f.Name, Shape: eds.ShapeCDS, IsMisshapen: workspace.IsMisshapen(r)}
	if r.NamedBy != nil {
		found.File, found.Shape = r.NamedBy.File, eds.ShapeResponse
	}
	if r.NamedBy != nil && !f.Unevaluated() {
		found.AsksFor = r.NamedBy.Name
	}
	if r.Cluster != nil {
		found.Clusters = append(found.Clusters, &workspace.Assignment{Resource: r, Deployment: f.Deployments.Of(r)})
	}
	return found
}
