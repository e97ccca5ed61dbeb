package findings

import (
	"fmt"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Validation is what a run of validate found.
type Validation struct {
	validate.Report
	Files     int           // that were read
	Read      []string      // their names, and those of the EDS files that they name
	Skipped   int           // files of directories that hold no assignment
	Baselined int           // findings that a baseline removed
	Clients   []diag.Client // whose verdicts count
	// Line returns the text of a line of a file, without its end; false when it is not known. It may be nil.
	Line func(file string, line int) (string, bool)
	// RepositoryPath returns the path of a file from the root of its repository, which GitHub and GitLab need in order to
	// find it. It may be nil.
	RepositoryPath func(file string) string
	// Coverage says what kinds of configuration were checked.
	Coverage coverage.Summary
	// AssumedDirectory is set if the current directory was checked because no input was given.
	AssumedDirectory bool
	// HasBareFile is set if a file has a bare assignment, and a bootstrap that was not found may load it.
	HasBareFile bool
	// Identities, if set, has for each of Findings what identifies it to GitLab.
	Identities []string

	past        *outcome.Ending // nil unless the report is about the end of a recording
	omitsEnding bool
}

// WithoutEnding returns a validation whose text has only the findings, for a command that ends in another way.
func WithoutEnding(v *Validation) *Validation {
	short := *v
	short.omitsEnding = true
	return &short
}

func (v *Validation) repositoryPath(file string) string {
	return report.InRepository(v.RepositoryPath, file)
}

// count tells how many findings have each severity.
func (v *Validation) count() (counts [diag.Error + 1]int) {
	for severity := range counts {
		counts[severity] = v.Count(diag.Severity(severity))
	}
	return counts
}

type validationFormat struct {
	name  string
	write func(io.Writer, *Validation, layout.Options) error
}

// validationFormats is the one ordered list of the values of validate --output.
var validationFormats = [...]validationFormat{
	{"text", validationText},
	{"json", validationJSON},
	{"sarif", validationSARIF},
	{"junit", validationJUnit},
	{"github", validationGitHub},
	{"gitlab", validationGitLab},
	{"markdown", validationMarkdown},
}

// Formats names the formats of Write, the default first.
func Formats() []string {
	names := make([]string, len(validationFormats))
	for i, f := range validationFormats {
		names[i] = f.name
	}
	return names
}

// Write writes what validate found in one of Formats.
func (v *Validation) Write(w io.Writer, format string, o layout.Options) error {
	if err := report.WriteGaps(w, format, o); err != nil {
		return err
	}

	v = redact.Report(v)
	for _, f := range validationFormats {
		if f.name == format {
			return f.write(w, v, o)
		}
	}
	return fmt.Errorf("unknown output format %q: must be one of %s", format, strings.Join(Formats(), ", "))
}

// place is "file:line:column", as far as it is known.
func place(file string, p diag.Position) string {
	if !p.IsKnown() {
		return file
	}
	return fmt.Sprintf("%s:%d:%d", file, p.Line, p.Column)
}
