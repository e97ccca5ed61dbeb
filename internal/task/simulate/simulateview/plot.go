package simulateview

import (
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/go-analyze/charts/chartdraw"
	"github.com/go-analyze/charts/chartdraw/drawing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Dimensions of a panel in pixels. Each sweep has one panel.
const (
	plotWidth   = 960
	panelHeight = 460
	plotLeft    = 84
	plotRight   = 190 // room for the legend
	plotTop     = 64
	plotBottom  = 70
	tickLength  = 5
)

// PlotFormats are the formats of Plot, which are also the suffixes of files.
func PlotFormats() []string { return []string{plotSVG, plotPNG} }

const (
	plotSVG = "svg"
	plotPNG = "png"
)

// Plot draws the curves, one panel each: shares of all requests in percent over failed endpoints in percent, with the
// region where a priority is in panic shaded.
func (s *Sweeps) Plot(w io.Writer, format string) error {
	if len(s.Sweeps) == 0 {
		return errors.New("there is no curve to plot")
	}
	// Panels are twice as wide as they are high, so this makes the picture roughly square.
	columns := int(math.Round(math.Sqrt(float64(len(s.Sweeps)) / 2)))
	width, height := plotWidth*columns, panelHeight*((len(s.Sweeps)+columns-1)/columns)
	var c canvas
	switch format {
	case plotSVG:
		c.r = chartdraw.SVG(width, height)
	case plotPNG:
		c.r = chartdraw.PNG(width, height)
	default:
		return fmt.Errorf("plot: unknown format %q", format)
	}
	c.rect(0, 0, width, height, drawing.ColorWhite)
	for i, sweep := range s.Sweeps {
		c.left = i % columns * plotWidth
		panel{c, i / columns * panelHeight}.draw(sweep)
	}
	if err := c.r.Save(w); err != nil {
		return fmt.Errorf("plot: %w", err)
	}
	return nil
}

// canvas draws the few shapes of a plot; what it draws with is reset after each.
type canvas struct {
	r    chartdraw.Renderer
	left int // added to every x
}

// point is a place on the canvas in pixels from the upper left corner.
type point struct{ x, y int }

func (c canvas) line(points []point, color drawing.Color, width float64) {
	defer c.r.ResetStyle()
	c.r.MoveTo(c.left+points[0].x, points[0].y)
	for _, to := range points[1:] {
		c.r.LineTo(c.left+to.x, to.y)
	}
	c.r.SetStrokeColor(color)
	c.r.SetStrokeWidth(width)
	c.r.Stroke()
}

func (c canvas) rect(left, top, right, bottom int, color drawing.Color) {
	defer c.r.ResetStyle()
	c.r.MoveTo(c.left+left, top)
	for _, to := range []point{{right, top}, {right, bottom}, {left, bottom}, {left, top}} {
		c.r.LineTo(c.left+to.x, to.y)
	}
	c.r.SetFillColor(color)
	c.r.Fill()
}

// write writes a text that begins at a place and runs in a direction, 0 to the right, in radians.
func (c canvas) write(s string, at point, radians, size float64) {
	defer c.r.ResetStyle()
	c.pen(size)
	if radians != 0 {
		defer c.r.ClearTextRotation()
		c.r.SetTextRotation(radians)
	}
	c.r.Text(s, c.left+at.x, at.y)
}

// widthOf measures a text in pixels.
func (c canvas) widthOf(s string, size float64) int {
	defer c.r.ResetStyle()
	c.pen(size)
	return c.r.MeasureText(s).Width()
}

func (c canvas) pen(size float64) {
	c.r.SetFont(chartdraw.GetDefaultFont())
	c.r.SetFontSize(size)
	c.r.SetFontColor(drawing.ColorFromHex("#333333"))
}

// panel is the part of the canvas that begins at a height.
type panel struct {
	canvas
	top int
}

// plotColors tell priorities apart, also for readers who do not see all colours (after Okabe and Ito).
func plotColors() []drawing.Color {
	return []drawing.Color{
		drawing.ColorFromHex("#0072b2"), drawing.ColorFromHex("#e69f00"), drawing.ColorFromHex("#009e73"),
		drawing.ColorFromHex("#cc79a7"), drawing.ColorFromHex("#56b4e9"), drawing.ColorFromHex("#8c6d31"),
	}
}

func colorOf(name string, i int) drawing.Color {
	switch name {
	case toUnhealthyPart:
		return drawing.ColorFromHex("#7b1113")
	case noEndpointPart:
		return drawing.ColorFromHex("#d62728")
	case droppedPart:
		return drawing.ColorFromHex("#7f7f7f")
	}
	colors := plotColors()
	return colors[i%len(colors)]
}

func (p panel) draw(s *simulate.Sweep) {
	title := fmt.Sprintf("%s (%s): requests while %s fails", layout.Printable(s.Name), s.Client, layout.Printable(s.Selector))
	if len(s.WhatIfs) > 0 {
		title += "; " + layout.Printable(whatIfLine(s.WhatIfs))
	}
	p.fitted(title, plotLeft, 32, 15)
	for _, r := range shadedRanges(s) {
		p.rect(p.x(r[0]), p.y(100), p.x(r[1]), p.y(0), panicColor())
	}
	p.axes()
	lines := seriesOf(s)
	for i, line := range lines {
		points := make([]point, len(line.values))
		for j, v := range line.values {
			points[j] = point{p.x(s.Points[j].Percent), p.y(v)}
		}
		color := colorOf(line.name, i)
		p.line(points, color, 2.5)
		if len(points) <= 30 {
			for _, at := range points {
				p.rect(at.x-3, at.y-3, at.x+3, at.y+3, color)
			}
		}
	}
	p.legend(lines, len(panicRanges(s)) > 0)
}

// x and y place percentages on the canvas.
func (p panel) x(percent float64) int {
	return plotLeft + int(math.Round(percent/100*float64(plotWidth-plotLeft-plotRight)))
}

func (p panel) y(percent float64) int {
	height := float64(panelHeight - plotTop - plotBottom)
	return p.top + plotTop + int(math.Round((100-percent)/100*height))
}

func (p panel) text(s string, x, y int, size float64) { p.write(s, point{x, p.top + y}, 0, size) }

// fitted writes a text that must end inside the panel. It shrinks the font, and then removes the middle of the text.
func (p panel) fitted(s string, x, y int, size float64) {
	const smallest, longest = 9, 200
	room := (plotWidth - x) * 92 / 100 // an SVG viewer may substitute a wider font
	for size > smallest && p.widthOf(s, size) > room {
		size--
	}
	runes := []rune(s)
	for half := min(len(runes), longest) / 2; half > 0 && p.widthOf(s, size) > room; half-- {
		s = string(runes[:half]) + "..." + string(runes[len(runes)-half:])
	}
	p.text(s, x, y, size)
}

// centred writes a text with its middle at x.
func (p panel) centred(s string, x, y int, size float64) {
	p.text(s, x-p.widthOf(s, size)/2, y, size)
}

func panicColor() drawing.Color { return drawing.ColorFromHex("#fde2c4") }

// axes draws the frame with a grid, ticks, numbers, titles and units.
func (p panel) axes() {
	grid, frame := drawing.ColorFromHex("#dddddd"), drawing.ColorFromHex("#555555")
	for v := 0.0; v <= 100; v += 20 {
		label := fmt.Sprintf("%.0f", v)
		p.line([]point{{p.x(0), p.y(v)}, {p.x(100), p.y(v)}}, grid, 1)
		p.line([]point{{p.x(0) - tickLength, p.y(v)}, {p.x(0), p.y(v)}}, frame, 1)
		width := p.widthOf(label, 11)
		p.write(label, point{p.x(0) - tickLength - 4 - width, p.y(v) + 5}, 0, 11)
	}
	for v := 0.0; v <= 100; v += 10 {
		p.line([]point{{p.x(v), p.y(0)}, {p.x(v), p.y(0) + tickLength}}, frame, 1)
		p.centred(fmt.Sprintf("%.0f", v), p.x(v), p.y(0)-p.top+tickLength+16, 11)
	}
	p.line([]point{{p.x(0), p.y(100)}, {p.x(0), p.y(0)}, {p.x(100), p.y(0)}}, frame, 1.5)
	p.centred("selected endpoints that have failed (%)", p.x(50), panelHeight-20, 12)
	title := "share of all requests (%)"
	length := p.widthOf(title, 12)
	p.write(title, point{30, p.y(50) + length/2}, -math.Pi/2, 12)
}

func (p panel) legend(lines []series, panicking bool) {
	x, y := plotWidth-plotRight+20, plotTop+10
	entry := func(name string, draw func(y int)) {
		draw(p.top + y - 4)
		p.fitted(name, x+34, y, 12)
		y += 24
	}
	for i, line := range lines {
		if y > panelHeight-plotBottom {
			entry(fmt.Sprintf("and %d more", len(lines)-i), func(int) {})
			break
		}
		entry(line.name, func(at int) {
			p.line([]point{{x, at}, {x + 26, at}}, colorOf(line.name, i), 2.5)
		})
	}
	if panicking {
		entry("in panic", func(at int) {
			p.rect(x, at-7, x+26, at+7, panicColor())
		})
	}
}
