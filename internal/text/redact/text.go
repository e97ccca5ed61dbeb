package redact

import (
	"bytes"
	"errors"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/text/document"
)

// InText returns the secrets of files in YAML, JSON or text protobuf, which need not be well formed.
func InText(files ...[]byte) Secrets {
	var values []string
	for _, src := range files {
		values = append(values, scan(document.ToUTF8(src)).values...)
	}
	return newSecrets(values)
}

// scanner finds the secrets of one file.
type scanner struct {
	src      []byte
	part     span // nodes outside it are skipped
	needsAll bool // searching the part alone is unsafe or no faster
	hidden   []span
	values   []string
	keys     map[string]keyKind
	aliased  map[document.Node]bool // anchors that were searched as secrets

	// These are about the configuration inside Kubernetes Secrets.
	confidential []string        // the values that are hidden
	names        map[string]bool // those that are not
}

// place says what the keys around a node mean for its text.
type place struct {
	secret     bool // all text is secret
	headers    bool // keys may be the names of headers
	freeText   bool // generated keys are secret, as they are among headers
	kubeSecret bool // it is the data of a Kubernetes Secret, or configuration in that data
	depth      int  // of files that are embedded as text
}

// keyKind holds the answers for one key. A large file repeats few keys many times.
type keyKind struct {
	folded            string
	holds, secret     bool
	headers, freeText bool
	mayNameSecret     bool
	table             bool
}

func newScanner(src []byte, part span) *scanner {
	return &scanner{src: src, part: part, keys: map[string]keyKind{}, aliased: map[document.Node]bool{}, names: map[string]bool{}}
}

// scan finds all secrets of a file.
func scan(src []byte) *scanner {
	s := newScanner(src, span{0, len(src)})
	if len(src) > searchSize && !mayHaveSecrets(src) { // the words that it looks for may be misspelt, so only where time matters
		return s
	}
	docs, err := document.Parse(src, document.Limits{})
	if len(docs) > 0 && len(docs[0].Outer()) != len(src) { // binary data that was taken for UTF-16 once more
		docs, err = nil, errors.ErrUnsupported
	}
	s.documents(docs, err, 0, len(src), place{})
	s.forms(0, len(src))
	return s
}

// longestForm bounds the length of a secret that findForms recognises. The largest PEM keys have 13 KB.
const longestForm = 16 << 10

// scanPart finds at least the secrets in a part of a file that has been parsed completely.
func scanPart(src []byte, docs []*document.Document, part span) *scanner {
	s := newScanner(src, part)
	for _, doc := range docs {
		s.node(doc.Root, place{})
	}
	if s.needsAll && s.isPartial() {
		return scanPart(src, docs, span{0, len(src)})
	}
	s.forms(max(part.start-longestForm, 0), min(part.end+longestForm, len(src)))
	return s
}

func (s *scanner) isPartial() bool { return s.part != span{0, len(s.src)} }

// forms hides the secrets in a range that can be recognised anywhere, even in a comment.
func (s *scanner) forms(start, end int) {
	if !mayHaveSecrets(s.src[start:end]) {
		return
	}
	for _, secret := range findForms(string(s.src[start:end])) {
		s.hide(start+secret.start, start+secret.end)
	}
}

// documents searches the documents in a range of the file, and searches it line by line if they are incomplete.
func (s *scanner) documents(docs []*document.Document, err error, start, end int, at place) {
	structured := err == nil
	for _, doc := range docs {
		structured = structured && doc.Root.Kind() != document.Scalar
		if doc.Root.Kind() != document.Scalar {
			s.node(doc.Root, at)
		}
	}
	if !structured || textProtoBlock().Match(s.src[start:end]) {
		s.findUnparsed(start, end, at.kubeSecret || HasKubernetesSecret(s.src[start:end]))
	}
}

// maxEmbedding bounds the depth of files that are embedded as text in others.
const maxEmbedding = 3

func (s *scanner) node(n document.Node, at place) {
	if s.isPartial() {
		if start, end := n.OuterOffsets(); end < s.part.start || start > s.part.end {
			return
		}
		s.needsAll = s.needsAll || n.Anchor() != "" // an alias anywhere may make it a secret
	}
	switch n.Kind() {
	case document.Alias:
		if at.secret && !s.aliased[n.Target()] {
			s.aliased[n.Target()] = true
			s.node(n.Target(), at)
		}
	case document.Sequence:
		for item := n.First(); item.IsValid(); item = item.Next() {
			s.node(item, at)
		}
	case document.Mapping:
		s.mapping(n, at)
	case document.Scalar:
		s.scalar(n, at)
	}
}

func (s *scanner) scalar(n document.Node, at place) {
	text := n.TextBytes()
	mayBeFile := at.depth < maxEmbedding && bytes.ContainsAny(text, "\n{")
	isSecretEntry := at.kubeSecret && at.depth == 0
	mayBeConfiguration := mayBeFile && bytes.IndexByte(text, ':') >= 0 // unlike lines of base64
	switch {
	case isSecretEntry && !mayBeConfiguration:
		s.hideScalar(n)
	case at.secret, at.kubeSecret && at.freeText:
		if s.hideScalar(n) && at.kubeSecret {
			s.confidential = append(s.confidential, n.Text())
		}
	case isSecretEntry, mayBeFile && mayHaveSecrets(text):
		s.needsAll = s.needsAll || len(text) > searchSize // otherwise each part would parse it again
		docs, err := n.Embedded(document.YAML, document.Limits{})
		start, end := n.OuterOffsets()
		s.documents(docs, err, start, end, place{kubeSecret: at.kubeSecret, depth: at.depth + 1})
	case (at.freeText || at.headers) && len(findGenerated(n.Text())) > 0:
		s.hideScalar(n)
	case bytes.IndexByte(text, ' ') >= 0 && mayHaveSecrets(text):
		s.prose(n)
	case at.kubeSecret:
		s.names[n.Text()] = true
	}
}

// prose hides the secret fields that a scalar quotes, as the reason for a rejection in a config dump may.
func (s *scanner) prose(n document.Node) {
	start, end := n.OuterOffsets()
	for _, secret := range findFields(string(s.src[start:end])) {
		s.hide(start+secret.start, start+secret.end)
	}
}

func (s *scanner) kindOf(key document.Node) keyKind {
	kind, ok := s.keys[string(key.TextBytes())]
	if !ok {
		folded := respelt(fold(key.Text()))
		kind = keyKind{
			folded: folded, holds: holdsSecrets(folded), secret: isSecret(folded), mayNameSecret: IsSecretHeader(key.Text()),
			headers: listsHeaders(folded), freeText: isFreeText(folded), table: namesTable(folded),
		}
		s.keys[key.Text()] = kind
	}
	return kind
}

func (s *scanner) mapping(n document.Node, at place) {
	var namedBy string // the key that names a secret header
	isKubernetesSecret := false
	for key := n.First(); key.IsValid(); key = key.Next().Next() {
		switch folded := s.kindOf(key).folded; {
		case isHeaderName(folded):
			if IsSecretHeader(key.Next().Text()) {
				namedBy = folded
			}
		case folded == "kind":
			isKubernetesSecret = key.Next().Text() == "Secret"
		}
	}

	for key := n.First(); key.IsValid(); key = key.Next().Next() {
		kind, value := s.kindOf(key), key.Next()
		isScalar := value.Target().Kind() == document.Scalar
		isText := isScalar || listsText(value)
		inner := at
		inner.headers = at.headers || kind.headers
		inner.freeText = at.freeText || kind.freeText

		hide := at.secret || kind.hides(value)
		switch {
		case isKubernetesSecret && (kind.folded == "data" || kind.folded == "stringdata"):
			inner = place{kubeSecret: true}
		case isLabel(kind.folded) && isScalar:
			hide = false
			inner.freeText = false
		case isScalar && isUpstreamPath(kind.folded):
			hide = hide || len(findGenerated(value.Text())) > 0
		case isScalar && mayBeWebhookPath(kind, value):
			hide = true
		case kind.mayNameSecret && isSecretHeaderKey(key.Text(), at.headers, isText):
			hide = true
		case namedBy != "" && kind.folded != namedBy:
			mayBeMisspeltValue := namedBy == "key" && isScalar // a header has no other string
			hide = hide || isHeaderValue(kind.folded) || mayBeMisspeltValue
		}

		if hide && isScalar && isOmitted(value) {
			s.hideKey(key, kind)
		}
		inner.secret = hide
		s.node(value, inner)
	}
}

// mayBeWebhookPath reports whether a scalar is a path with a generated key in it, other than one that requests are matched against.
func mayBeWebhookPath(kind keyKind, scalar document.Node) bool {
	isPath := bytes.HasPrefix(scalar.TextBytes(), []byte("/"))
	return isPath && !matchesPath(kind.folded) && len(findGenerated(scalar.Text())) > 0
}

// isOmitted reports whether nothing is written for a scalar, not even quotes.
func isOmitted(scalar document.Node) bool {
	return scalar.Text() == "" && scalar.Style() == document.Plain
}

// hides reports whether a key of this kind makes all text in its value secret.
func (k keyKind) hides(value document.Node) bool {
	switch {
	case k.holds:
		return true
	case value.Target().Kind() == document.Mapping:
		return k.table
	case value.Target().Kind() == document.Scalar:
		return k.secret
	}
	return k.secret && listsText(value)
}

// listsText reports whether a node is a list of values. A list of mappings has keys of its own, which say what is secret.
func listsText(n document.Node) bool {
	if n.Target().Kind() != document.Sequence {
		return false
	}
	for item := n.Target().First(); item.IsValid(); item = item.Next() {
		if item.Target().Kind() != document.Mapping {
			return true
		}
	}
	return false
}

// hideKey handles a key without a value, which is how "{inline_string:x}" and "{x}" are read.
func (s *scanner) hideKey(key document.Node, kind keyKind) {
	start, end := key.OuterOffsets()
	if colon := bytes.IndexByte(s.src[start:end], ':'); colon >= 0 {
		s.hide(start+colon+1, end)
	} else if !kind.holds && !kind.secret && strings.ContainsFunc(key.Text(), unicode.IsDigit) {
		s.hide(start, end)
	}
}

// hideScalar reports whether the scalar has anything to hide.
func (s *scanner) hideScalar(n document.Node) bool {
	text := n.Text()
	isBoolean := text == "true" || text == "false"
	if text == "" || isBoolean || variable().MatchString(text) {
		return false
	}

	start, end := n.OuterOffsets()
	if style := n.Style(); style == document.SingleQuoted || style == document.DoubleQuoted {
		start, end = start+1, end-1
	} else if style != document.Plain && (s.src[start] == '|' || s.src[start] == '>') {
		start++
	}
	s.values = append(s.values, text)
	s.hide(start, end)
	return true
}

// hide marks a range of the file as a secret.
func (s *scanner) hide(start, end int) {
	if start >= end || variable().Match(s.src[start:end]) {
		return
	}
	s.hidden = append(s.hidden, span{start, end})
	s.values = append(s.values, string(s.src[start:end]))
}
