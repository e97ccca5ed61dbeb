package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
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

// page begins with the headline. Several subjects follow in turn, or with one row each if they are small or many. HTML has a
// section for each result instead.
func (s *Simulation) page(m medium, o Options) (body, end blocks) {
	answers := s.answers(o)
	head := s.headline(answers)
	groups := sideBySide(answers)
	body = head.blocks()

	own, shared := notesOnce(notedAnswers(answers, o), o.ShowAll)
	texts := append(slices.Concat(own...), shared...).Format(nil)
	section := func(group []*answer) blocks {
		return append(groupHeadline(group, scenario.Condition{}, head.refusal).blocks(), groupBlocks(m, group, o)...)
	}

	switch {
	case len(groups) == 1:
		body.add(groupBlocks(m, groups[0], o)...)
	case o.showsEverything():
		texts = shared.Format(nil)
		for _, group := range groups {
			notes := slices.Concat(own[:len(group)]...).Format(nil)
			own = own[len(group):]
			body.add(append(section(group), closingNotes(inText, notes, nil))...)
		}
	default:
		texts = foldRemarks(remarksOf(notedAnswers(answers, o)))
		brief, detailed := partition(groups, isSmall)
		if allowsOverview(answers) && exceeds(screenLines-2*len(brief), detailed, section) {
			brief, detailed = groups, nil
		}
		for _, group := range detailed {
			body.add(section(group)...)
		}
		body.add(overviewBlocks(m, slices.Concat(brief...), answers, head.refusal)...)
	}
	return body, append(closingNotes(m, texts, s.Notes), closing(head.paragraph))
}

// sideBySide puts together the clients of one assignment, unless comparisons, rates or samples take their room.
func sideBySide(answers []*answer) (groups [][]*answer) {
	for _, a := range answers {
		if last := len(groups) - 1; last >= 0 && fitsBeside(groups[last], a) {
			groups[last] = append(groups[last], a)
		} else {
			groups = append(groups, []*answer{a})
		}
	}
	return groups
}

// fitsBeside reports whether an answer can be the second client of a group.
func fitsBeside(group []*answer, a *answer) bool {
	if len(group) != 1 || a.before != nil || !onlyShares(a.Result) {
		return false
	}

	first := group[0]
	isSameSubject := first.Name == a.Name && first.File == a.File && first.Line == a.Line
	return isSameSubject && first.Client != a.Client
}

// asksForDetails reports whether a result has something that only its own section shows.
func asksForDetails(a *answer) bool { return len(a.Steps)+len(a.Keys) > 0 || a.Sample != nil }

// isSmall reports whether a row of the overview can say all there is to say about a subject.
func isSmall(group []*answer) bool {
	return !slices.ContainsFunc(group, func(a *answer) bool {
		isSplit := len(a.Endpoints) > 1 || len(a.Clusters) > 1
		needsExplanation := hasShares(a.Result) && len(a.Drops)+len(a.reasons) > 0
		return isSplit || needsExplanation || asksForDetails(a)
	})
}

// allowsOverview reports whether the input is large, and the user has not asked for details.
func allowsOverview(answers []*answer) bool {
	hosts := 0
	for _, a := range answers {
		hosts += len(a.Endpoints)
	}
	subjects := len(groupBy(answers, (*answer).name))
	return isLarge(subjects, hosts) && !slices.ContainsFunc(answers, asksForDetails)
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

// groupBlocks has what follows the headline of one subject. The ranking of failures takes the place of the shares.
func groupBlocks(m medium, group []*answer, o Options) (page blocks) {
	first := group[0]
	wantsShares := first.before != nil || asksForDetails(first) || o.showsEverything()
	onlyRanking := len(first.Failures) > 0 && !wantsShares
	client := func(a *answer, form affixes) string {
		if len(group) == 1 {
			return ""
		}
		return form.around(clientTitle(a.Client))
	}

	for _, a := range group {
		if ranking := failureGrid(a.Result).ranking(); len(ranking.rows) > 0 {
			ranking.title += client(a, affixes{" (", ")"})
			if onlyRanking && len(group) == 1 {
				ranking.title = ""
			}
			page.add(gap{}, ranking)
		}
	}

	if !onlyRanking {
		page.add(newShareTable(group).blocks(o.showsEverything()))
		for _, a := range group {
			page.add(fleetBlocks(m, a.Fleet, client(a, affixes{" (", ")"}), o))
		}
	}

	page.add(gap{})
	for _, a := range group {
		page.add(a.factBlocks(client(a, affixes{after: ": "}), o.Verbose || len(a.Steps) > 0))
	}
	for _, a := range group {
		page.add(traceBlocks(m, a.Result, a.before, client(a, affixes{" (", ")"})))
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
