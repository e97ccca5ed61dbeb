package redact

import (
	"bytes"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Lines looks up source lines by file and number. It resumes from the previous lookup, so looking up sorted findings scans
// each file once. The zero value is ready to use.
type Lines struct {
	sources map[string][]byte
	docs    map[string][]*document.Document

	file   string
	source *Source // of file
	number int     // of the line that was looked up last
	start  int     // of that line in source.Text
	text   string  // of that line, which can be megabytes long and have thousands of findings
}

// Add makes the contents of a file available. Its documents, if given, make the masking of a large file faster.
func (l *Lines) Add(name string, data []byte, docs ...*document.Document) {
	if l.sources == nil {
		l.sources = map[string][]byte{}
		l.docs = map[string][]*document.Document{}
	}
	l.sources[name] = data
	l.docs[name] = docs
}

// Alias makes the contents of a file available under another name too.
func (l *Lines) Alias(name, file string) { l.Add(name, l.sources[file], l.docs[file]...) }

// Source returns the contents of a file, secrets included, or nil.
func (l *Lines) Source(file string) []byte { return l.sources[file] }

// Line returns a line without its line ending and with its secrets masked. Lines are numbered from 1.
func (l *Lines) Line(file string, number int) (string, bool) {
	data, ok := l.sources[file]
	if !ok || number < 1 {
		return "", false
	}
	if file == l.file && number == l.number {
		return l.text, true
	}
	if file != l.file {
		l.source = NewSource(data, l.docs[file])
	}
	if file != l.file || number < l.number {
		l.file = file
		l.number, l.start = 1, 0
	}
	text := l.source.Text
	for ; l.number < number; l.number++ {
		_, rest, _ := bytes.Cut(text[l.start:], []byte("\n"))
		l.start = len(text) - len(rest)
	}
	line, _, _ := bytes.Cut(text[l.start:], []byte("\n"))
	line = bytes.TrimSuffix(line, []byte("\r"))
	l.text = string(l.source.Masked(l.start, l.start+len(line)))
	return l.text, true
}
