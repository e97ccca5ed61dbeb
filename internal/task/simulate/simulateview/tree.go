package simulateview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shareRow is a node of the tree cluster > priority > locality > endpoint, or the sum for a label.
type shareRow struct {
	name, health, weight string
	reason               string
	isMinor              bool               // the reason holds for only some columns
	isOverloaded         bool               // the reason says so
	figures              []figures          // by column
	endpoint             *simulate.Endpoint // of the first described column that has it; nil unless the row is for a host
	isLevel              bool               // a cluster, a priority or a locality
	children             []shareRow
	hosts                []shareRow // of a level that is summarized, in place of children
	depth                int        // once the tree is flat
	members              int        // of a label: its endpoints in the main column
}

// figures are the shares of one row in one column.
type figures struct{ share, busy, attempts, sampled float64 }

func figuresOf(e *simulate.Endpoint) figures {
	f := figures{share: e.Share, busy: e.ShareUnderLoad(), attempts: e.Attempts}
	if e.Sampled != nil {
		f.sampled = e.SampledShare
	}
	return f
}

func (f *figures) add(other figures) {
	f.share += other.share
	f.busy += other.busy
	f.attempts += other.attempts
	f.sampled += other.sampled
}

// levelRow returns the row for the sum of some rows, of which there is at least one.
func levelRow(name string, children []shareRow) shareRow {
	row := shareRow{name: name, isLevel: true, children: children, figures: make([]figures, len(children[0].figures))}
	for _, child := range children {
		for i, f := range child.figures {
			row.figures[i].add(f)
		}
	}
	return row
}

// tree returns the rows in the order in which a request meets them. A level with one unnamed member has no row.
func (t shareTable) tree() []shareRow {
	byCluster := map[string][]shareRow{}
	for _, hosts := range layout.GroupBy(t.hostRows(), func(row shareRow) string { return row.endpoint.Cluster }) {
		byCluster[hosts[0].endpoint.Cluster] = t.priorityRows(hosts)
	}
	rows := append(t.dropRows(""), byCluster[""]...)
	var clusters []simulate.ClusterShare
	for _, c := range t.described() {
		clusters = append(clusters, c.result.Clusters...)
	}
	for _, same := range layout.GroupBy(clusters, func(c simulate.ClusterShare) string { return c.Name }) {
		name := same[0].Name
		below := slices.Concat(t.dropRows(name), byCluster[name], t.unservedRows(func(r *simulate.Result) unserved { return unservedIn(r, name) }))
		row := shareRow{name: "cluster " + name, isLevel: true, figures: make([]figures, len(t))}
		if len(below) > 0 {
			row = levelRow(row.name, below)
		}
		rows = append(rows, row)
	}
	return append(rows, t.unservedRows(unservedOutside)...)
}

// hostRows lists the endpoints of all columns, each once.
func (t shareTable) hostRows() []shareRow {
	described := t.described()
	return grouping.Map(t.listEndpoints(), func(e listedEndpoint) shareRow { return t.hostRow(e, described) })
}

func (t shareTable) hostRow(e listedEndpoint, described shareTable) shareRow {
	row := shareRow{name: e.Address, health: e.Health, weight: e.weightText(), endpoint: e.Endpoint, figures: make([]figures, len(t))}
	reason, differs := described.hostReason(e)
	overload := described.overloadRemark(e)
	row.reason = e.remark(cmp.Or(overload, reason))
	row.isOverloaded = overload != ""
	row.isMinor = differs && !row.isOverloaded

	for i, c := range t {
		if own := c.find(e); own != nil {
			row.figures[i] = figuresOf(own)
		}
	}
	return row
}

// priorityRows arranges the hosts of one cluster.
func (t shareTable) priorityRows(hosts []shareRow) (rows []shareRow) {
	slices.SortStableFunc(hosts, func(a, b shareRow) int { return cmp.Compare(a.endpoint.Priority, b.endpoint.Priority) })
	priorities := layout.GroupBy(hosts, func(row shareRow) uint32 { return row.endpoint.Priority })
	for _, members := range priorities {
		first := members[0].endpoint
		levels := t.priorities(first)
		below := localityRows(members, levels)
		if len(priorities) == 1 && first.Priority == 0 {
			return below
		}
		row := levelRow(report.PriorityName(first.Priority), below)
		if len(levels) > 0 {
			row.reason = priorityReason(t.main().result, levels[0])
		}
		rows = append(rows, row)
	}
	return rows
}

// priorities returns the priority of an endpoint in each described column that has it.
func (t shareTable) priorities(e *simulate.Endpoint) (found []*simulate.Priority) {
	for _, c := range t.described() {
		if p := c.levels[levelOf(e)]; p != nil {
			found = append(found, p)
		}
	}
	return found
}

// priorityReason is empty if all the hosts of a priority are healthy.
func priorityReason(r *simulate.Result, p *simulate.Priority) string {
	if p.Healthy == p.Hosts {
		return ""
	}
	reason := healthOfPriority(r, p).text("healthy")
	switch {
	case !p.Panic || p.Share+p.Unavailable == 0:
		return reason
	case hasSubsetPanic(r):
		return "panic"
	}
	return reason + ", panic"
}

// localityRows arranges the hosts of one priority.
func localityRows(hosts []shareRow, levels []*simulate.Priority) (rows []shareRow) {
	localities := layout.GroupBy(hosts, func(row shareRow) simulate.LocalityID { return row.endpoint.Locality })
	if len(localities) == 1 && hosts[0].endpoint.Locality == (simulate.LocalityID{}) {
		return hosts
	}
	weights := map[simulate.LocalityID]string{}
	for _, p := range levels {
		for _, l := range p.Localities {
			if l.Weight > 0 {
				weights[l.LocalityID] = fmt.Sprint(l.Weight)
			}
		}
	}
	for _, members := range localities {
		id := members[0].endpoint.Locality
		row := levelRow(report.LocalityLabel(id), members)
		row.weight = weights[id]
		rows = append(rows, row)
	}
	return rows
}
