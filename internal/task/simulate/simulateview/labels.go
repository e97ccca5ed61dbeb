package simulateview

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	maxLabelKeys = 3
	noLabel      = "(none)"
)

// labelBlocks is the table of the shares by label. It is empty unless the endpoints differ in one.
func (t shareTable) labelBlocks(m layout.Medium) layout.Blocks {
	keys := shares.LabelKeys(grouping.Map(t, func(c column) *simulate.Result { return c.result })...)
	hidden := t.confidentialKeys()
	keys = slices.DeleteFunc(keys, func(key shares.LabelKey) bool { return hidden[key.Name] })
	if len(keys) == 0 {
		return nil
	}

	var rows []shareRow
	for _, key := range t.mostChanged(keys) {
		rows = append(rows, t.labelRows(key)...)
	}

	g := layout.Grid{Overflow: layout.FewerColumns, Spare: []string{"change"}}
	if m == layout.InHTML {
		g.Title = "Labels"
	}
	add := layout.ColumnsOf(&g, rows)
	add("label", (*shareRow).nameCell)
	add("endpoints", func(row *shareRow) layout.Cell { return layout.CountCell(row.members) })
	t.addShareColumns(m, add)
	t.addRateColumns(add)
	return layout.Blocks{layout.Gap{}, g}
}

// mostChanged keeps the few keys whose shares change most. It takes and returns them by name, which also breaks ties.
func (t shareTable) mostChanged(keys []shares.LabelKey) []shares.LabelKey {
	if len(keys) <= maxLabelKeys {
		return keys
	}

	changes := map[string]float64{}
	for _, key := range keys {
		changes[key.Name] = math.Round(t.largestChange(t.labelRows(key)) / report.RoundingError)
	}

	ranked := slices.SortedStableFunc(slices.Values(keys), func(a, b shares.LabelKey) int { return cmp.Compare(changes[b.Name], changes[a.Name]) })
	return slices.SortedFunc(slices.Values(ranked[:maxLabelKeys]), func(a, b shares.LabelKey) int { return cmp.Compare(a.Name, b.Name) })
}

// largestChange compares the share of each row with that in the preceding column "before". It is 0 without what-ifs.
func (t shareTable) largestChange(rows []shareRow) (largest float64) {
	before := -1
	for i, c := range t {
		if c.isBefore {
			before = i
		}
		if before < 0 {
			continue
		}
		for _, row := range rows {
			largest = max(largest, math.Abs(row.figures[i].share-row.figures[before].share))
		}
	}
	return largest
}

// confidentialKeys returns the keys of which the results hide a value, because it comes from a Kubernetes Secret.
func (t shareTable) confidentialKeys() map[string]bool {
	hidden := map[string]bool{}
	for _, c := range t {
		for _, label := range c.result.Labels {
			if strings.Contains(label.Value, redact.Placeholder) {
				hidden[label.Key] = true
			}
		}
	}
	return hidden
}

// labelRows has a row for each value of a key, and then one for the endpoints that lack it.
func (t shareTable) labelRows(key shares.LabelKey) (rows []shareRow) {
	prefix := selector.LabelKey(key.Name) + "="
	for _, v := range key.Values {
		name := v.Selector
		if v.Text == noLabel {
			name = prefix + `"` + noLabel + `"`
		}
		rows = append(rows, t.labelRow(name, v.Members))
	}

	lacking := make([][]int, len(t))
	for i, c := range t {
		lacking[i] = key.Lacking(i, len(c.result.Endpoints))
	}
	if slices.ContainsFunc(lacking, func(positions []int) bool { return len(positions) > 0 }) {
		rows = append(rows, t.labelRow(prefix+noLabel, lacking))
	}
	return rows
}

// labelRow adds up some endpoints, which members gives by their positions in each column.
func (t shareTable) labelRow(name string, members [][]int) shareRow {
	row := shareRow{name: name, members: len(members[t.mainIndex()]), figures: make([]figures, len(t))}
	for i, c := range t {
		for _, position := range members[i] {
			row.figures[i].add(figuresOf(&c.result.Endpoints[position]))
		}
	}
	return row
}

// hasSameLabels reports whether each label has as many endpoints, and the same share, in two results.
func hasSameLabels(a, b *simulate.Result) bool {
	return slices.EqualFunc(a.Labels, b.Labels, func(x, y simulate.Label) bool {
		isSameLabel := x.Key == y.Key && x.Value == y.Value
		return isSameLabel && x.Endpoints == y.Endpoints && isSameShare(x.Share, y.Share)
	})
}
