package report

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestFoldNotes(t *testing.T) {
	var notes diag.Notes
	for i := range 20 {
		file := fmt.Sprintf("%c.yaml", 'a'+i)
		overload := diag.Notef("overload", "a host gets %d times its load", 2+i%7)
		overload.Size = float64(2 + i%7)
		notes = append(notes, diag.Note{Code: "unknown-field", File: file, Text: `no field "health"`}, overload.About(file))
	}
	notes = append(notes, diag.Note{Code: "unknown-field", File: "z.yaml", Text: `no field "wieght"`})
	for i := range 4 {
		notes = append(notes, diag.Note{Text: fmt.Sprint("no code ", i)})
	}
	notes = append(notes, diag.Notef("overload", "another statement with the same code"))
	want := []string{
		`a.yaml: no field "health"; --show-all lists 19 more like this`,
		"g.yaml: a host gets 8 times its load; --show-all lists 19 more like this",
		`z.yaml: no field "wieght"`,
		"no code 0", "no code 1", "no code 2", "no code 3",
		"another statement with the same code",
	}
	if got := FoldNotes(notes, false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSkippedThingsShareANote(t *testing.T) {
	bootstrap := diag.Note{Text: "not compared, because of A: the bootstrap", Skipped: "the bootstrap"}
	routes := diag.Note{Text: "not compared, because of B: the routes", Skipped: "the routes"}
	both := diag.Notes{bootstrap, {Text: "other"}, routes}
	for _, tt := range []struct{ got, want []string }{
		{FoldNotes(both, false), []string{"other", "not compared: the bootstrap, and the routes"}},
		{FoldNotes(both, true), both.Format(nil)},
		{FoldNotes(diag.Notes{bootstrap}, false), []string{bootstrap.Text}},
	} {
		if !slices.Equal(tt.got, tt.want) {
			t.Errorf("got %q, want %q", tt.got, tt.want)
		}
	}
}
