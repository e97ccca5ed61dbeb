package redact

import (
	"bytes"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var (
	// field matches a key in YAML, JSON or text protobuf, also inside a quoted string, up to the start of its value.
	field = lazy.Regexp(`([A-Za-z@][\w-]*)\\*["']?[ \t]*(?::[ \t]*|[{<])|([A-Za-z][\w-]*)\\*"[ \t]+\\*"`)
	// quoted matches a complete string at the start of a text, and the delimiter that proves that it ends there.
	quoted = lazy.Regexp(`^(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)')[ \t]*(?:[,}\]>#\r\n]|[\w"]+ ?[:{]|$)`)
	// escaped matches such a string inside another one.
	escaped = lazy.Regexp(`^\\"((?:[^"\\\n]|\\\\\\.|\\[^"\n])*)\\"`)
	// word matches the start of a value that may name a header.
	word = lazy.Regexp(`^\\*["']?(?:request\.headers\[)?([\w:-]+)`)
	// blockStart matches the start of a value that is a mapping, and not the action of a template.
	blockStart = lazy.Regexp(`^(\r?\n|\{[^{%])`)
	// mappingStart is blockStart without lists.
	mappingStart = lazy.Regexp(`^(\r?\n\s*["']?\w|\{[^{%])`)
	// nextField matches a line that begins a field or ends a collection.
	nextField = lazy.Regexp(`^[-\s{]*(["']?[\w@.-]+["']?[ \t]*(:(\s|["{\[]|$)|\{)|[}\]#])`)
	// messageList matches the start of a list of mappings, or of a message in text protobuf, from the last byte before the value.
	messageList = lazy.Regexp(`^([{<]|.\s*([\[-]\s*\{|-\s+["']?[\w@]+["']?:\s))`)
	// textProtoBlock matches a message field without a colon. YAML reads it as part of a string.
	textProtoBlock = lazy.Regexp(`(?m)^[ \t]*\w+[ \t]*[{<]`)
)

// headerReach is the greatest distance, in fields, between the name of a header and its value.
const headerReach = 2

// unparsedField is a key in a text that has no tree.
type unparsedField struct {
	key        string
	at, value  int
	nearHeader bool
	isHeader   bool // the key is the name of a secret header
}

// findUnparsed hides the secrets in a range that has no tree. It hides too much rather than too little.
func (s *scanner) findUnparsed(start, end int, inKubernetesSecret bool) {
	entries := s.unparsedFields(start, end)
	covered := start
	for _, e := range entries {
		confidential := inKubernetesSecret && isFreeText(e.key)
		if e.value >= covered && (confidential || s.hasSecretValue(e, end)) {
			covered = s.hideValue(e.at, e.value, end)
		}
	}

	// Without a tree, any generated key may be the value of a header, unless it directly follows a label.
	labelled := map[int]bool{}
	for _, e := range entries {
		if isLabel(e.key) {
			labelled[end-len(bytes.TrimLeft(s.src[e.value:end], `\"'`))] = true
		}
	}
	for _, key := range findGenerated(string(s.src[start:end])) {
		if !labelled[start+key.start] {
			s.hide(start+key.start, start+key.end)
		}
	}
}

// unparsedFields returns the fields in a range, and marks those that may belong to a secret header.
func (s *scanner) unparsedFields(start, end int) (entries []unparsedField) {
	headersColumn := -1 // of the key of the list of headers around an entry
	lineStart := bytes.LastIndexByte(s.src[:start], '\n') + 1
	previous := start
	for _, m := range field().FindAllSubmatchIndex(s.src[start:end], -1) {
		e := unparsedField{at: start + m[0], value: start + m[1]}
		if m[2] < 0 { // a JSON key that lacks its colon
			m[2], m[3], e.value = m[4], m[5], e.value-1
		}
		key := string(s.src[start+m[2] : start+m[3]])
		e.key = fold(key)

		if i := bytes.LastIndexByte(s.src[previous:e.at], '\n'); i >= 0 {
			lineStart = previous + i + 1
		}
		previous = e.at
		column := e.at - lineStart
		if column <= headersColumn {
			headersColumn = -1
		}
		e.isHeader = isSecretHeaderKey(key, headersColumn >= 0, !blockStart().Match(s.src[e.value:end]))
		if headersColumn < 0 && listsHeaders(e.key) {
			headersColumn = column
		}
		entries = append(entries, e)
	}

	for i, e := range entries {
		if !isHeaderName(e.key) {
			continue
		}
		if m := word().FindSubmatch(s.src[e.value:end]); m != nil && IsSecretHeader(string(m[1])) {
			for k := max(i-1, 0); k <= min(i+headerReach, len(entries)-1); k++ {
				entries[k].nearHeader = true
			}
		}
	}
	return entries
}

// hasSecretValue judges a field in a range that stops at end.
func (s *scanner) hasSecretValue(e unparsedField, end int) bool {
	isValue := isHeaderValue(e.key) || e.key == "exact" || e.key == "prefix"
	ofSecretHeader := e.nearHeader && isValue
	if holdsSecrets(e.key) || e.isHeader || ofSecretHeader {
		return true
	}

	listsResources := strings.HasSuffix(e.key, "secrets") && messageList().Match(s.src[e.value-1:end]) // their own keys say what is secret
	if isSecret(e.key) && !listsResources {
		return true
	}
	return namesTable(e.key) && s.src[e.value-1] != '{' && mappingStart().Match(s.src[e.value:end])
}

// hideValue hides the value that starts at an offset, for the key at another, and returns its end.
func (s *scanner) hideValue(key, value, limit int) int {
	text := s.src[value:limit]
	if m := quoted().FindSubmatchIndex(text); m != nil {
		start, end := value+max(m[2], m[4]), value+max(m[3], m[5])
		s.hide(start, end)
		return end
	}
	if m := escaped().FindSubmatchIndex(text); m != nil {
		s.hide(value+m[2], value+m[3])
		return value + m[1]
	}

	startsMapping := bytes.HasPrefix(text, []byte("{")) && !bytes.HasPrefix(text, []byte("{{"))
	opensBlock := s.src[value-1] == '{' || startsMapping
	if block, _, closed := bytes.Cut(text, []byte("}")); opensBlock && closed {
		if bytes.Contains(block, []byte("inline")) { // that field is hidden by its own name
			return value
		}
		s.hide(value, value+len(block))
		return value + len(block)
	}

	// The value has the rest of the line, and the next lines unless they begin a field that is not indented below the key.
	column := key - bytes.LastIndexByte(s.src[:key], '\n') - 1
	end := value
	for line := range bytes.Lines(text) {
		indent := len(line) - len(bytes.TrimLeft(line, " \t"))
		if end > value && indent <= column && nextField().Match(line) {
			break
		}
		rest := line
		if key := nextField().Find(line); end > value && bytes.Contains(key, []byte(":")) {
			rest = line[len(bytes.TrimRight(key, " \t\r\n")):]
		}
		rest = bytes.TrimLeft(rest, " \t\"'")
		start := end + len(line) - len(rest)
		s.hide(start, start+len(bytes.TrimRight(rest, " \t\r\n")))
		end += len(line)
	}
	return end
}
