package cli

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// question describes the run for a report.
func (o *simulateOptions) question(flags *pflag.FlagSet) *scenario.Question {
	q := o.whatIfOptions.question(flags, o.compare)
	q.Assertions = o.assertions
	if o.maxFailed.set {
		q.MaxFailed = &o.maxFailed.fraction
	}
	if o.failures != "" {
		q.WhatIfs = append(q.WhatIfs, "each "+o.failures+" fails in turn")
	}
	return q
}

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
	return out, o.describeCaller(cmd.Context(), o.flagConfig(env), out)
}

// withDocumentedOverride gives as-documented in a file's override the full meaning that the flag has in simulate.
func withDocumentedOverride(o *simulate.Options) *simulate.Options {
	o.AsDocumented = o.AsDocumented || o.OriginalAPI
	return o
}
