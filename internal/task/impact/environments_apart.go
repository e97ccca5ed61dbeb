package impact

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file compares an environment by itself where the comparison of all together cannot tell which hosts get the requests: for a
// route that several share, and for an assignment that a new path replaces.

// subjectOf is equal for the results of two comparisons that are about the same thing.
func subjectOf(r *result.Result) [2]string { return [2]string{r.Name, r.NewFile} }

// judgeApart replaces those results by the ones of each environment.
func (p *placement) judgeApart(report *result.Report, before, after side.Side) error {
	listed := [2]map[string][]string{p.was.Listed(), p.now.Listed()}
	wanted := map[string]map[[2]string]bool{} // by environment
	replaced := map[string][]string{}         // likewise
	isRedone := map[*result.Result]bool{}
	redo := func(r *result.Result) {
		isRedone[r] = true
		for _, environment := range r.Environments {
			if wanted[environment] == nil {
				wanted[environment] = map[[2]string]bool{}
			}
			wanted[environment][subjectOf(r)] = true
		}
	}

	for _, r := range report.Results {
		if p.isSharedRoute(r) {
			redo(r)
		}
	}
	for _, rivals := range grouping.By(p.rivals(report, before, after), func(v rival) *result.Result { return v.Result }) {
		isBeside := func(v rival) bool { return !after.Workspace.ListsLater(v.environment, v.NewFile, v.file) }
		if i := slices.IndexFunc(rivals, isBeside); i >= 0 {
			v := rivals[i]
			message := "the new hosts of " + result.TheSubject + " may replace those in " + v.file + ", and were not compared with them"
			v.AskReview(result.ReasonNotCompared, v.FirstComputedChange(), message, "they can serve the same requests")
			continue
		}

		redo(rivals[0].Result)
		for _, v := range rivals {
			replaced[v.environment] = append(replaced[v.environment], workspace.AbsPath(v.file))
		}
	}

	var own []*result.Result
	for _, environment := range slices.Sorted(maps.Keys(wanted)) {
		apart, err := p.CompareWithout(func(side int, file string) bool {
			names := listed[side][file]
			return len(names) > 0 && !slices.Contains(names, environment) || side == 1 && slices.Contains(replaced[environment], file)
		})
		if err != nil {
			return err
		}

		for _, r := range apart.Results {
			if wanted[environment][subjectOf(r)] {
				r.Environments = []string{environment}
				own = append(own, r)
			}
		}
	}

	report.Results = slices.DeleteFunc(report.Results, func(r *result.Result) bool { return isRedone[r] })
	for _, equal := range grouping.By(own, func(r *result.Result) string { return r.NewFile + contentOf(r) }) {
		equal[0].Environments = grouping.Map(equal, func(r *result.Result) string { return r.Environments[0] })
		report.Results = append(report.Results, equal[0])
	}
	return nil
}

// isSharedRoute reports whether a result is about a route of several environments, and lacks some of its hosts.
func (p *placement) isSharedRoute(r *result.Result) bool {
	isUntraced := func(outcome *simulate.Result) bool { return outcome != nil && outcome.Untraced > 0 }
	lacksHosts := slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return isUntraced(t.Before) || isUntraced(t.After) })
	return lacksHosts && len(r.Environments) > 1 && !r.IsUnlisted && r.NewFile != "" && !p.now.IsBuilt(r.NewFile)
}

// rival is a new assignment that was compared with nothing, although its environment has one of that name in another file.
type rival struct {
	*result.Result
	environment, file string
}

func (p *placement) rivals(report *result.Report, before, after side.Side) (rivals []rival) {
	type member struct{ environment, name string }
	files := map[member]string{}
	for _, a := range before.Assignments {
		for _, environment := range p.was.Of(a.File, a.Name) {
			files[member{environment, a.Name}] = a.File
		}
	}

	isAssignment := grouping.Set(after.Assignments, func(a workspace.Assignment) [2]string { return [2]string{a.Name, a.File} })
	for _, r := range report.Results {
		if r.OldFile != "" || r.Same() || !isAssignment[subjectOf(r)] {
			continue
		}
		for _, environment := range r.Environments {
			if old := files[member{environment, r.Name}]; old != r.NewFile && p.now.Has(old) {
				rivals = append(rivals, rival{r, environment, old})
			}
		}
	}
	return rivals
}
