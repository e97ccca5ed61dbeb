package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// parseTarget parses a value of --output for a command that has the given formats.
func parseTarget(s string, formats []string) (target, error) {
	named, file, byExtension := flagset.SplitTarget(s)
	t := target{named, file}
	if flagset.NormalizeWord(t.format) == "json" && !slices.Contains(formats, "json") {
		t.format = "ndjson" // the JSON of a command that prints events
	}
	format, err := flagset.OneOf(t.format, formats)
	switch {
	case err != nil && t.file == "" && strings.ContainsAny(s, `./\`):
		return target{}, hint.With(errors.New("the file's extension names no format"),
			fmt.Sprintf("write FORMAT=%s, where FORMAT is one of %s", s, strings.Join(formats, ", ")))
	case err != nil && byExtension:
		return target{}, fmt.Errorf("this command does not write %s, only %s", t.format, strings.Join(formats, ", "))
	case err != nil:
		return target{}, err
	case t.file == "" && strings.Contains(s, "="):
		return target{}, fmt.Errorf("%q is missing a file name", s)
	case t.file == stdoutName:
		return target{format: format}, nil
	}
	return target{format, t.file}, nil
}

// parseReportTarget is parseTarget for a report, which must not replace an input when the format was forgotten, as in
// "validate -o *.json".
func parseReportTarget(s string, formats []string) (target, error) {
	if _, file, byExtension := flagset.SplitTarget(s); byExtension && workspace.IsEnvoyFile(file) {
		return target{}, hint.With(errors.New("the file holds Envoy configuration, which the report would overwrite"),
			"to read the file, put a format between -o and its name")
	}
	return parseTarget(s, formats)
}
