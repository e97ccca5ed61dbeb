package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// scope is one of the sets of limits that a result must pass.
type scope struct {
	Policy
	environments []string // its only one, or none for the project's limits
}

func (p Policy) scopesOf(r *result.Result) (scopes []scope) {
	if r.IsUnlisted || len(r.Environments) == 0 {
		scopes = append(scopes, scope{Policy: p})
	}
	for _, name := range r.Environments {
		p.Limits = p.Environments[name]
		scopes = append(scopes, scope{p, []string{name}})
	}
	return scopes
}

// judgeIn returns the reasons of a result in one scope. The verdict keeps the largest shift and load, each with its strictest limit.
func (v *Verdict) judgeIn(s scope, r *result.Result) []result.Reason {
	moved, reasons := judgeResult(r, s.Policy)
	if moved > v.LargestShift || moved > 0 && moved == v.LargestShift && isStricter(s.MaxShift, v.MaxShift) {
		v.LargestShift, v.MaxShift = moved, s.MaxShift
	}

	load, reasons := judgeLoad(r, reasons, s.Policy)
	switch highest := v.HighestLoad; {
	case load == nil:
	case highest == nil, load.Factor > highest.Factor, load.Factor == highest.Factor && isStricter(s.MaxLoad, v.MaxLoad):
		v.HighestLoad, v.MaxLoad = load, s.MaxLoad
	}

	joinWarnings(r, reasons)
	for i := range reasons {
		reasons[i].Blocking, reasons[i].Environments = s.Mode.stopsFor(reasons[i]), s.environments
	}
	return reasons
}

func isStricter(limit, other *float64) bool { return limit != nil && (other == nil || *limit < *other) }

// joinScopes adds the reasons of a result in a further scope. One that is known already only gains the environment.
func joinScopes(known, further []result.Reason) []result.Reason {
	if len(known) == 0 {
		return further
	}

	type key struct {
		level           result.Level
		accept, message string
		file            string
		line            int
		change          any
	}
	keyOf := func(r result.Reason) key { return key{r.Level, r.Accept, r.Message, r.File, r.Line, r.Change} }
	indexes := map[key]int{}
	for i, r := range slices.Backward(known) {
		indexes[keyOf(r)] = i
	}

	for _, r := range further {
		i, isKnown := indexes[keyOf(r)]
		if !isKnown {
			known = append(known, r)
			continue
		}
		known[i].Blocking = known[i].Blocking || r.Blocking
		known[i].Environments = slices.Compact(slices.Concat(known[i].Environments, r.Environments))
	}
	return known
}

// withPlace narrows the approval of a reason to its environment, or else to its file, if the same subject may exist elsewhere.
func (p Policy) withPlace(r *result.Result, reason result.Reason) result.Reason {
	file := result.ShellWord(cmp.Or(r.NewFile, r.OldFile))
	hasEnvironment := len(reason.Environments) == 1 && !r.IsUnlisted
	if hasEnvironment {
		reason.Places = []string{result.ShellWord(reason.Environments[0])}
	}
	if file != "" {
		reason.Places = append(reason.Places, file)
	}

	isAboutFile := reason.Subject == file || reason.Subject == result.ShellWord(reason.File)
	mayBeElsewhere := r.HasNamesakes || hasEnvironment && len(p.Environments) > 1
	if mayBeElsewhere && !isAboutFile && len(reason.Places) > 0 {
		reason.WideAccept, reason.Accept = reason.Accept, reason.Accept+"@"+reason.Places[0]
	}
	return reason
}

// entry is equal for the reasons that are shown and approved together.
type entry struct {
	edit         result.Edit
	environments string
}

func entryOf(r result.Reason) entry { return entry{r.Group(), strings.Join(r.Environments, "\n")} }

// environmentLabel follows the name of a subject.
func environmentLabel(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return " (" + phrase.List(names, phrase.Few) + ")"
}
