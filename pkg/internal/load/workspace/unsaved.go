package workspace

import (
	"bytes"
	"context"

	"github.com/edsctl/edsctl/pkg/input"
)

// WithUnsaved returns a tree in which existing files, or standard input, have other contents, also behind links to them.
func WithUnsaved(tree input.Tree, contents map[string][]byte) input.Tree {
	t := &unsavedTree{Tree: tree, contents: map[string][]byte{}}
	for name, data := range contents {
		t.contents[t.identify(name)] = data
	}
	return t
}

type unsavedTree struct {
	input.Tree
	contents map[string][]byte
}

func (t *unsavedTree) identify(name string) string {
	if path, err := t.RealPath(name); err == nil {
		return path
	}
	return name // standard input or a pipe
}

func (t *unsavedTree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	data, isUnsaved := t.contents[t.identify(name)]
	switch {
	case !isUnsaved:
		return t.Tree.ReadFile(ctx, name, maxBytes)
	case int64(len(data)) > maxBytes:
		return nil, &input.TooLargeError{Limit: maxBytes}
	}
	return bytes.Clone(data), nil
}
