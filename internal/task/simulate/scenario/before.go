package scenario

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// beforeWhatIfs returns the state that a report compares with if no comparison was asked for. The locality mode then describes
// the cluster, and holds on both sides. It returns nil without what-ifs, and for an input that can be simulated only with them.
func beforeWhatIfs(s *Subject, cache *simulate.Cache) *simulate.Result {
	whatIfs := *s.Options
	whatIfs.LocalityWeighted = nil
	if !HasWhatIfs(&whatIfs) && s.Unedited == nil {
		return nil
	}

	s = s.beforeEdits()
	options := sharesOnly(withoutWhatIfs(s.Options))
	options.LocalityWeighted = s.Options.LocalityWeighted
	options.HashKeys = s.Options.HashKeys
	options.Cache = cache
	before, err := s.simulateModes(options)
	if err != nil {
		return nil
	}
	return before
}

// beforeEdits returns the subject in the files as they are, with the options that the plan has set for this one.
func (s *Subject) beforeEdits() *Subject {
	if s.Unedited == nil {
		return s
	}

	original := *s.Unedited
	original.Options = new(*original.Options)
	original.Options.Outcome = s.Options.Outcome
	original.Options.Progress = s.Options.Progress
	return &original
}

// beforeDetection computes ResultContext.BeforeDetection.
func beforeDetection(s *Subject, r *simulate.Result) (*simulate.Result, error) {
	if r.Outcome == nil || !slices.ContainsFunc(r.Outcome.Detection, func(d simulate.Detection) bool { return d.Detected > 0 }) {
		return nil, nil
	}

	options := sharesOnly(s.Options)
	options.BeforeDetection = true
	return s.Simulate(options)
}
