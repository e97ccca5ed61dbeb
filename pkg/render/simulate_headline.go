package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/render/internal/htmlreport"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// headline is the first line of a report or of one of its parts, and the sentences that explain it.
type headline struct {
	text, place string
	reasons     []string
	alert       bool
	refusal     *objection // the one that text states, or nil
}

func (h headline) paragraph() paragraph {
	first := strong(h.text)
	if h.alert {
		first.style |= red
	}
	return paragraph{text: spans{first, placeSpan(h.place)}, hang: 2, wrap: wrapOnTerminal, keepLast: true}
}

func (h headline) blocks() blocks {
	page := blocks{gap{}, h.paragraph()}
	for _, reason := range h.reasons {
		page.add(paragraph{text: plain(reason), hang: 2, wrap: wrapOnTerminal, multiline: true})
	}
	return page
}

func (h headline) lead() htmlreport.Lead {
	return htmlreport.Lead{Text: h.text, Place: h.place, Detail: oneLine(strings.Join(h.reasons, " ")), Alert: h.alert}
}

// headline returns the first line of text, Markdown and HTML.
func (s *Simulation) headline(answers []*answer) headline {
	if len(answers) == 0 {
		return headline{text: "Nothing was simulated"}
	}

	condition, spelledOut := s.condition()
	var h headline
	if groups := sideBySide(answers); len(groups) == 1 {
		h = groupHeadline(groups[0], condition, nil)
	} else {
		h = summaryHeadline(answers, condition)
	}
	if spelledOut != "" {
		h.reasons = slices.Insert(h.reasons, 0, spelledOut)
	}

	if at := s.Context.RejectedAt; at != "" && h.refusal == nil {
		h = h.behindRejection(at)
	}
	if n := s.Context.Unread; n > 0 {
		h.text += "; " + escape.Count(n, "input") + " could not be read"
		h.alert = true
	}
	return h
}

// behindRejection puts an error of the whole configuration first, and makes the answer its first reason.
func (h headline) behindRejection(at string) headline {
	h.reasons = slices.Insert(h.reasons, 0, sentence("Without that error, for "+h.text))
	h.text, h.place = "Envoy rejects the configuration at "+at, ""
	h.alert = true
	return h
}

// condition returns the what-ifs as the start of a sentence, so that nobody takes their result for the present state. If they
// would push the answer off the line, they get a line of their own.
func (s *Simulation) condition() (c scenario.Condition, spelledOut string) {
	const longest = 50
	flags := strings.Join(s.Results[0].WhatIfs, " ")
	c = *cmp.Or(s.Context.Condition, &scenario.Condition{Settings: labelled("with", flags)})
	if len(c.Settings)+len(c.Failure) > longest {
		return scenario.Condition{Settings: "with the what-ifs"}, whatIfLine(s.Results[0].WhatIfs)
	}
	return c, ""
}

// groupHeadline describes one subject, for one client or several. It does not repeat a refusal that was already stated, which
// may be nil.
func groupHeadline(group []*answer, condition scenario.Condition, stated *objection) headline {
	group = worstFirst(group, func(a *answer) float64 { return a.problem().severity })
	h := headline{alert: group[0].hasProblem(), place: groupPlace(group)}

	accepted, refused := partition(group, func(a *answer) bool { return a.refusal == nil })
	var clauses []string
	for _, a := range refused {
		if a.refusal.is(stated) {
			clauses = append(clauses, a.status(false))
			continue
		}
		if h.refusal == nil {
			h.refusal = a.refusal
			h.place = cmp.Or(obstacle.Place(a.refusal.cause), h.place)
		}
		clauses = append(clauses, oneLine(a.refusal.details))
		h.reasons = append(h.reasons, a.refusal.reasons...)
		if a.consequence.details != "" {
			h.reasons = append(h.reasons, sentence(capitalized(joinNonEmpty(", ", a.refusal.premise, condition.Failure, a.consequence.details))))
		}
	}

	if len(accepted) > 0 {
		clauses = append(clauses, joinNonEmpty(", ", condition.Failure, describeClients(accepted, len(refused) > 0)))
	}
	h.text = group[0].name() + ": " + joinNonEmpty(", ", condition.Settings, strings.Join(clauses, "; "))
	for _, a := range group {
		h.reasons = append(h.reasons, a.reasons...)
	}
	h.reasons = slices.Compact(h.reasons)
	return h
}

// describeClients names each client with its consequence, unless all agree and no other client is mentioned.
func describeClients(group []*answer, othersRefuse bool) string {
	clauses := grouping.Map(group, (*answer).describeInFull)
	allAgree := len(slices.Compact(slices.Clone(clauses))) == 1
	if allAgree && !othersRefuse {
		return clauses[0]
	}

	for i, a := range group {
		clauses[i] = "in " + clientTitle(a.Client) + ", " + clauses[i]
	}
	return strings.Join(clauses, "; ")
}

// groupPlace names the file, the clients and their policies.
func groupPlace(group []*answer) string {
	clients := grouping.Map(group, func(a *answer) string { return clientTitle(a.Client) })
	policies := slices.Compact(grouping.Map(group, func(a *answer) string { return a.Policy }))
	return joinNonEmpty(", ", filePlace(group[0].Result), joinWithAnd(clients), joinNonEmpty(" and ", policies...))
}

// summaryHeadline begins with the worst subject, and counts those that have problems.
func summaryHeadline(answers []*answer, condition scenario.Condition) headline {
	noun, _ := unitOfAnswers(answers)
	all := escape.Count(len(answers), noun)
	troubled, fine := partition(ranked(answers), (*answer).hasProblem)
	if len(troubled) == 0 {
		return headline{text: all + ": " + joinNonEmpty(", ", condition.Settings, condition.Failure, describeUntroubled(fine))}
	}

	worst := leadingProblem(troubled)
	h := headline{alert: true, refusal: worst.refusal}
	if f := worst.refusal; f != nil {
		h.place, h.reasons = obstacle.Place(f.cause), f.reasons
		condition.Failure = "" // it is not the reason
		hasOtherFate := func(a *answer) bool { return !f.is(a.refusal) }
		if len(troubled) > 1 && !slices.ContainsFunc(troubled, hasOtherFate) { // it is the fault of none of them
			h.text = fmt.Sprintf("%d of %s: %s", len(troubled), all, joinNonEmpty(", ", condition.Settings, oneLine(f.details)))
			return h
		}
	}

	verb := "have"
	if len(troubled) == 1 {
		verb = "has"
	}
	text := joinNonEmpty(", ", condition.Settings, condition.Failure, oneLine(worst.problem().details))
	text = joinNonEmpty("; ", text, describeBusierCluster(answers, worst))
	h.text = fmt.Sprintf("%s: %s; %d of %s %s problems", worst.nameWithMatch(), text, len(troubled), all, verb)
	if names := distinctNames(troubled); len(names) > 1 && len(fine) > 0 {
		h.text += " (" + phrase.List(names, phrase.Few) + ")"
	}
	if overloaded, _ := partition(troubled, (*answer).exceedsCapacity); len(overloaded) > 0 && len(troubled) > 1 {
		h.text += "; the capacity is exceeded in " + phrase.List(distinctNames(overloaded), phrase.Few)
	}
	return h
}

// distinctNames returns each name once, although each client has an answer.
func distinctNames(answers []*answer) []string {
	return slices.Compact(slices.Sorted(slices.Values(grouping.Map(answers, (*answer).nameWithMatch))))
}

// nameWithMatch adds the requests that a route matches after a what-if, because its name may be no more than a position.
func (a *answer) nameWithMatch() string {
	isWholeRoute := a.Route != nil && a.Route.Request == "" && len(a.Route.Matches) == 1
	if !isWholeRoute || len(a.WhatIfs) == 0 {
		return a.name()
	}
	if match := a.Route.Matches[0].Match; match != "" {
		return a.name() + " [" + match + "]"
	}
	return a.name()
}

// leadingProblem returns the first of the ranked answers. Among overloads, it prefers one that the what-ifs may have caused.
func leadingProblem(troubled []*answer) *answer {
	overloadKind := problem{severity: overloads}.kind()
	for _, a := range troubled {
		if a.refusal != nil || worstProblem(a.Result).kind() != overloadKind {
			break
		}
		if !a.isBystander() {
			return a
		}
	}
	return troubled[0]
}

// describeUntroubled describes results that lose no requests. It claims nothing for those that could not be followed.
func describeUntroubled(answers []*answer) string {
	unknown, traced := partition(answers, (*answer).isUntraced)
	served, _ := partition(traced, func(a *answer) bool { return a.LocalReply == 0 })
	scope := func(some []*answer) string {
		if len(some) == len(answers) {
			return " in each of them"
		}
		return fmt.Sprintf(" in %d of them", len(some))
	}

	worst := worstFigure(traced)
	var text string
	switch {
	case len(traced) == 0:
		text = "whether requests are lost is not known"
	case len(served) == 0:
		text = "the proxy answers requests itself" + scope(traced)
	case canRuleOutLoss(traced):
		text = "no requests are dropped or go to failed hosts"
		if len(unknown) > 0 {
			text += scope(traced)
		}
	case worst == nil:
		text = describeSpread(served) + scope(served)
	}
	text = joinNonEmpty("; ", text, describeNotable(traced, worst))

	hostless, unknown := partition(unknown, (*answer).mayNeedNoHosts)
	if len(hostless) > 0 {
		text += "; no hosts are listed for " + phrase.List(grouping.Map(hostless, (*answer).name), phrase.Few) + ", where requests fail " + unlessHostless
	}
	if len(unknown) > 0 {
		text += "; not traced to an endpoint: " + phrase.List(grouping.Map(unknown, (*answer).name), phrase.Few)
	}
	return text
}

// describeNotable describes the first answer that has more to say than its figure, and the worst one, which may be nil.
func describeNotable(answers []*answer, worst *answer) string {
	isNotable := func(a *answer) bool {
		hasOnlyFigure := a.figure.kind != noFigure && len(a.reasons) == 0 && detours(a.Result) == ""
		return a.notable && len(a.Endpoints) > 0 && !hasOnlyFigure
	}
	clause := func(a *answer) string { return "in " + a.name() + ", " + a.consequence.details }

	text := ""
	if i := slices.IndexFunc(answers, isNotable); i >= 0 && answers[i] != worst {
		text = clause(answers[i])
	}
	if worst == nil {
		return text
	}
	return joinNonEmpty("; ", text, clause(worst))
}

// describeSpread says how many endpoints get the requests of each result.
func describeSpread(answers []*answer) string {
	counts := grouping.Map(answers, func(a *answer) int { return len(servingEndpoints(a.Result)) })
	switch least, most := slices.Min(counts), slices.Max(counts); {
	case most == 1:
		return "one endpoint gets 100% of requests"
	case least == most:
		return fmt.Sprintf("%d endpoints share all requests", most)
	default:
		return fmt.Sprintf("%d to %d endpoints share all requests", least, most)
	}
}

// canRuleOutLoss reports whether a summary may say that no requests are lost. Without failed or drained hosts, the claim would
// rest on no more than a default. Without a route, the shares leave out the other subsets of a cluster.
func canRuleOutLoss(answers []*answer) bool {
	hasOtherSubsets := func(a *answer) bool { return a.Subset != nil && a.Route == nil }
	if slices.ContainsFunc(answers, hasOtherSubsets) {
		return false
	}
	return slices.ContainsFunc(answers, (*answer).hasFailedHosts) || isCleanDrain(answers)
}

func (a *answer) hasFailedHosts() bool { return slices.ContainsFunc(pointersTo(a.Endpoints), isDead) }

// isCleanDrain reports whether there are draining hosts after the what-ifs, and none of them gets requests.
func isCleanDrain(answers []*answer) bool {
	hasDrainingHosts := func(a *answer) bool {
		return len(a.WhatIfs) > 0 && slices.ContainsFunc(a.Endpoints, func(e simulate.Endpoint) bool { return e.Health == "DRAINING" })
	}
	usesThem := func(a *answer) bool { return isFailing(a.Result) }
	return slices.ContainsFunc(answers, hasDrainingHosts) && !slices.ContainsFunc(answers, usesThem)
}

func (a *answer) isUntraced() bool { return a.Untraced > 0 || !hasShares(a.Result) }

// sentence ends a text with a full stop, unless it is empty or ends with a client's message that has its own punctuation.
func sentence(text string) string {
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
