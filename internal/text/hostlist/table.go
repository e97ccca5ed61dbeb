package hostlist

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

type row struct {
	line  int
	cells []string
}

// cell returns "" for a column that the row or the table lacks.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// formulaError matches what a spreadsheet shows for a formula that failed, at the start of a line or a cell.
var formulaError = lazy.Regexp(`(?m)^#(N/A|NAME\?|(REF|VALUE|NUM|NULL|DIV/0|SPILL|ERROR)!)`)

func isFormulaError(cell string) bool {
	return strings.HasPrefix(cell, "#") && formulaError().FindString(cell) == cell
}

// placeholders are what inventories show for the address or health of a machine that is not running.
var placeholders = []string{"", "-", "–", "None", "<none>", "N/A", "#N/A"}

// parseRows reads the text below the header. Empty rows, empty cells and lines that start with # are skipped.
func (h *header) parseRows(text string) (*List, error) {
	rows, err := h.splitRows(text)
	if err != nil {
		return nil, err
	}
	h.clearNeutralStates(rows)
	if err := h.resolveUnknown(rows); err != nil {
		return nil, err
	}
	h.clearUnknownStates(rows)
	list := &List{Notes: h.notes, HasHeader: true, OpenEnd: h.openEnd(text, rows), header: *h}
	list.HasServices = slices.Contains(h.columns, "service") || slices.Contains(h.columns, "cluster")
	for _, r := range rows {
		if slices.Contains(placeholders, h.addressIn(r)) && h.worstState(r) >= firstDown {
			continue
		}
		host, err := h.host(r)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", r.line, err)
		}
		host.Line = r.line
		host.row = r
		list.Hosts = append(list.Hosts, host)
	}
	return list, nil
}

// openEnd returns the last cell if the text ends in it, unless another row shows that its value is complete.
func (h *header) openEnd(text string, rows []row) OpenEnd {
	if len(rows) == 0 {
		return OpenEnd{}
	}
	last, column := rows[len(rows)-1], len(h.columns)-1
	value := last.cell(column)
	if !strings.HasSuffix(text, value) || slices.ContainsFunc(rows[:len(rows)-1], func(r row) bool { return r.cell(column) == value }) {
		return OpenEnd{}
	}
	return OpenEnd{value, h.columns[column], last.line}
}

// addressIn falls back on the address of the node, as Consul does for a service without its own.
func (h *header) addressIn(r row) string {
	return cmp.Or(r.cell(slices.Index(h.columns, "address")), r.cell(slices.Index(h.columns, "node_address")))
}

func (h *header) splitRows(text string) ([]row, error) {
	if strings.Contains(text, "#") {
		text = formulaError().ReplaceAllString(text, " $0") // an indented line is not a comment
	}
	var rows []row
	for reader := newCSVReader(text, h.separator); ; {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if parse, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, fmt.Errorf("line %d: %w", h.line+parse.StartLine, parse.Err)
		}
		if err != nil {
			return nil, err
		}
		trimCells(cells)
		for i, cell := range cells {
			if strings.EqualFold(cell, "null") {
				cells[i] = ""
			}
		}
		isComment := len(cells) < len(h.cells) && formulaError().MatchString(cells[0])
		if isComment || isEmptyRow(cells) || slices.Equal(cells, h.cells) { // concatenated files repeat the header
			continue
		}
		line, _ := reader.FieldPos(0)
		rows = append(rows, row{h.line + line, cells})
	}
}

func newCSVReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.Comment, r.FieldsPerRecord = separator, '#', -1
	r.LazyQuotes, r.TrimLeadingSpace = separator == '\t', separator != '\t'
	return r
}

func trimCells(cells []string) {
	for i := range cells {
		cells[i] = strings.TrimFunc(cells[i], isBlank)
	}
}

func isEmptyRow(cells []string) bool { return strings.Join(cells, "") == "" }

// host converts a row.
func (h *header) host(r row) (*Host, error) {
	cells := r.cells
	shared := min(len(cells), len(h.cells))
	if !isEmptyRow(cells[shared:]) || !isEmptyRow(h.cells[shared:]) {
		return nil, fmt.Errorf("expected %d cells separated by %q, as in the header, but found %d", len(h.cells), h.separator, len(cells))
	}
	for i, column := range h.columns[:shared] {
		if err := checkCell(h.cells[i], cells[i]); err != nil && column != "" {
			return nil, err
		}
	}

	host, err := ParseHost(h.addressIn(r))
	if err != nil {
		return nil, err
	}

	for i, column := range h.columns[:shared] {
		value := cells[i]
		if slices.Contains([]string{"port", "weight", "priority", "locality_weight"}, column) {
			value = strings.TrimSuffix(value, ".0") // pandas writes integers this way if a column has gaps
		}
		switch {
		case column == "" || value == "":
		case column == "address" || column == "node_address" || column == "node_port":
		case column == "service":
			host.service = value
		case column == "cluster":
			host.cluster = value
		case column == "health" && slices.Contains(placeholders, value) && h.worstState(r) == notRunning:
		case column == "health":
			if err := host.addHealth(value); err != nil {
				return nil, hint.With(fmt.Errorf("%w (column %q)", err, h.cells[i]), "replace it with a word such as running, stopped, up or down")
			}
		case column == "port":
			err = host.readPort(value)
		default:
			err = host.Set(column, value)
		}
		if err != nil {
			return nil, err
		}
	}

	// Auto Scaling calls a machine "Healthy" that passes EC2's status checks.
	isAutoScaling := slices.ContainsFunc(h.cells, func(name string) bool { return fold(name) == "lifecyclestate" || fold(name) == "lifecycle" })
	host.changesDrains = host.changesDrains && !isAutoScaling
	return host, nil
}

func checkCell(column, cell string) error {
	if err := CheckText(cell); err != nil {
		return hint.Errorf("column %q: %w; save the file as UTF-8", column, err)
	}
	if isFormulaError(cell) {
		return fmt.Errorf("column %q has the spreadsheet error %s", column, cell)
	}
	return nil
}

// readPort applies the cell of a port column, which must agree with a port in the address.
func (h *Host) readPort(text string) error {
	if h.Socket() == nil {
		return nil
	}
	port, err := ParsePort(text)
	if err != nil {
		return err
	}
	if own := h.Socket().GetPortValue(); !h.NeedsPort && own != port {
		return fmt.Errorf("the address has port %d, which conflicts with port %q", own, text)
	}
	h.SetPort(port)
	return nil
}
