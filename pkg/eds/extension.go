package eds

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// envoyParser is the reader that Envoy chooses for a file by its extension (MessageUtil::loadFromFile).
func envoyParser(suffix string) Format {
	switch strings.ToLower(suffix) {
	case ".yaml", ".yml":
		return YAML
	case ".pb":
		return Binary
	case ".pb_text":
		return TextProto
	}
	return JSON
}

// extension reports a file whose content is not what Envoy takes its extension for.
func (r *reader) extension(content Format) {
	if isStream(r.name) && r.depth == 0 || len(r.file.Resources) == 0 {
		return
	}
	first := r.file.Resources[0]
	switch first.Shape {
	case ShapeBootstrap, ShapeResponse, ShapeCDS:
	default:
		return
	}
	if !r.readFromFile(first) || hasRule(first.Problems, "template-unrendered") {
		return
	}
	parser := envoyParser(r.suffix)
	if parser == content || parser == YAML && content == JSON {
		return
	}
	extension := "no extension"
	if r.suffix != "" {
		extension = fmt.Sprintf("the extension %q", r.suffix)
	}
	p := diag.Problem{
		Rule:    "file-extension-mismatch",
		Message: fmt.Sprintf("the content is %s, but Envoy reads a file with %s as %s", formatWords[content], extension, formatWords[parser]),
		Hint:    "change the extension to " + formatSuffixes[content],
	}
	if encoding := wideEncoding(r.src); encoding != "" && parser == JSON { // only the reader of YAML could convert it
		p.Message = fmt.Sprintf("the file is in %s, but Envoy reads a file with %s as JSON in UTF-8", encoding, extension)
		p.Hint = "save the file as UTF-8 without a byte order mark"
	}
	if content == YAML || content == JSON {
		p.Span = r.spanOf(0, min(1, len(r.src)))
	}
	if !r.misread(&p, first, content, parser) {
		return
	}
	if p.Rule == "file-extension-mismatch" && (first.Shape == ShapeBootstrap || first.Shape == ShapeCDS) {
		reject := diag.Reject // the registry speaks of EDS files
		p.Envoy.Effect = &reject
	}
	for _, res := range r.file.Resources {
		res.Around = append(res.Around[:len(res.Around):len(res.Around)], p)
	}
}

// wideEncoding names the encoding of a text, or returns "" if it is UTF-8.
func wideEncoding(src []byte) string {
	switch {
	case bytes.Equal(document.ToUTF8(src), src):
		return ""
	case bytes.Contains(src[:min(len(src), 4)], []byte{0, 0}):
		return "UTF-32"
	}
	return "UTF-16"
}

// misread adds what Envoy says when it reads the text with the wrong parser; false when that reads it all the same.
func (r *reader) misread(p *diag.Problem, first *Resource, content, parser Format) bool {
	w := decode.Location{Root: envoyapi.ResponseMessage, File: r.name}
	if first.Source == FromBootstrap {
		w = decode.Location{Root: envoyapi.BootstrapMessage}
	}
	var se *document.SyntaxError
	switch parser {
	case JSON:
		_, err := document.ParseJSON(r.src, r.opts.Limits)
		if !errors.As(err, &se) {
			return false // JSON after all
		}
		p.Envoy.Message = w.ParseErrorText(jsonErrorText(w.Root, "", cmp.Or(notAnObject(r.src), se.Envoy)))
	case YAML:
		p.Envoy.Message = w.InFile("Unable to convert YAML as JSON: " + string(r.src[:min(200, len(r.src))]))
		if _, err := document.ParseYAML(r.src, r.opts.Limits); errors.As(err, &se) {
			p.Envoy.Message = w.InFile(se.Envoy)
		}
	case TextProto:
		p.Envoy.Message = w.InFile(fmt.Sprintf("Unable to parse file %q as a text protobuf (type %s)", r.name, w.Root))
	case Binary:
		p.Envoy.Message = r.asBytes(first.Source, content)
		if p.Envoy.Message == "" {
			p.Rule = "file-eds-pb-garbage"
			p.Message = "the content is not binary protobuf: Envoy silently treats an unreadable .pb file as empty"
		}
	}
	return true
}

// asBytes is what Envoy says of the fields that a text seems to have when it is read as binary protobuf, up to where it
// cannot be: empty when it takes them.
func (r *reader) asBytes(source Source, content Format) string {
	number, _, _ := protowire.ConsumeTag(r.src)
	switch {
	case source == FromBootstrap:
		m, _ := salvageBootstrap(r.src)
		if found := r.wireProblems(m.ProtoReflect(), nil, nil); len(found) > 0 && decode.RefusesBootstrap(found[0]) {
			return "Protobuf message (" + found[0].Envoy.Message + ") has unknown fields"
		}
	case source != FromFile && content == JSON: // the brace begins a group, whose field is kept until the damage is met
		return fmt.Sprintf("Protobuf message (type %s(root) with unknown field set {%d}) has unknown fields", envoyapi.ResponseMessage, number)
	}
	return ""
}

// notAnObject is what protobuf's reader says of a text that does not begin with an object: a message is wanted, so no
// other kind is tried. It is empty when there is no such text.
func notAnObject(src []byte) string {
	start := bytes.TrimLeft(src, " \t\r\n")
	if len(start) == 0 || start[0] == '{' {
		return ""
	}
	first := rune(start[0])
	if first >= utf8.RuneSelf {
		first = utf8.RuneError // the first byte of a character, as logs are read
	}
	return fmt.Sprintf("unexpected character: '%c'; expected '{'", first)
}

var formatSuffixes = map[Format]string{YAML: ".yaml", JSON: ".json", Binary: ".pb", TextProto: ".pb_text"}

var formatWords = map[Format]string{YAML: "YAML", JSON: "JSON", Binary: "binary protobuf", TextProto: "text protobuf"}

// readFromFile tells whether Envoy reads the text of a resource from a file.
func (r *reader) readFromFile(res *Resource) bool {
	switch res.Source {
	case FromBootstrap, FromCDS, FromFile:
		return true
	}
	return false
}

// isOutput reports whether a name stands for the output of another program.
func isOutput(name string) bool { return name == "<stdin>" || strings.HasPrefix(name, "render://") }

// isStream reports whether a name is standard input or a pipe of the shell, and so says nothing about the file that Envoy reads.
func isStream(name string) bool {
	return isOutput(name) || name == "/dev/stdin" || strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
}
