package render

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/task/impact"
)

// maxReasons bounds how many reasons of the gate are listed for people.
const maxReasons = 20

// maxRelated bounds how many reasons are listed under another.
const maxRelated = 4

// gateHeadline states the verdict.
func gateHeadline(v *impact.Verdict) string {
	var toReview, blocking int
	for _, r := range v.Reasons {
		if r.Blocking {
			blocking++
		}
		if r.Level == impact.Review {
			toReview++
		}
	}
	unread := nothingCompared(v)
	var text string
	switch {
	case v.Level == impact.Pass && v.UnreadFiles > 0:
		text = "PASS: " + unread
	case v.Level == impact.Pass && v.MaxLoad != nil && v.MaxShift == nil && v.HighestLoad != nil:
		text = fmt.Sprintf("PASS: the highest load factor is %s (limit %g)", v.HighestLoad.FactorText(*v.MaxLoad), *v.MaxLoad)
	case v.Level == impact.Pass && v.LargestShift < diff.Threshold:
		text = "PASS: nothing is left to review"
	case v.Level == impact.Pass:
		text = "PASS: the largest shift is " + phrase.PercentColumn(v.LargestShift)
		if v.MaxShift != nil {
			text += " (limit " + phrase.ExactPercent(*v.MaxShift) + ")"
		}
	case v.Level == impact.Review:
		text = "REVIEW: " + escape.Count(toReview, "reason")
		if !v.Passed {
			text += fmt.Sprintf(", %d blocking", blocking)
		}
	case toReview > 0:
		text = fmt.Sprintf("FAIL: %s, and %d to review", escape.Count(len(v.Reasons)-toReview, "reason"), toReview)
	default:
		text = "FAIL: " + escape.Count(len(v.Reasons), "reason")
	}
	if len(v.Accepted) > 0 {
		text += ", " + escape.Count(len(v.Accepted), "reason") + " accepted"
	}
	if v.Level != impact.Pass && v.UnreadFiles > 0 {
		text += "; " + unread
	}
	return text
}

func nothingCompared(v *impact.Verdict) string {
	return "nothing was compared (" + escape.Count(v.UnreadFiles, "changed file") + " not read)"
}

// loadSentence names the host whose load rises most, unless a listed reason does. It is empty if no load rises.
func loadSentence(v *impact.Verdict) string {
	load := v.HighestLoad
	if load == nil || !load.Exceeds(1) || slices.ContainsFunc(v.Reasons, func(r impact.Reason) bool { return r.Load != nil && *r.Load == *load }) {
		return ""
	}
	return load.Sentence(*cmp.Or(v.MaxLoad, new(hostload.DefaultLimit)))
}

var levelColours = map[impact.Level]style{impact.Pass: green, impact.Review: yellow, impact.Fail: red}

// annotationLevels has GitHub's name for the level of a reason.
var annotationLevels = map[impact.Level]string{impact.Review: "warning", impact.Fail: "error"}

// checkSentence says what a reviewer should make sure of, or is empty.
func checkSentence(r *impact.Reason) string {
	if r.Check == "" {
		return ""
	}
	return "Check that " + r.Check + "."
}

func reasonText(r *impact.Reason) string {
	if r.Change == nil {
		return r.Message
	}
	return r.Message + ": " + joinNonEmpty(" ", r.Change.Address, changeWords(r.Change))
}

// relatedTexts describes the other reasons of the same edit.
func relatedTexts(r *impact.Reason, showAll bool) (texts []string) {
	for i := range r.Related {
		other := &r.Related[i]
		switch {
		case i == maxRelated && !showAll:
			return append(texts, fmt.Sprintf("%d more (--show-all)", len(r.Related)-i))
		case other.Change != nil && other.Subject == r.Subject && other.Level == impact.Review:
			texts = append(texts, joinNonEmpty(" ", other.Change.Address, changeWords(other.Change)))
		default:
			texts = append(texts, reasonText(other))
		}
	}
	return texts
}

// fullReasonText is a reason with its related reasons and what to check, in several sentences.
func fullReasonText(r *impact.Reason, separator string, showAll bool) string {
	parts := []string{reasonText(r)}
	for _, text := range relatedTexts(r, showAll) {
		parts = append(parts, "Also: "+text)
	}
	return joinNonEmpty(separator, append(parts, checkSentence(r))...)
}

// listedReason is a reason together with those that report the same change of other subjects or in other places.
type listedReason struct {
	impact.Reason
	alike []impact.Reason
}

// approval returns the arguments that approve all of the reasons. For many, that is their kind.
func (l listedReason) approval() string {
	if len(l.alike) > maxRelated && len(l.Related) == 0 && l.alike[0].Subject != l.Subject {
		return "--accept " + l.Kind
	}
	arguments := []string{"--accept " + l.Accept}
	for _, r := range l.alike {
		if argument := "--accept " + r.Accept; !slices.Contains(arguments, argument) {
			arguments = append(arguments, argument)
		}
	}
	return strings.Join(arguments, " ")
}

// alikeText names the other subjects with their places.
func (l listedReason) alikeText() string {
	names := make([]string, len(l.alike))
	for i, r := range l.alike {
		names[i] = r.Subject + " (" + location(r.File, r.Line, r.InOld) + ")"
	}
	return phrase.List(names, phrase.Many)
}

// listedReasons returns the reasons to show, and a remark about the rest.
func listedReasons(v *impact.Verdict, showAll bool) (reasons []listedReason, rest string) {
	first := map[string]int{}
	for _, r := range v.Reasons {
		words := r.Subject + reasonText(&r) // equal in the renderings of one chart
		if c := r.Change; c != nil && c.Old+c.New != "" {
			words = c.Address + changeWords(c)
		}
		key := fmt.Sprintln(r.Level, r.Kind, words, relatedTexts(&r, true))
		if i, seen := first[key]; seen && !showAll {
			reasons[i].alike = append(reasons[i].alike, r)
			continue
		}
		first[key] = len(reasons)
		reasons = append(reasons, listedReason{Reason: r})
	}
	if showAll || len(reasons) <= maxReasons {
		return reasons, ""
	}
	return reasons[:maxReasons], fmt.Sprintf("%d more (--show-all); --accept KIND approves all reasons of one kind", len(reasons)-maxReasons)
}

// location is the place of a change or a reason.
func location(file string, line int, inOld bool) string {
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	if inOld && file != "" {
		return "was " + file
	}
	return file
}

// diffGitHub writes workflow commands, which GitHub shows as annotations: errors for the reasons to fail, warnings for
// what needs review, and notices for the rest of what can affect requests.
func diffGitHub(w io.Writer, d *Diff, o Options) error {
	out := bufio.NewWriter(w)
	counts := map[string]int{}
	annotate := func(level string, at diff.Change, title, message string) {
		counts[level]++
		if counts[level] > maxAnnotations && !o.ShowAll {
			_, _ = fmt.Fprintf(out, "%s: %s\n", level, escape.Line(joinNonEmpty(": ", location(at.File, at.Line, at.InOld), message)))
			return
		}
		properties := "title=" + escapeProperty(escape.Text(title))
		if at.Line > 0 && !at.InOld { // a line of the old version would point at something else
			properties = fmt.Sprintf("line=%d,%s", at.Line, properties)
		}
		if at.File != "" {
			properties = "file=" + escapeProperty(escape.Text(inRepository(d.RepositoryPath, at.File))) + "," + properties
		}
		_, _ = fmt.Fprintf(out, "::%s %s::%s\n", level, properties, escapeData(escape.Text(message)))
	}
	if d.Gate != nil {
		_, _ = fmt.Fprintln(out, gateHeadline(d.Gate))
		if sentence := loadSentence(d.Gate); sentence != "" {
			_, _ = fmt.Fprintln(out, "highest load:", escape.Line(sentence))
		}
		for _, r := range d.Gate.Reasons {
			at := diff.Change{File: r.File, Line: r.Line, InOld: r.InOld}
			message := fullReasonText(&r, "\n", o.ShowAll) + "\nTo approve it: --accept " + r.Accept
			annotate(annotationLevels[r.Level], at, "edsctl diff: "+r.Kind, message)
		}
	}
	groups := d.groups()
	for _, a := range groups.notComputed {
		for _, c := range a.Changes {
			if d.Gate == nil {
				annotate("warning", c, a.Name, changeWords(&c)+"\nThis can affect requests, and the effect is not computed.")
			}
		}
	}
	for _, a := range groups.computed {
		if len(a.Changes) > 0 {
			annotate("notice", a.Changes[0], a.Name, a.summary())
		}
	}
	_, _ = fmt.Fprintln(out, groups.summary())
	for _, note := range d.Notes() {
		_, _ = fmt.Fprintln(out, "note:", escape.Line(note))
	}
	return out.Flush()
}
