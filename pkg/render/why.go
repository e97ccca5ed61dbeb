package render

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/outcome"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

// How many items of each list are shown by default.
const (
	whyCausesPerCode = 3
	whyEvidence      = 4
	whyRows          = 20
	whyNotes         = 8
)

type whyPage struct {
	blocks
	showAll bool
	verbose bool
}

// Why writes the report of the why command as "json" or as text.
func Why(w io.Writer, format string, r *diagnose.Report, o Options) error {
	if err := writeGaps(w, format, o); err != nil {
		return err
	}

	r = redact.Report(r)
	if format == "json" {
		return writeJSON(w, struct {
			FormatVersion string        `json:"format_version"`
			Incomplete    []outcome.Gap `json:"incomplete,omitempty"` // what was not read or answered
			*diagnose.Report
		}{formatVersion, o.gaps(), r})
	}

	p := &whyPage{showAll: o.ShowAll, verbose: o.Verbose}
	own, parts := partition(r.Causes, func(c *diagnose.Cause) bool { return c.PartOf == "" })
	if o.ShowAll {
		p.causes(r.Causes)
	} else {
		p.causes(own)
	}
	p.traffic(r.Traffic)
	if cluster := clusterDescription(r, o.showsEverything()); len(own) > 0 {
		p.add(cluster)
		p.summary(r, len(own))
	} else { // the summary is then the answer
		p.summary(r, 0)
		p.add(cluster)
	}
	if len(parts) > 0 && !o.ShowAll {
		p.prose("", plain("--show-all lists a locality's failures cluster by cluster"))
	}
	p.caveats(r)

	if len(own) > 0 {
		p.add(closing(func() paragraph {
			return paragraph{text: append(plain("The first cause again: "), causeHeadline(own[0])...), hang: 4, wrap: wrapOnTerminal}
		}))
	}
	return writeText(w, o, p.blocks)
}

// caveats lists what was not checked, and the notes.
func (p *whyPage) caveats(r *diagnose.Report) {
	for _, g := range firstOf(p, r.Unchecked, whyNotes) {
		p.prose("", plain("not checked: "+oneLine(g.What)))
		if g.Command != "" {
			p.add(line("  ", "collect it with: %s", oneLine(g.Command)))
		}
	}

	shown, _ := partition(r.TypedNotes(), func(n diag.Note) bool { return p.verbose || !n.Routine })
	remarks := foldNotes(shown, p.showAll)
	for _, note := range firstOf(p, remarks, whyNotes) {
		p.add(notes{texts: []string{oneLine(note)}, wrap: wrapOnTerminal})
	}

	hidden := max(0, len(r.Unchecked)-whyNotes) + max(0, len(remarks)-whyNotes)
	if hidden > 0 && !p.showAll {
		p.add(line("", "... and %d more (--show-all)", hidden))
	}
}

// prose adds a paragraph whose later lines are indented beyond the evidence of a cause.
func (p *whyPage) prose(indent string, text spans) {
	const laterIndent = 4
	p.add(paragraph{prefix: indent, text: text, hang: laterIndent - len(indent), wrap: wrapOnTerminal})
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
	for _, same := range groupBy(causes, func(c *diagnose.Cause) kind { return kind{c.Code, c.Effect} }) {
		limit := shownOf(len(same), whyCausesPerCode, p.showAll)
		shown, rest := samples(same, limit, func(c *diagnose.Cause) string { return c.Fix })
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
			p.add(line("", "%s", andMore(counts[c], "of ["+string(c.Code)+"]")), gap{})
		}
	}
}

var effectColours = map[diagnose.Effect]style{
	diagnose.Failing: red, diagnose.NotApplied: red, diagnose.Possible: yellow, diagnose.Share: cyan, diagnose.Warning: yellow,
}

func causeHeadline(c *diagnose.Cause) spans {
	effect := span{text: spaced(c.Effect), style: bold | effectColours[c.Effect], markup: asStrong}
	return spans{effect, {text: ": " + oneLine(c.Message) + " "}, ruleSpan(string(c.Code))}
}

func (p *whyPage) cause(c *diagnose.Cause) {
	p.prose("", causeHeadline(c))
	shown := firstOf(p, c.Evidence, whyEvidence)
	for _, e := range shown {
		p.prose("  ", plain("evidence: "+oneLine(joinNonEmpty(": ", location(e.File, e.Line, false), e.Name, e.Value))))
	}
	if len(shown) < len(c.Evidence) {
		p.add(line("  ", "... and more (--show-all)"))
	}
	p.prose("  ", spans{{text: "fix:", style: green}, {text: " " + oneLine(c.Fix)}})
	p.add(gap{})
}

func (p *whyPage) traffic(rows []*diagnose.Traffic) {
	if len(rows) == 0 {
		return
	}
	g := grid{
		header:   []string{"cluster", "host", "requests", "share", "predicted", "flags"},
		overflow: groupsAbove, limit: whyRows, unit: "hosts",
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
		g.rows = append(g.rows, textCells(cmp.Or(t.Cluster, "-"), cmp.Or(t.Host, "-"), fmt.Sprint(t.Requests),
			observed, predicted, cmp.Or(strings.Join(flags, ", "), "-")))
	}
	p.add(g, gap{})
}

func (p *whyPage) summary(r *diagnose.Report, causes int) {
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
	found := escape.Count(causes, "cause")
	if causes == 0 {
		found = "no cause"
	}
	list := "the input"
	if last := len(checked) - 1; last >= 0 {
		list = joinNonEmpty(" and ", strings.Join(checked[:last], ", "), checked[last])
	}
	p.prose("", plain(found+" found after checking "+list))
}
