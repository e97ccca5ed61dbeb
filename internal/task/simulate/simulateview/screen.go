package simulateview

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// screenWidth is assumed where a simulation's layout must not depend on the terminal, or there is none.
const screenWidth = 100

// screen decides what a report on a simulation begins with, and which subjects it shows in what form. All formats for people
// share it.
type screen struct {
	layout.Options
	all        []subject // worst first
	shown      []subject // without those that are only counted as unchanged
	isOverview bool      // each of them gets a row instead of a section

	preface *headline  // a rejection that is not the fault of one subject; may be nil
	stated  *objection // the refusal in the preface; may be nil
}

func (s *Simulation) screen(o layout.Options) *screen {
	v := &screen{Options: o, all: rankedWorstFirst(subjectsOf(s.answers(o)))}
	if len(v.all) == 0 {
		v.preface = &headline{claim: "Nothing was simulated"}
		return v
	}

	v.shown = v.all
	if !o.ShowsEverything() {
		v.shown = affected(v.all)
	}
	v.preface, v.stated = commonRejection(v.all)
	v.isOverview = v.needsOverview()
	return v
}

// affected returns the subjects that must be shown. If there are none, one stands for all, so that its notes can say why.
func affected(all []subject) []subject {
	if shown, _ := layout.Partition(all, subject.isAffected); len(shown) > 0 {
		return shown
	}
	if i := slices.IndexFunc(all, subject.hasEditedAssignment); i >= 0 {
		return []subject{all[i]}
	}
	return []subject{all[max(slices.IndexFunc(all, subject.isSelected), 0)]}
}

// commonRejection describes an error that several subjects share.
func commonRejection(all []subject) (*headline, *objection) {
	f := all[0].leader().refusal
	if f == nil || f.kind != clientRejects {
		return nil, nil
	}

	sharing, _ := layout.Partition(all, func(s subject) bool { return f.is(s.leader().refusal) })
	if len(sharing) < 2 {
		return nil, nil
	}
	name := fmt.Sprintf("%d of %s", len(sharing), escape.Count(len(all), all[0].noun()))
	h := &headline{name: name, claim: f.statement, place: obstacle.Place(f.cause), alert: true}
	h.facts.Add("because", strings.Join(f.reasons, "; "))
	return h, f
}

func (v *screen) needsOverview() bool {
	if len(v.shown) == 1 || v.ShowsEverything() || slices.ContainsFunc(v.shown, subject.asksForDetails) {
		return false
	}

	const shortestSection = 3 // lines
	if len(v.shown)*shortestSection > layout.ScreenLines || !slices.ContainsFunc(v.shown, subject.isSplit) {
		return true
	}

	t := layout.NewTextWriter(io.Discard, layout.Options{Width: screenWidth})
	body, notes := v.page(layout.InText)
	t.Write(body, closingNotes(layout.InText, notes, nil))
	return t.Height > layout.ScreenLines
}

// lead returns the first headline of the report.
func (v *screen) lead() headline {
	if v.preface != nil {
		return *v.preface
	}
	return v.firstHeadline()
}

// isSummarized reports whether no subject of an overview stands out.
func (v *screen) isSummarized() bool {
	lead := v.shown[0].leader()
	isOrdinary := lead.refusal == nil && lead.claim.kind > spillOver
	return v.isOverview && lead.isPlain() && isOrdinary
}

// firstHeadline returns the headline of the worst subject, or one for all of them.
func (v *screen) firstHeadline() headline {
	if v.isSummarized() {
		return headline{claim: describeSpread(v.all)}
	}

	first := v.shown[0]
	h := first.headline(v.stated)
	if len(v.all) == 1 && !first.leader().isPlain() {
		return h.withNameAsFact(first.noun(), v.Options)
	}
	if unchanged := len(v.all) - len(v.shown); unchanged > 0 {
		h.facts.Add("others", escape.Count(unchanged, first.noun())+" unchanged")
	}
	return h
}

// describeSpread says how many endpoints get the requests of each subject.
func describeSpread(all []subject) string {
	simulated, _ := layout.Partition(all, func(s subject) bool { return hasShares(s.leader().Result) })
	counts := grouping.Map(slices.Concat(simulated...).withShares(), func(a *answer) int { return len(servingEndpoints(a.Result)) })
	least, most := slices.Min(counts), slices.Max(counts)
	endpoints := escape.Count(most, "endpoint")
	if least < most {
		endpoints = fmt.Sprintf("%d to %s", least, endpoints)
	}

	subjects := escape.Count(len(all), all[0].noun())
	switch len(simulated) {
	case len(all):
		return fmt.Sprintf("Each of %s uses %s", subjects, endpoints)
	case 1:
		return fmt.Sprintf("1 of %s uses %s", subjects, endpoints)
	}
	return fmt.Sprintf("%d of %s use %s each", len(simulated), subjects, endpoints)
}

// page returns the report in text or Markdown, and the notes that follow it.
func (v *screen) page(m layout.Medium) (body layout.Blocks, notes []string) {
	if v.preface != nil {
		body = v.preface.blocks()
	}
	parts := notedAnswers(slices.Concat(v.shown...), v.Options)
	if v.isOverview {
		if v.stated == nil || len(v.shown[0].withShares()) > 0 {
			body.Add(v.firstHeadline().blocks()...)
		}
		body.Add(overviewBlocks(m, v.shown, v.shown[0].leader().refusal)...)
		return body, report.FoldRemarks(slices.Concat(v.caveatsOfRows(), report.RemarksOf(parts)))
	}

	own, shared := report.NotesOnce(parts, v.ShowAll)
	for i, s := range v.shown {
		h := s.headline(v.stated)
		if i == 0 {
			h = v.firstHeadline()
		}
		body.Add(h.blocks())
		body.Add(s.blocks(m, v.Options)...)

		notes = slices.Concat(own[:len(s)]...).Format(nil)
		own = own[len(s):]
		if i < len(v.shown)-1 {
			body.Add(closingNotes(m, notes, nil)...)
		}
	}
	return body, append(notes, shared.Format(nil)...)
}

// caveatsOfRows returns the caveats of the subjects that have only a row of the overview.
func (v *screen) caveatsOfRows() (remarks []report.Remark) {
	rows := v.shown
	if !v.isSummarized() {
		rows = rows[1:]
	}

	for _, a := range slices.Concat(rows...) {
		for _, text := range a.caveats {
			remarks = append(remarks, report.Remark{Note: diag.Note{Code: "caveat", Text: text}, Part: a.name()})
		}
	}
	return remarks
}
