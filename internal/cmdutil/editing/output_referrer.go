package editing

import (
	"context"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/task/rewrite"
)

// FindReferrer returns a file nearby that would load an output file if that had some content, or nil.
func FindReferrer(ctx context.Context, env *console.Process, file string, content []byte) (*rewrite.Referrer, error) {
	if file == "" {
		return nil, nil
	}
	c, err := fileflags.Configured(ctx, env)
	if err != nil {
		return nil, err
	}

	referrer, notes, err := rewrite.FindReferrer(ctx, file, c, content)
	for _, note := range notes {
		console.PrintLine(env.Stderr, "note: %s", note.Text)
	}
	return referrer, err
}
