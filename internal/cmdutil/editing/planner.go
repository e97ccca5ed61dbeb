package editing

import (
	"context"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

// editTarget is an open file, with what was decided for all files of its edit.
type editTarget struct {
	*OpenFile
	choice   rewrite.Choice
	settings rewrite.Settings
	// shortLabels has the same result for all files of an edit, so that its arguments mean the same in each.
	shortLabels func() hostfield.ShortLabels
}

// planner applies a verb to the assignments of a file.
type planner func(editTarget) (*Planned, error)

// withWarnings adds warnings to the report of the first file.
func (plan planner) withWarnings(warnings diag.Notes) planner {
	return func(t editTarget) (*Planned, error) {
		e, err := plan(t)
		if err != nil {
			return nil, err
		}

		e.remarks = append(grouping.Map(warnings, rewrite.Warning), e.remarks...)
		warnings = nil
		return e, nil
	}
}

// withClusterNames plans anew for a file in which a selector names an assignment by its cluster. args begin with the selectors.
func (plan planner) withClusterNames(selectors rewrite.Selectors, args []string, newPlanner func(args []string) (planner, error)) planner {
	return func(t editTarget) (*Planned, error) {
		spelled := slices.Clone(args)
		for i, s := range selectors {
			spelled[i] = t.Spell(s).String()
		}
		if slices.Equal(spelled, args) {
			return plan(t)
		}

		own, err := newPlanner(spelled)
		if err != nil {
			return nil, err
		}
		return own(t)
	}
}

func (r *Request) planner(ctx context.Context, name string, args []string) (planner, error) {
	switch name {
	case "shift":
		return r.shiftPlanner(args)
	case "add":
		return r.addPlanner(args), nil
	case "set", "set-weight", "set-health":
		return r.setPlanner(name, args[0], fieldArgs(name, args)), nil
	case "sync":
		return r.syncPlanner(ctx, args[0])
	}
	if _, err := parseVerb(r.Flags, name, args); err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s: %w", name, err))
	}
	return func(t editTarget) (*Planned, error) {
		verb, _ := parseVerb(r.Flags, name, args) // for each file, because a verb keeps state between its steps
		e, err := r.plan(t, verb)
		if err != nil && name == "set-drop" && t.HasPlainPercentages() {
			err = hint.With(err, "to rewrite the plain percentages first, run: "+r.fixCommand(t))
		}
		if err != nil || name != "scale-weights" {
			return e, err
		}
		if !r.Flags.locality {
			e.remarks = localityRemarks(e.Edited, args[0])
		}
		return e, t.CheckComputedWeights(e.Data)
	}, nil
}
