package author

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// tableHeader is the row that names a table's columns.
type tableHeader struct {
	line, end int // its line number, and the offset of the next line
	separator rune
	cells     []string // as written
	columns   []string // as in TableColumns; empty for a column that is ignored
	notes     []string
}

// columnAliases maps other names of columns, folded, to the standard ones.
var columnAliases = map[string]string{
	"ip": "address", "ipaddress": "address", "host": "address",
	"portvalue": "port", "loadbalancingweight": "weight", "healthstatus": "health", "availabilityzone": "zone",
}

// maxTitleRows is how many rows can come before the header.
const maxTitleRows = 20

// findHeader finds the first row with an address column, which also determines the separator.
func findHeader(text string) (*tableHeader, error) {
	h := &tableHeader{}
	var titles []int
	for line := range strings.Lines(text) {
		h.line, h.end = h.line+1, h.end+len(line)
		if h.split(line) {
			return h, h.checkColumns()
		}
		if strings.Trim(line, ",;|\t\" \n") == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "sep=") {
			continue
		}
		if titles = append(titles, h.line); len(titles) > maxTitleRows {
			break
		}
		h.notes = append(h.notes, fmt.Sprintf("ignored line %d, which is above the header", h.line))
	}
	if len(titles) == 0 {
		return nil, errors.New("the table is empty")
	}
	return nil, fmt.Errorf(`line %d: expected a header with an "address" column, separated by commas, semicolons or tabs`, titles[0])
}

// split reports whether line is a header, and if so fills in its cells and columns.
func (h *tableHeader) split(line string) bool {
	for _, separator := range "\t;|," {
		r := newCSVReader(line, separator)
		if strings.HasPrefix(line, "#"+string(separator)) { // a column of row numbers, not a comment
			r.Comment = 0
		}
		cells, err := r.Read()
		if err != nil || len(cells) == 1 && separator != ',' {
			continue
		}
		trimCells(cells)
		if columns := columnNames(cells); slices.Contains(columns, "address") {
			h.separator, h.cells, h.columns = separator, cells, columns
			return true
		}
	}
	return false
}

// columnNames returns the standard name of each cell of a header. An alias counts only if the standard name is absent.
func columnNames(cells []string) []string {
	columns := make([]string, len(cells))
	for i, cell := range cells {
		if prefix, key, ok := strings.Cut(cell, "."); ok && strings.EqualFold(prefix, "metadata") {
			columns[i] = "metadata." + key // metadata keys are case-sensitive
		} else if k := slices.IndexFunc(TableColumns(), func(name string) bool { return foldName(name) == foldName(cell) }); k >= 0 {
			columns[i] = TableColumns()[k]
		}
	}
	standard := slices.Clone(columns)
	for i, cell := range cells {
		if name, ok := columnAliases[foldName(cell)]; ok && !slices.Contains(standard, name) {
			columns[i] = name
		}
	}
	return columns
}

// checkColumns rejects repeated and misspelt columns, and notes the other unknown ones.
func (h *tableHeader) checkColumns() error {
	for i, cell := range h.cells {
		if column := h.columns[i]; column != "" {
			if first := slices.Index(h.columns, column); first < i {
				return fmt.Errorf("line %d: columns %q and %q both give the %s", h.line, h.cells[first], cell, column)
			}
			if err := CheckText(column); err != nil {
				return fmt.Errorf("line %d: column %w", h.line, err)
			}
			if lb := "metadata.envoy.lb."; strings.HasPrefix(strings.ToLower(column), lb) && !strings.HasPrefix(column, lb) {
				h.notes = append(h.notes, fmt.Sprintf("column %q: metadata names are case-sensitive, and Envoy reads only envoy.lb", cell))
			}
			continue
		}
		for _, name := range TableColumns() {
			if !slices.Contains(h.columns, name) && diag.Distance(foldName(cell), foldName(name)) == 1 {
				return fmt.Errorf("line %d: unknown column %q (did you mean %q?)", h.line, cell, name)
			}
		}
		if cell != "" {
			h.notes = append(h.notes, fmt.Sprintf("ignored unknown column %q", cell))
		}
	}
	return nil
}
