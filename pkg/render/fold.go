package render

import "fmt"

// shownOf returns how many of n items are shown under a limit, if that is not 0. It never hides just one, since the line
// that says so would take its place.
func shownOf(n, limit int, showAll bool) int {
	if showAll || limit == 0 || n <= limit+1 {
		return n
	}
	return limit
}

func andMore(hidden int, unit string) string {
	return fmt.Sprintf("... and %d more %s (--show-all)", hidden, unit)
}

// A run of more than longestRun identical rows is folded after its first keptOfRun.
const (
	longestRun = 10
	keptOfRun  = 3
)

// foldRuns replaces the tail of each long run of identical rows with one summary row.
func foldRuns[T any](rows []T, identical func(a, b T) bool, summary func(hidden []T) T) []T {
	var out []T
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && identical(rows[0], rows[n]) {
			n++
		}
		if n > longestRun {
			out = append(append(out, rows[:keptOfRun]...), summary(rows[keptOfRun:n]))
		} else {
			out = append(out, rows[:n]...)
		}
		rows = rows[n:]
	}
	return out
}

// equalHostsName names the row of a host, which may also stand for more hosts with the same figures.
func equalHostsName(address string, more int) string {
	if more == 0 {
		return address
	}
	return fmt.Sprintf("%s and %d more, each", address, more)
}
