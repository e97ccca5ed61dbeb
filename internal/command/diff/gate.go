package diff

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

// gateOptions are the flags that turn diff into a gate.
type gateOptions struct {
	mode     string
	maxShift flagset.PercentFlag
	maxLoad  flagset.LoadFlag
	accepted []gate.Acceptance

	environments  map[string]environmentLimits // by name; see resolveLimits
	hasAssertions bool                         // that the base sets
}

func (o *gateOptions) bind(cmd *cobra.Command) {
	flagset.EnumVar(cmd, &o.mode, "gate", "", gate.Modes(), "give a verdict; strict, which a limit implies, exits 1 for FAIL and REVIEW, and harm only for FAIL")
	cmd.Flags().Var(&o.maxShift, "max-shift", "give a verdict, which is FAIL if more than this share of any route's or cluster's traffic moves, even to new hosts")
	cmd.Flags().Var(&o.maxLoad, "max-load", "give a verdict, which is FAIL if a host gets more than this many times its usual load")
	flagset.ListVar(cmd.Flags(), &o.accepted, "accept", "KIND[:SUBJECT]", "approve a reason for a FAIL or REVIEW (repeatable)", gate.ParseAcceptance)
}

// gated reports whether a verdict is asked for.
func (o *gateOptions) gated() bool {
	for _, e := range o.environments {
		if e.declared != (gate.Limits{}) {
			return true
		}
	}
	return o.hasAssertions || o.limits() != gate.Limits{}
}

// limits returns the values of the flags.
func (o *gateOptions) limits() gate.Limits {
	limits := gate.Limits{Mode: gate.Mode(o.mode)}
	if o.maxLoad.IsSet {
		limits.MaxLoad = &o.maxLoad.Factor
	}
	if o.maxShift.IsSet {
		limits.MaxShift = &o.maxShift.Fraction
	}
	return limits
}

// acceptances are the approved reasons of a run.
type acceptances struct {
	all      []gate.Acceptance
	explicit []gate.Acceptance // those that are on the command line
}

// resolveAcceptances adds what the project accepts permanently to what the flag or its variable accepts for this run.
func (o *gateOptions) resolveAcceptances(cmd *cobra.Command, env *console.Process) (acceptances, error) {
	if !o.gated() {
		return acceptances{}, flagset.RefuseFlags(cmd.Flags(), "needs --gate, --max-load or --max-shift", "accept")
	}
	if !flagset.IsExplicit(cmd.Flags().Lookup("accept")) {
		return acceptances{all: o.accepted}, nil
	}

	project, err := env.ProjectConfig()
	if err != nil {
		return acceptances{}, exit.UsageError(err)
	}
	all := slices.Clone(o.accepted)
	setting, _ := project.Flag("accept")
	for _, text := range setting.Values {
		a, err := gate.ParseAcceptance(text)
		if err != nil {
			return acceptances{}, flagset.FlagValueError(setting.Where, text, err)
		}
		all = append(all, a)
	}
	return acceptances{all: all, explicit: o.accepted}, nil
}

// policy returns what the flags ask of the gate, and the notes about the parts of a report that the gate does not cover.
func (r *diffRun) policy(report *result.Report) (p gate.Policy, notes diag.Notes) {
	p = gate.Policy{Limits: r.limits(), Accepted: r.acceptances.all, Incomplete: !r.outcome.IsComplete(), Unchecked: r.inputs.UnreadTypes()}
	p.Environments = map[string]gate.Limits{}
	for name, e := range r.environments {
		p.Environments[name] = e.applied
	}
	notes = report.LeftOutNotes()

	siblings := r.inputs.UnreadSiblings(r.sides[1].name)
	if r.gated() && len(siblings) > 0 && slices.ContainsFunc(report.Results, (*result.Result).MayAffectRequests) {
		const format = "an error in another assignment, such as %q, can keep Envoy from applying this change; " +
			"to check that, give only the server's address, and pass --name"
		p.Unchecked = append(p.Unchecked, "the server's other assignments")
		notes = append(notes, diag.Notef("siblings-unchecked", format, siblings[0]))
	}
	return p, notes
}

// judge returns the verdict, or nil if there is no gate.
func (r *diffRun) judge(env *console.Process, report *result.Report, policy gate.Policy) *gate.Verdict {
	if !r.gated() {
		return nil
	}
	v := gate.Judge(report, policy)
	for _, a := range r.acceptances.explicit {
		if v.Level != result.Pass && !v.Uses(a) {
			_, _ = fmt.Fprintf(env.Stderr, "note: --accept %s matches no reason\n", escape.Line(a.Text))
		}
	}
	return v
}
