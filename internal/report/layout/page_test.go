package layout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/report/htmlreport"
)

func samplePage() Blocks {
	hosts := Grid{Title: "Hosts", Header: []string{"host", "share"}, Limit: 1, Unit: "hosts"}
	for i, name := range []string{"a|b", "c", "d"} {
		hosts.Rows = append(hosts.Rows, []Cell{TextCell(name), ShareCell(0.5 / float64(i+1))})
	}
	return Blocks{
		Heading{Title: "web\x1b", Detail: "2 changes", place: "web.yaml:1"},
		Paragraph{Prefix: "  - ", Marker: "- ", Text: Spans{{Text: "one"}, PlaceSpan("a_b.yaml")}},
		Paragraph{Prefix: "  - ", Marker: "- ", Text: Plain("two")},
		Gap{}, Gap{},
		Paragraph{Text: Spans{{Text: "<rejected> "}, RuleSpan("some_rule")}, Problem: true},
		hosts,
		Notes{Texts: []string{"a limit"}},
		Gap{},
	}
}

func checkLayout(t *testing.T, o Options, page Block, want string) {
	t.Helper()
	var out strings.Builder
	if err := WriteText(&out, o, page); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.TrimPrefix(want, "\n"), out.String()); diff != "" {
		t.Errorf("text at width %d (-want +got):\n%s", o.Width, diff)
	}
}

func TestPageAsText(t *testing.T) {
	checkLayout(t, Options{}, samplePage(), `
web\x1b  2 changes  web.yaml:1
  - one  (a_b.yaml)
  - two

<rejected> [some_rule]

Hosts
host   share
a|b   50.00%
... and 2 more hosts (--show-all)
note: a limit
`)
}

func TestPageAsMarkdown(t *testing.T) {
	want := `### web\\x1b: 2 changes

- one (a\_b.yaml)
- two

> &lt;rejected&gt; (` + "`some_rule`" + `)

**Hosts**

| host | share |
|---|--:|
| a\|b | 50.00% |

... and 2 more hosts (--show-all)

Note: a limit
`
	if diff := cmp.Diff(want, MarkdownWriter{}.Render(samplePage()...)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPageAsHTML(t *testing.T) {
	var got htmlreport.Section
	AddToHTML(&got, samplePage())
	if len(got.Tables) != 1 || len(got.Tables[0].Rows) != 3 {
		t.Errorf("tables = %+v, want one with all 3 rows", got.Tables)
	}
	got.Tables = nil
	want := htmlreport.Section{
		Problems: []string{"<rejected> [some_rule]"}, Assumptions: []string{"a limit"}, Facts: []string{"one  (a_b.yaml)", "two"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestMarkdownCountsWhatDoesNotFit(t *testing.T) {
	var items Blocks
	for i := range 4 {
		items.Add(Paragraph{Marker: "- ", Text: Plain(fmt.Sprint(i))})
	}
	for showAll, want := range map[bool]string{
		false: "- 0\n- 1\n\n2 more items not shown (`--show-all`).\n",
		true:  "- 0\n- 1\n- 2\n- 3\n",
	} {
		if got := (MarkdownWriter{showAll}).Fit(items, 10, "item"); got != want {
			t.Errorf("with showAll %t: got %q, want %q", showAll, got, want)
		}
	}
}

func TestParagraphWrapping(t *testing.T) {
	p := Paragraph{Prefix: "> ", Text: Plain("one two three four"), Hang: 2, Wrap: WrapOnTerminal}
	checkLayout(t, Options{}, p, "> one two three four\n")
	checkLayout(t, Options{Width: 14}, p, "> one two\n    three four\n")
	p.Wrap = wrapNever
	checkLayout(t, Options{Width: 14}, p, "> one two three four\n")
	p = Paragraph{Text: Plain(strings.Repeat("x", pageWidth) + " y"), Wrap: WrapAlways}
	checkLayout(t, Options{}, p, strings.Repeat("x", pageWidth)+"\ny\n")
}

func TestColourDoesNotMoveColumns(t *testing.T) {
	g := Grid{Header: []string{"state", "name"}}
	g.Rows = [][]Cell{{TextCell("bad").AlertIf(true), TextCell("a")}, TextCells("東京", "b")}
	checkLayout(t, Options{Color: true}, g, "state  name\n\x1b[31mbad\x1b[0m    a\n東京   b\n")
}

func TestTablesThatAreTooWide(t *testing.T) {
	const inPipe = `
name                    state  detail
a-long-name.example:80  stale  has not received its routes
a-long-name.example:80  fine   -
`
	for overflow, want := range map[overflow]string{
		splitColumns: `
a-long-name.example:80
  state stale, detail has not received its
  routes
a-long-name.example:80
  state fine, detail -
`,
		NamesAbove: `
name  state  detail
a-long-name.example:80
      stale  has not received its routes
a-long-name.example:80
      fine   -
`,
		GroupsAbove: `
  state  detail
a-long-name.example:80
  stale  has not received its routes
  fine   -
`,
		WrapLastColumn: `
name                    state  detail
a-long-name.example:80  stale
    has not received its routes
a-long-name.example:80  fine   -
`,
	} {
		g := Grid{Header: []string{"name", "state", "detail"}, Overflow: overflow, Rows: [][]Cell{
			TextCells("a-long-name.example:80", "stale", "has not received its routes"),
			TextCells("a-long-name.example:80", "fine", "-"),
		}}
		checkLayout(t, Options{}, g, inPipe)
		checkLayout(t, Options{Width: 44}, g, want)
	}
}

func TestFacts(t *testing.T) {
	var list Facts
	list.Add("source", "a_b\x1b.yaml")
	list.Add("left out", "")
	list.Add("checks", "interval 1s", "", "timeout 2s", "path /")
	list.Add("because", "a long reason wraps at any space")

	checkLayout(t, Options{Width: 32}, list, `
  source   a_b\x1b.yaml
  checks   interval 1s,
           timeout 2s, path /
  because  a long reason wraps
           at any space
`)
	checkLayout(t, Options{}, list[1:2], "  checks  interval 1s, timeout 2s, path /\n")

	if got, want := (MarkdownWriter{}).Render(list[:1]), `- **source:** a\_b\\x1b.yaml`+"\n"; got != want {
		t.Errorf("Markdown is %q, want %q", got, want)
	}

	var section htmlreport.Section
	AddToHTML(&section, list[1:2])
	if diff := cmp.Diff([]htmlreport.Fact{{Label: "checks", Text: "interval 1s, timeout 2s, path /"}}, section.Lead.Facts); diff != "" {
		t.Errorf("HTML (-want +got):\n%s", diff)
	}
}
