package fetch

import (
	"context"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkShape refuses a document that the bootstrap of its file cannot load. Its hosts are not judged, because it is a record of
// what was served.
func checkShape(ctx context.Context, env *console.Process, r output.Replacement, isForced bool) error {
	readers, err := editing.FindReaders(ctx, env, r.File, r.Data)
	loader := readers.Referrer
	if loader == nil {
		return err
	}

	// Binary protobuf does not state its type, so the bootstrap may take another message for a response.
	hasOtherShape := func(a *eds.Resource) bool { return a.Shape != loader.Shape }
	if !loader.IsMisshapen && !slices.ContainsFunc(eds.NewLoader(r.Written).Load(r.File, r.Data, true).Resources, hasOtherShape) {
		return nil
	}
	if isForced {
		console.PrintLine(env.Stderr, "warning: %s loads %s, which Envoy cannot read in this shape", loader.File, r.File)
		return nil
	}
	return editing.RefusalError(r.File, &rewrite.Refusal{
		Kind:   rewrite.WrongShape,
		Reason: fmt.Sprintf("%s loads this file, and Envoy could not read the result", loader.File),
		Advice: "print the YAML instead, and pipe it into: " + cmdline.Join([]string{"edsctl", "convert", "-", "--to-shape", string(loader.Shape), "-o", r.File}),
	})
}
