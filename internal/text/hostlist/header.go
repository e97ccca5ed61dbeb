package hostlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// header is the row that names a table's columns.
type header struct {
	line, end int // its line number, and the offset of the next line
	separator rune
	cells     []string // as written
	columns   []string // their standard names; empty for a column that is ignored
	notes     diag.Notes
}

// Columns lists the standard column names of a table.
func Columns() []string { return append([]string{"address", "port"}, Keys()...) }

// columnAliases has the other names of each column, folded, with the preferred ones first.
var columnAliases = map[string][]string{
	"address": {
		"ip", "ipaddress", "privateipaddress", "privateipv4address", "privateip", "privateipv4", "internalip", "networkip",
		"podip", "ipv4address", "ipv4", "privateips", "internalipaddress", "primaryipaddress", "primaryip", "ipaddr",
		"host", "node.address", "target.id",
	},
	"port":   {"portvalue", "target.port"},
	"weight": {"loadbalancingweight", "serviceweights.passing", "service.weights.passing"},
	"health": {"healthstatus"},
	"zone":   {"availabilityzone", "az", "placement.availabilityzone"},

	"service":         {"servicename", "service.service", "tags.service", "tag:service"},
	"cluster":         {"clustername"},
	"service_address": {"service.address"},
	"service_port":    {"service.port"},
}

// otherColumns are read besides Columns. In Consul's catalog, the address and port of a service replace those of its node.
var otherColumns = []string{"service", "cluster", "service_address", "service_port"}

var wordSeparators = strings.NewReplacer("_", "", "-", "", " ", "")

// fold makes names equal that differ only in case and in how their words are joined.
func fold(name string) string { return strings.ToLower(wordSeparators.Replace(name)) }

// maxTitleRows is how many rows can come before the header.
const maxTitleRows = 20

// findHeader returns the first row with an address column, which also determines the separator, or nil if there is none.
func findHeader(text string) (*header, error) {
	h := &header{}
	firstHost := 0
	for line := range strings.Lines(text) {
		h.line++
		h.end += len(line)
		if h.split(line) {
			if firstHost > 0 { // as after sort; ignoring the row would lose a host
				return nil, fmt.Errorf("line %d: found an address above the header, which is on line %d", firstHost, h.line)
			}
			return h, h.checkColumns()
		}
		if strings.Trim(line, ",;|\t\" \n") == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "sep=") {
			continue
		}
		if len(h.notes) == maxTitleRows {
			break
		}
		if firstHost == 0 && hasIPCell(line) {
			firstHost = h.line
		}
		h.notes = append(h.notes, diag.Notef("ignored-line", "ignored line %d, which is above the header", h.line))
	}
	return nil, nil
}

func hasIPCell(line string) bool {
	cells := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(",;|\t\"", r) })
	trimCells(cells)
	return slices.ContainsFunc(cells, IsIP)
}

// split reports whether line is a header, and if so fills in its cells and columns.
func (h *header) split(line string) bool {
	for _, separator := range "\t;|," {
		r := newCSVReader(line, separator)
		if strings.HasPrefix(line, "#"+string(separator)) { // a column of row numbers, not a comment
			r.Comment = 0
		}
		cells, err := r.Read()
		if err != nil {
			continue
		}
		if len(cells) == 1 && separator != ',' { // a single column counts as CSV, which is tried last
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

// columnNames returns the standard name of each cell of a header. An alias counts only if no better name is present.
func columnNames(cells []string) []string {
	columns := make([]string, len(cells))
	for _, name := range append(Columns(), otherColumns...) {
		for _, spelling := range append([]string{fold(name)}, columnAliases[name]...) {
			for i, cell := range cells {
				if fold(cell) == spelling {
					columns[i] = name
				}
			}
			if slices.Contains(columns, name) {
				break
			}
		}
	}
	for i, cell := range cells {
		if prefix, key, ok := strings.Cut(cell, "."); ok && strings.EqualFold(prefix, "metadata") {
			columns[i] = "metadata." + key // metadata keys are case-sensitive
		}
	}
	for name, fallback := range map[string]string{"address": "node_address", "port": "node_port"} {
		if own := slices.Index(columns, "service_"+name); own >= 0 {
			if node := slices.Index(columns, name); node >= 0 {
				columns[node] = fallback
			}
			columns[own] = name
		}
	}
	return columns
}

// checkColumns rejects repeated and misspelt columns.
func (h *header) checkColumns() error {
	for i, cell := range h.cells {
		if column := h.columns[i]; column != "" {
			if first := slices.Index(h.columns, column); first < i {
				return fmt.Errorf("line %d: columns %q and %q both give the %s", h.line, h.cells[first], cell, column)
			}
			if err := CheckText(column); err != nil {
				return fmt.Errorf("line %d: column %w", h.line, err)
			}
			if lb := "metadata.envoy.lb."; strings.HasPrefix(strings.ToLower(column), lb) && !strings.HasPrefix(column, lb) {
				h.notes = append(h.notes, diag.Notef("column-case", "column %q: metadata names are case-sensitive, and Envoy reads only envoy.lb", cell))
			}
			continue
		}
		for _, name := range Columns() {
			if !slices.Contains(h.columns, name) && diag.Distance(fold(cell), fold(name)) == 1 {
				return fmt.Errorf("line %d: unknown column %q (did you mean %q?)", h.line, cell, name)
			}
		}
	}
	return nil
}
