package simulateview

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestPlotFitsLongNamesAndManySweeps(t *testing.T) {
	t.Parallel()
	sweep := &simulate.Sweep{
		Name: "<b>&" + strings.Repeat("long-name.", 50), Client: "envoy", Selector: "all", Priorities: []uint32{0},
		Points: []simulate.SweepPoint{{Shares: []float64{1}}, {Percent: 100, Shares: []float64{0}}},
	}
	var out bytes.Buffer
	if err := (&Sweeps{Sweeps: slices.Repeat([]*simulate.Sweep{sweep}, 8)}).Plot(&out, "svg"); err != nil {
		t.Fatal(err)
	}
	var svg struct {
		ViewBox string   `xml:"viewBox,attr"`
		Texts   []string `xml:"text"`
	}
	if err := xml.Unmarshal(out.Bytes(), &svg); err != nil {
		t.Fatal(err)
	}
	if want := "0 0 1920 1840"; svg.ViewBox != want {
		t.Errorf("view box is %q, want %q: two columns of four panels", svg.ViewBox, want)
	}
	if title := svg.Texts[0]; len(title) > 160 || !strings.HasPrefix(title, "<b>&long") || !strings.HasSuffix(title, "all fails") {
		t.Errorf("title is %q, want it shortened in the middle", title)
	}
}
