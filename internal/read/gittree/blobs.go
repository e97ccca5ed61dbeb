package gittree

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os/exec"
	"sync"

	"github.com/edsctl/edsctl/internal/read/input"
)

// blobReader reads files through one "git cat-file --batch", because a process for each would be too slow.
type blobReader struct {
	mu       sync.Mutex
	cmd      *exec.Cmd
	requests io.WriteCloser
	replies  *bufio.Reader
}

func startBlobReader(cmd *exec.Cmd) (*blobReader, error) {
	requests, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	replies, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &blobReader{cmd: cmd, requests: requests, replies: bufio.NewReaderSize(replies, 64<<10)}, cmd.Start()
}

func (b *blobReader) read(id string, maxBytes int64) ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := fmt.Fprintln(b.requests, id); err != nil {
		return nil, fmt.Errorf("git cat-file: %w", err)
	}
	header, err := b.replies.ReadString('\n')
	if err != nil {
		return nil, fmt.Errorf("git cat-file: %w", err)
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
	return data[:size], nil
}

func (b *blobReader) close() error {
	_ = b.requests.Close() // Wait reports any failure
	return b.cmd.Wait()
}
