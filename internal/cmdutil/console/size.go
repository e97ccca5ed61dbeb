package console

import (
	"strconv"

	"golang.org/x/term"
)

// DefaultWidth is the width of a terminal that does not tell its size.
const DefaultWidth = 80

// Width returns the number of columns of a stream: $COLUMNS, or else the size of its terminal, or else 0.
func (e *Process) Width(stream any) int {
	const narrowest = 40
	if columns, err := strconv.Atoi(e.Getenv("COLUMNS")); err == nil && columns > 0 {
		return max(columns, narrowest)
	}
	f, ok := Unfiltered(stream).(interface{ Fd() uintptr })
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return 0
	}
	columns, _, err := term.GetSize(int(f.Fd()))
	if err != nil || columns == 0 {
		return DefaultWidth
	}
	return max(columns, narrowest)
}

// Rows returns the height of a stream's terminal, or 0 if that is not known.
func Rows(stream any) int {
	f, ok := Unfiltered(stream).(interface{ Fd() uintptr })
	if !ok {
		return 0
	}
	_, rows, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return rows
}
