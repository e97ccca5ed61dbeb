package xds

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/text/plaintext"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// recordingVersion is the version of the format (docs/reference/output.md).
const recordingVersion = "1"

// RecordHeader begins a recording, or a further run in a recording that is appended to.
type RecordHeader struct {
	Recording string    `json:"edsctl_recording"` // version of the format
	Time      time.Time `json:"time"`
	Server    string    `json:"server"`
	Transport Transport `json:"transport"`
	Service   Service   `json:"service"`
	Resource  Version   `json:"resource_version"`
	Names     []string  `json:"names,omitempty"` // absent if they came from CDS
	NodeID    string    `json:"node_id"`
}

// recordLine is one event. Message is the protobuf message in base64, as it was sent except that secrets
// are redacted; the fields beside it repeat what a reader looks for.
type recordLine struct {
	Time    time.Time `json:"time"`
	Event   Kind      `json:"event"`            // also tick, when a timer of watch ran out
	Stream  int       `json:"stream,omitempty"` // the stream or poll, from 1 in each run
	Method  string    `json:"method,omitempty"` // the gRPC method, or the URL of a poll
	TypeURL string    `json:"type_url,omitempty"`
	Version string    `json:"version_info,omitempty"`
	Nonce   string    `json:"nonce,omitempty"`
	Names   []string  `json:"names,omitempty"`
	Dropped []string  `json:"unsubscribed,omitempty"`
	Ack     Ack       `json:"ack,omitempty"`
	Delta   bool      `json:"delta,omitempty"`
	// Message is the request or response as base64 protobuf of API v3, which is wire-compatible with the older versions. A
	// REST reply loses its unknown fields.
	Message string `json:"message,omitempty"`
	Text    string `json:"text,omitempty"`    // a note, or why a stream or response failed
	Ignored bool   `json:"ignored,omitempty"` // the note is about an unrequested type
}

// headerBegin is how the line of a RecordHeader begins.
const headerBegin = `{"edsctl_recording":`

// Recorder appends events to a file, one JSON object a line. A nil Recorder records nothing.
type Recorder struct {
	file   *os.File
	w      *bufio.Writer
	stop   func() bool // forgets the context
	unlock func()
}

// ErrNoRecording is for a file that holds something else: nothing is appended to it.
var ErrNoRecording = errors.New("is not an edsctl recording")

// ErrRecordingInUse is for a file to which another Recorder is appending. Their events could not be told apart.
var ErrRecordingInUse = errors.New("another process is writing the recording")

// recordingWait lets short runs take turns.
const recordingWait = 5 * time.Second

// NewRecorder locks a recording for appending, and begins a run. The end of the context ends the wait for who reads a pipe.
func NewRecorder(ctx context.Context, path string, h RecordHeader) (*Recorder, error) {
	if err := checkAppendable(path); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY|syscall.O_NONBLOCK, 0o600)
	if errors.Is(err, syscall.ENXIO) {
		return nil, fmt.Errorf("open the recording %s: the pipe has no reader", path)
	}
	if err != nil {
		return nil, fmt.Errorf("open the recording %s: %w", path, fserror.Bare(err))
	}
	unlock, err := lockRecording(ctx, path)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), f.Close())
	}

	r := &Recorder{file: f, w: bufio.NewWriter(f), unlock: unlock}
	r.stop = context.AfterFunc(ctx, func() { _ = f.SetWriteDeadline(time.Now()) }) // a regular file needs no deadline, and has none
	if endsWithin(path) {
		_, _ = r.w.WriteString("\n") // an error comes back with the next line
	}
	if err := r.Begin(h); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func lockRecording(ctx context.Context, path string) (unlock func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, recordingWait)
	defer cancel()

	unlock, err = atomicfile.Lock(ctx, path, nil)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, ErrRecordingInUse
	}
	return unlock, err
}

// Begin starts a further run.
func (r *Recorder) Begin(h RecordHeader) error {
	if r == nil {
		return nil
	}
	h.Recording = recordingVersion
	return r.line(h)
}

// IsRecording reports whether path is a regular file with a recording. A pipe is not opened, because it can be read only once.
func IsRecording(path string) bool { return hasHeader(plaintext.UTF8(headOf(path))) }

// checkAppendable refuses a file that is neither empty nor a recording as edsctl writes it.
func checkAppendable(path string) error {
	switch head := headOf(path); {
	case len(head) == 0, hasHeader(head):
		return nil
	case hasHeader(plaintext.UTF8(head)):
		return fmt.Errorf("the file begins with a byte order mark, so it %w that can be continued", ErrNoRecording)
	}
	return fmt.Errorf("the file exists and %w", ErrNoRecording)
}

// hasHeader accepts any order of keys, because a tool such as jq may have sorted them.
func hasHeader(text []byte) bool {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	return bytes.HasPrefix(line, []byte("{")) && bytes.Contains(line, []byte(headerBegin[1:]))
}

// headOf returns the first bytes of a regular file. Whoever opens the file next reports any error.
func headOf(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()

	head, _ := io.ReadAll(io.LimitReader(f, 64<<10))
	return head
}

// endsWithin tells whether the last line of a file was cut off.
func endsWithin(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false
	}
	last := make([]byte, 1)
	_, err = f.ReadAt(last, info.Size()-1)
	return err == nil && last[0] != '\n'
}

func (r *Recorder) line(v any) error {
	data, err := json.Marshal(v)
	if err == nil {
		_, err = r.w.Write(append(data, '\n'))
	}
	if err == nil {
		err = r.w.Flush()
	}
	if err != nil {
		return fmt.Errorf("write the recording: %w", err)
	}
	return nil
}

// Record appends an event without its secrets. Headers are never recorded.
func (r *Recorder) Record(ev *Event) error {
	if r == nil {
		return nil
	}
	l := recordLine{
		Time: ev.Time.UTC(), Event: ev.Kind, Stream: ev.Stream, Method: ev.Method, TypeURL: ev.TypeURL, Version: ev.Version, Nonce: ev.Nonce,
		Names: ev.Names, Dropped: ev.Dropped, Ack: ev.Ack, Text: ev.Text, Ignored: ev.Ignored,
	}
	if ev.Err != nil {
		l.Text = ev.Err.Error()
	}
	l.Text = redact.Prose(l.Text)
	m := ev.Message
	if m == nil {
		m = ev.Request
	}
	_, isAboutAssignments := envoyapi.VersionOfURL(ev.TypeURL)
	switch {
	case ev.Message != nil && isAboutAssignments: // a replay needs their names, versions and nonces as received
		m = redact.Recorded(m)
	case m != nil:
		m = redact.Exchanged(m)
	}
	switch m.(type) {
	case *discoveryv3.DeltaDiscoveryRequest, *discoveryv3.DeltaDiscoveryResponse:
		l.Delta = true
	}
	if m != nil {
		data, err := proto.Marshal(m)
		if err != nil {
			return fmt.Errorf("write the recording: %w", err)
		}
		l.Message = base64.StdEncoding.EncodeToString(data)
	}
	return r.line(l)
}

// Close ends the recording.
func (r *Recorder) Close() error {
	if r == nil {
		return nil
	}
	r.stop()
	defer r.unlock()
	return r.file.Close()
}

// notBegun is the error for a file that is something else.
func notBegun(line int) error {
	return fmt.Errorf("line %d: not an edsctl recording: it does not begin with edsctl_recording", line)
}

// isBegun tells whether a line may be the header of a run that was cut off.
func isBegun(line []byte) bool {
	return hasHeader(line) || strings.HasPrefix(headerBegin, string(bytes.TrimSpace(line)))
}

// ReadRecording calls fn with every event of a recording, as Watch did when it was made: resources are decoded, and what
// Envoy refuses of a response as a whole is in Refused. header is called at the begin of each run. A last line of a run
// that was cut off is left out.
func ReadRecording(in io.Reader, header func(RecordHeader) error, fn func(*Event) error) error {
	r := bufio.NewReaderSize(plaintext.NewReader(in), 1<<20)
	if first, err := r.Peek(1); err == nil && !bytes.Contains([]byte("{\r\n"), first) {
		return notBegun(1) // its line is not read: it may have no end
	}
	var run *replayed
	var cut error // the line before was no JSON, which only the last of a run may be
	for n := 1; ; n++ {
		line, err := r.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read the recording: %w", err)
		}
		atEnd := err != nil && !json.Valid(line) // an editor may have removed the last newline
		if atEnd && run == nil && !isBegun(line) {
			return notBegun(n)
		}
		if atEnd && bytes.Contains(line, []byte("}\r{")) {
			return fmt.Errorf("line %d of the recording: lines must end with LF or CRLF, not with CR alone", n)
		}
		if atEnd {
			return cut // the last line itself may have been cut off
		}
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		var h RecordHeader
		if err := json.Unmarshal(line, &h); err != nil {
			at := max(0, bytes.LastIndex(line, []byte(headerBegin))) // files may have been joined behind a line that was cut off
			if json.Unmarshal(line[at:], &h) != nil {
				if run == nil && !isBegun(line) {
					return notBegun(n)
				}
				if json.Valid(line) {
					return fmt.Errorf("line %d of the recording: %w", n, err)
				}
				if cut == nil {
					cut = fmt.Errorf("line %d of the recording is not a JSON object: %w", n, err)
				}
				continue
			}
			line = line[at:]
		}
		if cut != nil && h.Recording == "" {
			return cut
		}
		cut = nil
		switch {
		case h.Recording != "" && h.Recording != recordingVersion:
			return fmt.Errorf("line %d: the recording has format version %q, but only %q is supported", n, h.Recording, recordingVersion)
		case h.Recording != "":
			run = newReplayed(h)
			err = header(h)
		case run == nil:
			return notBegun(n)
		default:
			var ev *Event
			if ev, err = run.event(line); err != nil {
				return fmt.Errorf("line %d of the recording: %w", n, err)
			}
			err = fn(ev)
		}
		if err != nil {
			return endOf(err)
		}
	}
}
