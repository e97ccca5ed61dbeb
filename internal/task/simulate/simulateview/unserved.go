package simulateview

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// dropRows has a row for each drop category of a cluster. The name is empty for the drops outside any of a result's clusters.
func (t shareTable) dropRows(cluster string) (rows []shareRow) {
	type category struct {
		name       string
		occurrence int
	}
	at := map[category]int{}
	for i, c := range t {
		occurrences := map[string]int{}
		own, _ := layout.Partition(c.result.Drops, func(d simulate.Drop) bool { return d.Cluster == cluster && hasShares(c.result) })
		for position, d := range own {
			key := category{d.Category, occurrences[d.Category]}
			occurrences[d.Category]++
			if _, hasRow := at[key]; !hasRow {
				at[key] = len(rows)
				rows = append(rows, shareRow{figures: make([]figures, len(t))})
			}
			row := &rows[at[key]]
			row.figures[i] = figures{share: d.Share, busy: d.Share}
			row.name = "dropped: " + layout.JoinNonEmpty(", ", d.Category, phrase.ExactPercent(d.Configured))
			if position > 0 {
				row.name += " of the rest"
			}
		}
	}
	return rows
}

// unserved holds the shares of the other requests that reach no endpoint, in the order of unservedNames.
type unserved [3]float64

var unservedNames = [len(unserved{})]string{"no endpoint", "answered by the proxy", "not traced"}

// unservedOutside returns what a result loses outside its clusters, which have rows of their own.
func unservedOutside(r *simulate.Result) unserved {
	shares := unserved{r.Unavailable, r.LocalReply, r.Untraced}
	for _, c := range r.Clusters {
		shares[0] -= c.Unavailable
		shares[2] -= c.Untraced
	}
	return shares
}

func unservedIn(r *simulate.Result, cluster string) unserved {
	at := slices.IndexFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Name == cluster })
	if at < 0 {
		return unserved{}
	}
	return unserved{r.Clusters[at].Unavailable, 0, r.Clusters[at].Untraced}
}

// unservedRows returns a row for each kind of loss that any column has, so that the rows of one depth add up.
func (t shareTable) unservedRows(of func(*simulate.Result) unserved) (rows []shareRow) {
	for kind, name := range unservedNames {
		row := shareRow{name: name, figures: make([]figures, len(t))}
		occurs := false
		for i, c := range t {
			if share := of(c.result)[kind]; share > report.RoundingError && hasShares(c.result) {
				row.figures[i] = figures{share: share, busy: share}
				occurs = true
			}
		}
		if occurs {
			rows = append(rows, row)
		}
	}
	return rows
}
