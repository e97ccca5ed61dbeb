package cli

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestWideJSONIsReportedByItsEncoding(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name     string
		encoding encoding.Encoding
	}{
		{"UTF-16", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)},
		{"UTF-16", unicode.UTF16(unicode.BigEndian, unicode.UseBOM)},
		{"UTF-16", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)},
		{"UTF-32", utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)},
	} {
		text, err := tt.encoding.NewEncoder().String(`{"static_resources": {"clusters": [{"name": "web"}]}}`)
		if err != nil {
			t.Fatal(err)
		}
		out, _, code := runMain(t, "validate", saveAs(t, "envoy.json", text))
		if code != exit.Findings || !strings.Contains(out, tt.name) || strings.Contains(out, "is YAML") {
			t.Errorf("%v: exit code %d:\n%s", tt.encoding, code, out)
		}
	}
}
