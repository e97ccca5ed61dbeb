package whyview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxStateRows keeps the description of a cluster to about 15 lines.
const maxStateRows = 8

type hostStates = []diagnose.HostState

// stateRow describes a locality, or each of some endpoints.
type stateRow struct {
	name, health, weight, share, requests, errors, remark string

	depth   uint8
	trouble float64 // the part of its endpoints that are not healthy or have errors
}

// stateGrid lists the endpoints of a described cluster.
func stateGrid(d *diagnose.Description, showAll bool) layout.Grid {
	rows := stateRows(d.Hosts, showAll)
	g := layout.Grid{Overflow: layout.NamesAbove, Unit: "rows"}
	if !showAll {
		g.Limit = maxStateRows
	}
	g.Ends = grouping.Map(rows, func(r stateRow) layout.RowEnd { return layout.RowEnd{Remark: r.remark} })

	column := layout.ColumnsOf(&g, rows)
	column("endpoint", func(r *stateRow) layout.Cell { return layout.Cell{Span: layout.Span{Text: r.name}, Depth: r.depth} })
	column("health", func(r *stateRow) layout.Cell { return layout.TextCell(r.health) })
	if d.HasWeights && slices.ContainsFunc(rows, func(r stateRow) bool { return r.weight != "" }) {
		column("weight", func(r *stateRow) layout.Cell { return layout.FigureCell(r.weight) })
	}
	if d.HasShares {
		column("share", func(r *stateRow) layout.Cell { return layout.FigureCell(r.share) })
	}
	if d.HasCounts {
		column("requests", func(r *stateRow) layout.Cell { return layout.FigureCell(r.requests) })
		column("errors", func(r *stateRow) layout.Cell { return layout.FigureCell(r.errors) })
	}
	return g
}

// stateRows merges equal endpoints. If too many rows remain, it merges those in the same state, and then those of a locality.
func stateRows(hosts hostStates, showAll bool) []stateRow {
	places := layout.GroupBy(hosts, func(h diagnose.HostState) string { return report.LocalityName(h.Priority, h.Locality) })
	slices.SortStableFunc(places, func(a, b hostStates) int { return cmp.Compare(a[0].Priority, b[0].Priority) })
	if showAll {
		return stateTree(places, eachHostAlone)
	}
	if rows := stateTree(places, hostsWithEqualFigures); len(rows) <= maxStateRows {
		return rows
	}
	if rows := stateTree(places, hostsInEqualState); len(rows) <= maxStateRows || len(places) == 1 {
		return rows
	}

	rows := grouping.Map(places, localityState)
	if len(rows) > maxStateRows {
		rows = layout.WorstFirst(rows, func(r stateRow) float64 { return r.trouble })
	}
	return rows
}

// stateTree has a row for each locality, and below it one for each group of its endpoints.
func stateTree(places []hostStates, group func(hostStates) []hostStates) (rows []stateRow) {
	first := places[0][0]
	if len(places) == 1 && first.Priority == 0 && first.Locality == (simulate.LocalityID{}) {
		return grouping.Map(group(places[0]), endpointState)
	}

	for _, hosts := range places {
		rows = append(rows, localityState(hosts))
		for _, row := range grouping.Map(group(hosts), endpointState) {
			row.depth = 1
			rows = append(rows, row)
		}
	}
	return rows
}

func eachHostAlone(hosts hostStates) []hostStates { return slices.Collect(slices.Chunk(hosts, 1)) }

func hostsWithEqualFigures(hosts hostStates) (groups []hostStates) {
	figures := func(h diagnose.HostState) stateRow {
		row := endpointState(hostStates{h})
		row.name = ""
		return row
	}
	for _, equal := range layout.GroupBy(hosts, figures) {
		if len(equal) < layout.FewItems {
			groups = append(groups, eachHostAlone(equal)...)
		} else {
			groups = append(groups, equal)
		}
	}
	return groups
}

func hostsInEqualState(hosts hostStates) []hostStates {
	return layout.GroupBy(hosts, func(h diagnose.HostState) string { return fmt.Sprintln(h.Health, stateRemark(h), h.Errors > 0) })
}

// endpointState describes each of some endpoints with the same health and remark.
func endpointState(hosts hostStates) stateRow {
	whole := func(n int64) string { return fmt.Sprint(n) }
	return stateRow{
		name:     layout.EqualHostsName(hosts[0].Address, len(hosts)-1),
		health:   hosts[0].Health,
		weight:   stateRange(hosts, whole, func(h diagnose.HostState) int64 { return int64(h.Weight) }),
		share:    stateRange(hosts, phrase.PercentColumn, func(h diagnose.HostState) float64 { return h.Share }),
		requests: stateRange(hosts, whole, func(h diagnose.HostState) int64 { return h.Requests }),
		errors:   stateRange(hosts, whole, func(h diagnose.HostState) int64 { return h.Errors }),
		remark:   stateRemark(hosts[0]),
	}
}

// stateRange returns the figure that some endpoints share, or its range.
func stateRange[T cmp.Ordered](hosts hostStates, format func(T) string, figure func(diagnose.HostState) T) string {
	all := grouping.Map(hosts, figure)
	low, high := format(slices.Min(all)), format(slices.Max(all))
	if low == high {
		return low
	}
	return low + "-" + high
}

// localityState sums the endpoints of a locality.
func localityState(hosts hostStates) stateRow {
	var share float64
	var healthy, troubled, requests, errors int64
	for _, h := range hosts {
		share += h.Share
		requests += h.Requests
		errors += h.Errors
		if h.Class == simulate.ClassHealthy {
			healthy++
		}
		if h.Class != simulate.ClassHealthy || h.Errors > 0 {
			troubled++
		}
	}

	weight := ""
	if hosts[0].LocalityWeight > 0 {
		weight = fmt.Sprint(hosts[0].LocalityWeight)
	}
	return stateRow{
		name: report.LocalityName(hosts[0].Priority, hosts[0].Locality), health: fmt.Sprintf("%d of %d", healthy, len(hosts)),
		weight: weight, share: phrase.PercentColumn(share), requests: fmt.Sprint(requests), errors: fmt.Sprint(errors),
		trouble: float64(troubled) / float64(len(hosts)),
	}
}

// stateRemark names the main flag that the proxy has set on an endpoint.
func stateRemark(h diagnose.HostState) string {
	switch {
	case h.Flags.GetPendingDynamicRemoval():
		return "pending removal"
	case h.Flags.GetPendingActiveHc():
		return "not checked yet"
	case h.Flags.GetFailedActiveHealthCheck(), h.Flags.GetExcludedViaImmediateHcFail():
		return "check not passed"
	case h.Flags.GetFailedOutlierCheck():
		return "ejected"
	}
	return ""
}
