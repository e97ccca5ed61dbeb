package whatif

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failure is a value of --fail. Only the input can tell whether version=1 is a label or one endpoint of a locality.
type failure struct {
	change    simulate.Change
	amountErr error              // set if the text after the last "=" is not an amount
	whole     *selector.Selector // the whole text, if that is a second way to read it
}

// expandFail applies a percentage without a selector to all endpoints.
func expandFail(text string) string {
	if strings.HasSuffix(text, "%") && !strings.Contains(text, "=") {
		return "all=" + text
	}
	return text
}

func parseFailure(text string) (failure, error) {
	change, err := simulate.ParseFail(text)
	whole, wholeErr := selector.Parse(text)
	if wholeErr != nil || change.Selector.String() == text {
		return failure{change: change}, err
	}
	return failure{change: change, amountErr: err, whole: &whole}, nil
}

// SettleFailures takes the whole text of a --fail for its selector if only that selects hosts.
func (o *Flags) SettleFailures(in []workspace.Assignment) error {
	for i, f := range o.fail {
		if f.whole == nil {
			continue
		}

		startSelects, wholeSelects := selectsAny(f.change.Selector, in), selectsAny(*f.whole, in)
		switch {
		case startSelects && f.amountErr == nil:
		case startSelects && !wholeSelects:
			return exit.Usagef("--fail: value %q: %w", f.whole, f.amountErr)
		case wholeSelects || f.amountErr != nil: // the simulation reports a selector without hosts
			o.fail[i] = failure{change: simulate.Change{Kind: simulate.Fail, Selector: *f.whole}}
		}
	}
	return nil
}

func selectsAny(s selector.Selector, in []workspace.Assignment) bool {
	return slices.ContainsFunc(in, func(a workspace.Assignment) bool {
		_, err := s.Select(selector.View(a.Resource, a.ClusterName()))
		return err == nil
	})
}

func (o *Flags) failures() []simulate.Change {
	return grouping.Map(o.fail, func(f failure) simulate.Change { return f.change })
}

// partialLast orders failures so that a partial one is not spent on an endpoint that another names.
func partialLast(failures []simulate.Change) []simulate.Change {
	var whole, partial []simulate.Change
	for _, c := range failures {
		if scenario.IsPartialFailure(c) {
			partial = append(partial, c)
		} else {
			whole = append(whole, c)
		}
	}
	return append(whole, partial...)
}
