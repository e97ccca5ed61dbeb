package rewrite

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Review is the part of Judge that validates a new version. Errors that the file already had in its neighbours, or elsewhere in
// its bootstrap, are always tolerated.
func (f *File) Review(after *eds.File, tolerance Tolerance) (v Verdict) {
	report := f.validate(after)
	isAccepted := func(r validate.Resource) bool {
		return grouping.Every(r.Clients, func(c diag.Client) bool { return r.Verdicts[c].Kind == diag.Accept })
	}
	if !f.toleratesOldAPI && grouping.Every(report.Resources, isAccepted) {
		f.accepted = after
	}

	errs := f.countErrors(&report)
	switch {
	case len(errs) == 0:
	case tolerance == OldErrors:
		errs = errs.increasedSince(f.countErrors(f.originalReport()))
	default:
		elsewhere := grouping.Where(f.originalReport().Findings, func(x diag.Finding) bool { return f.isElsewhere(&x, after) })
		// The effects name an error in the bootstrap's own settings, but not one in another cluster.
		inOtherCluster := func(x diag.Finding) bool { return x.IsInvalid() && x.File == f.Name && !inBootstrap(&x) }
		if i := slices.IndexFunc(elsewhere, inOtherCluster); i >= 0 {
			v.Warnings = append(v.Warnings, elsewhere[i])
		}
		errs = errs.increasedSince(f.countErrors(&validate.Report{Findings: elsewhere}))
	}

	v.Errors = filter(&report, func(x diag.Finding) bool { return errs[key{x.Resource, x.Rule}] > 0 })
	switch {
	case len(errs) == 0 || tolerance == AnyErrors:
	case f.isOutput && tolerance == NoErrors:
		v.Refusal = &Refusal{Kind: GainsErrors, Reason: "the result has errors"}
	case len(errs.increasedSince(f.countErrors(f.originalReport()))) > 0:
		v.Refusal = &Refusal{Kind: GainsErrors, Reason: "the change adds errors"}
	default:
		v.Refusal = &Refusal{Kind: KeepsErrors, Reason: "the result has errors"}
	}

	warnings := f.newWarnings(after, &report)
	v.Warnings = slices.Concat(v.Warnings, warnings, f.ignoredEqualWeights(after, warnings))
	return v
}

// newWarnings returns the warnings of a version that the original does not have, or not for the same hosts or weights.
func (f *File) newWarnings(after *eds.File, report *validate.Report) []diag.Finding {
	warnings := countWarnings(report)
	if len(warnings) == 0 {
		return nil
	}

	added := warnings.increasedSince(countWarnings(f.originalReport()))
	return filter(report, func(x diag.Finding) bool {
		if !isWarning(&x) {
			return false
		}
		// If the rule's total has not grown, the resource was only renamed.
		isNew := added[key{x.Resource, x.Rule}] > 0 && added[key{rule: x.Rule}] > 0
		return isNew || coversMoreHosts(x, f.File.File, after) || coversChangedWeight(x, f.File.File, after)
	})
}

// Remaining returns the warnings of a version that have the resource and rule of one of the earlier ones.
func (f *File) Remaining(earlier []diag.Finding, after *eds.File) []diag.Finding {
	if len(earlier) == 0 {
		return nil
	}

	known := countWarnings(&validate.Report{Findings: earlier})
	report := f.validate(after)
	return filter(&report, func(x diag.Finding) bool { return isWarning(&x) && known[key{x.Resource, x.Rule}] > 0 })
}

// isElsewhere reports whether an old finding is in a neighbour, or in a part of a bootstrap outside the edited clusters.
func (f *File) isElsewhere(x *diag.Finding, after *eds.File) bool {
	if x.File != f.Name {
		return f.HasNeighbours
	}
	if f.withRoutes || len(f.Bootstraps()) == 0 {
		return false
	}
	if inBootstrap(x) {
		return true
	}

	isSubject := func(r *eds.Resource) bool { return r.Name == x.Resource }
	was, now := slices.IndexFunc(f.Resources, isSubject), slices.IndexFunc(after.Resources, isSubject)
	return was >= 0 && now >= 0 && proto.Equal(f.Resources[was].Assignment, after.Resources[now].Assignment)
}

// isWarning includes an outage, because a file that fails requests is valid, and may be repaired in steps.
func isWarning(x *diag.Finding) bool { return x.Severity >= diag.Warning && !x.IsInvalid() }

func inBootstrap(x *diag.Finding) bool { return len(x.Path) > 0 && x.Path[0].Name == "bootstrap" }

func (f *File) originalReport() *validate.Report {
	if f.report != nil {
		return f.report
	}

	original := f.File.File
	if f.IsTemplate() { // which was not loaded in the way that new versions are
		original = f.Parse(f.Data)
	}
	f.report = new(f.validate(original))
	return f.report
}

type key struct{ resource, rule string }

type counts map[key]int

func (c counts) increasedSince(before counts) counts {
	increased := maps.Clone(c)
	maps.DeleteFunc(increased, func(k key, n int) bool { return n <= before[k] })
	return increased
}

// countErrors counts errors by resource and rule.
func (f *File) countErrors(r *validate.Report) counts {
	c := counts{}
	for _, finding := range r.Findings {
		if finding.IsInvalid() {
			c[key{finding.Resource, finding.Rule}]++
		}
	}
	return c
}

// countWarnings counts warnings. A key without a resource holds the total of its rule.
func countWarnings(r *validate.Report) counts {
	c := counts{}
	for _, finding := range r.Findings {
		if isWarning(&finding) {
			c[key{finding.Resource, finding.Rule}]++
			c[key{rule: finding.Rule}]++
		}
	}
	return c
}

func filter(r *validate.Report, keep func(diag.Finding) bool) []diag.Finding {
	kept := distinctFindings(grouping.Where(r.Findings, keep))
	validate.Sort(kept)
	return kept
}
