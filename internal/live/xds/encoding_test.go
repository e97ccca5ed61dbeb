package xds

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

var markedEncodings = map[string]encoding.Encoding{
	"UTF-8":    unicode.UTF8BOM,
	"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
	"UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
}

func saveEncoded(t *testing.T, e encoding.Encoding, text string) (path, saved string) {
	t.Helper()
	saved, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), "saved")
	if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	return path, saved
}

func TestTokenWithByteOrderMark(t *testing.T) {
	t.Parallel()
	for name, e := range markedEncodings {
		path, _ := saveEncoded(t, e, "s3cret-token\r\n")
		d := Dial{TokenFile: path, secrets: &secrets{}}
		md, err := d.headers(t.Context())
		if got := md.Get("authorization"); err != nil || !slices.Equal(got, []string{"Bearer s3cret-token"}) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestRecordingSavedOnWindows(t *testing.T) {
	t.Parallel()
	const text = `{"server":"s","edsctl_recording":"1"}` + "\r\n\r\n" + `{"event":"note","text":"Zürich"}`
	for name, e := range markedEncodings {
		path, saved := saveEncoded(t, e, text)
		if !IsRecording(path) {
			t.Errorf("%s: not recognized", name)
		}
		if events, runs := readAll(t, saved); runs != 1 || len(events) != 1 || events[0].Text != "Zürich" {
			t.Errorf("%s: %d runs with the events %v", name, runs, events)
		}

		_, err := NewRecorder(t.Context(), path, RecordHeader{})
		if !errors.Is(err, ErrNoRecording) || !strings.Contains(err.Error(), "byte order mark") {
			t.Errorf("%s: appending gives %v", name, err)
		}
	}
}
