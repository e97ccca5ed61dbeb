// Package envoylog reads the logs of Envoy and of gRPC's xDS clients as streams: their own messages, access logs and event logs,
// as text or JSON. It keeps no request paths or headers besides the authority, because they may hold secrets.
package envoylog

import (
	"bufio"
	"bytes"
	"io"
	"time"
)

// Log is what a log shows. One file may hold all kinds of lines.
type Log struct {
	Events    []*Event // in the order of their first lines
	Resources []Resource
	Requests  []*Requests
	// HealthChecked has the clusters whose first health checks are logged, and whether any host of each passes at the end.
	HealthChecked map[string]bool

	Unknown Lines // warnings and errors that are not events
	Unread  Lines // in no known format
	Merged  Lines // requests and events that lost their details, because too many differ
}

// Lines counts some lines of a log.
type Lines struct{ First, Count int }

func (l *Lines) add(number int) {
	if l.Count == 0 {
		l.First = number
	}
	l.Count++
}

// Recent is the length of the end of a log. What happened before that is history.
const Recent = 5 * time.Minute

// HeadSize is the number of bytes that Detect needs.
const HeadSize = 256 << 10

// maxDistinct bounds the numbers of different events and outcomes, and so the memory.
const maxDistinct = 50_000

type reader struct {
	Log
	*source    // of the current line
	sources    map[string]*source
	inOrder    []*source
	unlabelled *source         // that of the lines without a label, which a heading may name
	printed    map[string]bool // the texts of Resources
	extras     map[string]bool // the values of Outcome.Extra

	known int // the number of lines that were understood
	lines int // the number of lines that are not empty
}

func newReader() *reader {
	r := &reader{Log: Log{HealthChecked: map[string]bool{}}, sources: map[string]*source{}, printed: map[string]bool{}, extras: map[string]bool{}}
	r.source = r.sourceNamed("")
	r.unlabelled = r.source
	return r
}

// Detect reports whether a file that starts with head is evidently a log, and not configuration with a few messages around it.
func Detect(head []byte) bool {
	r := newReader()
	_ = r.readAll(bytes.NewReader(head), HeadSize) // the head may end anywhere

	const many = 10
	mostlyKnown := r.known > 0 && 2*r.known >= r.lines
	manyInLongFile := r.known >= many && len(head) >= HeadSize
	return mostlyKnown || manyInLongFile
}

// Read reads a log of any size, which may be compressed with gzip. It returns nil if no line is from a log.
func Read(src io.Reader) (*Log, error) {
	r := newReader()
	if err := r.readAll(src, -1); err != nil {
		return nil, err
	}
	if r.known == 0 && len(r.Events) == 0 {
		return nil, nil
	}
	r.conclude()
	return &r.Log, nil
}

// readAll reads at most limit bytes of text, or all if limit is negative.
func (r *reader) readAll(src io.Reader, limit int64) error {
	text, err := unpack(bufio.NewReader(src))
	if err != nil {
		return err
	}
	if limit >= 0 {
		text = io.LimitReader(text, limit)
	}
	defer r.eachSource(r.closeEntry)
	return splitRecords(text, func(number int, record string) { r.readLine(Place{Line: number}, record, 0) })
}
