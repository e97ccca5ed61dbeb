package report

import (
	"bytes"
	"fmt"
	"io"
	"unicode"

	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// unsafeInYAML matches the characters that JSON allows unescaped but a YAML parser rejects or folds.
var unsafeInYAML = lazy.Regexp(`[\x{7f}-\x{9f}\x{feff}\x{fffe}\x{ffff}]`)

// WriteYAML converts the JSON that write produces to YAML. Keys are sorted, as in kubectl's output.
func WriteYAML(w io.Writer, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	text, err := yaml.JSONToYAML(unsafeInYAML().ReplaceAllFunc(b.Bytes(), func(char []byte) []byte {
		return fmt.Appendf(nil, `\u%04x`, bytes.Runes(char)[0])
	}))
	if err != nil {
		return err
	}
	if bytes.ContainsFunc(text, func(r rune) bool { return unicode.Is(unicode.Bidi_Control, r) }) {
		// The library cannot escape these, but JSON can, and JSON is valid YAML.
		text = b.Bytes()
	}
	_, err = w.Write(text)
	return err
}
