package cli

import (
	"strconv"

	"golang.org/x/term"
)

// defaultWidth is the width of a terminal that does not tell its size.
const defaultWidth = 80

// width returns the number of columns of a stream: $COLUMNS, or else the size of its terminal, or else 0.
func (e *process) width(stream any) int {
	const narrowest = 40
	if columns, err := strconv.Atoi(e.Getenv("COLUMNS")); err == nil && columns > 0 {
		return max(columns, narrowest)
	}
	f, ok := unfiltered(stream).(interface{ Fd() uintptr })
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return 0
	}
	columns, _, err := term.GetSize(int(f.Fd()))
	if err != nil || columns == 0 {
		return defaultWidth
	}
	return max(columns, narrowest)
}
