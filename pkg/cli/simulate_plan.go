package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/simulate/assertion"
)

// simulation turns the flags into the options that all subjects start from.
func (o *simulateOptions) simulation(cmd *cobra.Command, env *Env) (*simulate.Options, error) {
	out, err := o.withoutCaller(cmd, env)
	if err != nil {
		return nil, err
	}

	out.Requests = o.requests
	out.Seed = o.seed
	out.RPS = o.rps
	out.Explain = o.explain
	out.HashKeys = o.hashKeys
	if o.hashKeysFile != "" {
		keys, err := readHashKeys(cmd.Context(), env, o.hashKeysFile, o.maxBytes)
		if err != nil {
			return nil, err
		}
		out.HashKeys = slices.Concat(o.hashKeys, keys)
	}
	return out, o.describeCaller(cmd.Context(), o.inputs.flagConfig(), out)
}

// withDocumentedOverride gives as-documented in a file's override the full meaning that the flag has in simulate.
func withDocumentedOverride(o *simulate.Options) *simulate.Options {
	o.AsDocumented = o.AsDocumented || o.OriginalAPI
	return o
}

// plan turns the flags into what is computed and checked for each subject.
func (o *simulateOptions) plan(flags *pflag.FlagSet, assertions []*assertion.Assertion) (*scenario.Plan, error) {
	plan := &scenario.Plan{
		Compare:    o.compare,
		Failures:   scenario.Domain(o.failures),
		Capacity:   o.capacity,
		Assertions: assertions,
		Question:   o.question(flags, o.compare),
		ForPeople:  slices.ContainsFunc(o.outputs, func(t target) bool { return !isForPrograms(t.format) }),
		WhatIfs:    describeWhatIfs(flags),
	}
	if o.maxFailed.set {
		plan.MaxFailed = &o.maxFailed.fraction
	}
	for _, name := range []string{"assert", "max-failed", "capacity", "failures"} {
		if flags.Changed(name) {
			plan.Checks = append(plan.Checks, "--"+name)
		}
	}

	if o.sweep != "" {
		s, err := selector.Parse(o.sweep)
		if err != nil {
			return nil, usagef("--sweep: %w", err)
		}
		plan.Sweep = &s
	}
	return plan, nil
}

// manyRequests is a number of simulated requests that takes several seconds.
const manyRequests = 1e8

func (o *simulateOptions) runPlan(cmd *cobra.Command, env *Env, subjects []scenario.Subject, assertions []*assertion.Assertion) (*scenario.Outcome, error) {
	plan, err := o.plan(cmd.Flags(), assertions)
	if err != nil {
		return nil, err
	}
	if total := float64(o.requests) * float64(len(subjects)); total >= manyRequests {
		fmt.Fprintf(env.Stderr, "note: simulating %.0f requests, which may take a long time; exact shares do not need --requests\n", total)
	}

	progress := newProgress(env, "simulating")
	defer progress.finish()
	plan.Progress = progress.set

	outcome, err := plan.Run(cmd.Context(), subjects)
	if scenario.IsMistake(err) {
		return nil, usageError(err)
	}
	return outcome, err
}
