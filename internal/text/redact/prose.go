package redact

import (
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Prose returns a message for people without the secrets that it quotes: credentials that have a known form, and the
// values of secret fields and headers in quoted text protobuf, JSON or YAML. The message may come from any program.
// Quotes and brackets stay, and redacting twice changes nothing.
func Prose(text string) string {
	if isNameOrAddress(text) || !mayHaveSecrets(text) {
		return text
	}
	return replaceSpans(text, merged(slices.Concat(findForms(text), findFields(text))))
}

// isNameOrAddress is asked about a million strings of a large report. strings.ContainsAny is slow on short ones.
func isNameOrAddress(text string) bool {
	for i := range len(text) {
		switch text[i] {
		case ' ', '=', '@', '"', '\'':
			return false
		}
	}
	return !strings.Contains(text, "eyJ")
}

// replaceSpans puts the placeholder in place of ordered and disjoint ranges.
func replaceSpans(text string, found []span) string {
	if len(found) == 0 {
		return text
	}
	var out strings.Builder
	copied := 0
	for _, s := range found {
		out.WriteString(text[copied:s.start])
		out.WriteString(Placeholder)
		copied = s.end
	}
	out.WriteString(text[copied:])
	return out.String()
}

// Writer applies Prose to each write, so a write must hold whole messages.
type Writer struct{ Raw io.Writer }

func (w Writer) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.Raw, Prose(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// quotedField is a field of a message that is quoted in prose.
type quotedField struct {
	key     string // folded
	value   int    // the offset of the value
	parent  *quotedBlock
	isTable bool // the value is a table of credentials
}

// quotedBlock is the text between a pair of braces, or the whole text.
type quotedBlock struct {
	owner       *quotedField // nil for the whole text
	namesSecret bool         // it is a header, a parameter or a map entry with a secret name
	secret      bool         // all text in it is secret
}

// fieldOrBrace matches a brace, a key up to the start of its value, or a header as Envoy logs it: 'name', 'value'.
var fieldOrBrace = lazy.Regexp(`[{}]|(?:\\[nt])?([A-Za-z@][\w-]*)(?:\\*["']?(?::[ \t]*|=)|[ \t]+\{)|(?m:^)'([\w-]+)', `)

// changeArrow matches what stands between the two values of a change.
var changeArrow = lazy.Regexp(`^(\\*"|\(unset[^()]*\))? -> `)

// findFields returns the values of the secret fields in a text.
func findFields(text string) (found []span) {
	for _, f := range quotedFields(text) {
		if !f.isSecret() || strings.HasPrefix(text[f.value:], "{") {
			continue
		}
		if strings.HasPrefix(text[f.value:], "[") {
			found = append(found, listedStrings(text, f.value)...)
			continue
		}
		value, isQuoted := quotedString(text, f.value)
		if !isQuoted {
			value = f.bareValue(text)
		}
		if !isStandIn(text[value.start:value.end]) {
			found = append(found, value)
		}
		// In the description of a change, the new value is as secret as the old one.
		if arrow := changeArrow().FindString(text[value.end:]); arrow != "" {
			if next, ok := quotedString(text, value.end+len(arrow)); ok && !isStandIn(text[next.start:next.end]) {
				found = append(found, next)
			}
		}
	}
	return found
}

// beforeItem matches the start of a list, or what stands between the contents of one string and the next. That may be in the new
// value of a change.
var beforeItem = lazy.Regexp(`^(\[|\\*["'](\s*,|\] -> \[))\s*`)

// listedStrings returns the contents of the quoted strings in the list that starts at an offset.
func listedStrings(text string, offset int) (found []span) {
	for {
		separator := beforeItem().FindString(text[offset:])
		item, ok := quotedString(text, offset+len(separator))
		if separator == "" || !ok {
			return found
		}
		if !isStandIn(text[item.start:item.end]) {
			found = append(found, item)
		}
		offset = item.end
	}
}

// quotedFields returns the fields in a text, each with the block around it.
func quotedFields(text string) (fields []*quotedField) {
	var blocks []*quotedBlock
	block := &quotedBlock{}
	for _, m := range fieldOrBrace().FindAllStringSubmatchIndex(text, -1) {
		last := text[m[1]-1]
		if start := max(m[2], m[4]); start >= 0 {
			f := &quotedField{key: fold(text[start:max(m[3], m[5])]), value: m[1], parent: block}
			if last == '{' {
				f.value--
			}
			if block.owner == nil && isVerbPass(text, start) {
				continue
			}

			f.isTable = namesTable(f.key) && opensMapping(text, f.value)
			if isHeaderName(f.key) {
				name := word().FindStringSubmatch(text[f.value:])
				if name != nil && IsSecretHeader(name[1]) {
					block.namesSecret = true
				}
			}
			fields = append(fields, f)
		}

		switch {
		case last == '{':
			owner := &quotedField{parent: block}
			if n := len(fields); n > 0 && strings.Trim(text[fields[n-1].value:m[1]-1], "[ \t\r\n") == "" {
				owner = fields[n-1]
			}
			block = &quotedBlock{owner: owner}
			blocks = append(blocks, block)
		case last == '}' && block.owner != nil:
			block = block.owner.parent
		}
	}

	for _, b := range blocks { // outer blocks come first
		b.secret = b.owner.holdsSecrets()
	}
	return fields
}

var verbPass = lazy.Regexp(`^(PASS: |[Pp]ass: \w)`)

// isVerbPass reports whether the key at an offset is only a verdict or a word of a sentence, as in "these checks pass: web-01".
func isVerbPass(text string, offset int) bool {
	endsPath := strings.HasSuffix(text[:offset], ".")
	return !endsPath && verbPass().MatchString(text[offset:])
}

// opensMapping reports whether the value at an offset is a mapping in JSON or YAML. In text protobuf, a brace may open an item of a list.
func opensMapping(text string, offset int) bool {
	isJSONOrYAML := strings.HasSuffix(text[:offset], `":`) || strings.HasSuffix(text[:offset], ": ")
	return isJSONOrYAML && strings.HasPrefix(text[offset:], "{")
}

// holdsSecrets reports whether all text in the value of a field is secret.
func (f *quotedField) holdsSecrets() bool {
	if f.parent.namesSecret && isHeaderValue(f.key) {
		return true
	}
	return f.parent.secret || f.isTable || holdsSecrets(f.key)
}

// isSecret reports whether a string in the field is secret.
func (f *quotedField) isSecret() bool {
	if isLabel(f.key) || f.key == "key" {
		return false
	}
	return f.holdsSecrets() || isSecret(f.key)
}

var (
	// bareToken matches a value without quotes, after an authentication scheme if there is one.
	bareToken        = lazy.Regexp(`^(?:(?:Bearer|Basic|Token|ApiKey|Negotiate) +)?(\w` + tokenChar + `*[\w~+/=%!-])`)
	cookies          = lazy.Regexp(`^[\w.-]+=` + tokenChar + `+(?:; ?[\w.-]+=` + tokenChar + `+)*`)
	lettersAndDigits = lazy.Regexp(`[A-Za-z].*\d|\d.*[A-Za-z]`)
)

// bareValue returns a value without quotes, or an empty span if that may as well be the rest of a sentence, as in
// "password: must not be empty" or "unknown secret: tls-2024".
func (f *quotedField) bareValue(text string) span {
	rest := text[f.value:]
	if strings.HasSuffix(f.key, "cookie") {
		return span{f.value, f.value + len(cookies().FindString(rest))}
	}
	m := bareToken().FindStringSubmatchIndex(rest)
	if m == nil {
		return span{}
	}

	token, _, _ := strings.Cut(rest[m[2]:m[3]], "&")
	assigned := text[f.value-1] == '='
	mayBeName := slices.Contains([]string{"secret", "token", "jwt", "credentials", "signature", "users"}, f.key)
	switch {
	case len(token) < shortestToken:
		return span{}
	case mayBeName && !assigned:
		return span{}
	case assigned && !mayBeName, lettersAndDigits().MatchString(token):
		return span{f.value + m[2], f.value + m[2] + len(token)}
	}
	return span{}
}

// quotedString returns the contents of the string that starts at an offset. The string may be inside other strings, which
// escape its quotes. One that was cut off ends with its line.
func quotedString(text string, offset int) (contents span, ok bool) {
	rest := strings.TrimLeft(text[offset:], `\`)
	opensString := strings.HasPrefix(rest, `"`) || strings.HasPrefix(rest, "'")
	if !opensString {
		return span{}, false
	}

	escapes := len(text) - offset - len(rest)
	start := offset + escapes + 1
	backslashes := 0
	for i := start; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			backslashes++
			continue
		case c == rest[0] && backslashes%(2*escapes+2) == escapes:
			return span{start, i - escapes}, true
		case c == '"' && backslashes < escapes: // the string around it ends
			return span{start, i - backslashes}, true
		case c == '\n':
			return span{start, i}, true
		}
		backslashes = 0
	}
	return span{start, len(text)}, true
}
