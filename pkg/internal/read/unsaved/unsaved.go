// Package unsaved gives the files of a tree contents that are not on disk, such as an editor's buffer or the result of an edit.
package unsaved

import (
	"bytes"
	"context"

	"github.com/edsctl/edsctl/pkg/input"
)

// WithContents returns a tree in which existing files, or standard input, have other contents, also behind links to them.
func WithContents(tree input.Tree, contents map[string][]byte) input.Tree {
	t := &contentsTree{Tree: tree, contents: map[string][]byte{}}
	for name, data := range contents {
		t.contents[t.identify(name)] = data
	}
	return t
}

type contentsTree struct {
	input.Tree
	contents map[string][]byte
}

func (t *contentsTree) identify(name string) string {
	if path, err := t.RealPath(name); err == nil {
		return path
	}
	return name // standard input or a pipe
}

func (t *contentsTree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	data, isUnsaved := t.contents[t.identify(name)]
	switch {
	case !isUnsaved:
		return t.Tree.ReadFile(ctx, name, maxBytes)
	case int64(len(data)) > maxBytes:
		return nil, &input.TooLargeError{Limit: maxBytes}
	}
	return bytes.Clone(data), nil
}
