package whyview

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// How many items of each list are shown by default.
const (
	whyCausesPerCode = 3
	whyEvidence      = 4
	whyRows          = 20
	whyNotes         = 8
)

type whyPage struct {
	layout.Blocks
	showAll bool
	verbose bool
}

// Write writes the report of the why command as "json" or as text.
func Write(w io.Writer, format string, r *diagnose.Report, o layout.Options) error {
	if err := report.WriteGaps(w, format, o); err != nil {
		return err
	}

	r = redact.Report(r)
	if format == "json" {
		return report.WriteJSON(w, struct {
			FormatVersion string        `json:"format_version"`
			Incomplete    []outcome.Gap `json:"incomplete,omitempty"` // what was not read or answered
			*diagnose.Report
		}{report.FormatVersion, o.Gaps(), r})
	}

	p := &whyPage{showAll: o.ShowAll, verbose: o.Verbose}
	own, parts := layout.Partition(r.Causes, func(c *diagnose.Cause) bool { return c.PartOf == "" })
	if o.ShowAll {
		p.causes(r.Causes)
	} else {
		p.causes(own)
	}
	p.traffic(r.Traffic)
	if cluster := clusterDescription(r, o.ShowsEverything()); len(own) > 0 {
		p.Add(cluster)
		p.summary(r, own)
	} else { // the summary is then the answer
		p.summary(r, nil)
		p.Add(cluster)
	}
	if len(parts) > 0 && !o.ShowAll {
		p.prose("", layout.Plain("--show-all lists a locality's failures cluster by cluster"))
	}
	p.caveats(r)

	if len(own) > 0 && own[0].Effect != diagnose.Warning {
		p.Add(closing(own))
	}
	return layout.WriteText(w, o, p.Blocks)
}

// closing repeats the first cause of each effect. Warnings are not causes.
func closing(causes []*diagnose.Cause) layout.Closing {
	repeat := func(label string, c *diagnose.Cause) layout.Paragraph {
		return layout.Paragraph{Text: append(layout.Plain(label), causeHeadline(c)...), Hang: 4, Wrap: layout.WrapOnTerminal}
	}

	var others layout.Blocks
	byEffect := layout.GroupBy(causes, func(c *diagnose.Cause) diagnose.Effect { return c.Effect })
	for _, same := range byEffect[1:] {
		if same[0].Effect != diagnose.Warning {
			others.Add(repeat("Also: ", same[0]))
		}
	}

	first := func() layout.Paragraph { return repeat("The first cause again: ", causes[0]) }
	return layout.Closing{Answer: first, Details: others}
}

// caveats lists what was not checked, and the notes.
func (p *whyPage) caveats(r *diagnose.Report) {
	for _, g := range firstOf(p, r.Unchecked, whyNotes) {
		what, further := phrase.Facts(layout.OneLine(g.What))
		p.prose("", layout.Plain("not checked: "+what))
		p.facts("  ", further)
		if g.Command != "" {
			p.Add(layout.Line("  ", "collect it with: %s", layout.OneLine(g.Command)))
		}
	}

	shown, _ := layout.Partition(r.Notes, func(n diag.Note) bool { return p.verbose || p.showAll || !n.Routine })
	remarks := report.FoldNotes(shown, p.showAll)
	for _, note := range firstOf(p, remarks, whyNotes) {
		p.Add(layout.Notes{Texts: []string{layout.OneLine(note)}, Wrap: layout.WrapOnTerminal})
	}

	hidden := max(0, len(r.Unchecked)-whyNotes) + max(0, len(remarks)-whyNotes)
	if hidden > 0 && !p.showAll {
		p.Add(layout.Line("", "... and %d more (--show-all)", hidden))
	}
}

// prose adds a paragraph whose later lines are indented beyond the evidence of a cause.
func (p *whyPage) prose(indent string, text layout.Spans) {
	const laterIndent = 4
	p.Add(layout.Paragraph{Prefix: indent, Text: text, Hang: max(0, laterIndent-len(indent)), Wrap: layout.WrapOnTerminal})
}

// facts gives a line to each of the facts that follow an answer.
func (p *whyPage) facts(indent string, facts []string) {
	for _, fact := range facts {
		p.prose(indent, layout.Plain(fact))
	}
}

func firstOf[T any](p *whyPage, items []T, limit int) []T {
	if p.showAll {
		return items
	}
	return items[:min(len(items), limit)]
}

func (p *whyPage) causes(causes []*diagnose.Cause) {
	type kind struct {
		diagnose.Code
		diagnose.Effect
	}
	isHidden := map[*diagnose.Cause]bool{}
	counts := map[*diagnose.Cause]int{} // by the last cause that is shown of a kind
	for _, same := range layout.GroupBy(causes, func(c *diagnose.Cause) kind { return kind{c.Code, c.Effect} }) {
		limit := layout.ShownOf(len(same), whyCausesPerCode, p.showAll)
		shown, rest := layout.Samples(same, limit, func(c *diagnose.Cause) string { return c.Fix })
		counts[shown[len(shown)-1]] = len(rest)
		for _, c := range rest {
			isHidden[c] = true
		}
	}
	for _, c := range causes {
		if !isHidden[c] {
			p.cause(c)
		}
		if counts[c] > 0 {
			p.Add(layout.Line("", "%s", layout.AndMore(counts[c], "of ["+string(c.Code)+"]")), layout.Gap{})
		}
	}
}

var effectColours = map[diagnose.Effect]layout.Style{
	diagnose.Failing: layout.Red, diagnose.NotApplied: layout.Red, diagnose.Possible: layout.Yellow, diagnose.Share: layout.Cyan, diagnose.Warning: layout.Yellow,
}

func causeHeadline(c *diagnose.Cause) layout.Spans {
	effect := layout.Span{Text: report.Spaced(c.Effect), Style: layout.Bold | effectColours[c.Effect], Markup: layout.AsStrong}
	answer, _ := phrase.Facts(c.Message)
	return layout.Spans{effect, {Text: ": " + layout.OneLine(answer+workspace.EnvironmentSuffix(c.Environments)) + " "}, layout.RuleSpan(string(c.Code))}
}

func (p *whyPage) cause(c *diagnose.Cause) {
	p.prose("", causeHeadline(c))
	_, further := phrase.Facts(layout.OneLine(c.Message))
	p.facts("  ", further)

	shown := firstOf(p, c.Evidence, whyEvidence)
	for _, e := range shown {
		p.prose("  ", layout.Plain("evidence: "+layout.OneLine(layout.JoinNonEmpty(": ", report.Location(e.File, e.Line, false), e.Name, e.Value))))
	}
	if len(shown) < len(c.Evidence) {
		p.Add(layout.Line("  ", "... and more (--show-all)"))
	}

	fix, otherFixes := phrase.Facts(layout.OneLine(c.Fix))
	p.prose("  ", layout.Spans{{Text: "fix:", Style: layout.Green}, {Text: " " + fix}})
	p.facts("       ", otherFixes)
	p.Add(layout.Gap{})
}

func (p *whyPage) traffic(rows []*diagnose.Traffic) {
	if len(rows) == 0 {
		return
	}
	g := layout.Grid{
		Header:   []string{"cluster", "host", "requests", "share", "predicted", "flags"},
		Overflow: layout.GroupsAbove, Limit: whyRows, Unit: "hosts",
	}
	for _, t := range rows {
		observed, predicted := "-", "-"
		if t.Host != "" {
			observed = phrase.PercentColumn(t.Observed)
		}
		if t.Predicted != nil {
			predicted = phrase.PercentColumn(*t.Predicted)
		}
		var flags []string
		for _, flag := range slices.Sorted(maps.Keys(t.Flags)) {
			flags = append(flags, fmt.Sprint(flag, " ", t.Flags[flag]))
		}
		g.Rows = append(g.Rows, layout.TextCells(cmp.Or(t.Cluster, "-"), cmp.Or(t.Host, "-"), fmt.Sprint(t.Requests),
			observed, predicted, cmp.Or(strings.Join(flags, ", "), "-")))
	}
	p.Add(g, layout.Gap{})
}

func (p *whyPage) summary(r *diagnose.Report, causes []*diagnose.Cause) {
	var checked []string
	for _, count := range []struct {
		n    int
		noun string
	}{{r.Checked.Routes, "route"}, {r.Checked.Clusters, "cluster"}, {r.Checked.Hosts, "endpoint"}, {r.Checked.Logs, "log"}} {
		if count.n > 0 {
			checked = append(checked, escape.Count(count.n, count.noun))
		}
	}
	switch n := r.Checked.Proxies; {
	case n > 0 && n == r.Checked.GRPCClients:
		checked = append(checked, "the configuration of "+escape.Count(n, "gRPC client"))
	case n == 1:
		checked = append(checked, "the state of the proxy")
	case n > 1:
		checked = append(checked, fmt.Sprintf("the state of %d proxies", n))
	}
	list := "the input"
	if last := len(checked) - 1; last >= 0 {
		list = layout.JoinNonEmpty(" and ", strings.Join(checked[:last], ", "), checked[last])
	}
	p.prose("", layout.Plain(countCauses(causes)+" found after checking "+list))
}

// countCauses returns a text such as "1 cause and 2 warnings".
func countCauses(all []*diagnose.Cause) string {
	warnings, causes := layout.Partition(all, func(c *diagnose.Cause) bool { return c.Effect == diagnose.Warning })

	var counts []string
	if len(causes) > 0 {
		counts = append(counts, escape.Count(len(causes), "cause"))
	}
	if len(warnings) > 0 {
		counts = append(counts, escape.Count(len(warnings), "warning"))
	}
	return cmp.Or(strings.Join(counts, " and "), "no cause")
}
