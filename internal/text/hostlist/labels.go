package hostlist

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

// WithLabel returns the list with a column that is named like an envoy.lb key read as that label. Such a name may mean
// something else, so at least one cell must agree with the label that its host already has.
func (l *List) WithLabel(key string, agrees func(h *Host, cell string) bool) (*List, error) {
	field := hostfield.Label{Namespace: hostfield.SubsetNamespace, Key: key}.Field()
	label := field.Name
	column := slices.IndexFunc(l.header.cells, func(name string) bool { return fold(name) == fold(key) })
	if column < 0 || slices.Contains(l.header.columns, label) {
		return l, nil
	}

	name := l.header.cells[column]
	out := *l
	out.Notes = slices.DeleteFunc(slices.Clone(l.Notes), func(note diag.Note) bool { return note == ignoredColumn(name) })
	confirms := func(h *Host) bool { return h.row.cell(column) != "" && agrees(h, h.row.cell(column)) }
	if !slices.ContainsFunc(l.Hosts, confirms) {
		out.Notes = append(out.Notes, diag.Notef("ignored-label", "column %q is ignored as a label, because it agrees with no host that stays; "+
			"if it is one, name it %s", name, label))
		return &out, nil
	}

	if column == len(l.header.cells)-1 {
		out.OpenEnd.Column = cmp.Or(out.OpenEnd.Column, label)
	}
	out.Hosts = slices.Clone(l.Hosts)
	for i, h := range l.Hosts {
		cell := h.row.cell(column)
		if err := checkCell(name, cell); err != nil {
			return nil, h.Errorf("%w", err)
		}
		if !slices.Contains(placeholders, cell) {
			out.Hosts[i] = new(*h)
			out.Hosts[i].Settings = append(slices.Clip(h.Settings), hostfield.Setting{Field: field, Text: cell})
		}
	}
	return &out, nil
}
