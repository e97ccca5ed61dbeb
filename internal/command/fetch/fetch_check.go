package fetch

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
	"github.com/edsctl/edsctl/pkg/diag"
)

// xdsCheck holds the flags that control the validation of live assignments.
type xdsCheck struct {
	fileflags.Profile
	validate   string
	failOn     string
	clientFlag *pflag.Flag
}

func (c *xdsCheck) bind(cmd *cobra.Command) {
	c.Profile.Bind(cmd, "client", "envoy-version", "unknown-fields", fileflags.DocumentedFlag)
	c.clientFlag = cmd.Flags().Lookup("client")
	flagset.EnumVar(cmd, &c.validate, "validate", "on", []string{"on", "off"}, "validate the assignments")
}

// bindFailOn declares --fail-on. watch lacks it because findings do not end a watch.
func (c *xdsCheck) bindFailOn(cmd *cobra.Command) {
	flagset.EnumVar(cmd, &c.failOn, "fail-on", diag.Error.String(), []string{"error", "warning", "info", output.FailNever}, "lowest severity that causes exit code 1")
}

// checker returns the checker that the flags describe, and updates o to match.
func (c *xdsCheck) checker(env *console.Process, o *xds.Options) *monitor.Checker {
	check := connect.NewChecker(c.Resolve(env.ClientGetenv()).Validation, c.clientFlag.Changed, o)
	check.Off = c.validate == "off"
	return check
}

func validationOf(check *monitor.Checker) *findings.Validation {
	return &findings.Validation{Report: check.Report(), Clients: check.Options.Clients, Coverage: check.Coverage()}
}

func hasVerdict(check *monitor.Checker) bool { return !check.Off && check.Rejection() == nil }

// reportOn prints the findings of severity least or higher, and the verdict if there are any or needsVerdict is set. The error is
// for those that reach --fail-on.
func (c *xdsCheck) reportOn(v *findings.Validation, say *connect.Remarks, check *monitor.Checker, least diag.Severity, needsVerdict bool) error {
	failed := output.FailOn(v, c.failOn)
	if reason := check.Rejection(); reason != nil && c.failOn != output.FailNever {
		failed = exit.WithCode(exit.Findings, fmt.Errorf("%s: %s rejects the whole response: %s", check.Source, check.Client, eventview.Reason(reason.Error())))
	}
	if threshold, err := diag.ParseSeverity(c.failOn); err == nil {
		least = min(least, threshold)
	}
	v.Findings = slices.DeleteFunc(v.Findings, func(f diag.Finding) bool { return f.Severity < least })
	say.NotesAbout("", v.Report.Notes(v.Clients))

	if len(v.Findings) > 0 || needsVerdict && hasVerdict(check) {
		say.Findings(v, c.failOn, failed)
	}
	return failed
}
