package redact

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Text returns a file in UTF-8 with an asterisk for each character of its secrets, so that lines and columns stay valid.
func Text(src []byte) []byte {
	s := NewSource(src, nil)
	return s.Masked(0, len(s.Text))
}

// Source masks the secrets in parts of a file. In a large file it searches only around the parts that are asked for.
type Source struct {
	Text []byte // in UTF-8, secrets included

	docs     []*document.Document // nil if the whole text is searched at once
	searched span
	hidden   []span // ordered and disjoint; complete within searched
}

// searchSize is the number of bytes that are searched at a time, so that neighbouring lines share the work.
const searchSize = 256 << 10

// NewSource returns the Source of a file. If the caller has parsed it, the documents save doing so again.
func NewSource(src []byte, docs []*document.Document) *Source {
	s := &Source{Text: document.ToUTF8(src)}
	if len(s.Text) > searchSize && describesAll(docs, s.Text) {
		s.docs = docs
	}
	return s
}

// describesAll reports whether documents are the complete tree of a text, and not of a cleaned or rendered version of it.
func describesAll(docs []*document.Document, text []byte) bool {
	if len(docs) == 0 {
		return false
	}
	for _, doc := range docs {
		src := doc.Source()
		if len(src) != len(text) || &src[0] != &text[0] || doc.Root.Kind() == document.Scalar {
			return false
		}
	}
	_, end := docs[len(docs)-1].Offsets()
	return len(bytes.TrimSpace(text[end:])) == 0
}

// Masked returns a range of Text as the function Text does. The result must not be changed.
func (s *Source) Masked(start, end int) []byte {
	if start < s.searched.start || end > s.searched.end {
		s.search(span{start, min(len(s.Text), max(end, start+searchSize))})
	}
	first, _ := slices.BinarySearchFunc(s.hidden, start+1, func(secret span, offset int) int { return secret.end - offset })
	var out []byte
	copied := start
	for _, secret := range s.hidden[first:] {
		if secret.start >= end {
			break
		}
		from := max(secret.start, start)
		out = append(out, s.Text[copied:from]...)
		copied = min(secret.end, end)
		out = appendAsterisks(out, s.Text[from:copied])
	}
	if out == nil {
		return s.Text[start:end]
	}
	return append(out, s.Text[copied:end]...)
}

func (s *Source) search(part span) {
	var found *scanner
	if s.docs == nil {
		found = scan(s.Text)
	} else {
		found = scanPart(s.Text, s.docs, part)
	}
	s.searched = found.part
	s.hidden = merged(found.hidden)
}

func appendAsterisks(out, secret []byte) []byte {
	for len(secret) > 0 {
		r, size := utf8.DecodeRune(secret)
		if unicode.IsSpace(r) {
			out = append(out, secret[:size]...)
		} else {
			out = append(out, '*')
		}
		secret = secret[size:]
	}
	return out
}

// merged sorts spans in place and joins those that touch.
func merged(spans []span) (out []span) {
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	for _, s := range spans {
		if last := len(out) - 1; last >= 0 && s.start <= out[last].end {
			out[last].end = max(out[last].end, s.end)
		} else {
			out = append(out, s)
		}
	}
	return out
}
