package output

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/pkg/diag"
)

// FailNever is the value of --fail-on with which findings never make the exit code 1.
const FailNever = "never"

// FailOn is ValidationFailure for a command that prints its findings on standard error.
func FailOn(v *findings.Validation, threshold string) error {
	if ValidationFailure(v, threshold) != "" {
		return exit.FindingsError()
	}
	return nil
}

// ValidationFailure counts the findings at or above the threshold. It is empty if there are none. Verdicts do not count,
// because each follows from a finding, which the user may have turned off or put in a baseline.
func ValidationFailure(v *findings.Validation, threshold string) string {
	if threshold == FailNever {
		return ""
	}

	least, _ := diag.ParseSeverity(threshold) // the flag allows no other values
	var counts []string
	for severity := diag.Error; severity >= max(least, diag.Info); severity-- {
		if n := v.CountForClients(severity); n > 0 {
			counts = append(counts, escape.Count(n, severity.String()))
		}
	}
	if len(counts) == 0 {
		return ""
	}
	return "validation failed with " + strings.Join(counts, ", ")
}
