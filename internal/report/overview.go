package report

import (
	"fmt"
	"io"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/report/layout"
)

const (
	maxPageLines = 90  // of the details of a large input; longer ones give way to an overview
	LargeInput   = 100 // hosts
	OverviewRows = 15
)

// IsLarge reports whether an input has so many subjects or hosts that a long report on it should be an overview.
func IsLarge(subjects, hosts int) bool {
	if subjects <= 1 {
		return false
	}
	return subjects > layout.ManyItems || hosts > LargeInput
}

// IsTooLong reports whether the details of some items exceed maxPageLines. It builds only as many as it takes to know.
func IsTooLong[T any](items []T, details func(T) layout.Blocks) bool {
	t := layout.NewTextWriter(io.Discard, layout.Options{})
	for _, item := range items {
		t.Write(details(item))
		if t.Height > maxPageLines {
			return true
		}
	}
	return false
}

// OverviewFooter counts the rows that an overview leaves out, and names the flag that selects one subject.
func OverviewFooter(hidden, troubled int, unit, flag string) string {
	advice := flag + " shows one in detail, and --show-all shows all"
	more := "... and " + escape.Count(hidden, "more "+unit)
	switch {
	case troubled > 0 && troubled == hidden:
		return more + " with problems; " + advice
	case troubled > 0:
		return fmt.Sprintf("%s, %d of them with problems; %s", more, troubled, advice)
	case hidden > 0:
		return more + "; " + advice
	}
	return advice
}
