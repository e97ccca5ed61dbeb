package diag

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Note states an assumption or a limit of a result. In JSON it is one string.
type Note struct {
	// Code identifies the kind of note, such as "no-cluster". Programs test it instead of the text.
	Code string
	// Subject is the part of the result that the note is about, such as "cluster web". It is empty for the whole result.
	Subject string
	// Text is for people. It recommends no flag, because several commands may print it.
	Text string
	// Needs is the input that would resolve the note, if there is one.
	Needs Input
	// Advice says how to supply that input, if the caller that asked for the result has told.
	Advice string
	// File is the input that the note is about, if any, and At the position in it, if known.
	File string
	At   Position
	// Size ranks the notes of one kind, such as a load as a multiple of the old one. Reports show the largest.
	Size float64
	// Source is the file from which the result took settings, if the note is there to name it.
	Source string
	// Rule is the rule whose finding says the same, if there is one. A report that has the finding omits the note.
	Rule string
	// Routine is set if sound input often gets the note, and nothing in the input suggests that it changes a figure. Text shows
	// it only on request.
	Routine bool
	// Skipped names what a comparison left out, such as "the bootstrap", without the reason. A report may list that in one note.
	Skipped string

	format string // of Text; tells apart the statements that share a code
}

// Notef returns a note with a formatted text. Notes with the same code and format are of one Kind.
func Notef(code, format string, args ...any) Note {
	return Note{Code: code, Text: fmt.Sprintf(format, args...), format: format}
}

// Kind is equal for notes that say the same with different names or figures. A note without a code is a kind of its own.
func (n Note) Kind() string {
	if n.Code == "" {
		return n.Text
	}
	return n.Code + " " + n.format
}

// Input is something that a user can supply to make a result more complete.
type Input string

// The inputs that notes ask for.
const (
	NeedsAddresses    Input = "addresses"  // of host names
	NeedsAges         Input = "ages"       // of endpoints in slow start
	NeedsAllRoutes    Input = "all routes" // each with a result of its own
	NeedsCallerFiles  Input = "caller files"
	NeedsCallers      Input = "callers"
	NeedsCluster      Input = "cluster"
	NeedsDocumented   Input = "documented behaviour" // in place of the client's own
	NeedsHeaders      Input = "request headers"
	NeedsListener     Input = "listener"
	NeedsLocalCluster Input = "local cluster"
	NeedsLocality     Input = "node locality"
	NeedsLocalityMode Input = "locality mode" // whether the cluster uses locality weights
	NeedsMetadata     Input = "metadata match"
	NeedsRoute        Input = "route"
	NeedsRuntime      Input = "runtime"
	NeedsZones        Input = "node locality and local cluster"
)

// Advice says how the user of one program or command supplies each input, such as "--cluster FILE".
type Advice map[Input]string

// Format returns the note as one line, with the advice for its input if there is any.
func (n Note) Format(advice Advice) string {
	text := n.Text
	if n.Subject != "" {
		text = phrase.Whole(n.Subject) + ": " + text
	}
	switch {
	case n.File != "" && n.At.IsKnown():
		text = phrase.Whole(n.File) + ":" + n.At.String() + ": " + text
	case n.File != "":
		text = phrase.Whole(n.File) + ": " + text
	}
	if how := cmp.Or(advice[n.Needs], n.Advice); how != "" {
		text += "; use " + how
	}
	return text
}

// MarshalText returns the note as one line.
func (n Note) MarshalText() ([]byte, error) { return []byte(n.Format(nil)), nil }

// UnmarshalText reads a note from a report, which has only its text.
func (n *Note) UnmarshalText(line []byte) error {
	*n = Note{Text: string(line)}
	return nil
}

// About returns the note with a subject in front of the one that it has.
func (n Note) About(subject string) Note {
	if n.Subject != "" {
		subject += ": " + n.Subject
	}
	n.Subject = subject
	return n
}

// Notes is a list without repetitions.
type Notes []Note

// Add appends a note unless the list has it, and reports whether it did.
func (list *Notes) Add(n Note) bool {
	isRepeated := func(known Note) bool {
		known.Size, known.format = n.Size, n.format
		return known == n
	}
	if slices.ContainsFunc(*list, isRepeated) {
		return false
	}
	*list = append(*list, n)
	return true
}

// Format returns a line for each note.
func (list Notes) Format(advice Advice) []string {
	var lines []string
	for _, n := range list {
		lines = append(lines, n.Format(advice))
	}
	return lines
}

// WithAdvice returns the notes with the advice for their inputs as part of their texts.
func (list Notes) WithAdvice(advice Advice) Notes {
	advised := slices.Clone(list)
	for i, n := range list {
		if how := cmp.Or(advice[n.Needs], n.Advice); how != "" {
			advised[i].Text = Note{Text: n.Text, Advice: how}.Format(nil)
			advised[i].Needs, advised[i].Advice = "", ""
		}
	}
	return advised
}
