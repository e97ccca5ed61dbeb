package k8s

import (
	"bytes"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// "YTogMQo=" is "a: 1\n", and "a2V5" is "key".
var decodeTests = []struct{ text, want string }{
	{"kind: Secret\ndata:\n  a: |\n    YTog\n    MQo=\n  b: &b a2V5\n  c: *b\n", "kind: Secret\ndata:\n  a: \"a: 1\\n\"\n\n\n  b: &b \"[base64 data]\"\n  c: *b\n"},
	{`{"kind": "List", "items": [{"binaryData": {"a": "YTogMQo="}}]}`, `{"kind": "List", "items": [{"binaryData": {"a": "a: 1\n"}}]}`},
	{"{kind: SecretList, items: [{data: {a: YTogMQo=}}]}", `{kind: SecretList, items: [{data: {a: "a: 1\n"}}]}`},
	{"{kind: Secret, data: {a: a2V5, b: '%'}}", "{kind: Secret, data: {a: a2V5, b: '%'}}"},
	{"{x: &x {a: YTogMQo=}, kind: Secret, data: {b: a2V5, <<: *x}}", `{x: &x {a: "a: 1\n"}, kind: Secret, data: {b: "[base64 data]", <<: *x}}`},
	{"{kind: SealedSecret, data: {a: YTogMQo=}}", "{kind: SealedSecret, data: {a: YTogMQo=}}"},
}

func hasColon(content []byte) bool { return bytes.Contains(content, []byte(":")) }

func TestDecodeData(t *testing.T) {
	t.Parallel()
	for _, tt := range decodeTests {
		if got := placeholder.Replace(DecodeData([]byte(tt.text), hasColon)).Text; string(got) != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func FuzzDecodeData(f *testing.F) {
	for _, tt := range decodeTests {
		f.Add([]byte(tt.text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		hidden, decoded := DecodeData(text, hasColon)
		if bytes.Count(hidden, []byte("\n")) != bytes.Count(text, []byte("\n")) {
			t.Fatalf("%q has other lines than %q", hidden, text)
		}
		for _, r := range decoded {
			if string(hidden[r.Start:r.End]) != HiddenData || strings.Contains(r.Value, "\n") {
				t.Fatalf("bad replacement %+v in %q", r, hidden)
			}
		}
	})
}
