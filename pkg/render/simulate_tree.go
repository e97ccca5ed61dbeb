package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// column is one column of shares: a client, or before and after.
type column struct {
	title     string
	result    *simulate.Result
	endpoints map[endpointKey]*simulate.Endpoint
}

// shareRow is one line of the tree cluster > priority > locality > endpoint.
type shareRow struct {
	depth  int // clusters appear only for routes and aggregates
	name   string
	health string
	weight string
	shares []float64 // by column
	busy   []float64 // by column; nil above the localities, where the load changes nothing
	reason string    // why an endpoint gets no requests
	// endpoint of the first column that has it; nil above the endpoints.
	endpoint *simulate.Endpoint
	unserved bool       // the row is for requests that reach no endpoint
	members  []shareRow // all the hosts that the row stands for, if there are several
}

// tree groups the endpoints of results of the same assignment by priority and locality, both in ascending order of
// priority and of first appearance.
func tree(columns []column, compared bool) []shareRow {
	described := columns
	if compared {
		described = []column{columns[1], columns[0]} // endpoints are shown as they are afterwards
	}
	endpoints := everyEndpoint(described)
	var rows []shareRow
	seen := map[string]bool{}
	for _, c := range described {
		for _, cluster := range c.result.Clusters {
			if !seen[cluster.Name] {
				seen[cluster.Name] = true
				rows = append(rows, clusterRows(columns, cluster.Name, endpoints)...)
			}
		}
	}
	if len(rows) == 0 {
		rows = priorityRows(columns, endpoints)
	}
	if len(rows) == 0 {
		return nil
	}
	return append(rows, unservedRows(columns, unservedOutside)...)
}

func clusterRows(columns []column, name string, endpoints []*simulate.Endpoint) []shareRow {
	row := shareRow{name: "cluster " + name, shares: make([]float64, len(columns))}
	for i, c := range columns {
		if at := slices.IndexFunc(c.result.Clusters, func(c simulate.ClusterShare) bool { return c.Name == name }); at >= 0 {
			row.shares[i] = c.result.Clusters[at].Share
		}
	}
	below := priorityRows(columns, slices.DeleteFunc(slices.Clone(endpoints), func(e *simulate.Endpoint) bool { return e.Cluster != name }))
	below = append(below, unservedRows(columns, func(r *simulate.Result) unserved { return unservedIn(r, name) })...)
	for i := range below {
		below[i].depth++
	}
	return append([]shareRow{row}, below...)
}

// priorityRows returns the rows for the endpoints of one cluster.
func priorityRows(columns []column, endpoints []*simulate.Endpoint) []shareRow {
	slices.SortStableFunc(endpoints, func(a, b *simulate.Endpoint) int { return cmp.Compare(a.Priority, b.Priority) })
	var rows []shareRow
	for len(endpoints) > 0 {
		n := 1
		for n < len(endpoints) && endpoints[n].Priority == endpoints[0].Priority {
			n++
		}
		rows = append(rows, priorityRow(columns, endpoints[0].Cluster, endpoints[0].Priority))
		rows = append(rows, localityRows(columns, endpoints[:n])...)
		endpoints = endpoints[n:]
	}
	return rows
}

// everyEndpoint lists the endpoints of all columns, each once: those of the first column, then what others have more.
func everyEndpoint(columns []column) []*simulate.Endpoint {
	seen := map[endpointKey]bool{}
	var out []*simulate.Endpoint
	for _, c := range columns {
		for i := range c.result.Endpoints {
			e := &c.result.Endpoints[i]
			if !seen[keyOf(e)] {
				seen[keyOf(e)] = true
				out = append(out, e)
			}
		}
	}
	return out
}

func priorityRow(columns []column, cluster string, priority uint32) shareRow {
	row := shareRow{name: fmt.Sprintf("priority %d", priority), shares: make([]float64, len(columns))}
	for i, c := range columns {
		for j := range c.result.Priorities {
			if p := &c.result.Priorities[j]; p.Cluster == cluster && p.Priority == priority {
				row.shares[i] = p.Share
			}
		}
	}
	return row
}

func localityRows(columns []column, endpoints []*simulate.Endpoint) []shareRow {
	groups := map[simulate.LocalityID][]*simulate.Endpoint{}
	var order []simulate.LocalityID
	for _, e := range endpoints {
		if groups[e.Locality] == nil {
			order = append(order, e.Locality)
		}
		groups[e.Locality] = append(groups[e.Locality], e)
	}
	weights := localityWeights(columns, endpoints[0].Cluster, endpoints[0].Priority)
	var rows []shareRow
	for _, id := range order {
		row := shareRow{depth: 1, name: id.String(), weight: weights[id], shares: make([]float64, len(columns))}
		row.busy = make([]float64, len(columns))
		at := len(rows)
		rows = append(rows, row)
		for _, e := range groups[id] {
			child := shareRow{depth: 2, name: e.Address, health: e.Health, weight: fmt.Sprint(e.Weight), shares: make([]float64, len(columns)), endpoint: e}
			child.busy = make([]float64, len(columns))
			for i, c := range columns {
				if own := c.endpoints[keyOf(e)]; own != nil {
					child.shares[i], child.busy[i] = own.Share, own.ShareUnderLoad()
				}
				rows[at].shares[i] += child.shares[i]
				rows[at].busy[i] += child.busy[i]
			}
			rows = append(rows, child)
		}
	}
	return rows
}

// localityWeights are the weights of the localities of a priority, those of the last column that has one.
func localityWeights(columns []column, cluster string, priority uint32) map[simulate.LocalityID]string {
	out := map[simulate.LocalityID]string{}
	for _, c := range columns {
		for i := range c.result.Priorities {
			if p := &c.result.Priorities[i]; p.Cluster != cluster || p.Priority != priority {
				continue
			}
			for _, l := range c.result.Priorities[i].Localities {
				if l.Weight > 0 {
					out[l.LocalityID] = fmt.Sprint(l.Weight)
				}
			}
		}
	}
	return out
}

// columnGroups puts together what is shown side by side: the clients of one assignment, and before and after of each.
func (s *Simulation) columnGroups() [][]column {
	var groups [][]column
	for i, r := range s.Results {
		if s.Before != nil {
			groups = append(groups, []column{newColumn("before", s.Before[i]), newColumn("after", r)})
			continue
		}
		// Rates and samples take the room of other clients.
		if last := len(groups) - 1; last >= 0 && r.RPS == 0 && r.Sample == nil {
			if first := groups[last][0].result; len(groups[last]) == 1 && first.Client != r.Client && first.Name == r.Name && first.File == r.File && first.Line == r.Line {
				groups[last] = append(groups[last], newColumn(r.Client, r))
				continue
			}
		}
		groups = append(groups, []column{newColumn(r.Client, r)})
	}
	return groups
}

// cell is a share in a column; "-" where the client does not take the assignment.
func (c column) cell(share float64) string {
	if !c.hasShares() {
		return "-"
	}
	return phrase.PercentColumn(share)
}

func (c column) hasShares() bool { return len(c.result.Endpoints)+len(c.result.Clusters) > 0 }

// localityWeightedColumns returns the columns as they are if the cluster is locality-weighted, or nil if none differs.
func localityWeightedColumns(columns []column) []column {
	if !slices.ContainsFunc(columns, func(c column) bool { return c.result.LocalityWeighted != nil }) {
		return nil
	}
	weighted := make([]column, len(columns))
	for i, c := range columns {
		weighted[i] = newColumn(c.title, cmp.Or(c.result.LocalityWeighted, c.result))
	}
	return weighted
}

func newColumn(title string, r *simulate.Result) column {
	c := column{title, r, make(map[endpointKey]*simulate.Endpoint, len(r.Endpoints))}
	for i := range r.Endpoints {
		c.endpoints[keyOf(&r.Endpoints[i])] = &r.Endpoints[i]
	}
	return c
}
