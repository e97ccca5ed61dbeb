package render

import (
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// maxEditItems is how many changes of an assignment, and how many findings, an edit names without -v.
const maxEditItems = 20

// Edit writes what an edit changes, how the traffic moves, and what a running Envoy will not apply.
func Edit(w io.Writer, r *rewrite.Report, o Options) error {
	r = redact.Report(r)
	var page blocks
	for _, c := range r.Changes {
		page.add(editChanges(c, o.Verbose))
	}
	parts := diffParts{medium: inText, verbose: o.Verbose}
	allNotes := slices.Clone(r.Notes)
	several := slices.ContainsFunc(r.Changes, func(c rewrite.Changes) bool { return c.Name != r.Changes[0].Name })
	for i := range r.Effects {
		e := &r.Effects[i]
		if e.NewVerdict != string(diag.Accept) {
			allNotes = append(allNotes, "the effect on traffic is unknown: "+e.Client+" does not accept "+e.Assignment)
			continue
		}
		if !slices.ContainsFunc(e.Modes(), func(t *diff.Traffic) bool { return showsEffect(*t) }) {
			continue
		}
		if several {
			page.add(heading{title: e.Assignment})
		}
		page.add(parts.shareTables(&e.Traffic, joinNonEmpty(", ", labelled("cluster", e.Cluster), labelled("subset", e.Subset))))
		allNotes = append(allNotes, e.Notes...)
	}
	page.add(unappliedBlocks(r.Unapplied, o.Verbose))
	for _, remark := range r.Remarks {
		label := span{text: "note"}
		if remark.IsWarning {
			label = severitySpan(diag.Warning)
		}
		page.add(paragraph{text: spans{label, {text: ": " + remark.Text}}, hang: 2, wrap: wrapOnTerminal})
	}
	ofFile := []noted{{file: r.File, notes: plainNotes(allNotes)}}
	if !o.Verbose {
		omitExpectedSources(ofFile)
	}
	distinct, _ := notesOnce(ofFile, true)
	return writeText(w, o, page, notes{texts: distinct[0], wrap: wrapOnTerminal})
}

func editChanges(c rewrite.Changes, verbose bool) (page blocks) {
	add := func(message string) {
		page.add(paragraph{text: spans{strong(c.Name), {text: ": " + message}}, hang: 2, wrap: wrapOnTerminal})
	}
	shown := shownOf(len(c.Messages), maxEditItems, verbose)
	for _, message := range c.Messages[:shown] {
		add(message)
	}
	if shown < len(c.Messages) {
		add("and " + escape.Count(len(c.Messages)-shown, "change") + " more (-v)")
	}
	return page
}

// unappliedBlocks puts each hint after the last finding that it is for. It is not wrapped, so that a command in it can be copied.
func unappliedBlocks(all []diag.Finding, verbose bool) (page blocks) {
	shown := all[:shownOf(len(all), maxEditItems, verbose)]
	for i, f := range shown {
		text := spans{severitySpan(f.Severity), {text: ": " + f.Resource + ": " + f.Message + " "}, ruleSpan(f.Rule)}
		page.add(paragraph{text: text, hang: 2, wrap: wrapOnTerminal})
		isLast := i+1 == len(shown) || shown[i+1].Hint != f.Hint || shown[i+1].Resource != f.Resource
		if isLast && f.Hint != "" {
			page.add(paragraph{text: spans{{text: "hint:", style: bold | green}, {text: " " + f.Hint}}})
		}
	}
	if len(shown) < len(all) {
		page.add(line("", "and %s (-v)", escape.Count(len(all)-len(shown), "more finding")))
	}
	return page
}

// ColorPatch escapes a unified diff of one file and paints it as git does.
func ColorPatch(patch string) string {
	const headerLines = 2
	styles := map[string]style{"+": green, "-": red, "@": cyan}
	lines := strings.Split(escape.Text(patch), "\n")
	for i, text := range lines {
		s := styles[text[:min(len(text), 1)]]
		if i < headerLines {
			s = bold
		}
		lines[i] = palette(true).paint(text, s)
	}
	return strings.Join(lines, "\n")
}
