package findings

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// failingSeverity returns the lowest severity that counts as a failure.
func failingSeverity(o layout.Options) diag.Severity {
	if least, err := diag.ParseSeverity(o.FailOn); err == nil {
		return least
	}
	return diag.Error
}

// fails reports whether a finding fails the run.
func (v *Validation) fails(f *diag.Finding, o layout.Options) bool {
	return f.Severity >= failingSeverity(o) && !v.concernsOtherClient(f)
}

// CountForClients is Count without the findings that concern only a client that was not selected. Those beyond --max-findings are
// taken to be like the listed ones of their rule.
func (v *Validation) CountForClients(severity diag.Severity) (n int) {
	own, other := map[string]bool{}, map[string]bool{} // by rule
	for i := range v.Findings {
		switch f := &v.Findings[i]; {
		case f.Severity != severity:
		case v.concernsOtherClient(f):
			other[f.Rule] = true
		default:
			own[f.Rule] = true
			n++
		}
	}

	for _, o := range v.Omitted {
		concernsOtherClient := other[o.Rule] && !own[o.Rule]
		if o.Severity == severity && !concernsOtherClient {
			n += len(o.Lines)
		}
	}
	return n
}

// forClients returns the findings that every format but JSON chooses from, and how many were omitted because they concern only
// a client that was not selected.
func (v *Validation) forClients(o layout.Options) (shown []*diag.Finding, otherClients int) {
	for i := range v.Findings {
		if f := &v.Findings[i]; o.ShowAll || !v.concernsOtherClient(f) {
			shown = append(shown, f)
		}
	}
	return shown, len(v.Findings) - len(shown)
}

// forReview is forClients for the formats that people read as a list: it applies Options.Quiet, and puts causes first.
func (v *Validation) forReview(o layout.Options) (shown []*diag.Finding, otherClients int) {
	shown, otherClients = v.forClients(o)
	if o.Quiet {
		shown = slices.DeleteFunc(shown, func(f *diag.Finding) bool { return !v.fails(f, o) })
		otherClients = 0
	}
	return causesFirst(shown), otherClients
}

// omissions counts the findings that a report leaves out.
type omissions struct {
	otherClients int                 // infos
	conditional  [diag.Error + 1]int // by severity; see dependsOnCluster
	followers    [diag.Error + 1]int // by severity; see followersOfErrors
	minor        int                 // see isMinor; these are still in the totals
	namesOthers  bool                // the summary says how to see those about other clients
	inputs       bool                // some were not read or answered
}

// forPeople is forReview without the findings that the missing cluster may well refute, that only follow from an error or that
// are minor, unless they fail the run.
func (v *Validation) forPeople(o layout.Options) ([]*diag.Finding, omissions) {
	shown, otherClients := v.forReview(o)
	omitted := omissions{otherClients: otherClients, namesOthers: o.Verbose, inputs: o.IsIncomplete()}
	if o.Verbose || o.ShowAll {
		return shown, omitted
	}

	followers := followersOfErrors(shown)
	var kept []*diag.Finding
	for _, f := range shown {
		switch {
		case v.fails(f, o):
			kept = append(kept, f)
		case v.dependsOnCluster(f):
			omitted.conditional[f.Severity]++
		case followers[f]:
			omitted.followers[f.Severity]++
		case isMinor(f):
			omitted.minor++
		default:
			kept = append(kept, f)
		}
	}
	return kept, omitted
}

// ShownWarnings returns the warnings and outages that the text of a report has.
func ShownWarnings(v *Validation, o layout.Options) []*diag.Finding {
	shown, _ := v.forPeople(o)
	return slices.DeleteFunc(shown, func(f *diag.Finding) bool { return f.Severity < diag.Warning || f.IsInvalid() })
}

// minorRules are about what works as it was meant to, with their usual severity. A higher one means that the user asked for the
// finding.
var minorRules = map[string]diag.Severity{"enum-case": diag.Info, "static-cluster-name-unused": diag.Info}

func isMinor(f *diag.Finding) bool { return f.Severity <= minorRules[f.Rule] && !f.Misread }

// conditionalRules are those whose findings a setting of the cluster refutes, with their usual severity. A higher one means
// that the user asked for the finding.
var conditionalRules = map[string]diag.Severity{"priority-without-health-source": diag.Info, "canary": diag.Warning}

// dependsOnCluster reports whether a finding holds only unless the cluster, which was not given, defines something.
func (v *Validation) dependsOnCluster(f *diag.Finding) bool {
	usual, ok := conditionalRules[f.Rule]
	if !ok || f.Severity > usual {
		return false
	}

	hasResource := f.ResourceIndex >= 0 && f.ResourceIndex < len(v.Resources)
	return hasResource && v.Resources[f.ResourceIndex].Cluster == nil
}

// sortBySeverity puts errors first, for formats that may have to cut the list.
func sortBySeverity(findings []*diag.Finding) {
	slices.SortStableFunc(findings, func(a, b *diag.Finding) int { return cmp.Compare(b.Severity, a.Severity) })
}
