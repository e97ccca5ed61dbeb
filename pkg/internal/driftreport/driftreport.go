// Package driftreport prints the report of "edsctl status".
package driftreport

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/edsctl/edsctl/pkg/internal/drift"
	"github.com/edsctl/edsctl/pkg/internal/escape"
)

// JSON writes the whole report as one document.
func JSON(w io.Writer, r *drift.Report) error {
	enc := json.NewEncoder(escape.JSONWriter{Raw: w})
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(struct {
		FormatVersion string `json:"format_version"`
		*drift.Report
	}{"1", r})
}

// Options of Table.
type Options struct {
	Color   bool
	ShowAll bool // do not shorten long lists
}

// How many items of each list are shown by default.
const (
	maxProxies  = 3
	maxRows     = 10
	maxSections = 20
)

type printer struct {
	Options
	*tabwriter.Writer
	report *drift.Report
}

// Table writes one line for each proxy, then the problems, observations and notes.
func Table(w io.Writer, r *drift.Report, o Options) error {
	var aligned, out bytes.Buffer
	p := &printer{o, tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0), r}
	p.proxies()
	list(p, r.Problems, maxSections, "\n... and %d more problems", p.problem)
	list(p, flaggedFirst(r.Observations, func(o *drift.Observation) bool { return slices.ContainsFunc(o.Endpoints, deviates) }),
		maxSections, "\n... and %d more observed clusters", p.observation)
	p.row()
	list(p, r.Notes, maxSections, "... and %d more notes", p.note)
	p.summary()
	if err := p.Flush(); err != nil {
		return err
	}
	for line := range bytes.Lines(aligned.Bytes()) {
		fmt.Fprintf(&out, "%s\n", bytes.TrimRight(line, " \n"))
	}
	_, err := out.WriteTo(w)
	return err
}

func (p *printer) row(cells ...string) {
	for i, cell := range cells {
		cells[i] = escape.Line(cell)
	}
	fmt.Fprintln(p, strings.Join(cells, "\t"))
}

// list prints up to limit items, and then the number of the others in the format more.
func list[T any](p *printer, items []T, limit int, more string, show func(T)) {
	for i, item := range items {
		if i == limit && len(items) > limit+1 && !p.ShowAll {
			fmt.Fprintf(p, more+" (--show-all)\n", len(items)-limit)
			return
		}
		show(item)
	}
}

func flaggedFirst[T any](items []T, flagged func(T) bool) []T {
	first := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !flagged(item) })
	return append(first, slices.DeleteFunc(slices.Clone(items), flagged)...)
}

func deviates(e drift.ObservedEndpoint) bool { return e.Deviates }

func (p *printer) proxies() {
	const red, green, yellow, plain = 31, 32, 33, 39
	colors := map[drift.State]int{drift.InSync: green, drift.Stale: yellow, drift.Unknown: yellow}
	paint := func(text string, color int) string {
		if !p.Color {
			return text
		}
		return fmt.Sprintf("\x1b[%dm%s\x1b[0m", color, text)
	}
	// The header is painted too, because tabwriter counts escape sequences as text.
	fmt.Fprintf(p, "PROXY\tNODE\t%s\tCLUSTERS\tDETAIL\n", paint("STATE", plain))
	for _, proxy := range p.report.Proxies {
		fmt.Fprintf(p, "%s\t%s\t%s\t%d\t%s\n", escape.Line(proxy.Source), escape.Line(cmp.Or(proxy.NodeID, "-")),
			paint(words(proxy.State), cmp.Or(colors[proxy.State], red)), proxy.Compared, escape.Line(proxy.Reason))
	}
}

func words[T ~string](id T) string { return strings.ReplaceAll(string(id), "_", " ") }

func (p *printer) problem(problem *drift.Problem) {
	title := fmt.Sprintf("%s on %s", problem.Cluster, countProxies(len(problem.Proxies)))
	if t := problem.Traffic; t != nil {
		title += ": " + strings.Join(slices.Compact([]string{percent(t.Min), percent(t.Max)}), " to ") + " of its traffic is affected"
	}
	p.row()
	p.row(title)
	p.row("  proxies", p.names(problem.Proxies))
	list(p, problem.Changes, maxRows, "  ... and %d more differences", func(c drift.Change) {
		switch c.Kind {
		case drift.MissingCluster:
			p.row("  missing", "the whole cluster")
		case drift.ExtraCluster:
			p.row("  extra", "the whole cluster")
		case drift.Warming:
			p.row("  warming", "waiting for an assignment")
		case drift.PendingRemoval:
			p.row("  removed", c.Address+" is kept until it fails a health check (pending_dynamic_removal)")
		case drift.Changed:
			values := "differs"
			if c.Actual != c.Expected {
				values = fmt.Sprintf("is %s; expected %s", cmp.Or(c.Actual, "unset"), cmp.Or(c.Expected, "unset"))
			}
			p.row("  changed", strings.TrimSpace(c.Address+c.Locality+" "+c.Field+" "+values))
		default:
			p.row("  "+string(c.Kind), c.Address)
		}
	})
}

func (p *printer) observation(o *drift.Observation) {
	p.row()
	p.row(fmt.Sprintf("%s on %s, observed for %.1fs", o.Cluster, o.Source, o.Seconds))
	p.row("  ENDPOINT", "REQUESTS", "OBSERVED", "PREDICTED", "")
	list(p, flaggedFirst(o.Endpoints, deviates), maxRows, "  ... and %d more endpoints", func(e drift.ObservedEndpoint) {
		flag := ""
		if e.Deviates {
			flag = "beyond sampling error"
		}
		p.row("  "+e.Address, fmt.Sprint(e.Requests), percent(e.Observed), percent(e.Predicted), flag)
	})
	if o.Untested != "" {
		p.row("  not tested: " + o.Untested)
	}
}

func (p *printer) note(n *drift.Note) {
	if len(n.Proxies) == len(p.report.Proxies)-p.report.Summary[drift.Unreachable] {
		p.row("note: " + n.Message)
	} else {
		p.row("note: " + n.Message + " (on " + p.names(n.Proxies) + ")")
	}
}

func (p *printer) summary() {
	var counts []string
	for _, state := range []drift.State{drift.InSync, drift.Stale, drift.Rejected, drift.Disconnected, drift.Unreachable, drift.Unknown} {
		if n := p.report.Summary[state]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, words(state)))
		}
	}
	text := countProxies(len(p.report.Proxies)) + ": " + strings.Join(counts, ", ")
	if n := p.report.Deviations(); n > 0 {
		text += fmt.Sprintf("; endpoints with an unexpected share: %d", n)
	}
	p.row(text)
}

func (p *printer) names(proxies []string) string {
	if len(proxies) > maxProxies && !p.ShowAll {
		return fmt.Sprintf("%s and %d more", strings.Join(proxies[:maxProxies], ", "), len(proxies)-maxProxies)
	}
	return strings.Join(proxies, ", ")
}

func countProxies(n int) string {
	if n == 1 {
		return "1 proxy"
	}
	return fmt.Sprintf("%d proxies", n)
}

func percent(share float64) string { return fmt.Sprintf("%.2f%%", 100*share) }
