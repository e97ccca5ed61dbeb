package manual

import (
	"fmt"
	"strings"
	"testing"
)

// codeTables are the sections of the page. Each lists the constants of the block whose comment starts with block.
var codeTables = []struct{ title, intro, dir, block string }{
	{
		title: "The gate",
		intro: "The kinds of reasons that [`diff --gate`](../guide/diff.md#the-gate) gives and `--accept` takes. A change whose\n" +
			"effect is not computed has the name of its field as the kind, and is a REVIEW. So is lowering a timeout or a circuit\n" +
			"breaker; raising one passes. A change to `lb_policy` or `hash_policy` that loses session affinity is a FAIL.\n" +
			"A [new warning](gate.md#new-warnings) has the id of its rule as the kind.",
		dir:   "pkg/internal/task/impact",
		block: "The kinds of reasons.",
	},
	{
		title: "why",
		intro: "The [causes](diagnosis.md#causes) that `why` finds. A mistake in the configuration has the id of its\n" +
			"[rule](../rules/README.md) instead.",
		dir:   "pkg/internal/task/diagnose",
		block: "The codes.",
	},
	{
		title: "status",
		intro: "The reasons for [the state of a proxy](diagnosis.md#the-state-of-a-proxy), each with that state and its evidence.",
		dir:   "pkg/internal/load/drift",
		block: "The codes.",
	},
	{
		title: "Missing updates",
		intro: "The `explanation` that `why` and `status` give for [an update that did not arrive](../guide/control-planes.md#my-update-did-not-arrive).",
		dir:   "pkg/internal/read/delivery",
		block: "The codes.",
	},
	{
		title: "watch and replay",
		intro: "Faults of a [control plane](../guide/control-planes.md#watch-and-record). Something counts as missing after five\n" +
			"seconds, or after one if the watch ends. A warning appears once in a run.",
		dir:   "pkg/internal/task/monitor",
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
			if c.comment == "" {
				t.Errorf("%s: the code %q needs a comment", table.dir, c.value)
			}
			rows = append(rows, fmt.Sprintf("| `%s` | %s |", c.value, c.comment))
		}
		if len(rows) == 0 {
			t.Errorf("%s has no constants under the comment %q", table.dir, table.block)
		}
		page = append(page, rows...)
	}
	checkGenerated(t, "docs/reference/codes.md", strings.Join(page, "\n")+"\n")
}
