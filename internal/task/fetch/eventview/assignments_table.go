package eventview

import (
	"cmp"
	"io"
	"slices"
	"strconv"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
)

// assignmentColumn is a column of the table of endpoints.
type assignmentColumn struct {
	title string
	label string // precedes the value in a heading
	text  func(*assignmentRow) string
}

// The first columns describe the assignment, and the next ones a locality. They become headings if the table is too wide.
const ofAssignment, ofLocality = 2, 4

func assignmentColumns(rows []assignmentRow) []assignmentColumn {
	columns := []assignmentColumn{
		{"NAME", "", func(r *assignmentRow) string { return r.of.Name }},
		{"VERSION", "version", func(r *assignmentRow) string { return report.ShortVersion(r.of.Version) }},
		{"PRIORITY", "priority", func(r *assignmentRow) string { return r.priority }},
		{"LOCALITY", "locality", func(r *assignmentRow) string { return r.locality }},
		{"ADDRESS", "", func(r *assignmentRow) string { return r.address }},
		{"HEALTH", "", func(r *assignmentRow) string { return r.health }},
		{"WEIGHT", "", func(r *assignmentRow) string { return r.weight }},
	}
	if slices.ContainsFunc(rows, func(r assignmentRow) bool { return r.localityWeight != "" }) {
		columns = append(columns, assignmentColumn{"LOCALITY-WEIGHT", "", func(r *assignmentRow) string { return r.localityWeight }})
	}
	if len(rows) > 0 && rows[0].of.Hosts != nil {
		columns[1] = assignmentColumn{"CLUSTER", "cluster", func(r *assignmentRow) string { return r.of.Cluster }}
		columns = append(columns, assignmentColumn{stateTitle, "", func(r *assignmentRow) string { return r.state }})
	}
	return columns
}

const stateTitle = "STATE"

func assignmentsTable(w io.Writer, list []Assignment, o layout.Options) error {
	var rows []assignmentRow
	var drops layout.Blocks
	for i := range list {
		a := &list[i]
		rows = append(rows, a.rows()...)
		if text := canonical.Drops(a.Resource.Assignment.GetPolicy()); text != "" {
			drops.Add(layout.Paragraph{Text: layout.Plain(a.Name + ": drop_overloads: " + text), Hang: 2, Wrap: layout.WrapOnTerminal})
		}
	}
	columns := assignmentColumns(rows)
	table := assignmentGrid(rows, columns)
	if o.Width == 0 || leastWidth(&table) <= o.Width { // in a pipe, every row has every column
		return layout.WriteText(w, o, table, layout.Gap{}, drops)
	}
	moved := ofAssignment
	if rest := assignmentGrid(rows, columns[moved:]); len(groupIndent)+leastWidth(&rest) > o.Width {
		moved = ofLocality
	}
	return layout.WriteText(w, o, groupedAssignments(rows, columns, moved), layout.Gap{}, drops)
}

func assignmentGrid(rows []assignmentRow, columns []assignmentColumn) layout.Grid {
	g := layout.Grid{Overflow: layout.WrapLastColumn}
	addColumn := layout.ColumnsOf(&g, rows)
	for _, c := range columns {
		addColumn(c.title, func(r *assignmentRow) layout.Cell { return layout.TextCell(cmp.Or(c.text(r), "-")) })
	}
	return g
}

// leastWidth is the width of a table of endpoints whose states, which are sentences, are wrapped.
func leastWidth(g *layout.Grid) int {
	const wrappedState = 20
	widths := g.NaturalWidths()
	if last := len(widths) - 1; g.Header[last] == stateTitle {
		widths[last] = min(widths[last], wrappedState)
	}
	return g.TotalWidth(widths)
}

const groupIndent = "  "

// groupedAssignments moves the first columns into a heading above the rows that share them.
func groupedAssignments(rows []assignmentRow, columns []assignmentColumn, moved int) layout.Blocks {
	table := assignmentGrid(rows, columns[moved:])
	table.Indent = groupIndent
	table.MinWidths = table.NaturalWidths()
	cells := table.Rows
	table.Rows = nil
	page := layout.Blocks{table}
	table.HideHeader = true

	heading := func(r *assignmentRow, of []assignmentColumn) (text string) {
		for _, c := range of {
			if value := c.text(r); value != "" {
				text = layout.JoinNonEmpty(", ", text, layout.JoinNonEmpty(" ", c.label, value))
			}
		}
		return text
	}

	for start, end := 0, 0; start < len(rows); start = end {
		first := &rows[start]
		for end < len(rows) && rows[end].of == first.of && heading(&rows[end], columns[:moved]) == heading(first, columns[:moved]) {
			end++
		}

		if start == 0 || rows[start-1].of != first.of {
			page.Add(layout.Paragraph{Text: layout.Spans{layout.Strong(heading(first, columns[:ofAssignment]))}, Wrap: layout.WrapOnTerminal})
		}
		if locality := heading(first, columns[ofAssignment:moved]); locality != "" {
			page.Add(layout.Paragraph{Prefix: " ", Text: layout.Plain(locality), Wrap: layout.WrapOnTerminal})
		}
		table.Rows = cells[start:end]
		page.Add(table)
	}
	return page
}

// assignmentRow is an endpoint in the table. Unset values are empty.
type assignmentRow struct {
	of                                 *Assignment
	priority, locality, localityWeight string
	address, health, weight, state     string
}

func (a *Assignment) rows() []assignmentRow {
	var rows []assignmentRow
	copies := hoststatus.CopiesOf(a.Resource.Hosts)
	for _, group := range envoyapi.InlineNamedEndpoints(a.Resource.Assignment).GetEndpoints() {
		for _, ep := range group.GetLbEndpoints() {
			address := canonical.Address(ep.GetEndpoint().GetAddress())
			state := a.Hosts[address]
			if host := copies.Take(address); host != nil {
				state = hoststatus.LocalFlags(host)
			}
			rows = append(rows, assignmentRow{
				of:             a,
				priority:       strconv.Itoa(int(group.GetPriority())),
				locality:       canonical.Place(group.GetLocality()).String(),
				localityWeight: optionalWeight(group.GetLoadBalancingWeight()),
				address:        address,
				state:          state,
				health:         ep.GetHealthStatus().String(),
				weight:         optionalWeight(ep.GetLoadBalancingWeight()),
			})
		}
	}

	switch {
	case len(rows) > 0:
		return rows
	case a.needsNoHosts():
		return []assignmentRow{{of: a, address: "none needed"}}
	}
	return []assignmentRow{{of: a, address: "no endpoints"}}
}

// needsNoHosts reports whether the cluster is empty on purpose, or finds its hosts without an assignment.
func (a *Assignment) needsNoHosts() bool {
	if deployment.IsBuiltIn(a.Resource) {
		return true
	}

	hostless := []string{policy.TypeOriginalDst, policy.TypeAggregate, "envoy.clusters.composite", "envoy.clusters.dynamic_forward_proxy"}
	return a.Resource.Cluster != nil && slices.Contains(hostless, policy.ClusterType(a.Resource.Cluster.Message))
}

func optionalWeight(w *wrapperspb.UInt32Value) string {
	if w == nil {
		return ""
	}
	return strconv.FormatUint(uint64(w.GetValue()), 10)
}
