package main

import (
	"bytes"
	"fmt"
	"io"
	"strings"
)

// moreRuns multiplies the runs of a row that missed its bar.
const moreRuns = 3

// measurement writes its rows of the table, and returns how many of them missed their bars.
type measurement func(w io.Writer, o options) (missed int, err error)

// measureWithRepeat measures a row again with more runs if it misses its bar, because a row near its bar can miss it by chance.
// Only the second result counts, and the table says that it is the second.
func measureWithRepeat(w io.Writer, o options, name string, measure measurement) (missed int, err error) {
	o.begins(name)
	var rows bytes.Buffer
	missed, err = measure(&rows, o)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	if missed == 0 {
		_, err = rows.WriteTo(w)
		return 0, err
	}
	o.runs *= moreRuns
	o.begins(fmt.Sprintf("missed a bar; measuring again with -runs %d:\n%s", o.runs, &rows))
	rows.Reset()
	missed, err = measure(&rows, o)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	remark := fmt.Sprintf(" (measured again with -runs %d)\n", o.runs)
	_, err = io.WriteString(w, strings.ReplaceAll(rows.String(), "\n", remark))
	return missed, err
}
