package workspace

import "bytes"

// Lines looks up source lines by file and number. It resumes from the previous lookup, so looking up sorted findings scans
// each file once. The zero value is ready to use.
type Lines struct {
	sources map[string][]byte

	file   string
	number int    // of the first line in rest
	rest   []byte // of file
	text   string // of that line, which can be megabytes long and have thousands of findings
}

// Add makes the contents of a file available.
func (l *Lines) Add(name string, data []byte) {
	if l.sources == nil {
		l.sources = map[string][]byte{}
	}
	l.sources[name] = data
}

// Line returns a line without its line ending. Lines are numbered from 1.
func (l *Lines) Line(file string, number int) (string, bool) {
	data, ok := l.sources[file]
	if !ok || number < 1 {
		return "", false
	}
	if file == l.file && number == l.number {
		return l.text, true
	}
	if file != l.file || number < l.number {
		l.file, l.number, l.rest = file, 1, data
	}
	for ; l.number < number; l.number++ {
		_, l.rest, _ = bytes.Cut(l.rest, []byte("\n"))
	}
	line, _, _ := bytes.Cut(l.rest, []byte("\n"))
	l.text = string(bytes.TrimSuffix(line, []byte("\r")))
	return l.text, true
}
