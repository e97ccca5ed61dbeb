package htmlreport

import (
	"fmt"
	"strings"
)

// Chart plots shares against the percentage of endpoints that have failed. All values are percentages.
type Chart struct {
	X      []float64
	Lines  []Line
	Shaded [][2]float64 // ranges of X in panic mode
}

// Line has one value for each X of its chart.
type Line struct {
	Name   string
	Tone   Tone
	Values []float64
}

// chartX and chartY map percentages into the view box of the chart in page.html.
func chartX(percent float64) float64 { return round(50 + percent*10.2) }
func chartY(percent float64) float64 { return round(170 - percent*1.6) }

// Ticks returns the labelled positions of both axes.
func (*Chart) Ticks() []float64 { return []float64{0, 25, 50, 75, 100} }

// Points returns a line as the points attribute of a polyline.
func (c *Chart) Points(l Line) string {
	var b strings.Builder
	for i, x := range c.X {
		fmt.Fprintf(&b, "%g,%g ", chartX(x), chartY(l.Values[i]))
	}
	return b.String()
}
