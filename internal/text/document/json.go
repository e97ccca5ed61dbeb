package document

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/edsctl/edsctl/pkg/diag"
)

// maxJSONDepth is the number of levels of nesting that protobuf's reader accepts.
const maxJSONDepth = 100

// ParseJSON reads one JSON value as protobuf's C++ reader does in the legacy mode that Envoy uses: trailing commas,
// single quotes, keys without quotes and control characters in strings are fine, comments, a byte order mark, NaN and
// a second value are not. The error is a *SyntaxError.
func ParseJSON(src []byte, lim Limits) (*Document, error) {
	lim = lim.withDefaults()
	if err := lim.checkSize(src); err != nil {
		return nil, err
	}
	return parseJSON(&file{src: src})
}

func parseJSON(f *file) (*Document, error) {
	p := &jsonParser{src: f.src, file: f, doc: &Document{Format: JSON, file: f, nodes: newArena(len(f.src) / jsonBytesPerNode)}}
	root, ok := p.document()
	if !ok {
		if root != 0 {
			p.doc.Root = Node{p.doc, root}
			p.err.Read = p.doc
		}
		return nil, p.err
	}
	r := p.doc.nodes.at(root)
	p.doc.Root, p.doc.start, p.doc.end = Node{p.doc, root}, r.start, r.end
	return p.doc, nil
}

// ParseJSONLines reads a file of one JSON value a line, or of several values in a row. A value that is broken ends
// the reading: the documents before it are returned with the *SyntaxError.
func ParseJSONLines(src []byte, lim Limits) ([]*Document, error) {
	lim = lim.withDefaults()
	if err := lim.checkSize(src); err != nil {
		return nil, err
	}
	f := &file{src: src}
	var docs []*Document
	for pos := 0; ; {
		p := &jsonParser{src: src, file: f, pos: pos}
		if !p.skip() {
			return docs, nil
		}
		// The first chunk of the arena must not be sized for all that follows.
		rest := src[p.pos:]
		if n := bytes.IndexByte(rest, '\n'); n >= 0 {
			rest = rest[:n]
		}
		p.doc = &Document{Format: JSON, file: f, nodes: newArena(len(rest) / jsonBytesPerNode), start: uint32(p.pos)}
		root, ok := p.value()
		if !ok {
			return docs, p.err
		}
		p.doc.Root, p.doc.end = Node{p.doc, root}, uint32(p.pos)
		docs = append(docs, p.doc)
		pos = p.pos
	}
}

// jsonParser reads a value and builds its tree.
type jsonParser struct {
	src   []byte
	file  *file
	doc   *Document
	pos   int
	depth int
	err   *SyntaxError
}

// fail records the first error at an offset, in protobuf's words; false, for the caller to return.
func (p *jsonParser) fail(at int, reason string) bool {
	if p.err != nil {
		return false
	}
	end := at
	if at < len(p.src) {
		_, size := utf8.DecodeRune(p.src[at:])
		end += size
	}
	e := &SyntaxError{Span: p.file.span(at, end), Message: strings.ToLower(reason[:1]) + reason[1:], Envoy: reason}
	if reason == "JSON content was too deeply nested" {
		e.Rule, e.Message = "nesting-too-deep", fmt.Sprintf("JSON is nested deeper than %d levels", maxJSONDepth)
	}
	p.err = e
	return false
}

func (p *jsonParser) failEOF() bool { return p.fail(len(p.src), "unexpected EOF") }

// char is the byte at pos as protobuf shows it in an error text.
func (p *jsonParser) char() string {
	if c := p.src[p.pos]; c < utf8.RuneSelf {
		return string(rune(c))
	}
	return string(utf8.RuneError)
}

// skip passes white space; false at the end.
func (p *jsonParser) skip() bool {
	p.pos = whitespace.skip(p.src, p.pos)
	return p.pos < len(p.src)
}

// peek skips white space and returns the next byte.
func (p *jsonParser) peek() byte {
	p.skip()
	return byteAt(p.src, p.pos)
}

// expect passes a literal behind white space or fails.
func (p *jsonParser) expect(literal string) bool {
	p.skip()
	next := p.src[p.pos:min(p.pos+len(literal), len(p.src))]
	if string(next) == literal {
		p.pos += len(next)
		return true
	}
	if len(next) < len(literal) { // even if what is there already differs
		return p.failEOF()
	}
	return p.fail(p.pos, fmt.Sprintf("unexpected character: '%s'; expected '%s'", p.char(), literal))
}

// document reads the only value of a file. Envoy expects a message, so it misses a brace where no value begins.
func (p *jsonParser) document() (uint32, bool) {
	if !p.skip() {
		return 0, p.failEOF()
	}
	if !isJSONValue(p.src[p.pos]) {
		isBOM := bytes.HasPrefix(p.src[p.pos:], utf8BOM)
		p.expect("{")
		if isBOM {
			p.err.Rule, p.err.Message = "json-bom", "the JSON document begins with a byte order mark"
		}
		return 0, false
	}
	root, ok := p.value()
	if ok && p.skip() {
		return root, p.fail(p.pos, "extraneous characters after end of JSON object")
	}
	return root, ok
}

// isJSONValue tells whether a value can begin with c.
func isJSONValue(c byte) bool {
	return c == '{' || c == '[' || c == '"' || c == '\'' || c == '-' || c >= '0' && c <= '9' || c == 't' || c == 'f' || c == 'n'
}

func (p *jsonParser) value() (uint32, bool) {
	if !p.skip() {
		return 0, p.failEOF()
	}
	switch c := p.src[p.pos]; c {
	case '{':
		return p.collection(Mapping, '}')
	case '[':
		return p.collection(Sequence, ']')
	case '"', '\'':
		if c == '\'' {
			p.lenient(singleQuotes, p.pos, p.pos+1)
		}
		return p.str(c)
	case 't':
		return p.literal("true")
	case 'f':
		return p.literal("false")
	case 'n':
		return p.literal("null")
	default:
		if c != '-' && (c < '0' || c > '9') {
			return 0, p.fail(p.pos, fmt.Sprintf("unexpected character: '%s'", p.char()))
		}
		return p.number()
	}
}

func (p *jsonParser) literal(word string) (uint32, bool) {
	start := uint32(p.pos)
	if !p.expect(word) {
		return 0, false
	}
	return p.doc.nodes.add(record{start: start, end: uint32(p.pos), kind: Scalar, style: Plain, raw: true}), true
}

// broken ends a collection with what cannot be read, which begins behind an offset: a collection that was begun, or
// anything else as a node of the kind Broken. It returns the collection, and false.
func (p *jsonParser) broken(list *children, id uint32, at int, style Style) (uint32, bool) {
	if id == 0 {
		p.pos = at
		p.skip()
		id = p.doc.nodes.add(record{start: uint32(p.pos), end: uint32(p.pos), kind: Broken, style: style})
	}
	list.add(id)
	p.doc.nodes.at(list.parent).end = uint32(p.pos)
	return list.parent, false
}

// collection reads an array or an object.
func (p *jsonParser) collection(kind Kind, closing byte) (uint32, bool) {
	if p.depth == maxJSONDepth {
		return 0, p.fail(p.pos+1, "JSON content was too deeply nested")
	}
	id := p.doc.nodes.add(record{start: uint32(p.pos), kind: kind, style: Flow})
	list := children{arena: &p.doc.nodes, parent: id}
	p.pos++
	p.depth++
	for index := 0; p.peek() != closing; index++ {
		if index > 0 {
			if byteAt(p.src, p.pos) != ',' {
				p.fail(p.pos, "expected ','")
				return p.broken(&list, 0, p.pos, Block)
			}
			if p.pos++; p.peek() == closing {
				p.lenient(trailingComma, p.pos, p.pos+1)
				break
			}
		}
		if kind == Mapping {
			key, ok := p.key()
			if !ok || !p.expect(":") {
				return p.broken(&list, 0, p.pos, Block)
			}
			list.add(key)
		}
		start := p.pos
		value, ok := p.value()
		if !ok {
			step := diag.Step{Index: index}
			if kind == Mapping {
				step = diag.Step{Name: Node{p.doc, list.last}.Text()}
			}
			p.err.Path = append(diag.Path{step}, p.err.Path...)
			return p.broken(&list, value, start, Plain)
		}
		list.add(value)
	}
	p.pos++
	p.depth--
	p.doc.nodes.at(id).end = uint32(p.pos)
	return id, true
}

// A key without quotes is an identifier, [A-Za-z_][A-Za-z0-9_]*, that is not reserved.
var (
	identifierStart = setOf(letters + "_")
	identifierBytes = setOf(alphanumeric + "_")
	reservedWords   = map[string]bool{"null": true, "true": true, "false": true}
)

// key reads the name of a member: a string or a bare word.
func (p *jsonParser) key() (uint32, bool) {
	if p.pos == len(p.src) {
		return 0, p.failEOF()
	}
	if c := p.src[p.pos]; c == '"' || c == '\'' {
		if c == '\'' {
			p.lenient(singleQuotes, p.pos, p.pos+1)
		}
		return p.str(c)
	}
	start := p.pos
	p.pos = identifierBytes.skip(p.src, start)
	if !identifierStart[p.src[start]] || reservedWords[string(p.src[start:p.pos])] {
		return 0, p.fail(start, "expected bare word")
	}
	p.lenient(bareKey, start, p.pos)
	return p.doc.nodes.add(record{start: uint32(start), end: uint32(p.pos), kind: Scalar, style: Plain, raw: true}), true
}
