package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestShortlistKeepsEveryKind(t *testing.T) {
	shown, rest := shortlist(strings.Fields("a1 a2 a3 a4 b1 a5 c1"), 4, func(s string) byte { return s[0] })
	if got, want := fmt.Sprint(shown, rest), "[a1 a2 b1 c1] [a3 a4 a5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFoldNotesKeepsADifferentNote(t *testing.T) {
	var texts []string
	for i := range 20 {
		texts = append(texts, fmt.Sprintf(`no field "health" (and %d more)`, i), fmt.Sprintf(`cluster "%c" is idle`, 'a'+i))
	}
	texts = append(texts, `no field "wieght" (and 1 more)`)
	want := []string{
		`no field "health" (and 0 more); --show-all lists 19 more like this`,
		`cluster "a" is idle; --show-all lists 19 more like this`,
		`no field "wieght" (and 1 more)`,
	}
	if got := foldNotes(texts, false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManyLocalitiesKeepTheFailedOne(t *testing.T) {
	r := &simulate.Result{}
	for i := range 101 {
		e := simulate.Endpoint{Address: fmt.Sprintf("192.0.2.%d:80", i), Group: i, Health: "HEALTHY", Share: 0.01}
		e.Locality.Zone = fmt.Sprint("rack", i)
		r.Endpoints = append(r.Endpoints, e)
	}
	r.Endpoints[70].Health = "UNHEALTHY"
	r.Endpoints[70].Share = 0
	var out strings.Builder
	if err := writeText(&out, Options{}, shareBlocks([]column{newColumn("envoy", r)}, false, false)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"rack70", "and 91 more, together", "91.00%", "--show-all"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, &out)
		}
	}
}
