package output

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

// ParseTarget parses a value of --output for a command that has the given formats.
func ParseTarget(s string, formats []string) (Target, error) {
	named, file, byExtension := flagset.SplitTarget(s)
	t := Target{named, file}
	if flagset.NormalizeWord(t.Format) == "json" && !slices.Contains(formats, "json") {
		t.Format = "ndjson" // the JSON of a command that prints events
	}
	format, err := flagset.OneOf(t.Format, formats)
	switch {
	case err != nil && t.File == "" && strings.ContainsAny(s, `./\`):
		return Target{}, hint.With(errors.New("the file's extension names no format"),
			fmt.Sprintf("write FORMAT=%s, where FORMAT is one of %s", s, strings.Join(formats, ", ")))
	case err != nil && byExtension:
		return Target{}, fmt.Errorf("this command does not write %s, only %s", t.Format, strings.Join(formats, ", "))
	case err != nil:
		return Target{}, err
	case t.File == "" && strings.Contains(s, "="):
		return Target{}, fmt.Errorf("%q is missing a file name", s)
	case t.File == StdoutName:
		return Target{Format: format}, nil
	}
	return Target{format, t.File}, nil
}

// parseReportTarget is ParseTarget for a report, which never replaces Envoy configuration.
func parseReportTarget(s string, formats []string) (Target, error) {
	_, file, byExtension := flagset.SplitTarget(s)
	err := checkReportTarget(file)
	if err == nil {
		return ParseTarget(s, formats)
	}

	advice := "write the report to another file"
	if byExtension { // the format may have been forgotten, as in "validate -o *.json"
		advice = "to read the file, put a format between -o and its name"
	}
	return Target{}, hint.With(err, advice)
}
