package author

import (
	"errors"
	"io"

	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// Table is a parsed table of endpoints.
type Table struct {
	Endpoints []*EndpointSpec
	Lines     []int    // the line of each endpoint
	Notes     []string // about rows and columns that were ignored
}

// TableColumns lists the column names of a table.
func TableColumns() []string { return hostlist.Columns() }

// ReadTable is like ParseTable but returns only the endpoints.
func ReadTable(r io.Reader) ([]*EndpointSpec, error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	table, err := ParseTable(data)
	if err != nil {
		return nil, err
	}
	return table.Endpoints, nil
}

// ParseTable reads endpoints from values separated by commas, semicolons, tabs or bars. The header is the first row with
// an address column; plain lines of IP:PORT need none. Empty rows, empty cells and lines that start with # are skipped.
// Errors name the line.
func ParseTable(data []byte) (*Table, error) {
	list, err := hostlist.Parse(data)
	if err != nil {
		return nil, err
	}
	if err := list.FillPort(""); err != nil {
		return nil, err
	}
	table := &Table{Notes: list.Notes.Format(nil)}
	if list.HasServices {
		table.Notes = append(table.Notes, "ignored the service or cluster column")
	}
	switch {
	case len(list.Hosts) > 0:
	case list.HasHeader:
		table.Notes = append(table.Notes, "the table has a header but no endpoints")
	default:
		return nil, errors.New("the table is empty")
	}
	for _, h := range list.Hosts {
		table.Endpoints = append(table.Endpoints, specOfHost(h))
		table.Lines = append(table.Lines, h.Line)
	}
	return table, nil
}

// specOfHost completes a host of which no cluster or neighbour is known.
func specOfHost(h *hostlist.Host) *EndpointSpec {
	h.Write(h.Endpoint, hostfield.Surroundings{})
	return &EndpointSpec{Endpoint: h.Endpoint, Place: Place(h.Place), LocalityWeight: h.LocalityWeight}
}
