// Package placeholder finds the placeholders of templates and replaces those that stand for values. It evaluates no
// template language.
package placeholder

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// The engines that callers treat differently.
const (
	Go  = "Go or Helm"
	YTT = "ytt"
)

// Mark is a placeholder or a directive. It never spans lines.
type Mark struct {
	Start, End int
	Span       diag.Span
	Text       string
	Engine     string
	Key        string // of the value that holds the mark, if it is on the same line
	Name       string // of the variable, if the mark is not a larger expression
	// Structural is set if the mark can stand for more than a scalar or a part of one: a loop, a key or a whole block.
	Structural bool

	expression        string // between the delimiters, without a leading dot
	operator, operand string // ":-" and "80" in ${PORT:-80}
	startsValue       bool
	unquotedJSON      bool
}

// IsAddress reports whether the mark is in the host of an address, where its text can never be meant literally.
func (m Mark) IsAddress() bool { return m.Key == "address" }

// IsPort reports whether the mark is in the port of an address.
func (m Mark) IsPort() bool {
	return strings.EqualFold(m.Key, "port_value") || strings.EqualFold(m.Key, "portValue")
}

// IsImport reports whether the mark is a load statement of ytt, which adds nothing to the output.
func (m Mark) IsImport() bool { return strings.HasPrefix(m.Text, "#@ load(") }

// IsMissingValue reports whether the mark is what Go prints for a value that it lacks, and so belongs to a template's output.
func (m Mark) IsMissingValue() bool { return m.Text == "<no value>" }

// IsControl reports whether the mark is a statement of Jinja or Go, such as a condition or a loop.
func (m Mark) IsControl() bool { return controlStatement().MatchString(m.Text) }

// Variables returns the names that a mark may read from an environment or a file of variables. It leaves out Helm's values, and
// the plain words after a dot or a pipe, which are fields and filters.
func (m Mark) Variables() (names []string) {
	if strings.Contains(m.Text, ".Values") {
		return nil
	}
	for _, word := range identifier().FindAllStringSubmatch(cmp.Or(m.Name, m.Text), -1) {
		if word[1] == "" || !IsPlainWord(word[2]) {
			names = append(names, word[2])
		}
	}
	return names
}

// IsPlainWord reports whether a name is one such as "port", which many files use for something else than a variable.
func IsPlainWord(name string) bool {
	return !strings.Contains(name, "_") && name != strings.ToUpper(name)
}

type syntax struct {
	engine  string
	pattern *regexp.Regexp // its first group is the expression
	// ambiguous is set if ordinary text can match, as "pa$word" does.
	ambiguous bool
}

var (
	syntaxes = sync.OnceValue(func() []syntax {
		re := func(s string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + s + `)`) }
		return []syntax{
			{engine: "Jinja", pattern: re(`\{%[-+]?\s*(\w.*?)%\}|\{#.*?#\}`)},
			{engine: Go, pattern: re(`\{\{-?\s*((?:[.$]|/\*|(?:range|if|else|with|end|include|template|define|toYaml|tpl|printf|index|default|required)\b).*?)-?\}\}`)},
			{engine: "Mustache or Jinja", pattern: re(`\{\{-?\s*([{&#/^>!]?\s*["'(\w].*?)-?\}\}`)},
			{engine: "Go, with a missing value", pattern: re(`<no value>()`)},
			{engine: "ERB", pattern: re(`<%[=-]?\s(.*?)-?%>`)},
			{engine: "shell or Terraform", pattern: re(`\$\{ ?([\w.:?-](?:\$\{[^}]*\}|[^}])*)\}`)},
			{engine: "Terraform", pattern: re(`%\{~? *((?:if|else|for|end)[^}]*)\}`)},
			{engine: YTT, pattern: re(`\(@=(.*?)@\)`)},
			{engine: "shell", pattern: re(`\$([A-Za-z_]\w*)`), ambiguous: true},
			{engine: "Kubernetes", pattern: re(`\$\(([A-Z_][A-Z\d_]*)\)`), ambiguous: true},
			{engine: "autoconf or sed", pattern: re(`@@?([A-Za-z_]\w*)@@?`), ambiguous: true},
		}
	})
	yttDirective = lazy.Regexp(`^#@( *(load\(|(if|for|def|end|else|elif)\b)|(overlay|yaml)/)`)
	// unfinished matches a directive that continues on the next line.
	unfinished = lazy.Regexp(`^(\{\{-|\{\{ |\{%|\{#|<%)`)
	control    = lazy.Regexp(`^([#/^>!]|\$\w+ *:?=|(if|else|elif|end\w*|range|for|with|define|block|set)\b)|\b(n?indent|toYaml|to_(nice_)?yaml|yamlencode)\b`)
	// controlStatement matches the whole text of a mark, unlike control, which matches its expression.
	controlStatement = lazy.Regexp(`^(\{%|\{\{-?\s*(if|else|end|range|with|define|block)\b)`)
	variable         = lazy.Regexp(`^(?:data\.values\.|\.)?([A-Za-z_][\w.]*)$`)
	identifier       = lazy.Regexp(`([.|] *)?\b([A-Za-z_]\w*)`)
	expansion        = lazy.Regexp(`^(\w+)(:?[-=?])(.*)$`)
	keyBefore        = lazy.Regexp(`(["']?)([\w@.-]+)["']?(?::[ \t]+|["']:)([^,{]*)$`)
	keyAfter         = lazy.Regexp(`^[\w.-]*["']?:(\s|$)`)
	// bracedName matches Python's {name} and the #{NAME}# of release pipelines, which YAML reads as a mapping and a comment.
	bracedName = lazy.Regexp(`^#?\{([A-Za-z_][\w.]*)\}#?`)
	// bareWord matches a word in capitals where an address, port or file belongs, as replaced by sed.
	bareWord = lazy.Regexp(`\b(?:address|port_value|hostname|sni|path|filename)["']?: *["']?([_%<]*([A-Z][A-Z\d_]*[A-Z\d])[_%>]*)(?:["',}\s]|$)`)
	// underscoredWord matches such a word in a form that is unusual enough to count anywhere.
	underscoredWord = lazy.Regexp(`__[A-Z][A-Z\d_]*__`)
)

// maxLength bounds a mark and the search for its key, which keeps the time linear on long lines.
const maxLength = 512

// Find returns the marks outside comments. Forms that also occur in ordinary text, such as $name, count only at the start of a
// value, in an address, or in a quoted string without a key, such as the value that a message quotes.
func Find(src []byte) []Mark { return find(src, false) }

// FindInTemplate is like Find for a text that is known to be a template, where every form counts.
func FindInTemplate(src []byte) []Mark { return find(src, true) }

// FindInLabel is FindInTemplate for the value of a host's label, where a word such as __CANARY__ counts too. That has no variable.
func FindInLabel(value string) []Mark {
	if word := underscoredWord().FindString(value); word != "" {
		return []Mark{{Text: word, Engine: "sed"}}
	}
	return FindInTemplate([]byte(value))
}

func find(src []byte, isTemplate bool) []Mark {
	if !isTemplate && !mayHaveMark(src) { // one search of the whole text is much faster than one of each line
		return nil
	}
	var marks []Mark
	s := scanner{isTemplate: isTemplate}
	for line := range bytes.Lines(src) {
		s.number++
		if isTemplate || mayHaveMark(line) {
			marks = s.scan(bytes.TrimRight(line, "\r\n"), marks)
		}
		s.offset += len(line)
	}
	return marks
}

func mayHaveMark(line []byte) bool {
	return bytes.IndexByte(line, '$') >= 0 || bytes.IndexByte(line, '%') >= 0 || bytes.Contains(line, []byte("{{")) ||
		bytes.Contains(line, []byte("<no value>")) || bytes.Count(line, []byte("@")) > bytes.Count(line, []byte("@type"))
}

// scanner finds the marks of one line after another.
type scanner struct {
	isTemplate     bool
	offset, number int // of the line

	line         []byte
	indent       int
	at, column   int // a known position in the line
	previousKey  string
	previousEnds int
}

func (s *scanner) scan(line []byte, marks []Mark) []Mark {
	s.line, s.at, s.column, s.previousKey, s.previousEnds = line, 0, 1, "", 0
	s.indent = len(line) - len(bytes.TrimLeft(line, " \t"))

	first := len(marks)
	var quote byte
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && quote == '"', c == '$' && i+1 < len(line) && line[i+1] == '$':
			i++
		case c == quote:
			quote = 0
		case quote == 0 && opensQuote(line, i):
			quote = c
		case quote == 0 && s.isTemplate && startsBracedValue(line, i):
			m := bracedName().FindSubmatch(line[i:])
			marks = append(marks, s.mark(i, i+len(m[0]), "names in braces", string(m[1]), false))
			i += len(m[0]) - 1
		case quote == 0 && c == '#' && startsToken(line, i, " \t"):
			return s.comment(i, marks)
		case startsMark(line[i:]):
			if m, ok := s.match(i, quote != 0); ok {
				marks, i = append(marks, m), m.End-s.offset-1
			}
		}
	}

	if s.isTemplate && len(marks) == first {
		for _, m := range bareWord().FindAllSubmatchIndex(line, -1) {
			marks = append(marks, s.mark(m[2], m[3], "sed", string(line[m[4]:m[5]]), false))
		}
	}
	return marks
}

func opensQuote(line []byte, i int) bool {
	isQuote := line[i] == '"' || line[i] == '\''
	return isQuote && startsToken(line, i, " \t:[{,")
}

func startsBracedValue(line []byte, i int) bool {
	return bytes.HasSuffix(line[:i], []byte(": ")) && bracedName().Match(line[i:])
}

// startsToken reports whether the byte at i is the first of its line or follows one of the separators.
func startsToken(line []byte, i int, separators string) bool {
	return i == 0 || strings.IndexByte(separators, line[i-1]) >= 0
}

// startsMark spares the regular expressions most of the braces and "@type" keys of a large file.
func startsMark(text []byte) bool {
	if len(text) < 2 {
		return false
	}
	switch string(text[:2]) {
	case "{{", "{%", "{#", "<%", "<n", "%{", "(@":
		return true
	}
	if text[0] == '@' {
		return !bytes.HasPrefix(text, []byte(`@type"`))
	}
	return text[0] == '$'
}

func (s *scanner) match(at int, quoted bool) (Mark, bool) {
	text := s.line[at:min(len(s.line), at+maxLength)]
	for _, syntax := range syntaxes() {
		found := syntax.pattern.FindSubmatch(text)
		if found == nil {
			continue
		}

		m := s.mark(at, at+len(found[0]), syntax.engine, strings.TrimSpace(string(found[1])), quoted)
		m.Structural = m.Structural || syntax.engine == "Jinja"
		if !syntax.ambiguous || s.isTemplate {
			return m, true
		}
		isQuotedItem := quoted && m.Key == ""
		return m, m.startsValue || m.IsAddress() || isQuotedItem
	}

	if at == s.indent && s.isTemplate && unfinished().Match(text) {
		return s.mark(at, len(s.line), "Go or Jinja", "", false), true
	}
	return Mark{}, false
}

// comment adds the mark of ytt, whose expressions are YAML comments.
func (s *scanner) comment(at int, marks []Mark) []Mark {
	text, before := s.line[at:], bytes.TrimSpace(s.line[:at])
	isValue := bytes.HasPrefix(text, []byte("#@ ")) && (bytes.HasSuffix(before, []byte(":")) || string(before) == "-")
	if !isValue && !yttDirective().Match(text) {
		return marks
	}
	m := s.mark(at, len(s.line), YTT, strings.TrimSpace(string(text[len("#@"):])), false)
	m.Structural = m.Structural && !m.IsImport()
	return append(marks, m)
}

// mark describes a range of the line. Ranges must be given from left to right.
func (s *scanner) mark(start, end int, engine, expression string, quoted bool) Mark {
	m := Mark{Start: s.offset + start, End: s.offset + end, Text: string(s.line[start:end]), Engine: engine}
	m.expression = strings.TrimPrefix(expression, ".")
	s.at, s.column = start, s.column+utf8.RuneCount(s.line[s.at:start])
	m.Span.Start = diag.Position{Line: s.number, Column: s.column}
	m.Span.End = diag.Position{Line: s.number, Column: s.column + utf8.RuneCountInString(m.Text)}

	before := s.line[min(start, max(s.previousEnds, start-maxLength)):start]
	if key := keyBefore().FindSubmatch(before); key != nil {
		m.Key, m.startsValue = string(key[2]), len(bytes.Trim(key[3], ` "'`)) == 0
		m.unquotedJSON = len(key[1]) > 0 && !quoted
	} else if !bytes.ContainsAny(before, ",{") {
		m.Key = s.previousKey
	}
	s.previousKey, s.previousEnds = m.Key, end

	if name := variable().FindStringSubmatch(expression); name != nil && !control().MatchString(expression) {
		m.Name = name[1]
	} else if parts := expansion().FindStringSubmatch(expression); parts != nil && strings.HasPrefix(m.Text, "${") {
		m.Name, m.operator, m.operand = parts[1], parts[2], parts[3]
	}

	isKey := m.Key == "" && keyAfter().Match(s.line[end:min(len(s.line), end+maxLength)])
	isControl := m.Name == "" && control().MatchString(expression)
	m.Structural = start == s.indent || isKey || isControl
	return m
}
