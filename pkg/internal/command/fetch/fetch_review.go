package fetch

import (
	"context"
	"os"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/cmdline"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/fileflags"
)

// reviewFetched warns of what may go wrong if fetch writes a document to a file.
func reviewFetched(ctx context.Context, env *console.Process, file string, document []byte) error {
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		old, _ := os.ReadFile(file) // a file that cannot be read can still be replaced
		loader := eds.NewLoader(eds.Options{})
		editing.WarnOfLostAssignments(env, loader.Load(file, old, true), editing.AssignmentNamesIn(loader.Load(file, document, true)))
	}
	return warnIfUnloadable(ctx, env, file, document)
}

// warnIfUnloadable warns if a bootstrap nearby references the output file, and cannot load the shape that fetch writes.
func warnIfUnloadable(ctx context.Context, env *console.Process, file string, document []byte) error {
	pathMap, err := fileflags.ConfiguredPathMap(ctx, env)
	if err != nil {
		return err
	}
	loader, err := editing.FindReferrer(ctx, env, file, pathMap, document)
	if loader == nil || !loader.IsMisshapen {
		return err
	}

	command := cmdline.Join([]string{"edsctl", "convert", file, "--to-shape", string(loader.Shape), "-o", file})
	console.PrintLine(env.Stderr, "warning: %s loads %s, which Envoy cannot read in this shape; run: %s", loader.File, file, command)
	return nil
}
