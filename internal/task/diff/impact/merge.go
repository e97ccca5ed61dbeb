package impact

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// scopeReport is what the comparison of one pair of scopes has found.
type scopeReport struct {
	*result.Report
	scope scopePair
}

// merge joins the reports of all scopes to the first. A result that several have is reported once, with all their environments
// and callers.
func merge(reports []scopeReport) *result.Report {
	all := reports[0].Report
	if len(reports) == 1 {
		return all
	}

	results := distinct(reports, func(r *result.Report) []*result.Result { return r.Results })
	other := distinct(reports, func(r *result.Report) []*result.Result { return r.Other })
	all.Results, all.Other = results, other

	for _, r := range reports[1:] {
		all.Notes = append(all.Notes, r.Notes...)
		all.ChangedFiles = append(all.ChangedFiles, r.ChangedFiles...)
		all.SetAside = append(all.SetAside, r.SetAside...)
		all.Warnings = append(all.Warnings, r.Warnings...)
		all.ReadFiles += r.ReadFiles
		maps.Copy(all.LastLines, r.LastLines)
	}
	all.Notes, all.SetAside = grouping.Distinct(all.Notes), grouping.Distinct(all.SetAside)
	return all
}

// found is a result in one scope.
type found struct {
	*result.Result
	in *scopeReport
}

// distinct returns one of each group of equal results. Two results of one scope are about two proxies, and both stay.
func distinct(reports []scopeReport, resultsOf func(*result.Report) []*result.Result) []*result.Result {
	var all []found
	for i := range reports {
		for _, r := range resultsOf(reports[i].Report) {
			all = append(all, found{r, &reports[i]})
		}
	}

	// Encoding a result takes long, and only one that has a namesake needs it.
	subjectOf := func(f found) [3]string {
		if f.in.scope.isGenerated {
			return [3]string{f.Name}
		}
		return [3]string{f.Name, f.OldFile, f.NewFile}
	}
	namesakes := grouping.Growth(nil, all, subjectOf)

	type key struct {
		subject    [3]string
		content    string
		occurrence int
	}
	occurrences := map[*scopeReport]map[key]int{}
	keyOf := func(f found) key {
		k := key{subject: subjectOf(f)}
		if namesakes[k.subject] > 1 {
			k.content = contentOf(f.Result, f.in.scope.isGenerated)
		}
		if occurrences[f.in] == nil {
			occurrences[f.in] = map[key]int{}
		}
		if !f.in.scope.isGenerated {
			occurrences[f.in][k]++
			k.occurrence = occurrences[f.in][k]
		}
		return k
	}
	return grouping.Map(grouping.By(all, keyOf), joinEqual)
}

// joinEqual returns the first of some equal results, with the environments and callers of all. A doubt stays only if all have it.
func joinEqual(equal []found) *result.Result {
	first := equal[0].Result
	for _, f := range equal {
		first.Environments = append(first.Environments, f.in.scope.environments...)
		first.IsUnlisted = first.IsUnlisted || len(f.in.scope.environments) == 0 && f.Doubt == ""
		if f.Doubt == "" {
			first.Doubt = ""
		}
	}

	if !first.Same() {
		first.Callers = callerNames(grouping.Map(equal, func(f found) *caller { return f.in.scope.caller }))
	}
	return first
}

// contentOf is equal for two results that differ only in their scopes.
func contentOf(r *result.Result, withDoubt bool) string {
	changes := slices.Clone(r.Changes)
	for i := range changes { // the index of a resource depends on what else the scope has
		changes[i].OldPath = ""
		changes[i].NewPath = ""
	}

	parts := []any{r.Name, changes, r.Traffic, r.Reasons, r.SubsetShift, r.IsIdle, r.SubsetHarm != nil}
	if withDoubt {
		parts = append(parts, r.Doubt)
	}
	text, err := json.Marshal(parts)
	if err != nil {
		return r.Name + r.OldFile + r.NewFile
	}
	return strings.NewReplacer(cmp.Or(r.OldFile, r.NewFile), "", cmp.Or(r.NewFile, r.OldFile), "").Replace(string(text))
}
