package eds

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// instead are words of files that speak of endpoints but hold no assignment, and where there is one instead.
var instead = []struct{ words, hint string }{
	{"dynamic_active_clusters dynamicActiveClusters dynamic_warming_clusters dynamicWarmingClusters", "to include EDS assignments, use /config_dump?include_eds or edsctl fetch --admin URL --with-clusters"},
	{"EndpointSlice", "convert it to an assignment with edsctl create --endpoint-slice FILE"},
	{"xds_servers", "this is a gRPC bootstrap; query its server with edsctl fetch NAME --bootstrap FILE"},
}

// insteadOf is a hint about a file without an assignment; empty when nothing is known of it.
func insteadOf(src []byte) string {
	for _, i := range instead {
		for word := range bytes.FieldsSeq([]byte(i.words)) {
			if bytes.Contains(src, word) {
				return i.hint
			}
		}
	}
	return ""
}

// syntaxHint is the remedy for an error of the readers that has one.
func (r *reader) syntaxHint(se *document.SyntaxError, format Format) string {
	switch {
	case strings.HasPrefix(se.Message, "unexpected character: '/'"), strings.HasPrefix(se.Message, "unexpected character: '#'"):
		return "JSON does not allow comments"
	case se.Message == "unknown token" && r.depth == 0:
		if c, ok := runeAt(r.src, se.Span.Start); ok && strings.ContainsRune("@`%", c) {
			return fmt.Sprintf("put it in quotes: an unquoted YAML value cannot start with %c", c)
		}
	case format == YAML && r.depth == 0 && !strings.Contains(se.Message, "flow") && indentedWithTab(r.src, se.Span.Start.Line):
		return "this line is indented with a tab; YAML needs spaces"
	}
	return ""
}

// indentedWithTab reports whether a line has a tab before its first word.
func indentedWithTab(src []byte, number int) bool {
	for line := range bytes.Lines(src) {
		number--
		if number == 0 {
			indent := line[:len(line)-len(bytes.TrimLeft(line, " \t"))]
			return bytes.ContainsRune(indent, '\t')
		}
	}
	return false
}

// runeAt is the character at a position of a text in UTF-8 whose lines end with a line feed.
func runeAt(src []byte, at diag.Position) (r rune, ok bool) {
	line := 1
	for l := range bytes.Lines(src) {
		if line++; line <= at.Line {
			continue
		}
		text := []rune(string(l))
		if i := at.Column - 1; i >= 0 && i < len(text) {
			return text[i], true
		}
		break
	}
	return 0, false
}
