package fetch

import (
	"context"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/eds"
)

// reviewFetched warns of what may go wrong if fetch writes a document to a file. It refuses nothing, because the document is a
// record of what was served.
func reviewFetched(ctx context.Context, env *console.Process, file string, document []byte) error {
	if output.IsRegularFile(file) {
		old, _ := os.ReadFile(file) // with --force, a file that cannot be read is replaced
		warnOfLostAssignments(env, file, old, document)
	}

	loader, err := editing.FindReferrer(ctx, env, file, document)
	if loader == nil || !loader.IsMisshapen {
		return err
	}
	command := cmdline.Join([]string{"edsctl", "convert", file, "--to-shape", string(loader.Shape), "-o", file})
	console.PrintLine(env.Stderr, "warning: %s loads %s, which Envoy cannot read in this shape; run: %s", loader.File, file, command)
	return nil
}

// warnOfLostAssignments names the assignments of a replaced file that are not among the written ones.
func warnOfLostAssignments(env *console.Process, file string, old, document []byte) {
	loader := eds.NewLoader(eds.Options{})
	written := rewrite.AssignmentNames(loader.Load(file, document, true))
	lost := slices.DeleteFunc(rewrite.AssignmentNames(loader.Load(file, old, true)), func(name string) bool { return slices.Contains(written, name) })
	if len(lost) > 0 {
		console.PrintLine(env.Stderr, "warning: %s no longer contains %s", file, phrase.Names(lost))
	}
}
