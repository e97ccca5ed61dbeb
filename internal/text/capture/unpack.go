package capture

import (
	"bytes"

	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Unpack only decompresses data and converts it to UTF-8, for a text of which every line matters, such as statistics. It returns nil for
// binary or damaged data.
func Unpack(data []byte, maxBytes int64) []byte {
	if bytes.HasPrefix(data, []byte("\x1f\x8b\x08")) {
		data, _ = gunzip(data, maxBytes)
	}
	data = plaintext.UTF8(data)
	data = bytes.ReplaceAll(data, []byte{0}, nil)
	if isBinary(data) { // rotation by truncating leaves NUL bytes
		return nil
	}
	if !bytes.Contains(data, []byte("\n")) {
		return bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	return data
}
