package render

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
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
}

// Why writes the report of the why command as "json" or as text.
func Why(w io.Writer, format string, r *diagnose.Report, o Options) error {
	r = redact.Report(r)
	if format == "json" {
		return writeJSON(w, struct {
			FormatVersion string `json:"format_version"`
			*diagnose.Report
		}{formatVersion, r})
	}
	p := &whyPage{showAll: o.ShowAll}
	p.causes(r.Causes)
	p.traffic(r.Traffic)
	p.summary(r)
	for _, g := range firstOf(p, r.Unchecked, whyNotes) {
		p.prose("", plain("not checked: "+oneLine(g.What)))
		if g.Command != "" {
			p.add(line("  ", "collect it with: %s", oneLine(g.Command)))
		}
	}
	for _, note := range firstOf(p, r.Notes, whyNotes) {
		p.add(notes{texts: []string{oneLine(note)}, wrap: wrapOnTerminal})
	}
	if n := max(0, len(r.Unchecked)-whyNotes) + max(0, len(r.Notes)-whyNotes); n > 0 && !o.ShowAll {
		p.add(line("", "... and %d more (--show-all)", n))
	}
	return writeText(w, o, p.blocks)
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
	total, seen := map[kind]int{}, map[kind]int{}
	for _, c := range causes {
		total[kind{c.Code, c.Effect}]++
	}
	for _, c := range causes {
		k := kind{c.Code, c.Effect}
		seen[k]++
		switch shown := shownOf(total[k], whyCausesPerCode, p.showAll); {
		case seen[k] <= shown:
			p.cause(c)
		case seen[k] == shown+1:
			p.add(line("", "%s", andMore(total[k]-shown, "of ["+string(c.Code)+"]")), gap{})
		}
	}
}

var effectColours = map[diagnose.Effect]style{
	diagnose.Failing: red, diagnose.NotApplied: red, diagnose.Possible: yellow, diagnose.Share: cyan, diagnose.Warning: yellow,
}

func (p *whyPage) cause(c *diagnose.Cause) {
	effect := span{spaced(c.Effect), bold | effectColours[c.Effect], asStrong}
	p.prose("", spans{effect, {text: ": " + oneLine(c.Message) + " "}, ruleSpan(string(c.Code))})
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

func (p *whyPage) summary(r *diagnose.Report) {
	var checked []string
	for _, count := range []struct {
		n    int
		noun string
	}{{r.Checked.Routes, "route"}, {r.Checked.Clusters, "cluster"}, {r.Checked.Hosts, "host"}, {r.Checked.Logs, "log"}} {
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
	found := escape.Count(len(r.Causes), "cause")
	if len(r.Causes) == 0 {
		found = "no cause"
	}
	p.prose("", plain(found+" found in "+cmp.Or(strings.Join(checked, ", "), "the input")))
}
