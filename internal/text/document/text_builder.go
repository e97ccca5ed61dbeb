package document

import "bytes"

// textBuilder collects the decoded text of a scalar. A nil builder discards it.
type textBuilder struct {
	text      []byte
	pieces    *[]piece // receives the origin of each part of the text, unless nil
	protected int      // length of the prefix that limitFinalNewlines leaves alone
}

// copy appends src[from:to].
func (b *textBuilder) copy(src []byte, from, to int) {
	if b != nil {
		b.noteOrigin(to-from, from, to)
		b.text = append(b.text, src[from:to]...)
	}
}

// write appends text that replaces a range of the source.
func (b *textBuilder) write(text string, from, to int) {
	if b != nil {
		b.noteOrigin(len(text), from, to)
		b.text = append(b.text, text...)
	}
}

// repeat calls write n times.
func (b *textBuilder) repeat(text string, n, from, to int) {
	for range n {
		b.write(text, from, to)
	}
}

// writeEscaped appends the value of an escape sequence. Envoy trims neither that nor the byte after it.
func (b *textBuilder) writeEscaped(text string, from, to int) {
	if b != nil {
		b.write(text, from, to)
		b.protected = len(b.text) + 1
	}
}

func (b *textBuilder) noteOrigin(length, from, to int) {
	if b.pieces != nil && length > 0 {
		*b.pieces = appendPiece(*b.pieces, piece{len(b.text), length, from, to - from})
	}
}

// limitFinalNewlines leaves at most n newlines at the end. A text of nothing but newlines becomes empty.
func (b *textBuilder) limitFinalNewlines(n int) {
	if b == nil {
		return
	}
	length := max(len(bytes.TrimRight(b.text, "\n")), b.protected)
	if length > 0 {
		length = min(length+n, len(b.text))
	}
	b.text = b.text[:length]
	if b.pieces != nil {
		*b.pieces = truncatePieces(*b.pieces, length)
	}
}
