package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func simulationTable(w io.Writer, s *Simulation, o Options) error {
	body, end := s.page(inText, o)
	return writeText(w, o, body, end)
}

func simulationMarkdown(w io.Writer, s *Simulation, o Options) error {
	body, end := s.page(inMarkdown, o)
	m := markdownWriter{showAll: o.showsEverything()}
	tail := m.fit(end, maxMarkdownBytes/3, "note")
	_, err := io.WriteString(w, joinNonEmpty("\n", m.fit(body, maxMarkdownBytes-len(tail), "item"), tail))
	return err
}

// page returns the report in text or Markdown. HTML has a section for each result instead.
func (s *Simulation) page(m medium, o Options) (body, end blocks) {
	v := s.screen(o)
	body, texts := v.page(m)
	return body, append(closingNotes(m, texts, s.Notes), closing(v.lead().paragraph))
}

// closingNotes has the notes of the results, and those about the run. Beside text, the command prints the latter to
// standard error.
func closingNotes(m medium, texts, run []string) blocks {
	if m != inText {
		texts = slices.Concat(texts, run)
	}
	page := blocks{gap{}}
	for _, text := range texts {
		page.add(notes{texts: []string{text}, wrap: wrapOnTerminal, marker: quoteMarker})
	}
	return page
}

// blocks has what follows the headline. The ranking of failures takes the place of the shares.
func (s subject) blocks(m medium, o Options) (page blocks) {
	first := s.leader()
	wantsShares := first.question.Compares || s.asksForDetails() || o.showsEverything()
	onlyRanking := len(first.Failures) > 0 && !wantsShares
	client := func(a *answer, form affixes) string {
		if len(s) == 1 {
			return ""
		}
		return form.around(clientTitle(a.Client))
	}

	others, _ := partition(s, func(a *answer) bool { return a != first })
	for _, a := range append(subject{first}, others...) {
		if ranking := failureGrid(m, a.Result).ranking(); len(ranking.rows) > 0 {
			ranking.title += client(a, affixes{before: " (", after: ")"})
			if onlyRanking && len(s) == 1 {
				ranking.title = ""
			}
			page.add(gap{}, ranking)
		}
	}

	if !onlyRanking {
		page.add(newShareTable(s).blocks(o.showsEverything()))
		for _, a := range s {
			page.add(fleetBlocks(m, a.Fleet, client(a, affixes{before: " (", after: ")"}), o))
		}
	}

	page.add(gap{})
	for _, a := range s {
		page.add(a.detailBlocks(client(a, affixes{after: ": "}), o.Verbose || len(a.Steps) > 0))
	}
	for _, a := range s {
		page.add(traceBlocks(m, a.Result, a.before, client(a, affixes{before: " (", after: ")"})))
	}
	return page
}

func filePlace(r *simulate.Result) string {
	if r.Line > 0 {
		return fmt.Sprintf("%s:%d", r.File, r.Line)
	}
	return r.File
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
