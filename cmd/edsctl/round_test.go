package main

import (
	"io"
	"regexp"
	"strconv"

	"github.com/rogpeppe/go-internal/testscript"
)

var longNumber = regexp.MustCompile(`-?\d+\.\d{11,}(e-\d+)?`)

// round prints the last command's output again with at most ten decimals in each number. The last bits of a share depend on
// whether the processor fuses multiplication and addition, as arm64 does.
func round(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: round")
	}
	rounded := longNumber.ReplaceAllStringFunc(ts.ReadFile("stdout"), func(text string) string {
		value, err := strconv.ParseFloat(text, 64)
		ts.Check(err)
		value, err = strconv.ParseFloat(strconv.FormatFloat(value, 'f', 10, 64), 64)
		ts.Check(err)
		if value == 0 { // not -0
			return "0"
		}
		return strconv.FormatFloat(value, 'f', -1, 64)
	})
	_, err := io.WriteString(ts.Stdout(), rounded)
	ts.Check(err)
}
