package editing

import (
	"context"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
)

// FindReaders returns what would use an output file if that had some content. Standard output has none.
func FindReaders(ctx context.Context, env *console.Process, file string, content []byte) (rewrite.Readers, error) {
	if file == "" {
		return rewrite.Readers{}, nil
	}
	c, err := fileflags.Configured(ctx, env)
	if err != nil {
		return rewrite.Readers{}, err
	}

	readers, err := rewrite.FindReaders(ctx, file, c, content)
	for _, note := range readers.Notes {
		console.PrintNote(env.Stderr, note.Format(nil))
	}
	return readers, err
}
