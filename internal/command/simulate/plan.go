package simulate

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// simulationSettings turns the flags into the options that all subjects start from. They lack the caller, which depends on the files.
func (o *simulateOptions) simulationSettings(cmd *cobra.Command, env *console.Process) (*simulate.Options, error) {
	out, err := o.WithoutCaller(cmd, env)
	if err != nil {
		return nil, err
	}

	out.Requests = o.requests
	out.Seed = o.seed
	out.RPS = o.rps
	out.Explain = o.explain
	out.HashKeys = o.hashKeys
	if o.hashKeysFile != "" {
		keys, err := flagset.ReadHashKeys(cmd.Context(), env, o.hashKeysFile, o.MaxBytes)
		if err != nil {
			return nil, err
		}
		out.HashKeys = slices.Concat(o.hashKeys, keys)
	}
	return out, nil
}

// plan turns the flags into what is computed and checked for each subject.
func (o *simulateOptions) plan(flags *pflag.FlagSet, assertions []*assertion.Assertion) (*scenario.Plan, error) {
	plan := &scenario.Plan{
		Compare:      o.compare,
		Failures:     scenario.Domain(o.failures),
		Capacity:     o.capacity,
		ChecksSpares: o.name != "",
		Assertions:   assertions,
		Question:     o.Question(flags, o.compare),
		ForPeople:    slices.ContainsFunc(o.outputs, func(t output.Target) bool { return !isForPrograms(t.Format) }),
		WhatIfs:      append(grouping.Map(o.edits, editAsTyped), whatif.AsTyped(flags)...),
	}
	plan.Question.Edits = o.edits
	if o.maxFailed.IsSet {
		plan.MaxFailed = &o.maxFailed.Fraction
	}

	if o.sweep != "" {
		s, err := selector.Parse(o.sweep)
		if err != nil {
			return nil, exit.Usagef("--sweep: %w", err)
		}
		plan.Sweep = &s
	}
	return plan, nil
}
