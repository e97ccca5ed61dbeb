package cli

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/internal/rewrite"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shiftFlags are the flags of simulate that describe the client, and so also apply to shift.
var shiftFlags = []string{"lb-policy", "locality-weighted", "node-locality", "local-cluster", "metadata-match", "runtime", "resolve"}

func (o *editOptions) bindShift(cmd *cobra.Command) {
	all := &cobra.Command{}
	o.simulate.whatIfOptions.bind(all)
	for _, name := range shiftFlags {
		flag := all.Flags().Lookup(name)
		flag.Usage = "shift: " + flag.Usage
		cmd.Flags().AddFlag(flag)
	}
}

func (o *editOptions) runShift(cmd *cobra.Command, t *editedFile, args []string) error {
	selection, selectorErr := selector.Parse(args[0])
	share, err := rewrite.ParseShare(args[1])
	if err := cmp.Or(selectorErr, err); err != nil {
		return usageError(fmt.Errorf("shift: %w", err))
	}
	o.simulate.sourceOptions = o.sourceOptions
	shared, err := o.simulate.simulation(cmd, t.env)
	if err != nil {
		return err
	}
	request := &rewrite.Shift{Selector: selection, Share: share, Options: func(a *workspace.Assignment) *simulate.Options {
		return o.simulate.optionsFor(a, shared)
	}}
	err = o.apply(cmd.Context(), t, t.ShiftVerb(request))
	if unreachable, ok := errors.AsType[*rewrite.UnreachableError](err); ok {
		return &codeError{exitFindings, hint.With(fmt.Errorf("cannot give %s a share of %s: %w", selection, args[1], err), unreachable.Notes...)}
	}
	if err != nil {
		return err
	}
	for _, outcome := range request.Outcomes {
		r := outcome.Result
		printLine(t.env.Stderr, "%s: share of %s: %s -> %s (%s, %s)", r.Name, selection, rewrite.Percent(outcome.Before), rewrite.Percent(outcome.After), r.Client, r.Policy)
		for _, note := range r.Notes {
			printLine(t.env.Stderr, "note: %s", note)
		}
	}
	return nil
}
