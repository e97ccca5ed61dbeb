package redact

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Script returns code or free-form text without what looks like a credential: generated keys, and the quoted values of a
// statement that mentions a key or token. The statement may be a table of several lines.
func Script(text string) string {
	lines := strings.Split(Prose(text), "\n")
	depth := 0 // of the brackets that such a statement has left open
	continued := false
	for i, line := range lines {
		if depth > 0 || continued || containsAny(strings.ToLower(line), credentialWords()...) {
			depth = max(0, depth+openBrackets(line))
			continued = unfinishedLine().MatchString(line)
			line = hideLiterals(line)
		}
		lines[i] = Generated(line)
	}
	return strings.Join(lines, "\n")
}

// Template returns the source of configuration, which need not be well formed, for output that shows any of its lines. Besides
// what Text masks, it hides generated keys, since a template can put them anywhere.
func Template(src []byte) string { return Generated(string(Text(src))) }

// literal matches a quoted string, with what marks it as the name of a header or of a JSON field. It also matches the
// placeholder, which as an index would otherwise seem to open one of Lua's long strings.
var literal = lazy.Regexp(`(:(?:get|add|replace|remove)\(\s*)?("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\[?\[redacted\]|\[\[.*\]\])(:\s*)?`)

// unfinishedLine matches a line that ends in an operator, or holds one argument of several.
var unfinishedLine = lazy.Regexp(`(=|\.\.|^\s*["'][\w-]+["'],)\s*$`)

func openBrackets(line string) int {
	code := literal().ReplaceAllString(line, "$1")
	return strings.Count(code, "{") + strings.Count(code, "(") - strings.Count(code, "}") - strings.Count(code, ")")
}

// hideLiterals hides the quoted values in a line of a script or of embedded settings.
func hideLiterals(line string) string {
	return literal().ReplaceAllStringFunc(line, func(text string) string {
		if parts := literal().FindStringSubmatch(text); parts[1] != "" || parts[3] != "" || parts[2] == "["+Placeholder {
			return text
		}
		return Placeholder
	})
}
