package gittree

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
)

// blobReader reads files through one "git cat-file --batch", because a process for each would be too slow.
type blobReader struct {
	mu       sync.Mutex
	requests io.WriteCloser
	replies  *bufio.Reader
	stderr   bytes.Buffer
	close    func() error // may be called again

	// kept has the first blobs by id, because an xDS file is read both as an input and for the file that references it.
	kept      map[string][]byte
	keptBytes int64
}

const maxKeptBytes = 32 << 20

func startBlobReader(cmd *exec.Cmd) (*blobReader, error) {
	requests, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	replies, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	b := &blobReader{requests: requests, replies: bufio.NewReaderSize(replies, 64<<10), kept: map[string][]byte{}}
	b.close = sync.OnceValue(func() error {
		_ = requests.Close() // Wait reports any failure
		return cmd.Wait()
	})
	cmd.Stderr = &b.stderr
	return b, cmd.Start()
}

// failure returns the reason why git has ended, as it does when a partial clone cannot fetch a file.
func (b *blobReader) failure(err error) error {
	if exit := b.close(); exit != nil && b.stderr.Len() > 0 {
		return &gitError{"cat-file", b.stderr.Bytes(), exit}
	}
	return fmt.Errorf("git cat-file: %w", err)
}

func (b *blobReader) read(id string, maxBytes int64) ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if data, ok := b.kept[id]; ok && int64(len(data)) <= maxBytes {
		return data, nil
	}

	if _, err := fmt.Fprintln(b.requests, id); err != nil {
		return nil, b.failure(err)
	}
	header, err := b.replies.ReadString('\n')
	if err != nil {
		return nil, b.failure(err)
	}
	var size int64
	if _, err := fmt.Sscanf(header, id+" blob %d", &size); err != nil {
		return nil, fmt.Errorf("git does not have the object %s", id)
	}
	if size > maxBytes {
		_, err := io.CopyN(io.Discard, b.replies, size+1)
		return nil, cmp.Or[error](err, &input.TooLargeError{Limit: maxBytes})
	}
	data := make([]byte, size+1) // a line break follows the content
	if _, err := io.ReadFull(b.replies, data); err != nil {
		return nil, fmt.Errorf("git cat-file: %w", err)
	}

	data = data[:size:size]
	if b.keptBytes+size <= maxKeptBytes {
		b.kept[id] = data
		b.keptBytes += size
	}
	return data, nil
}

// FetchMissing downloads those of the wanted files that a partial clone lacks. Reading them would start a fetch for each.
func (t *Tree) FetchMissing(ctx context.Context, isWanted func(path string) bool) error {
	if _, err := t.git(ctx, "config", "--get-regexp", `^(extensions\.partialclone|remote\..*\.promisor)$`); err != nil {
		return nil
	}
	listing, err := t.git(ctx, "rev-list", "--objects", "--no-walk", "--missing=print", "--quiet", t.id, "--")
	if err != nil {
		return err
	}

	isMissing := grouping.Set(strings.Fields(listing), func(word string) string { return strings.TrimPrefix(word, "?") })
	var ids strings.Builder
	for path, e := range t.entries {
		if isMissing[e.id] && isWanted(path) {
			ids.WriteString(e.id + "\n")
		}
	}

	// Packing fetches all its objects at once, from whichever remote has them.
	if _, err := t.feed(ctx, ids.String(), "pack-objects", "--stdout", "--quiet", "--window=0"); err != nil {
		return fmt.Errorf("cannot fetch the files that this partial clone lacks: %w", err)
	}
	return nil
}
