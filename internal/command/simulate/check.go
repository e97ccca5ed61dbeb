package simulate

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// check rejects invalid values and combinations of flags.
func (o *simulateOptions) check(args []string) error {
	isRate := func(f float64) bool { return f >= 0 && !math.IsInf(f, 1) }
	switch {
	case o.requests < 0:
		return exit.Usagef("--requests: must not be negative")
	case !isRate(o.rps):
		return exit.Usagef("--rps: must be finite and not negative")
	case !isRate(o.capacity):
		return exit.Usagef("--capacity: must be finite and not negative")
	case o.capacity > 0 && o.rps == 0:
		return exit.Usagef("--capacity: needs --rps")
	case o.plot != "" && o.sweep == "":
		return exit.Usagef("--plot: needs --sweep")
	case o.sweep != "" && o.examinesOneState():
		return exit.Usagef("--sweep: cannot be combined with --assert, --compare, --requests, --explain, --rps, --failures or hash keys")
	case o.sweep != "" && o.maxFailed.IsSet:
		return exit.Usagef("--sweep: cannot be combined with --max-failed")
	case o.wantsFleet() && (o.NodeLocality != "" || o.hasHashKeys()):
		return exit.Usagef("--fleet: cannot be combined with --node-locality or hash keys, which describe a single caller")
	case len(o.callerFiles) > 0 && len(args) > 0:
		return hint.With(exit.Usagef("--caller-file: cannot be combined with path arguments"), "pass clusters that all callers share with --cluster")
	}

	if o.UsesRoutes() {
		if _, err := o.request(); err != nil {
			return err
		}
	}
	if o.plot != "" {
		_, err := plotFormat(o.plot)
		return err
	}
	return nil
}

// examinesOneState reports whether a flag needs a single state of the hosts, which a sweep does not have.
func (o *simulateOptions) examinesOneState() bool {
	hasChecks := len(o.assertions) > 0 || o.failures != ""
	hasTraffic := o.requests > 0 || o.rps > 0 || o.hasHashKeys()
	wantsDetails := o.compare || o.explain
	return hasChecks || hasTraffic || wantsDetails
}

// hasLimits reports whether the exit code answers a question about the traffic.
func (o *simulateOptions) hasLimits() bool {
	return len(o.assertions) > 0 || o.capacity > 0 || o.maxFailed.IsSet
}

func (o *simulateOptions) hasHashKeys() bool { return len(o.hashKeys) > 0 || o.hashKeysFile != "" }

func (o *simulateOptions) onlyCSV() bool {
	return !slices.ContainsFunc(o.outputs, func(t output.Target) bool { return t.Format != "csv" })
}

// warnIneffective reports the flags and runtime keys that made no difference.
func (o *simulateOptions) warnIneffective(cmd *cobra.Command, env *console.Process, subjects []scenario.Subject, outcome *scenario.Outcome) error {
	warnIf := func(condition bool, message string) {
		if condition {
			fmt.Fprintf(env.Stderr, "warning: %s\n", message)
		}
	}

	unseen := o.onlyCSV() && len(o.assertions) == 0
	warnIf(cmd.Flags().Changed("seed") && o.requests == 0, "--seed has no effect without --requests")
	warnIf(cmd.Flags().Changed("capacity") && o.capacity == 0, "--capacity 0 turns the capacity check off")
	warnIf(flagset.IsOnCommandLine(cmd.Flags().Lookup("max-failed")) && !o.maxFailed.IsSet, "--max-failed is empty, so the limit is off")
	warnIf(unseen && o.hasHashKeys(), "CSV output does not include hash keys; use -o table or -o json")
	warnIf(unseen && o.explain, "CSV output does not include --explain; use -o table or -o json")
	if o.onlyCSV() && o.failures != "" {
		warnIf(o.compare || o.requests > 0, "CSV output of --failures does not include --compare or --requests")
	}

	hasOtherStates := o.sweep != "" || o.failures != "" || o.compare
	for _, r := range o.Runtime {
		known := slices.Contains(simulate.RuntimeKeys(), r.Key)
		if known && hasOtherStates {
			continue // it may matter in one of the other states
		}

		matters, err := outcome.RuntimeKeyMatters(subjects, r.Key)
		if err != nil {
			return err
		}
		message := []string{fmt.Sprintf("--runtime %s=%s has no effect on the result", r.Key, r.Value)}
		if !known {
			message = append(message, flagset.DidYouMean(r.Key, simulate.RuntimeKeys(), "")...)
		}
		warnIf(!matters, strings.Join(message, "; "))
	}
	return nil
}

// assertFailuresExample is an assertion about the state after each of --failures.
const assertFailuresExample = `'failures.all(f, f.hottest != null && f.hottest.share <= 0.4)'`

// checkAssertionsReadFailures refuses an assertion that would seem to hold after --failures, although it sees only the state before.
func (o *simulateOptions) checkAssertionsReadFailures() error {
	for _, text := range o.assertions {
		if o.failures != "" && !assertion.Uses(text, "failures") {
			return hint.With(exit.Usagef("--assert %s: covers only the state before --failures", cmdline.Quote(text)),
				"to check each failure, use a form such as "+assertFailuresExample,
				"to check the state before them, run the assertion without --failures")
		}
	}
	return nil
}
