package eds

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// sniffLen is how much of a file decides about its format.
const sniffLen = 4096

var (
	// textProtoLine is a line that occurs in text proto only: a field name before a brace, or an expanded Any.
	textProtoLine = lazy.Regexp(`(?m)^\s*(\w+\s*[{<]\s*$|\w+\s*:?\s*[{<].*[}>]\s*$|\[[\w./]+/[\w.]+\]\s*[{<])`)
	// textProtoField begins a message at the left margin, where a mapping of YAML has nothing but keys, or is a field
	// behind a string in the same line.
	textProtoField = lazy.Regexp(`(?m)^(\w+[ \t]*[{<]([^{]|$)|\w+:[ \t]*("[^"\n]*"|'[^'\n]*')[ \t]+\w+[ \t]*[:{<])`)
	// textProtoColon is what begins a message or a flow mapping.
	textProtoColon = lazy.Regexp(`(?m)^\w+:[ \t]*[{<][ \t]*$`)
	yamlFlowLine   = lazy.Regexp(`(?m)^\s*[\w@"']+\s*:\s`)
)

// detectFormat finds the format of a file from its content; the extension decides only between readings that are both
// possible.
func detectFormat(src []byte, suffix string) Format {
	head := src[:min(len(src), sniffLen)]
	ext := strings.ToLower(suffix)
	switch ext {
	case ".yaml", ".yml", ".json", ".jsonl", ".ndjson": // a stray control character does not make it binary
		if strings.HasPrefix(ext, ".y") && !isBinary(document.ToUTF8(head)) {
			return YAML // yaml-cpp finds UTF-16 and UTF-32 without a byte order mark
		}
		if bytes.IndexByte(head, 0) >= 0 && isBinary(head) && isBinary(bytes.ReplaceAll(head, []byte{0}, []byte{1})) {
			return Binary // a few NULs among much text do neither: Envoy's readers take them
		}
	default:
		if isBinary(head) {
			return Binary
		}
	}
	trimmed := bytes.TrimLeft(bytes.TrimPrefix(head, []byte("\ufeff")), " \t\r\n")
	switch ext {
	case ".yaml", ".yml":
		return YAML
	case ".jsonl", ".ndjson":
		return JSONLines
	case ".pb":
		if looksLikeResponse(src) || !hasEnvoyMark(src) {
			return Binary
		}
	case ".pb_text", ".textproto", ".txtpb", ".textpb", ".prototxt", ".pbtxt":
		if len(trimmed) == 0 || !bytes.HasPrefix(trimmed, []byte("{")) && textProtoLine().Match(head) || textProtoColon().Match(head) || isTextProto(src) {
			return TextProto
		}
	}
	if len(trimmed) > 0 && (trimmed[0] == '{' || trimmed[0] == '[') {
		if ext == "" || ext == ".json" || jsonFirst(trimmed) {
			return JSON
		}
		return YAML
	}
	if ext == ".json" && (len(trimmed) == 0 || trimmed[0] == '/') {
		return JSON
	}
	if textProtoField().Match(head) || textProtoColon().Match(head) && noFlow(src) {
		return TextProto
	}
	if m := textProtoLine().FindIndex(head); m != nil && !strings.Contains(string(head[m[0]:m[1]]), ": ") {
		if y := yamlFlowLine().FindIndex(head); y == nil || y[0] > m[0] {
			return TextProto
		}
	}
	return YAML
}

// isTextProto tells whether a whole text can be text proto.
func isTextProto(src []byte) bool {
	_, err := textpb.Parse(src)
	return err == nil
}

// noFlow tells whether a text can be text proto and no flow mappings of YAML, which have a comma between their entries.
func noFlow(src []byte) bool {
	root, err := textpb.Parse(src)
	if err != nil {
		return false
	}
	some := false
	root.Walk(func(n *textpb.Node) bool {
		for i := 1; i < len(n.Fields); i++ {
			from, to := n.Fields[i-1].End, n.Fields[i].NameOffset
			some = some || from <= to && bytes.IndexByte(src[from:to], ',') < 0
		}
		return !some
	})
	return some
}

// jsonFirst tells whether a text that begins with a bracket looks like JSON rather than flow YAML: its first key is
// quoted, or it is a list of objects.
func jsonFirst(trimmed []byte) bool {
	rest := bytes.TrimLeft(trimmed[1:], " \t\r\n")
	return len(rest) == 0 || rest[0] == '"' || rest[0] == '}' || rest[0] == ']' || trimmed[0] == '[' && rest[0] == '{'
}

// isBinary tells whether the bytes are no text: a NUL, or more than one in two hundred is a control character that no
// text format has, or no UTF-8.
func isBinary(head []byte) bool {
	if bytes.HasPrefix(head, []byte{0xff, 0xfe}) || bytes.HasPrefix(head, []byte{0xfe, 0xff}) {
		return false // UTF-16
	}
	bad, size := 0, len(head)
	if bytes.IndexByte(head, 0) >= 0 {
		return true
	}
	for len(head) > 0 {
		c, n := utf8.DecodeRune(head)
		if c < ' ' && c != '\t' && c != '\n' && c != '\r' && c != '\f' && c != 0x1b || c == utf8.RuneError && n == 1 && len(head) > utf8.UTFMax {
			bad++
		}
		head = head[n:]
	}
	return bad > 0 && bad*200 > size
}

// spanOf is where a range of the reader's text stands in the file.
func (r *reader) spanOf(start, end int) diag.Span {
	if r.host.IsValid() {
		return r.host.TextSpan(start, end)
	}
	return spanOf(r.src, start, end)
}

// spanOf is the span of a range of bytes of a file.
func spanOf(src []byte, start, end int) diag.Span {
	at := func(offset int) diag.Position {
		before := src[:offset]
		line := 1 + bytes.Count(before, []byte("\n"))
		return diag.Position{Line: line, Column: 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])}
	}
	return diag.Span{Start: at(start), End: at(end)}
}
