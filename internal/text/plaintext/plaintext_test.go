package plaintext

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

var spellings = map[string]string{
	"plain":            "a\né\n",
	"no final newline": "a\né",
	"blank lines":      "\na\n \t\né\n\n",
	"CRLF with BOM":    "\ufeffa\r\né\r\n",
	"padded":           " a\t\né \n",
	"CR":               "a\ré\r",
	"UTF-16LE":         "\xff\xfea\x00\r\x00\n\x00\xe9\x00",
	"UTF-16BE":         "\xfe\xff\x00a\x00\n\x00\xe9",
}

func TestLines(t *testing.T) {
	for name, text := range spellings {
		if got, err := Lines([]byte(text)); err != nil || !slices.Equal(got, []string{"a", "é"}) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	if _, err := Lines([]byte("a\x00\n\x00")); err == nil || !strings.Contains(err.Error(), "UTF-16") {
		t.Errorf("UTF-16 without a byte order mark: got %v", err)
	}
}

func FuzzLines(f *testing.F) {
	for _, text := range spellings {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		lines, _ := Lines(data)
		for _, line := range lines {
			if line == "" || strings.ContainsAny(line, "\r\n\x00") {
				t.Errorf("invalid line %q", line)
			}
		}
	})
}

func TestReaderAgreesWithUTF8(t *testing.T) {
	for data, want := range map[string]string{
		"": "", "a": "a", "\ufeff": "", "\ufeffé\r\n": "é\r\n", "\xe9a": "\xe9a",
		"\xff\xfe\xe9\x00": "é", "\xfe\xff\x00\xe9": "é", "\xff\xfea\x00b": "a\ufffd",
	} {
		if got := string(UTF8([]byte(data))); got != want {
			t.Errorf("UTF8(%q) = %q, want %q", data, got, want)
		}
		if got, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(data)))); err != nil || string(got) != want {
			t.Errorf("reading %q gives %q, %v; want %q", data, got, err, want)
		}
	}
}
