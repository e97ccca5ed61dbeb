package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// failing returns the lowest severity that counts as a failure.
func (o Options) failing() diag.Severity {
	if least, err := diag.ParseSeverity(o.FailOn); err == nil {
		return least
	}
	return diag.Error
}

// forReview returns the findings that formats meant for people show, and how many were omitted because they concern only
// a client that was not selected. A finding that fails the run is always shown.
func (v *Validation) forReview(o Options) (shown []*diag.Finding, otherClients int) {
	failing := o.failing()
	for i := range v.Findings {
		switch f := &v.Findings[i]; {
		case f.Severity >= failing:
			shown = append(shown, f)
		case o.Quiet:
		case !o.ShowAll && v.concernsOtherClient(f):
			otherClients++
		default:
			shown = append(shown, f)
		}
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
}

// forPeople is forReview without the findings that the missing cluster may well refute, that only follow from an error or that
// are minor, unless they fail the run.
func (v *Validation) forPeople(o Options) ([]*diag.Finding, omissions) {
	shown, otherClients := v.forReview(o)
	omitted := omissions{otherClients: otherClients, namesOthers: o.Verbose}
	if o.Verbose || o.ShowAll {
		return shown, omitted
	}
	failing := o.failing()
	followers := followersOfErrors(shown)
	shown = slices.DeleteFunc(shown, func(f *diag.Finding) bool {
		switch {
		case f.Severity >= failing:
			return false
		case v.dependsOnCluster(f):
			omitted.conditional[f.Severity]++
		case followers[f]:
			omitted.followers[f.Severity]++
		case isMinor(f):
			omitted.minor++
		default:
			return false
		}
		return true
	})
	return shown, omitted
}

// minorRules are about what works as it was meant to, with their usual severity. A higher one means that the user asked for the
// finding.
var minorRules = map[string]diag.Severity{"enum-case": diag.Info, "json-lenient": diag.Warning, "static-cluster-name-unused": diag.Info}

func isMinor(f *diag.Finding) bool { return f.Severity <= minorRules[f.Rule] && !f.Misread }

// conditionalRules are those whose findings a setting of the cluster refutes, with their usual severity. A higher one means
// that the user asked for the finding.
var conditionalRules = map[string]diag.Severity{"priority-without-health-source": diag.Info, "canary": diag.Warning}

// dependsOnCluster reports whether a finding holds only unless the cluster, which was not given, defines something.
func (v *Validation) dependsOnCluster(f *diag.Finding) bool {
	usual, ok := conditionalRules[f.Rule]
	return ok && f.Severity <= usual && f.ResourceIndex >= 0 && f.ResourceIndex < len(v.Resources) && v.Resources[f.ResourceIndex].Cluster == nil
}

// concernsOtherClient considers only infos: a higher severity means that a rule level or a per-path client asked for the finding.
func (v *Validation) concernsOtherClient(f *diag.Finding) bool {
	concerns := func(c diag.Client) bool {
		return f.Clients[c].Effect != diag.None || c == diag.GRPC && strings.HasPrefix(f.Rule, "grpc-")
	}
	return f.Severity == diag.Info && len(v.Clients) > 0 && !slices.ContainsFunc(v.Clients, concerns) && slices.ContainsFunc(diag.Clients[:], concerns)
}

// sortBySeverity puts errors first, for formats that may have to cut the list.
func sortBySeverity(findings []*diag.Finding) {
	slices.SortStableFunc(findings, func(a, b *diag.Finding) int { return cmp.Compare(b.Severity, a.Severity) })
}
