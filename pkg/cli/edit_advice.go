package cli

import (
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/lint"
)

// remedy says what makes a running Envoy apply an update, with a command if there is one. cla is the new assignment.
func remedy(f *diag.Finding, cla *endpointv3.ClusterLoadAssignment) string {
	factor := neutralFactor(cla)
	if f.Rule != lint.DropAloneRule || f.File == input.Stdin || factor == "" {
		return f.Hint
	}
	return fmt.Sprintf("to apply it without moving traffic, run: edsctl edit %s --name %s scale-weights all %s",
		shellQuoted(f.File), shellQuoted(f.Resource), factor)
}

// neutralFactor returns a factor that changes every weight and no share, or "" if there are no endpoints. It halves the
// weights when that is exact, so that they do not grow with each use.
func neutralFactor(cla *endpointv3.ClusterLoadAssignment) string {
	factor := ""
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if max(1, e.GetLoadBalancingWeight().GetValue())%2 == 1 {
				return "2"
			}
			factor = "1/2"
		}
	}
	return factor
}

// warnUnapplied prints the parts of an edit that a running Envoy does not apply. Each hint follows the last finding
// that it is for, and is not wrapped, so that a command in it can be copied.
func (t *editedFile) warnUnapplied(after *eds.File, drainsFirst bool) {
	all := slices.DeleteFunc(t.Unapplied(after), func(u rewrite.Unapplied) bool { return drainsFirst && u.Rule == "removed-host-kept" })
	for i, u := range all {
		if i == describedChanges {
			printLine(t.env.Stderr, "and %s", escape.Count(len(all)-i, "more finding"))
			return
		}
		printLine(t.env.Stderr, "%s: %s: %s [%s]", u.Severity, u.Resource, u.Message, u.Rule)
		isLast := i+1 == min(len(all), describedChanges) || all[i+1].Hint != u.Hint || all[i+1].Resource != u.Resource
		if isLast && u.Hint != "" {
			printLine(t.env.Stderr, "hint: %s", remedy(&u.Finding, u.Assignment.Assignment))
		}
	}
}

// addRemarks warns about the endpoints that add gave a weight far from their neighbours'.
func addRemarks(t *editedFile, edited *author.Edited) (remarks []rewrite.Remark) {
	for _, odd := range t.OddWeights(edited) {
		remarks = append(remarks, rewrite.Remark{IsWarning: true, Text: fmt.Sprintf(
			"%s: %s has weight %d, but its neighbours have %s; for an equal load, give it weight=%d (set-weight %s %[5]d)",
			odd.Assignment, odd.Address, odd.Weight, odd.Neighbours, odd.Usual, shellQuoted(odd.Address))})
	}
	return remarks
}
