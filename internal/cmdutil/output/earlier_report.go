package output

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// reportStart matches the reports of edsctl that begin in a fixed way. The empty list is a GitLab report without findings.
var reportStart = lazy.Regexp(`^(` + strings.Join([]string{
	`\{\s*"format_version": ?"1"`,
	`\{\s*"\$schema": "[^"]*sarif[^"]*",(?s:.{0,200})"name": "edsctl"`,
	`<\?xml [^>]*>\s*<testsuites name="edsctl`,
	`<!doctype html>(?s:.{0,1000}) · edsctl</title>`,
	`\[\s*\]\s*$`,
	`\[\s*\{\s*"description":(?s:.{0,1000})"check_name":`,
	`### edsctl `,
	`name,file,client,`,
	`NAME +VERSION +PRIORITY `,
	`(PASS|REVIEW|FAIL): `,
}, "|") + `)`)

// reportLine matches the keys of a report in YAML, which are sorted, and the last line of the text of validate.
var reportLine = lazy.Regexp(`(?m)^(format_version: "1"\n(.*\n)*(results|sweeps):|Checked \d+ .* in \d+ files?[:.])`)

func isReport(data []byte) bool { return reportStart().Match(data) || reportLine().Match(data) }

// textForPeople matches the tables and the Markdown that have no fixed start. A comment could quote them, so they do not permit
// a report to replace a file.
var textForPeople = lazy.Regexp(`^(\*\*)?(` + strings.Join([]string{
	`(.*\n){0,3}.* \(\S*[.:]\S*, (Envoy|gRPC|grpc-)[a-zA-Z -]*, [a-z\\_]+[,)]`, // simulate names the client and the policy
	`.*: (Envoy|gRPC) rejects this `,
	`Incomplete: \d+ `,
	`.* of \d+ (clusters|assignments)\b.*\n\n[| ]*cluster  ?`,
	`.*  \d+ changes?\n  [-+~] `,    // diff
	`.* \[[a-z_-]+\]\n  evidence: `, // why
	`no cause found|No changes\.\n`,
	`PROXY +NODE `, // status
	`::(error|warning|notice) .*title=`,
}, "|") + `)`)

// checkReportTarget refuses a file that a report must not replace. Under a name that edsctl reads, it may be a template, a Secret
// or damaged, so it need not look like configuration.
func checkReportTarget(file string) error {
	if !IsRegularFile(file) {
		return nil
	}
	data, err := os.ReadFile(file)
	isInputName := input.HasExtension(file) || placeholder.MatchesSourceGlobs(filepath.Base(file))

	switch {
	case err == nil && len(bytes.TrimSpace(data)) == 0, isReport(data):
		return nil
	case contentOfLoaded(eds.NewLoader(eds.Options{ShareMetadata: true}).Load(file, data, false)) != Unrelated:
		return errors.New("the file holds Envoy configuration, which the report would overwrite")
	case isInputName:
		return errors.New("the file is not an earlier report, and may hold configuration that the report would overwrite")
	}
	return nil
}
