package placeholder

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Replacement is the text that takes the place of a mark. It must not contain a line break.
type Replacement struct {
	Mark
	Value string
}

// Values returns the replacements for the marks whose variables are set or have a default.
func Values(marks []Mark, variables map[string]string) []Replacement {
	var out []Replacement
	for _, m := range marks {
		if value, ok := m.value(variables); ok && !strings.ContainsAny(value, "\r\n") {
			out = append(out, Replacement{m, value})
		}
	}
	return out
}

// IsNamedIn reports whether the whole expression of a mark is the name of a variable, as web-port is in ${web-port}.
func (m Mark) IsNamedIn(variables map[string]string) bool {
	_, isSet := variables[m.expression]
	return isSet && !m.IsControl()
}

func (m Mark) value(variables map[string]string) (string, bool) {
	if m.IsNamedIn(variables) {
		return variables[m.expression], true
	}

	value, set := variables[m.Name]
	switch {
	case m.Name == "":
		return "", false
	case set && (value != "" || !strings.HasPrefix(m.operator, ":")):
		return value, true
	case m.operator == "" || strings.HasSuffix(m.operator, "?"):
		return "", false
	}
	operand := []byte(m.operand)
	return string(Replace(operand, Values(Find(operand), variables)).Text), true
}

// Samples returns a replacement for each mark that stands for a value, so that the text around it can be parsed. Equal marks
// get equal samples. Ports, addresses and settings get valid ones, because many checks depend on them.
func Samples(marks []Mark) []Replacement {
	var out []Replacement
	numbers := map[string]int{}
	for _, m := range marks {
		if m.IsImport() {
			continue
		}
		if numbers[m.Text] == 0 {
			numbers[m.Text] = len(numbers) + 1
		}

		value := m.sample(numbers[m.Text])
		if _, err := time.ParseDuration(value); err != nil {
			value = cmp.Or(m.settingSample(), value)
		}
		out = append(out, Replacement{m, value})
	}
	return out
}

func (m Mark) sample(n int) string {
	key, number := strings.ToLower(m.Key), fmt.Sprint(61000+n%4000)
	switch {
	case m.IsPort() || m.unquotedJSON:
		return number
	case m.IsAddress() && m.startsValue:
		return fmt.Sprintf("198.18.%d.%d", 100+n/100%100, 100+n%100)
	case strings.HasSuffix(key, "timeout") || strings.HasSuffix(key, "interval"):
		return number + "s"
	}
	return fmt.Sprintf("%s%dx", wordSample, n)
}

const wordSample = "placeholder"

var wordSamples = lazy.Regexp(wordSample + `\d+x`)

// HasSample reports whether a text has the sample of a placeholder that stands for a word.
func HasSample(text string) bool { return wordSamples().MatchString(text) }

// Filled is a text in which marks were replaced. Its lines have the same numbers as those of the source.
type Filled struct {
	Text  []byte
	lines map[int][]change // in order of column
}

// change is a replacement with the columns that its value has in Filled.Text.
type change struct {
	*Replacement
	from, to int
}

// Replace makes replacements, which must be in order and not overlap.
func Replace(src []byte, replacements []Replacement) *Filled {
	if len(replacements) == 0 {
		return &Filled{Text: src}
	}
	f := &Filled{lines: map[int][]change{}}
	copied := 0
	for i := range replacements {
		r := &replacements[i]
		f.Text, copied = append(append(f.Text, src[copied:r.Start]...), r.Value...), r.End
		line, from := r.Span.Start.Line, r.Span.Start.Column
		if n := len(f.lines[line]); n > 0 {
			previous := f.lines[line][n-1]
			from += previous.to - previous.Span.End.Column
		}
		f.lines[line] = append(f.lines[line], change{r, from, from + utf8.RuneCountInString(r.Value)})
	}
	f.Text = append(f.Text, src[copied:]...)
	return f
}

// Changed reports whether anything was replaced.
func (f *Filled) Changed() bool { return len(f.lines) > 0 }

// ChangedLine reports whether anything was replaced in a line.
func (f *Filled) ChangedLine(line int) bool { return len(f.lines[line]) > 0 }

// lastBefore returns the last change of a line that starts before a column.
func (f *Filled) lastBefore(line, column int) (change, bool) {
	changes := f.lines[line]
	i, _ := slices.BinarySearchFunc(changes, column, func(c change, column int) int { return cmp.Compare(c.from, column) })
	if i == 0 {
		return change{}, false
	}
	return changes[i-1], true
}

// SourceSpan converts a span of Text to one of the source. A part of a value becomes its whole mark.
func (f *Filled) SourceSpan(s diag.Span) diag.Span {
	if c, ok := f.lastBefore(s.Start.Line, s.Start.Column+1); ok && s.Start.Column < c.to {
		s.Start = c.Span.Start
	} else if ok {
		s.Start.Column += c.Span.End.Column - c.to
	}
	if c, ok := f.lastBefore(s.End.Line, s.End.Column); ok {
		s.End.Column = c.Span.End.Column + max(0, s.End.Column-c.to)
	}
	if s.End.Line == s.Start.Line { // an empty span at an empty value
		s.End.Column = max(s.End.Column, s.Start.Column)
	}
	return s
}

// Overlap returns the replacement that a span of Text overlaps, if the span is within one line.
func (f *Filled) Overlap(s diag.Span) (*Replacement, bool) {
	c, ok := f.lastBefore(s.Start.Line, max(s.End.Column, s.Start.Column+1))
	return c.Replacement, ok && s.Start.Line == s.End.Line && s.Start.Column < c.to
}

// Candidates returns samples of different types for a mark, the likeliest first. Unlike those of Samples, they depend on nothing
// but the mark, so that it gets the same ones in every version of a text.
func (m Mark) Candidates() []string {
	sum := crc32.ChecksumIEEE([]byte(m.Text))
	word := fmt.Sprintf("%s~%08x", strings.ToLower(cmp.Or(m.Name, "value")), sum)
	number := fmt.Sprint(61000 + sum%4000)
	candidates := []string{word, number, number + "s", "1", "true"}
	if likeliest := m.sample(int(sum % 1e6)); !strings.HasPrefix(likeliest, wordSample) {
		return slices.Insert(candidates, 0, likeliest)
	}
	return candidates
}

// IsDistinct reports whether a sample is unlikely to occur in the rest of a text.
func (r *Replacement) IsDistinct() bool { return r.Value != "1" && r.Value != "true" }

// AsDuration returns a sample as reports print it in a duration, such as 17h0m5s for 61205, and the text that stands for that.
// Both are empty if the sample is no number of seconds.
func (r *Replacement) AsDuration() (shown, source string) {
	seconds, hasUnit := strings.CutSuffix(r.Value, "s")
	d, err := time.ParseDuration(seconds + "s")
	switch {
	case err != nil || !r.IsDistinct():
		return "", ""
	case hasUnit:
		return d.String(), r.Text
	}
	return d.String(), r.Text + "s"
}
