package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func simulationTable(w io.Writer, s *Simulation, o Options) error {
	body, end := s.page(inText, o)
	return writeText(w, o, body, end)
}

func simulationMarkdown(w io.Writer, s *Simulation, o Options) error {
	body, end := s.page(inMarkdown, o)
	m := markdownWriter{o.showsEverything()}
	tail := m.fit(end, maxMarkdownBytes/3, "note")
	_, err := io.WriteString(w, joinNonEmpty("\n", m.fit(body, maxMarkdownBytes-len(tail), "item"), tail))
	return err
}

// page describes each assignment in turn, or gives an overview of many. HTML has a section for each result instead; see
// resultSection.
func (s *Simulation) page(m medium, o Options) (body, end blocks) {
	described, shared := s.withNotesOnce(o)
	groups := described.columnGroups()
	shown, hidden := foldNotApplicable(groups)
	details := func(columns []column) blocks { return groupBlocks(m, columns, s.Before != nil, o.showsEverything()) }
	if !o.showsEverything() && s.allowsOverview() && isTooLong(shown, details) {
		end = closingNotes(m, foldRemarks(remarksOf(s.noted(o))), s.Notes)
		if m == inMarkdown {
			return append(blocks{s.verdict()}, s.overviewBlocks(m)...), end
		}
		return s.overviewBlocks(m), append(end, gap{}, s.verdict())
	}
	if m != inText || o.showsEverything() {
		shown, hidden = groups, 0
	}
	for _, columns := range shown {
		body.add(details(columns)...)
	}
	if hidden > 0 {
		text := escape.Count(hidden, "more cluster") + " without an assignment to simulate; use --show-all to list"
		body.add(gap{}, paragraph{text: painted(text, dim)})
	}
	return body, append(closingNotes(m, shared, s.Notes), closing(s.verdict))
}

// allowsOverview reports whether the input is large, and the user has not asked for something that only details show.
func (s *Simulation) allowsOverview() bool {
	hosts := 0
	for _, r := range s.Results {
		if len(r.Steps)+len(r.Keys) > 0 || r.Sample != nil {
			return false
		}
		hosts += len(r.Endpoints)
	}
	return isLarge(len(groupBy(s.Results, func(r *simulate.Result) string { return r.Name })), hosts)
}

// closingNotes has the notes that several results share, and those about the run. Beside text, the command prints the
// latter to standard error.
func closingNotes(m medium, shared, run []string) blocks {
	if m != inText {
		shared = slices.Concat(shared, run)
	}
	page := blocks{gap{}}
	for _, text := range shared {
		page.add(notes{texts: []string{text}, wrap: wrapAlways, marker: quoteMarker})
	}
	return page
}

// foldNotApplicable keeps only the first few clusters that have nothing to simulate. A mesh has hundreds of type ORIGINAL_DST.
func foldNotApplicable(groups [][]column) (shown [][]column, hidden int) {
	const maxShown = 3
	seen := 0
	for _, columns := range groups {
		if !slices.ContainsFunc(columns, func(c column) bool { return c.result.Verdict != string(diag.NotApplicable) || c.result.Route != nil }) {
			seen++
			if seen > maxShown {
				continue
			}
		}
		shown = append(shown, columns)
	}
	return shown, len(groups) - len(shown)
}

const localityWeightedTitle = "If the cluster is locality-weighted"

// groupBlocks describes results that are shown side by side: what holds for each, their shares, and then the analyses.
func groupBlocks(m medium, columns []column, compared, showAll bool) blocks {
	described := columns
	var before *simulate.Result
	if compared {
		before = columns[0].result
		described = columns[1:]
	}
	page := blocks{resultHeading(columns[0].result)}
	for _, c := range described {
		page.add(summaryBlocks(c.result, before))
	}
	page.add(shareBlocks(columns, compared, showAll))
	for _, c := range described {
		client := ""
		if len(described) > 1 {
			client = " (" + clientTitle(c.result.Client) + ")"
		}
		page.add(analysisBlocks(m, c.result, client), traceBlocks(m, c.result, before, client))
	}
	if weighted := localityWeightedColumns(columns); weighted != nil {
		page.add(gap{}, line("", "%s:", localityWeightedTitle), shareBlocks(weighted, compared, showAll))
	}
	return page
}

func resultHeading(r *simulate.Result) heading {
	return heading{title: cmp.Or(r.Name, "(no name)"), place: where(r)}
}

func where(r *simulate.Result) string {
	place := r.File
	if r.Line > 0 {
		place = fmt.Sprintf("%s:%d", r.File, r.Line)
	}
	if r.Cluster != nil {
		place += fmt.Sprintf(" (%s cluster %s)", r.Cluster.Type, r.Cluster.Name)
	}
	return place
}

// summaryBlocks describes a result as a whole. before may be nil.
func summaryBlocks(r, before *simulate.Result) blocks {
	first := paragraph{marker: "- ", text: spans{{text: strings.TrimSpace(headline(r)), markup: asStrong}}}
	if !r.Accepted() {
		first.text[0].style = red
		first.multiline = true
		first.wrap = wrapAlways
		first.hang = 2
		first.problem = true
	}
	page := blocks{first}
	for _, f := range factsOf(r, before) {
		page.add(paragraph{prefix: "  ", marker: "  - ", text: painted(f.text, f.color), hang: 2, wrap: wrapAlways})
	}
	remarks := slices.DeleteFunc(slices.Clone(r.Notes), func(note string) bool { return deniesFailover(r, note) })
	return append(page, notes{texts: remarks, indent: "  ", marker: "  - note: ", wrap: wrapAlways})
}

// traceBlocks shows where the hash keys go, and the computation. client follows their titles.
func traceBlocks(m medium, r, before *simulate.Result, client string) (page blocks) {
	if len(r.Keys) > 0 {
		keys := grid{
			title: "Hash keys" + client, header: []string{"key", "hash", "endpoint"},
			indent: "  ", hideHeader: true, minWidths: []int{23, 20}, overflow: wrapLastColumn,
		}
		for i, k := range r.Keys {
			hash := numberCell(strconv.FormatUint(k.Hash, 10), float64(k.Hash))
			keys.rows = append(keys.rows, []gridCell{textCell(k.Key), hash, textCell(keyWay(r, before, i))})
		}
		page.add(keys)
	}
	if len(r.Steps) > 0 {
		page.add(stepBlocks(m, "Computation"+client, r))
	}
	return page
}

func stepBlocks(m medium, title string, r *simulate.Result) block {
	table := grid{title: title, header: []string{"step", "stage", "detail"}}
	list := caption(title)
	for i, s := range r.Steps {
		table.rows = append(table.rows, []gridCell{countCell(i + 1), textCell(s.Stage), textCell(s.Text)})
		label := fmt.Sprintf("%d. %s: ", i+1, s.Stage)
		prefix := fmt.Sprintf("  %2d. %s: ", i+1, s.Stage)
		list.add(paragraph{prefix: prefix, marker: label, text: plain(s.Text), wrap: wrapAlways})
	}
	if m == inHTML {
		return table
	}
	return list
}

// keyWay is the endpoint of a hash key, with that of the state before where it is another one.
func keyWay(r, before *simulate.Result, i int) string {
	way := joinNonEmpty(" ", cmp.Or(r.Keys[i].Address, "no endpoint"), labelled("in", r.Keys[i].Cluster))
	hashedBefore := before != nil && (before.HasPick() || len(before.Clusters) > 0)
	if !hashedBefore || len(before.Keys) != len(r.Keys) || before.Keys[i].Address == r.Keys[i].Address {
		return way
	}
	return cmp.Or(before.Keys[i].Address, "no endpoint") + " -> " + way
}
