package hostlist

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

type row struct {
	line  int
	cells []string
}

// parseRows reads the text below the header. Empty rows, empty cells and lines that start with # are skipped.
func (h *header) parseRows(text string) (*List, error) {
	rows, err := h.splitRows(text)
	if err != nil {
		return nil, err
	}
	h.resolveUnknown(rows)
	list := &List{Notes: h.notes, HasHeader: true}
	for _, r := range rows {
		host, err := h.host(r.cells)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", r.line, err)
		}
		host.Line = r.line
		list.Hosts = append(list.Hosts, host)
	}
	return list, nil
}

func (h *header) splitRows(text string) ([]row, error) {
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
		if isEmptyRow(cells) || slices.Equal(cells, h.cells) { // concatenated files repeat the header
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
func (h *header) host(cells []string) (*Host, error) {
	shared := min(len(cells), len(h.cells))
	if !isEmptyRow(cells[shared:]) || !isEmptyRow(h.cells[shared:]) {
		return nil, fmt.Errorf("expected %d cells separated by %q, as in the header; found %d", len(h.cells), h.separator, len(cells))
	}
	for i, column := range h.columns[:shared] {
		if err := CheckText(cells[i]); err != nil && column != "" {
			return nil, fmt.Errorf("column %q: %w; save the file as UTF-8", column, err)
		}
	}
	host, err := newListedHost(cells[slices.Index(h.columns, "address")])
	if err != nil {
		return nil, err
	}
	for i, column := range h.columns[:shared] {
		value := cells[i]
		if slices.Contains([]string{"port", "weight", "priority", "locality_weight"}, column) {
			value = strings.TrimSuffix(value, ".0") // pandas writes integers this way if a column has gaps
		}
		switch {
		case column == "" || column == "address" || value == "":
		case column == "port":
			err = host.readPort(value)
		default:
			err = host.Set(column, value)
		}
		if err != nil {
			return nil, err
		}
	}
	return host, nil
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
