package document

import "bytes"

// Text is the decoded value of a scalar: escapes resolved, lines folded, quotes removed; of an alias it is that of its
// target, of a collection it is empty. JSON strings are decoded, JSON numbers and literals are as written. Bytes that
// are not UTF-8 stay as they are.
func (n Node) Text() string { return string(n.TextBytes()) }

// TextBytes is Text without a copy where the text is in the source as it is read. It must not be changed.
func (n Node) TextBytes() []byte {
	n = n.Target()
	if n.i == 0 {
		return nil
	}
	r := n.record()
	if r.kind != Scalar {
		return nil
	}
	if r.raw {
		start, end := r.rawRange()
		return n.d.file.src[start:end]
	}
	return n.decode(nil)
}

// rawRange is the range of a raw scalar's text.
func (r *record) rawRange() (start, end uint32) {
	if r.style == SingleQuoted || r.style == DoubleQuoted {
		return r.start + 1, r.end - 1
	}
	return r.start, r.end
}

// decode reads the text of a scalar again, and notes where it comes from when pieces is not nil.
func (n Node) decode(pieces *[]piece) []byte {
	d, r := n.d, n.record()
	if r.raw {
		start, end := r.rawRange()
		if pieces != nil {
			*pieces = []piece{{0, int(end - start), int(start), int(end - start)}}
		}
		return d.file.src[start:end]
	}
	if d.Format == JSON {
		return decodeJSONString(d.file.src, int(r.start), int(r.end), pieces)
	}
	c := cursor{src: d.file.src, pos: int(r.start), newline: d.file.lineBreak}
	out := textBuilder{text: make([]byte, 0, r.end-r.start), pieces: pieces}
	if r.style == Literal || r.style == Folded {
		c.lineStart = max(bytes.LastIndexByte(c.src[:c.pos], c.newline)+1, d.file.bom)
		c.readBlockScalar(d.margins[n.i], &out)
		if pieces != nil {
			clampPieces(*pieces, int(r.end))
		}
	} else {
		c.src = c.src[:r.end]
		c.unfold(r.style, &out)
	}
	return out.text
}
