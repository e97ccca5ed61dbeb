package htmlreport

import (
	"cmp"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// Node is a place that requests pass through or end at. Its share is the sum of its children's.
type Node struct {
	Label     string
	Share     float64
	ShareText string
	Before    *float64 // the share before a change, if the diagram shows one
	Emphasis  bool
	Tone      Tone // inherited from the parent if empty
	Children  []*Node
}

// Tone selects a colour. It is the name of a class in page.css.
type Tone string

// The tones with a fixed meaning.
const (
	Neutral Tone = "neutral"
	Warning Tone = "warning"
	Bad     Tone = "bad"
)

// Series returns the tone for the i-th of several things of equal standing.
func Series(i int) Tone { return Tone(fmt.Sprint("series", i%5)) }

// Dimensions of a flow diagram, in units of its view box.
const (
	flowWidth  = 1100
	fullHeight = 210 // of a node with all the traffic
	nodeWidth  = 10
	nodeGap    = 10
	rowHeight  = 22  // least room for a label
	leafWidth  = 280 // room for the labels of the last column
	charWidth  = 7
)

// diagram is a tree laid out from left to right, with ribbons as thick as the shares.
type diagram struct {
	Width, Height      float64
	Boxes              []box
	HasBefore, HasIdle bool // whether there are dashed outlines and dotted lines to explain

	columnWidth float64
}

type box struct {
	*Node
	X, Y, Height          float64
	Middle                float64
	Tone                  Tone
	Depth, Percent        int // for the list that replaces the diagram on a narrow screen
	ShortLabel            string
	Ribbon                string  // path from the parent
	BeforeY, BeforeHeight float64 // of the outline for the share before a change
}

func layoutFlow(root *Node) *diagram {
	d := &diagram{Width: flowWidth, Height: math.Ceil(root.span()), columnWidth: (flowWidth - leafWidth) / float64(max(root.depth(), 1))}
	d.place(root, 0, 0, 0, Neutral)
	return d
}

func (n *Node) depth() int {
	depth := 0
	for _, child := range n.Children {
		depth = max(depth, 1+child.depth())
	}
	return depth
}

// span is the vertical room that a node and its descendants need.
func (n *Node) span() float64 {
	children := 0.0
	for _, child := range n.Children {
		children += child.span()
	}
	return max(children, max(n.Share, *cmp.Or(n.Before, new(0.0)))*fullHeight+nodeGap, rowHeight)
}

// place centres a node in the room that starts at top. Its ribbon leaves the parent at the height from.
func (d *diagram) place(n *Node, x, top, from float64, tone Tone) {
	if n.Tone != "" {
		tone = n.Tone
	}
	height, middle := n.Share*fullHeight, top+n.span()/2
	y, room := middle-height/2, d.columnWidth
	if len(n.Children) == 0 {
		room = flowWidth - x
	}

	b := box{
		Node: n, X: round(x), Y: round(min(y, middle-1)), Height: round(max(height, 2)), Middle: round(middle), Tone: tone,
		Depth: int(math.Round(x / d.columnWidth)), Percent: int(math.Round(100 * n.Share)),
		ShortLabel: shorten(escape.Line(n.Label), int(room-2*nodeWidth)/charWidth-utf8.RuneCountInString(n.ShareText)),
	}
	if n.Before != nil && *n.Before != n.Share {
		b.BeforeY, b.BeforeHeight = round(middle-*n.Before*fullHeight/2), round(*n.Before*fullHeight)
	}
	if x > 0 {
		b.Ribbon = d.ribbon(from, x, y, height)
	}

	d.Boxes = append(d.Boxes, b)
	d.HasBefore = d.HasBefore || b.BeforeHeight > 0
	d.HasIdle = d.HasIdle || n.Share == 0

	for _, child := range n.Children {
		d.place(child, x+d.columnWidth, top, y, tone)
		top += child.span()
		y += child.Share * fullHeight
	}
}

// ribbon returns the SVG path from the previous column to a node at x and y. Without a height, it is a line.
func (d *diagram) ribbon(from, x, y, height float64) string {
	left := x - d.columnWidth + nodeWidth
	bend := (left + x) / 2
	path := fmt.Sprintf("M%.1f %.1fC%.1f %.1f %.1f %.1f %.1f %.1f", left, from, bend, from, bend, y, x, y)
	if height > 0 {
		path += fmt.Sprintf("v%.1fC%.1f %.1f %.1f %.1f %.1f %.1fz", height, bend, y+height, bend, from+height, left, from+height)
	}
	return path
}

// shorten removes the middle of a long label, keeping enough of the start for Istio's outbound|80|v1|name.
func shorten(label string, limit int) string {
	runes := []rune(label)
	if len(runes) <= limit {
		return label
	}
	tail := limit / 6
	return string(runes[:max(limit-tail-1, 0)]) + "…" + string(runes[len(runes)-tail:])
}

func round(f float64) float64 { return math.Round(f*10) / 10 }
