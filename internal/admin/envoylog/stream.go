package envoylog

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/text/plaintext"
)

const (
	bufferSize = 64 << 10
	maxLine    = 4 << 20 // the rest of a longer line or entry is skipped
)

// unpack undoes gzip, and the UTF-16 in which PowerShell saves output.
func unpack(src *bufio.Reader) (io.Reader, error) {
	start, _ := src.Peek(3) // the next read returns the error
	if !bytes.HasPrefix(start, []byte("\x1f\x8b\x08")) {
		return plaintext.NewReader(src), nil
	}
	text, err := gzip.NewReader(src)
	if err != nil {
		return nil, cutShort(err)
	}
	return plaintext.NewReader(text), nil
}

type documentPatterns struct{ export, indented *regexp.Regexp }

var documents = sync.OnceValue(func() documentPatterns {
	return documentPatterns{
		export:   regexp.MustCompile(`^\s*(?:\[\s*\{|\{(?s:.*?)(?:"(?:events|logEvents)":\s*\[|"resultType":\s*"streams"))`),
		indented: regexp.MustCompile(`^\s*\{\r?\n`),
	}
})

// splitRecords passes each line of a text to add or, if the text is a JSON document, each of its records.
func splitRecords(text io.Reader, add func(line int, record string)) error {
	src := bufio.NewReaderSize(text, bufferSize)
	head, err := src.Peek(bufferSize)
	if err != nil && !errors.Is(err, io.EOF) {
		err = cutShort(err)
		return errors.Join(err, splitLines(bufio.NewReader(bytes.NewReader(head)), '\n', add))
	}
	start := head[:min(len(head), 512)]
	switch {
	case isBinary(start):
		return nil
	case documents().export.Match(start):
		return newJSONSplitter(src, add).split(false)
	case documents().indented.Match(start):
		return newJSONSplitter(src, add).split(true)
	case bytes.IndexByte(head, '\n') < 0 && bytes.IndexByte(head, '\r') >= 0:
		return splitLines(src, '\r', add)
	}
	return splitLines(src, '\n', add)
}

// isBinary allows NUL bytes, which remain when a log is rotated by truncating it.
func isBinary(start []byte) bool {
	return slices.ContainsFunc(start, func(c byte) bool { return c < ' ' && bytes.IndexByte([]byte("\x00\a\t\n\r\x1b"), c) < 0 })
}

func splitLines(src *bufio.Reader, end byte, add func(int, string)) error {
	var line []byte
	for number := 1; ; {
		part, err := src.ReadSlice(end)
		if bytes.IndexByte(part, 0) >= 0 {
			part = bytes.ReplaceAll(part, []byte{0}, nil)
		}
		if len(line) < maxLine {
			line = append(line, part...)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if len(line) > 0 {
			add(number, string(line))
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return cutShort(err)
		}
		line = line[:0]
		number++
	}
}

func cutShort(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, gzip.ErrChecksum) {
		return fmt.Errorf("the data is damaged or incomplete: %w", err)
	}
	return err
}
