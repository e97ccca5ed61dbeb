package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/busyshare"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shareTable has a column for each alternative: clients, before and after, and the modes of a missing cluster.
type shareTable []column

type column struct {
	title     string
	result    *simulate.Result
	isBefore  bool
	endpoints map[endpointKey]*simulate.Endpoint
	levels    map[level]*simulate.Priority
}

func newColumn(title string, r *simulate.Result, isBefore bool) column {
	c := column{title, r, isBefore, make(map[endpointKey]*simulate.Endpoint, len(r.Endpoints)), map[level]*simulate.Priority{}}
	for i := range r.Endpoints {
		c.endpoints[keyOf(&r.Endpoints[i])] = &r.Endpoints[i]
	}
	for i := range r.Priorities {
		p := &r.Priorities[i]
		c.levels[level{p.Cluster, p.Priority}] = p
	}
	return c
}

// newShareTable returns nil if none of the answers has shares.
func newShareTable(group []*answer) (t shareTable) {
	for _, a := range group {
		weighted := a.LocalityWeighted
		switch {
		case !hasShares(a.Result):
		case a.before != nil:
			t = append(t, newColumn("before", a.before, true), newColumn("after", a.Result, false))
			isModeUnknown := slices.ContainsFunc(a.TypedNotes(), func(n diag.Note) bool { return n.Needs == diag.NeedsLocalityMode })
			if weighted != nil || isModeUnknown && a.before.LocalityWeighted != nil {
				t = append(t, newColumn("weighted before", cmp.Or(a.before.LocalityWeighted, a.before), true))
				t = append(t, newColumn("weighted after", cmp.Or(weighted, a.Result), false))
			}
		case len(group) > 1:
			t = append(t, newColumn(a.Client, a.Result, false))
			if weighted != nil {
				t = append(t, newColumn(a.Client+", locality-weighted", weighted, false))
			}
		case weighted != nil:
			t = append(t, newColumn("by default", a.Result, false), newColumn("locality-weighted", weighted, false))
		default:
			t = append(t, newColumn("share", a.Result, false))
		}
	}
	return t
}

// described returns the columns whose state the rows show.
func (t shareTable) described() shareTable {
	described, _ := partition(t, func(c column) bool { return !c.isBefore })
	return described
}

// mainIndex is the position of the column that rates, samples and ranges refer to.
func (t shareTable) mainIndex() int {
	return slices.IndexFunc(t, func(c column) bool { return !c.isBefore })
}

func (t shareTable) main() column { return t[t.mainIndex()] }

// showsChange reports whether the table is one state before and after.
func (t shareTable) showsChange() bool { return len(t) == 2 && t[0].isBefore && hasShares(t[0].result) }

// blocks is the tree of shares. In text a row ends in its reason, or in a bar.
func (t shareTable) blocks(showAll bool) blocks {
	if !slices.ContainsFunc(t, func(c column) bool { return len(c.result.Endpoints)+len(c.result.Clusters) > 0 }) {
		return nil
	}
	rows, summarized := t.foldedRows(showAll)
	g := grid{overflow: namesAbove, ends: make([]rowEnd, len(rows))}
	if t.main().result.Unit == simulate.UnitConnections {
		g.title = connectionsTitle
	}
	add := columnsOf(&g, rows)
	nameTitle, healthTitle := "endpoint", "health"
	if summarized {
		nameTitle, healthTitle = "hosts", "healthy"
		g.footer = joinNonEmpty("; ", unhealthyCounts(t.main().result), extremes(t.main().result), "--show-all lists every host")
	}
	add(nameTitle, (*shareRow).nameCell)
	if slices.ContainsFunc(rows, func(row shareRow) bool { return row.health != "" }) {
		add(healthTitle, func(row *shareRow) gridCell { return textCell(row.health) })
	}
	if slices.ContainsFunc(rows, func(row shareRow) bool { return row.weight != "" }) {
		add("weight", func(row *shareRow) gridCell { return figureCell(row.weight) })
	}
	t.addShareColumns(add)
	t.addRateColumns(add)
	if summarized {
		add("each host", t.rangeCell)
	}
	hasReasons := slices.ContainsFunc(rows, func(row shareRow) bool { return row.reason != "" })
	for i, row := range rows {
		g.ends[i] = rowEnd{remark: row.reason, optional: row.isLevel}
		if len(t) == 1 && onlyShares(t[0].result) && !hasReasons && !summarized {
			g.ends[i].bar = row.figures[0].share
		}
	}
	return blocks{gap{}, g}
}

const connectionsTitle = "Shares of new connections"

type addColumn = func(title string, cell func(*shareRow) gridCell)

func (t shareTable) addShareColumns(add addColumn) {
	for i, c := range t {
		add(c.title, func(row *shareRow) gridCell { return c.cell(row.figures[i].share) })
		if busyshare.Visible(c.result) {
			add(busyTitle, func(row *shareRow) gridCell { return c.cell(row.figures[i].busy) })
		}
		if hasRetries(c.result) {
			add(attemptsTitle, func(row *shareRow) gridCell { return c.cell(row.figures[i].attempts) })
		}
	}
	if t.showsChange() && onlyShares(t.main().result) {
		add("change", func(row *shareRow) gridCell { return figureCell(signed(row.figures[1].share - row.figures[0].share)) })
	}
}

// addRateColumns adds the columns of --rps and --requests.
func (t shareTable) addRateColumns(add addColumn) {
	i := t.mainIndex()
	r := t[i].result
	if r.RPS > 0 {
		add(rateTitle(r), func(row *shareRow) gridCell {
			return figureCell(rateRange(row.figures[i].share, row.figures[i].busy, r.RPS))
		})
	}
	if r.RPS > 0 && hasRetries(r) {
		add("attempts/s", func(row *shareRow) gridCell { return figureCell(perSecond(row.figures[i].attempts * r.RPS)) })
	}
	if r.Sample != nil {
		add("sampled", func(row *shareRow) gridCell { return figureCell(row.sampled(i)) })
	}
}

// attemptsTitle heads the column of all attempts, as a share of the requests.
const attemptsTitle = "with retries"

func hasRetries(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Attempts > e.Share+1e-9 })
}

func rateTitle(r *simulate.Result) string {
	if r.Unit == simulate.UnitConnections {
		return "connections/s"
	}
	return "requests/s"
}

// cell is a share in a column; "-" where the client does not take the assignment.
func (c column) cell(share float64) gridCell {
	if !hasShares(c.result) {
		return figureCell("-")
	}
	cell := figureCell(phrase.PercentColumn(share))
	if share == 0 {
		cell.style = dim
	}
	return cell
}

// rangeCell is the range of the shares or rates of a summarized row's hosts, apart from those that get nothing. If all
// get nothing, it says why.
func (t shareTable) rangeCell(row *shareRow) gridCell {
	i := t.mainIndex()
	shares := grouping.Map(row.hosts, func(host shareRow) float64 { return host.figures[i].share })
	shares = slices.DeleteFunc(shares, func(share float64) bool { return share == 0 })
	if len(shares) == 0 {
		reasons := grouping.Map(row.hosts, func(host shareRow) string { return host.reason })
		return figureCell(cmp.Or(reasons...))
	}
	format := phrase.PercentColumn
	if rps := t[i].result.RPS; rps > 0 {
		format = func(share float64) string { return perSecond(share*rps) + "/s" }
	}
	return figureCell(strings.Join(slices.Compact([]string{format(slices.Min(shares)), format(slices.Max(shares))}), " to "))
}

func (row *shareRow) nameCell() gridCell {
	c := textCell(row.name)
	c.depth = uint8(row.depth)
	c.isZone = row.isLevel
	switch {
	case row.isLevel && row.depth == 0:
		c.span = strong(row.name)
	case row.isLevel:
		c.markup = asEmphasis
	}
	return c
}

// onlyShares reports whether a result has no rates or samples, which leaves room for a bar or a difference.
func onlyShares(r *simulate.Result) bool { return r.RPS == 0 && r.Sample == nil }

// sampled is the sampled share in a column. That of a host has its standard error if there is only one column.
func (row *shareRow) sampled(column int) string {
	share := phrase.PercentColumn(row.figures[column].sampled)
	switch {
	case !row.isHost() && len(row.hosts) == 0:
		return ""
	case !row.isHost() || row.endpoint.Sampled == nil || len(row.figures) > 1:
		return share
	}
	return fmt.Sprintf("%s ±%s", share, strings.TrimSuffix(phrase.PercentColumn(row.endpoint.StandardError), "%"))
}
