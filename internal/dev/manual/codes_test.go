package manual

import (
	"fmt"
	"strings"
	"testing"
)

// codeTables are the sections of the page. Each lists the constants of the block whose comment starts with block.
// Each paragraph of a constant's comment becomes a row.
var codeTables = []struct{ title, intro, dir, block string }{
	{
		title: "The gate",
		intro: "[The gate](../guide/diff.md#the-gate) gives reasons for its verdict. The code of a reason is called its *kind*, and you pass it to\n" +
			"`--accept` to approve the reason, as in `--accept shift:web`. The report prints that argument for each reason that blocks the\n" +
			"change. Add `-v` to see it for the others too.\n\n" +
			"FAIL means that the change is known to do harm, and REVIEW that a person should look at it. Both block the change,\n" +
			"unless you pass [`--gate harm`](gate.md#modes-and-approvals).\n\n" +
			"Two groups of kinds are not in the table:\n\n" +
			"- If edsctl does not compute the effect of a field, a change to it is a REVIEW, and the kind is the field's name. For example,\n" +
			"  lowering a timeout or a circuit breaker is a REVIEW, although raising one passes. A change to `lb_policy` or `hash_policy` is\n" +
			"  a FAIL if it loses session affinity. If the input does not show whether the cluster's routes have a `hash_policy`, there may be\n" +
			"  no affinity to lose, so the change gets only a REVIEW.\n" +
			"- For a [new warning](gate.md#new-warnings), the kind is the id of its rule.",
		dir:   "internal/task/diff/result",
		block: "The kinds of reasons.",
	},
	{
		title: "why",
		intro: "The [causes](diagnosis.md#causes) that `why` finds. A mistake in the configuration has the id of its\n" +
			"[rule](../rules/README.md) instead.",
		dir:   "internal/task/why/diagnose",
		block: "The codes.",
	},
	{
		title: "status",
		intro: "The reasons for [the state of a proxy](diagnosis.md#the-state-of-a-proxy). Each begins with the state that it leads to.",
		dir:   "internal/task/status/drift",
		block: "The codes.",
	},
	{
		title: "Missing updates",
		intro: "The `explanation` that `why` and `status` give for [an update that did not arrive](../guide/control-planes.md#my-update-did-not-arrive).\n" +
			"To find it, edsctl opens a *new stream* to the control plane as the proxy's node, and compares the answer with what the proxy holds.",
		dir:   "internal/admin/delivery",
		block: "The codes.",
	},
	{
		title: "watch and replay",
		intro: "Faults of a [control plane](../guide/control-planes.md#watch-and-record). A resource counts as missing after five\n" +
			"seconds. When the watch ends, edsctl also reports those for which it has waited at least one second. A warning about the server\n" +
			"appears once in a run, except that `emptied` can follow each reconnection.\n\n" +
			"In JSON, the field `event` is `warning` unless the table gives another value.",
		dir:   "internal/task/fetch/monitor",
		block: "The codes.",
	},
}

func TestDocsCodes(t *testing.T) {
	src := newSource(t)
	page := []string{"# Codes"}
	for _, table := range codeTables {
		page = append(page, "", "## "+table.title, "", table.intro, "", "| Code | Meaning |", "|---|---|")
		var rows []string
		for _, c := range src.constants(table.dir) {
			if !strings.HasPrefix(c.blockComment, table.block) {
				continue
			}
			if c.paragraphs[0] == "" {
				t.Errorf("%s: the code %q needs a comment", table.dir, c.value)
			}
			rows = append(rows, fmt.Sprintf("| `%s` | %s |", c.value, c.paragraphs[0]))
			for _, paragraph := range c.paragraphs[1:] {
				rows = append(rows, fmt.Sprintf("| | %s |", paragraph))
			}
		}
		if len(rows) == 0 {
			t.Errorf("%s has no constants under the comment %q", table.dir, table.block)
		}
		page = append(page, rows...)
	}
	checkGenerated(t, "docs/reference/codes.md", strings.Join(page, "\n")+"\n")
}
