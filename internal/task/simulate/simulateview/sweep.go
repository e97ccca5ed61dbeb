package simulateview

import (
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/guptarohit/asciigraph"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Sweeps are the spillover curves of a run of simulate --sweep.
type Sweeps struct {
	Sweeps []*simulate.Sweep
	// Rejected are the results of what the client does not take, so that there is no curve.
	Rejected []*simulate.Result
	Notes    []string         // as in Simulation
	Context  scenario.Context // as in Simulation
}

type jsonSweeps struct {
	FormatVersion string             `json:"format_version"`
	Incomplete    []outcome.Gap      `json:"incomplete,omitempty"` // what was not read or answered
	Sweeps        []*simulate.Sweep  `json:"sweeps"`
	Rejected      []*simulate.Result `json:"rejected,omitempty"` // those that the client does not accept
	Notes         []string           `json:"notes,omitempty"`
}

// Write writes the curves in one of Formats.
func (s *Sweeps) Write(w io.Writer, format string, o layout.Options) error {
	if err := report.WriteGaps(w, format, o); err != nil {
		return err
	}

	s = redact.Report(s)
	asJSON := func(w io.Writer) error {
		doc := jsonSweeps{report.FormatVersion, o.Gaps(), s.Sweeps, s.Rejected, withUnread(s.Notes, o)}
		if doc.Sweeps == nil {
			doc.Sweeps = []*simulate.Sweep{}
		}
		return report.WriteJSON(w, doc)
	}
	switch format {
	case "table":
		return layout.WriteText(w, o, s.page(layout.InText, o))
	case "json":
		return asJSON(w)
	case "yaml":
		return report.WriteYAML(w, asJSON)
	case "csv":
		return s.csv(w)
	case "markdown":
		return layout.WriteMarkdown(w, o, s.page(layout.InMarkdown, o))
	case "html":
		return s.html(w, o)
	}
	return fmt.Errorf("unknown output format %q: must be one of %s", format, strings.Join(Formats(), ", "))
}

// series is one line of a chart, in percent, by point of the sweep.
type series struct {
	name   string
	values []float64
}

// moves reports whether the values differ by more than the rounding errors of their sums.
func (s series) moves() bool {
	return slices.ContainsFunc(s.values, func(v float64) bool { return math.Abs(v-s.values[0]) > 1e-6 })
}

// The losses of a sweep, which have the same colour in every chart.
const (
	droppedPart     = "dropped"
	noEndpointPart  = "no endpoint"
	toUnhealthyPart = "to unhealthy" // these requests are also in the shares of the priorities
)

// sweepParts each get a line and a column, unless they are always zero.
var sweepParts = [...]struct {
	name      string
	isFailure bool
	share     func(*simulate.SweepPoint) float64
}{
	{droppedPart, false, func(p *simulate.SweepPoint) float64 { return p.Dropped }},
	{noEndpointPart, true, func(p *simulate.SweepPoint) float64 { return p.Unavailable }},
	{toUnhealthyPart, true, func(p *simulate.SweepPoint) float64 { return p.ToUnhealthy }},
	{"local reply", false, func(p *simulate.SweepPoint) float64 { return p.LocalReply }},
	{"untraced", false, func(p *simulate.SweepPoint) float64 { return p.Untraced }},
}

// seriesOf are the lines of a sweep: the share of each priority, and the sweepParts.
func seriesOf(s *simulate.Sweep) []series {
	var out []series
	add := func(name string, always bool, value func(*simulate.SweepPoint) float64) {
		line := series{name: name}
		any := always
		for i := range s.Points {
			v := value(&s.Points[i]) * 100
			any = any || v > 0
			line.values = append(line.values, v)
		}
		if any {
			out = append(out, line)
		}
	}
	for i := range s.Priorities {
		add(layout.Printable(levelName(s, i)), true, func(at *simulate.SweepPoint) float64 { return at.Shares[i] })
	}
	for _, part := range sweepParts {
		add(part.name, false, part.share)
	}
	return out
}

// panicRanges are the stretches of the sweep, in percent failed, where a priority with traffic is in panic.
func panicRanges(s *simulate.Sweep) [][2]float64 {
	var out [][2]float64
	open := false
	for i := range s.Points {
		p := &s.Points[i]
		switch {
		case len(p.Panic) > 0 && !open:
			out = append(out, [2]float64{p.Percent, p.Percent})
			open = true
		case len(p.Panic) > 0:
			out[len(out)-1][1] = p.Percent
		default:
			open = false
		}
	}
	return out
}

// shadedRanges are the panic ranges, widened by half a step so that a single point is visible.
func shadedRanges(s *simulate.Sweep) [][2]float64 {
	half := 50.0 / float64(max(len(s.Points)-1, 1))
	ranges := panicRanges(s)
	for i, r := range ranges {
		ranges[i] = [2]float64{max(0, r[0]-half), min(100, r[1]+half)}
	}
	return ranges
}

// page describes each sweep in turn, with a chart in characters if any of its lines moves.
func (s *Sweeps) page(m layout.Medium, o layout.Options) (page layout.Blocks) {
	sweeps, shared := s.headlined(o)
	for _, sweep := range sweeps {
		page.Add(sweep.blocks(), layout.Gap{})
		if slices.ContainsFunc(seriesOf(sweep.Sweep), series.moves) {
			page.Add(textChart(sweep.Sweep, o.Color), layout.Gap{})
		}
		page.Add(sweepBlocks(sweep.Sweep, ""))
	}

	unswept, leads := s.unswept(o)
	body, texts := unswept.page(m)
	switch {
	case leads:
		page = append(body, page...)
	case len(s.Rejected) > 0:
		page.Add(body...)
	}
	page.Add(closingNotes(m, append(shared, texts...), s.Notes))

	switch {
	case o.Rows == 0:
	case leads:
		page.Add(unswept.lead().closing())
	default:
		page.Add(sweeps[0].closing())
	}
	return page
}

// sweepBlocks says where panic mode applies, and lists the points under a title, which may be empty.
func sweepBlocks(s *simulate.Sweep, title string) (page layout.Blocks) {
	for _, r := range panicRanges(s) {
		failed := phrase.Share(r[0] / 100)
		if r[1] > r[0] {
			failed += " to " + phrase.Share(r[1]/100)
		}
		page.Add(layout.Paragraph{Text: layout.Painted("panic mode with "+failed+" unhealthy: health is ignored", layout.Yellow)}, layout.Gap{})
	}
	points := sweepGrid(s)
	points.Title = title
	return append(page, points, layout.Notes{Texts: s.Notes.Format(nil), Indent: "  ", Wrap: layout.WrapAlways})
}

// textChart draws the lines. Without colour each has a character of its own.
func textChart(s *simulate.Sweep, color bool) layout.Verbatim {
	lines := seriesOf(s)
	data := make([][]float64, len(lines))
	names := make([]string, len(lines))
	for i, line := range lines {
		data[i], names[i] = line.values, line.name
		if len(line.values) == 1 {
			data[i] = append(data[i], line.values[0])
		}
	}
	options := []asciigraph.Option{
		asciigraph.Height(10), asciigraph.Width(64), asciigraph.LowerBound(0), asciigraph.UpperBound(100), asciigraph.Precision(0),
		asciigraph.YAxisValueFormatter(func(v float64) string { return fmt.Sprintf("%3.0f%%", v) }),
		asciigraph.XAxisRange(0, 100), asciigraph.XAxisTickCount(6),
		asciigraph.XAxisValueFormatter(func(v float64) string { return fmt.Sprintf("%.0f%%", v) }),
	}
	if color {
		colors := []asciigraph.AnsiColor{asciigraph.Blue, asciigraph.Green, asciigraph.Cyan, asciigraph.Magenta, asciigraph.Yellow}
		var used []asciigraph.AnsiColor
		for i, name := range names {
			c := colors[i%len(colors)]
			switch name {
			case noEndpointPart:
				c = asciigraph.Red
			case toUnhealthyPart:
				c = asciigraph.DarkOrange
			}
			used = append(used, c)
		}
		options = append(options, asciigraph.SeriesColors(used...), asciigraph.SeriesLegends(names...))
		return layout.Verbatim(asciigraph.PlotMany(data, options...) + "\n" + axisTitle)
	}
	marks := []string{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9"}
	var sets []asciigraph.CharSet
	var legend []string
	for i, name := range names {
		mark := marks[i%len(marks)]
		switch name {
		case toUnhealthyPart:
			mark = "u"
		case noEndpointPart:
			mark = "x"
		case droppedPart:
			mark = "d"
		}
		sets = append(sets, asciigraph.CreateCharSet(mark))
		legend = append(legend, mark+" "+name)
	}
	options = append(options, asciigraph.SeriesChars(sets...))
	return layout.Verbatim(asciigraph.PlotMany(data, options...) + "\n" + axisTitle + "\n      " + strings.Join(legend, "   "))
}

const axisTitle = "      share of all requests as the selected endpoints fail"

// levelName names the i-th priority of a sweep.
func levelName(s *simulate.Sweep, i int) string {
	name := report.PriorityName(s.Priorities[i])
	if len(s.Clusters) > 0 {
		return s.Clusters[i] + " " + name
	}
	return name
}

// sweepGrid has one row per point.
func sweepGrid(s *simulate.Sweep) layout.Grid {
	g := layout.Grid{Overflow: layout.FewerColumns}
	column := layout.ColumnsOf(&g, s.Points)
	column("unhealthy", func(p *simulate.SweepPoint) layout.Cell { return layout.CountCell(p.Failed) })
	column("percent", func(p *simulate.SweepPoint) layout.Cell {
		return layout.NumberCell(phrase.PercentColumn(p.Percent/100), p.Percent)
	})
	for i := range s.Priorities {
		column(levelName(s, i), func(p *simulate.SweepPoint) layout.Cell { return layout.ShareCell(p.Shares[i]) })
	}
	for _, part := range sweepParts {
		if slices.ContainsFunc(s.Points, func(p simulate.SweepPoint) bool { return part.share(&p) > 0 }) {
			column(part.name, func(p *simulate.SweepPoint) layout.Cell {
				return layout.ShareCell(part.share(p)).AlertIf(part.isFailure && part.share(p) > 0)
			})
		}
	}
	if !slices.ContainsFunc(s.Points, func(p simulate.SweepPoint) bool { return p.CrossZone == nil }) {
		column("cross-zone", func(p *simulate.SweepPoint) layout.Cell { return layout.ShareCell(*p.CrossZone) })
	}
	column("busiest", func(p *simulate.SweepPoint) layout.Cell { return layout.ShareCell(p.MaxEndpoint) })
	column("panic", func(p *simulate.SweepPoint) layout.Cell {
		return layout.TextCell(strings.Join(panics(p, "priority "), ", "))
	})
	return g
}

// panics names the priorities of a point that are in panic, with a prefix before their numbers.
func panics(p *simulate.SweepPoint, prefix string) (names []string) {
	for _, level := range p.Panic {
		var clusters []string
		for _, l := range p.Localities {
			if l.Panic && l.Priority == level {
				clusters = append(clusters, l.Cluster)
			}
		}
		names = append(names, layout.JoinNonEmpty(" ", strings.Join(slices.Compact(clusters), ","), fmt.Sprintf("%s%d", prefix, level)))
	}
	return names
}

func (s *Sweeps) csv(w io.Writer) error {
	header := []string{"name", "file", "client", "selector", "failed", "percent", "priority", "share", "selection", "dropped", "unavailable", "max_endpoint", "panic"}
	if slices.ContainsFunc(s.Sweeps, func(s *simulate.Sweep) bool { return len(s.Clusters) > 0 }) {
		header = append(header, "cluster")
	}
	width := len(header)
	if len(s.Sweeps) > 0 && len(s.Sweeps[0].WhatIfs) > 0 {
		header = append(header, whatIfsColumn)
	}
	out := csv.NewWriter(w)
	environments := environmentColumn(slices.ContainsFunc(s.Sweeps, func(s *simulate.Sweep) bool { return len(s.Environments) > 0 }))
	_ = out.Write(environments.addTitle(header))
	for _, sweep := range s.Sweeps {
		clusters := make([]string, len(sweep.Priorities))
		copy(clusters, sweep.Clusters)
		for i := range sweep.Points {
			p := &sweep.Points[i]
			for j, level := range sweep.Priorities {
				row := []string{sweep.Name, sweep.File, sweep.Client, sweep.Selector, strconv.Itoa(p.Failed), number(p.Percent), strconv.FormatUint(uint64(level), 10),
					number(p.Shares[j]), number(p.Selection), number(p.Dropped), number(p.Unavailable), number(p.MaxEndpoint), strings.Join(panics(p, "P"), " "), clusters[j]}
				_ = out.Write(escape.CSVRow(environments.add(withWhatIfs(row[:width], sweep.WhatIfs), sweep.Environments)))
			}
		}
	}
	out.Flush()
	return out.Error()
}
