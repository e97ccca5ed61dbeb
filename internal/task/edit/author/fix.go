package author

import (
	"bytes"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FixRule is a rule whose findings can be fixed.
type FixRule struct {
	ID   string
	What string // what the fix does, and when it does nothing
	// neutral: what Envoy reads must stay the same.
	neutral bool
	fix     func(f *fixer, p diag.Problem) []document.Patch
}

// FixRules lists the rules with a certain fix, by id. merge-key has none, because expanding << would add values that Envoy
// does not read now.
func FixRules() []FixRule {
	return []FixRule{
		{"disable-overprovisioning-removed", "removes the field, which Envoy never implemented", false, (*fixer).removedField},
		{"duplicate-key", "removes the second copy if both are identical", true, (*fixer).duplicate},
		{ruleEndpointName, "puts named endpoints in place", false, (*fixer).namedEndpoints},
		{"enum-case", "writes the name in the API's letter case", true, (*fixer).replace},
		{"field-both-spellings", "removes the second spelling if both values are identical", true, (*fixer).duplicate},
		{ruleWrongShape, "wraps the resource in a response", false, (*fixer).wrap},
		{"json-bom", "removes the byte order mark", false, nil},
		{"json-lenient", "writes the standard form: `5` for `{value: 5}`, `\"5s\"` for `{seconds: 5}`, `true` for `\"yes\"`, `8` for `010`; lists are not changed", true, (*fixer).lenient},
		{ruleTypedConfig, "adds the type of a filter without settings", false, (*fixer).typedConfig},
		{"unknown-field", "corrects letter case and separators, and the common mistakes `port`, `weight`, `health` and `status`", false, (*fixer).misspelt},
		{"v2-type", "writes the v3 type URL, unless the assignment has a field that v3 does not have", false, (*fixer).typeURL},
		{"value-type", "writes `5s` for a duration `5` and `300s` for `5m`, and `{numerator: 60}` for a `drop_percentage` of `60`", false, (*fixer).valueType},
		{"yaml-boolean", "writes `true` or `false`", true, (*fixer).replace},
		{"yaml-scalar-type", "quotes the value", false, (*fixer).quote},
	}
}

// Fixed is a file after its fixes.
type Fixed struct {
	Data  []byte
	File  *eds.File
	Fixes []AppliedFix
}

// AppliedFix is one fix that was made.
type AppliedFix struct {
	Rule, Message string
	Line          int // in the file as it was when the fix was made
}

// Fix applies the safe fixes for the problems that want selects. A fix is kept only if the file then has fewer problems
// and no new ones.
func Fix(data []byte, file *eds.File, load Load, want func(p diag.Problem) bool) *Fixed {
	current := &Fixed{Data: data, File: file}
	for { // a fix can enable another; this ends because every round removes problems
		round := fixRound{base: current, load: load, attempts: math.MaxInt}
		round.add(current.candidates(want, &round.scope))
		if round.result == nil {
			return current
		}
		current = round.result
	}
}

// ProposedFix is a fix that Fix would make.
type ProposedFix struct {
	Rule    string
	At      diag.Position // of the problem
	Patches []document.Patch
}

// proposalBudget is how many bytes ProposeFixes may parse to check its fixes.
const proposalBudget = 8 << 20

// ProposeFixes lists the fixes that Fix would make first, with patches of data. It runs whether or not the user wants
// fixes, so its work is bounded, and it leaves out those that it had no time to check.
func ProposeFixes(data []byte, file *eds.File, load Load, want func(p diag.Problem) bool) []ProposedFix {
	base := &Fixed{Data: data, File: file}
	round := fixRound{base: base, load: load, attempts: max(1, proposalBudget/(len(data)+1))}
	round.add(base.candidates(want, &round.scope))
	proposed := make([]ProposedFix, len(round.accepted))
	for i, c := range round.accepted {
		proposed[i] = ProposedFix{Rule: c.Rule, At: diag.Position{Line: c.Line, Column: c.column}, Patches: c.patches}
	}
	return proposed
}

// fixRound finds the fixes that can be applied together to one version of a file.
type fixRound struct {
	base     *Fixed
	load     Load
	attempts int            // how many more sets of candidates may be tried
	scope    textedit.Scope // the places of all candidates
	accepted []candidate
	result   *Fixed // base with the accepted fixes; nil if there are none
}

// add accepts as many candidates as possible. It bisects to isolate those that overlap or do harm.
func (r *fixRound) add(candidates []candidate) {
	if len(candidates) == 0 || r.attempts == 0 {
		return
	}
	r.attempts--
	all := slices.Concat(r.accepted, candidates)
	if result := r.base.with(r.load, all); result != nil && checkScope(&r.scope, r.base.File, result.File) == nil {
		r.accepted, r.result = all, result
	} else if half := len(candidates) / 2; half > 0 {
		r.add(candidates[:half])
		r.add(candidates[half:])
	}
}

// candidate is a fix that may be made.
type candidate struct {
	AppliedFix
	column  int
	neutral bool
	patches []document.Patch // of the outermost file
}

// candidates lists the fixes for what is wrong with the file, and adds their places to the scope.
func (f *Fixed) candidates(want func(p diag.Problem) bool, scope *textedit.Scope) []candidate {
	var out []candidate
	rules := map[string]FixRule{}
	for _, r := range FixRules() {
		rules[r.ID] = r
	}
	type site struct {
		AppliedFix
		column int
	}
	seen := map[site]bool{} // aliases repeat a problem
	fx := fixers{}
	for _, p := range fixableProblems(f.File) {
		rule, ok := rules[p.Rule]
		shown := p.Problem
		shown.Path = p.prefix.Join(p.Path)
		if !ok || !want(shown) {
			continue
		}
		scope.Add(p.root, p.Path[:max(0, len(p.Path)-1)]) // a fix may rename or remove the last step
		c := candidate{AppliedFix: AppliedFix{p.Rule, p.Message, p.Span.Start.Line}, column: p.Span.Start.Column, neutral: rule.neutral}
		at := site{c.AppliedFix, c.column}
		if patches := fx.patches(rule, p, f.Data); len(patches) > 0 && !seen[at] {
			seen[at] = true
			c.patches = patches
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b candidate) int { return a.Line - b.Line })
	return out
}

// with returns the file with more fixes applied, or nil if they do not improve it.
func (f *Fixed) with(load Load, candidates []candidate) *Fixed {
	var patches []document.Patch
	neutral := true
	for _, c := range candidates {
		patches = append(patches, c.patches...)
		neutral = neutral && c.neutral
	}
	data, err := textedit.Apply(f.Data, patches)
	if err != nil || bytes.Equal(data, f.Data) {
		return nil
	}
	after := load(data)
	if !fewerProblems(f.File, after) || neutral && compare(f.File, after, nil) != nil {
		return nil
	}
	out := &Fixed{Data: data, File: after, Fixes: slices.Clone(f.Fixes)}
	for _, c := range candidates {
		out.Fixes = append(out.Fixes, c.AppliedFix)
	}
	return out
}

// fewerProblems tells whether a file has fewer problems than before and of no rule more.
func fewerProblems(before, after *eds.File) bool {
	was, is := problemCounts(before), problemCounts(after)
	fewer := false
	for rule, n := range is {
		if n > was[rule] {
			return false
		}
	}
	for rule, n := range was {
		fewer = fewer || is[rule] < n
	}
	return fewer
}

func problemCounts(f *eds.File) map[string]int {
	out := map[string]int{}
	count := func(ps []diag.Problem) {
		for _, p := range ps {
			out[p.Rule]++
		}
	}
	for _, p := range fixableProblems(f) {
		out[p.Rule]++
	}
	for _, r := range f.Own() {
		count(r.Around)
	}
	for _, c := range f.Configs {
		if !c.Entry.Followed {
			count(c.Entry.Problems)
		}
	}
	return out
}
