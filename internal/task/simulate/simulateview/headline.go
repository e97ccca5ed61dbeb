package simulateview

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/textwrap"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// headline is the first line of a report or of one of its parts, and the facts below it.
type headline struct {
	name, claim, place string
	keepsCase          bool // the claim starts with a name
	facts              layout.Facts
	alert              bool
}

// headline has the short form "NAME: claim  (place)". It does not repeat a refusal that was already stated, which may be nil.
func (s subject) headline(stated *objection) headline {
	lead := s.leader()
	h := headline{name: lead.nameWithMatch(), place: s.place(), facts: s.facts(stated), alert: slices.ContainsFunc(s, (*answer).hasProblem)}

	switch f := lead.refusal; {
	case f != nil && !f.is(stated):
		h.claim = f.statement
		h.keepsCase = strings.HasPrefix(f.statement, report.ClientTitle(lead.Client))
		h.place = cmp.Or(obstacle.Place(f.cause), h.place)
	case !hasShares(lead.Result):
		h.claim = lead.status()
	default:
		ending, _ := s.contrast()
		h.claim = lead.claimText(ending)
		h.keepsCase = lead.claim.startsWithName()
	}
	return h
}

// withNameAsFact leaves the first line to the claim. The place gets a fact of its own if it does not fit beside the name.
func (h headline) withNameAsFact(label string, o layout.Options) headline {
	const labelWidth = len("  cluster  ")
	var first layout.Facts
	if both := h.name + " (" + h.place + ")"; labelWidth+textwrap.Width(layout.Printable(both)) <= cmp.Or(o.Width, screenWidth) {
		first.Add(label, both)
	} else {
		first.Add(label, h.name)
		first.Add("source", h.place)
	}

	if !h.keepsCase {
		h.claim = capitalized(h.claim)
	}
	return headline{claim: h.claim, facts: append(first, h.facts...), alert: h.alert}
}

func (h headline) text() string { return layout.JoinNonEmpty(": ", h.name, h.claim) }

func (h headline) paragraph() layout.Paragraph {
	first := layout.Strong(h.text())
	if h.alert {
		first.Style |= layout.Red
	}
	return layout.Paragraph{Text: layout.Spans{first, layout.PlaceSpan(h.place)}, Hang: 2, Wrap: layout.WrapOnTerminal, KeepLast: h.place != ""}
}

func (h headline) blocks() layout.Blocks { return layout.Blocks{layout.Gap{}, h.paragraph(), h.facts} }

// closing has the facts too, because the share of failing requests is often the worst news.
func (h headline) closing() layout.Closing {
	return layout.Closing{Answer: h.paragraph, Details: h.facts}
}

func (h headline) html() htmlreport.Lead {
	return htmlreport.Lead{Text: h.text(), Place: h.place, Facts: h.facts.HTML(), Alert: h.alert}
}

// nameWithMatch adds the requests that a route matches after a what-if, because its name may be no more than a position.
func (a *answer) nameWithMatch() string {
	isWholeRoute := a.Route != nil && a.Route.Request == "" && len(a.Route.Matches) == 1
	if !isWholeRoute || !a.isWhatIf() {
		return a.name()
	}
	if match := a.Route.Matches[0].Match; match != "" {
		return a.name() + " [" + match + "]"
	}
	return a.name()
}

// Sentence ends a text with a full stop, unless it is empty or ends with a client's message that has its own punctuation.
func Sentence(text string) string {
	if text == "" || strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?") {
		return text
	}
	return text + "."
}

// capitalized starts a text with a capital, unless its first word is the name of a field.
func capitalized(text string) string {
	word, _, _ := strings.Cut(text, " ")
	first, size := utf8.DecodeRuneInString(text)
	if text == "" || strings.ContainsAny(word, "_.") {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

func whatIfLine(whatIfs []string) string { return "what if: " + strings.Join(whatIfs, " ") }

// distinct returns the texts that are not empty, each once.
func distinct(texts []string) (kept []string) {
	for _, text := range texts {
		if text != "" && !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
