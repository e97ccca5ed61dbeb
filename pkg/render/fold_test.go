package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestShortlistKeepsEveryKind(t *testing.T) {
	shown, rest := shortlist(strings.Fields("a1 a2 a3 a4 b1 a5 c1"), 4, func(s string) byte { return s[0] })
	if got, want := fmt.Sprint(shown, rest), "[a1 a2 b1 c1] [a3 a4 a5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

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
	if got := foldNotes(notes, false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManyLocalitiesKeepTheFailedOne(t *testing.T) {
	r := &simulate.Result{Verdict: "accept"}
	for i := range 101 {
		e := simulate.Endpoint{Address: fmt.Sprintf("192.0.2.%d:80", i), Group: i, Health: "HEALTHY", Class: simulate.ClassHealthy, Share: 0.01}
		e.Locality.Zone = fmt.Sprint("rack", i)
		r.Endpoints = append(r.Endpoints, e)
	}
	r.Endpoints[70].Health = "UNHEALTHY"
	r.Endpoints[70].Class = simulate.ClassUnhealthy
	r.Endpoints[70].Share = 0
	var out strings.Builder
	if err := writeText(&out, Options{}, shareTable{newColumn("envoy", r, false)}.blocks(false)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"rack70", "and 91 more, together", "91.00%", "--show-all"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, &out)
		}
	}
}
