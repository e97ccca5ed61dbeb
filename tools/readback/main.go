// Command readback finds code that decides something from a message or a note that edsctl itself wrote. Such code breaks
// when the text is reworded, and confuses two facts that have the same text.
//
// Usage: readback DIR
//
// exceptions.txt lists the functions that may do so, each with its reason.
package main

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

//go:embed exceptions.txt
var exceptionList string

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: readback DIR")
		os.Exit(2)
	}
	problems, err := check(os.Args[1], exceptionList)
	if err != nil {
		fmt.Fprintln(os.Stderr, "readback:", err)
		os.Exit(2)
	}
	for _, problem := range problems {
		fmt.Fprintln(os.Stderr, problem)
	}
	if len(problems) > 0 {
		fmt.Fprintln(os.Stderr, "Keep the fact as data, or give the reason for an exception in tools/readback/exceptions.txt.")
		os.Exit(1)
	}
}

// check returns a line for each reading that has no exception, and for each exception that is no longer needed.
func check(dir, exceptionList string) ([]string, error) {
	exceptions, err := parseExceptions(exceptionList)
	if err != nil {
		return nil, err
	}
	loaded, err := load(dir)
	if err != nil {
		return nil, err
	}
	var problems []string
	used := map[string]bool{}
	for _, r := range findReadings(loaded, traceSentences(loaded)) {
		used[r.function] = true
		if !slices.Contains(exceptions, r.function) {
			problems = append(problems, fmt.Sprintf("%s: %s reads edsctl's own text: %s", r.place, r.function, r.code))
		}
	}
	for _, function := range exceptions {
		if !used[function] {
			problems = append(problems, "exceptions.txt: "+function+" no longer needs an exception")
		}
	}
	return problems, nil
}

func load(dir string) ([]*packages.Package, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax | packages.NeedModule, Dir: dir}, "./pkg/...")
	if err != nil {
		return nil, err
	}
	if len(loaded) == 0 {
		return nil, errors.New("no packages found")
	}
	if n := packages.PrintErrors(loaded); n > 0 {
		return nil, fmt.Errorf("%d errors", n)
	}
	return loaded, nil
}

// parseExceptions returns the functions of a list whose lines read "PACKAGE.FUNCTION: REASON".
func parseExceptions(list string) ([]string, error) {
	var functions []string
	for i, line := range strings.Split(list, "\n") {
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		function, reason, _ := strings.Cut(line, ":")
		if strings.TrimSpace(reason) == "" {
			return nil, fmt.Errorf("exceptions.txt:%d: %s has no reason", i+1, function)
		}
		functions = append(functions, function)
	}
	return functions, nil
}
