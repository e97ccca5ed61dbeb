package diffview

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

// annotationLevels has GitHub's name for the level of an entry.
var annotationLevels = map[result.Level]string{result.Pass: "notice", result.Review: "warning", result.Fail: "error"}

var findingLevels = map[diag.Severity]result.Level{diag.Info: result.Pass, diag.Warning: result.Review, diag.Error: result.Fail}

// diffGitHub writes workflow commands, which GitHub shows as annotations: errors for harmful edits, warnings for what needs
// review, and notices for the rest.
func diffGitHub(w io.Writer, d *Diff, o layout.Options) error {
	a := annotator{out: bufio.NewWriter(w), diff: d, showAll: o.ShowAll, counts: map[result.Level]int{result.Fail: len(o.Gaps())}}
	remarks := d.ShownNotes(o)
	if d.Gate != nil {
		b := newBrief(d.Gate, layout.InText, o)
		a.entries(b)
		_, remarks = b.effects(d)
	} else {
		a.changes(d.groups(o))
	}
	for _, note := range remarks {
		a.log("note: " + note)
	}
	return a.out.Flush()
}

type annotator struct {
	out     *bufio.Writer // keeps the first error until Flush
	diff    *Diff
	showAll bool
	counts  map[result.Level]int
}

func (a annotator) entries(b brief) {
	a.log(b.headline())
	if text := b.SetAsideSummary(); text != "" {
		a.log("note: " + b.limited(text))
	}
	for _, s := range b.sections() {
		for _, e := range s.list {
			level, title := result.Pass, s.title
			if s.open {
				level, title = e.reasons[0].Level, e.reasons[0].Kind
			}
			at := e.sites[0]
			if b.MoveToSource != nil {
				b.MoveToSource(&at.file, &at.line, at.inOld)
			}
			a.annotate(level, at, "edsctl diff: "+title, strings.Join(b.plainLines(s, e), "\n"))
		}
	}
	if load := b.highestLoad(); load != "" {
		a.log(load)
	}
	if text := b.standingApproval(); text != nil {
		a.log(text.String())
	}
}

func (a annotator) changes(groups diffGroups) {
	for _, subject := range groups.notComputed {
		for _, c := range subject.Changes {
			a.annotate(result.Review, siteOf("", &c), subject.title(), changeWords(&c)+"\nThis can affect requests, and the effect is not computed.")
		}
	}
	for _, subject := range groups.computed {
		a.computed(subject)
	}
	a.log(groups.verdict().Text.String())
}

// computed annotates a subject with its changes, its rejections, and what an update will not do.
func (a annotator) computed(subject Assignment) {
	var at site
	if len(subject.Changes) > 0 {
		at = siteOf("", &subject.Changes[0])
		a.annotate(result.Pass, at, subject.title(), subject.summary())
	}

	for _, r := range result.Rejections(subject.Result) {
		a.annotate(result.Fail, siteOf("", &r.At), subject.title(), r.Text)
	}
	for _, f := range subject.Findings {
		a.annotate(findingLevels[f.Severity], at, subject.title(), f.Message+" ["+f.Rule+"]")
	}
}

func (a annotator) log(text string) { _, _ = fmt.Fprintln(a.out, escape.Line(text)) }

func (a annotator) annotate(level result.Level, at site, title, message string) {
	a.counts[level]++
	if a.counts[level] > report.MaxAnnotations && !a.showAll {
		a.log(layout.JoinNonEmpty(": ", annotationLevels[level], report.Location(at.file, at.line, at.inOld), message))
		return
	}
	properties := "title=" + report.EscapeProperty(escape.Text(title))
	if at.line > 0 && !at.inOld { // a line of the old version would point at something else
		properties = fmt.Sprintf("line=%d,%s", at.line, properties)
	}
	if at.file != "" {
		properties = "file=" + report.EscapeProperty(escape.Text(report.InRepository(a.diff.RepositoryPath, at.file))) + "," + properties
	}
	_, _ = fmt.Fprintf(a.out, "::%s %s::%s\n", annotationLevels[level], properties, report.EscapeData(escape.Text(message)))
}
