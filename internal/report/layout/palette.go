package layout

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Palette paints text with ANSI sequences, or leaves it when colour is off.
type Palette bool

// Style is a set of attributes of text on a terminal, such as bold|red.
type Style uint8

const (
	Bold Style = 1 << iota
	Dim
	Red
	Green
	Yellow
	Blue
	Cyan

	unstyled Style = 0
)

// ansiCodes has the code of each attribute, in the order of their bits.
var ansiCodes = [...]string{"1", "2", "31", "32", "33", "34", "36"}

func (p Palette) Paint(text string, s Style) string {
	if !bool(p) || text == "" || s == unstyled {
		return text
	}
	var codes []string
	for bit, code := range ansiCodes {
		if s&(1<<bit) != 0 {
			codes = append(codes, code)
		}
	}
	return "\x1b[" + strings.Join(codes, ";") + "m" + text + "\x1b[0m"
}

func (p Palette) Severity(s diag.Severity) string { return p.Paint(s.String(), SeveritySpan(s).Style) }

var severityColours = map[diag.Severity]Style{
	diag.Error: Bold | Red, diag.Warning: Bold | Yellow, diag.Info: Bold | Cyan,
}

func SeveritySpan(s diag.Severity) Span { return Span{s.String(), severityColours[s], AsStrong} }

// Printable escapes a name or other single-line value from a file or a server.
func Printable(text string) string { return escape.Line(text) }

var lineJoiner = strings.NewReplacer("\n", " ", "\t", " ")

// OneLine escapes a message and joins its lines.
func OneLine(text string) string { return escape.Line(lineJoiner.Replace(text)) }
