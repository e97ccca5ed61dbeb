package findings

import (
	"slices"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// absentFields has the rules that report the absence of a field at the message around it, with the fields that would
// satisfy each. Rules that report it at the field itself need no entry.
var absentFields = map[string][]string{
	"additional-address-missing":       {"address"},
	"address-oneof-unset":              {"socket_address", "pipe", "envoy_internal_address"},
	"drop-overload-percentage-missing": {"drop_percentage"},
	"eds-cluster-without-config":       {"eds_cluster_config", "eds_config"},
	"eds-no-endpoints":                 {"lb_endpoints"},
	"endpoint-address-missing":         {"endpoint", "address"},
	"locality-missing":                 {"locality"},
	"locality-weight-missing":          {"load_balancing_weight"},
	"locality-without-endpoints":       {"lb_endpoints"},
	"socket-address-port-missing":      {"port_value", "named_port"},
	"typed-config-missing":             {"typed_config"},
}

// followsFrom reports whether f says that the field is absent which cause, an unknown field, was meant to be. The path
// of f is a prefix of cause.Meant.
func followsFrom(f, cause *diag.Finding) bool {
	if f.Severity > cause.Severity {
		return false
	}
	if len(f.Path) == len(cause.Meant) && surrounds(f.Span, cause.Span) { // a field that is present has a span of its own
		return true
	}
	from := max(len(f.Path)-1, 0)
	near := cause.Meant[from:min(len(f.Path)+1, len(cause.Meant))]
	if f.Rule == "eds-no-endpoints" { // it is about the lists of all localities
		near = cause.Meant[len(cause.Meant)-1:]
	}
	return slices.ContainsFunc(near, func(s diag.Step) bool { return slices.Contains(absentFields[f.Rule], s.Name) })
}

func surrounds(outer, inner diag.Span) bool {
	before := func(a, b diag.Position) bool {
		if a.Line != b.Line {
			return a.Line < b.Line
		}
		return a.Column < b.Column
	}
	return outer != inner && !before(inner.Start, outer.Start) && !before(outer.End, inner.End)
}

// splitConsequences separates the findings that only follow from a misspelt or misplaced field, and groups them by it.
func splitConsequences(findings []*diag.Finding) (rest []*diag.Finding, byCause map[*diag.Finding][]*diag.Finding) {
	if !slices.ContainsFunc(findings, func(f *diag.Finding) bool { return f.Meant != nil }) {
		return findings, nil
	}
	type site struct {
		file, path string
		resource   int
	}
	at := map[site][]*diag.Finding{}
	for _, f := range findings {
		if f.Meant == nil {
			s := site{f.File, f.Path.String(), f.ResourceIndex}
			at[s] = append(at[s], f)
		}
	}
	byCause = map[*diag.Finding][]*diag.Finding{}
	explained := map[*diag.Finding]bool{}
	for _, cause := range findings {
		for depth := range cause.Meant {
			for _, f := range at[site{cause.File, cause.Meant[:depth+1].String(), cause.ResourceIndex}] {
				if !explained[f] && followsFrom(f, cause) {
					explained[f] = true
					byCause[cause] = append(byCause[cause], f)
				}
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(findings), func(f *diag.Finding) bool { return explained[f] }), byCause
}

// followersOfErrors returns the warnings and infos that only follow from an error, and go away when that is fixed.
func followersOfErrors(findings []*diag.Finding) map[*diag.Finding]bool {
	followers := map[*diag.Finding]bool{}
	_, byCause := splitConsequences(findings)
	for cause, consequences := range byCause {
		for _, f := range consequences {
			followers[f] = cause.Severity == diag.Error && f.Severity < diag.Error
		}
	}
	type resource struct {
		file  string
		index int
	}
	for _, same := range layout.GroupBy(findings, func(f *diag.Finding) resource { return resource{f.File, f.ResourceIndex} }) {
		errs, rest := layout.Partition(same, func(f *diag.Finding) bool { return f.Severity == diag.Error })
		for _, f := range rest {
			if follows := followsError[f.Rule]; follows != nil && !followers[f] {
				followers[f] = slices.ContainsFunc(errs, func(err *diag.Finding) bool { return follows(f, err) })
			}
		}
	}
	return followers
}

// followsError says, by rule, whether a finding follows from an error in its resource that suggests no field.
var followsError = map[string]func(f, err *diag.Finding) bool{
	"deprecated-field":           func(f, err *diag.Finding) bool { return f.Span.IsKnown() && f.Span == err.Span },
	"eds-no-endpoints":           func(f, err *diag.Finding) bool { return err.Rule == "any-type-missing" || hasUnreadField(f, err) },
	"locality-without-endpoints": hasUnreadField,
	"named-endpoints-ignored":    func(_, err *diag.Finding) bool { return err.Rule == "endpoint-name-not-implemented" },
	"typed-config-missing":       func(f, err *diag.Finding) bool { return err.RemovedAPI && hasUnreadField(f, err) },
}

// hasUnreadField reports whether an error is about a field that Envoy does not read, within what a finding is about.
func hasUnreadField(f, err *diag.Finding) bool {
	isWithin := len(err.Path) > len(f.Path) && slices.Equal(err.Path[:len(f.Path)], f.Path)
	isUnread := err.Rule == "unknown-field" || err.Rule == "merge-key"
	return isWithin && isUnread && err.Meant == nil
}

// causesFirst moves each consequence behind its cause.
func causesFirst(findings []*diag.Finding) (ordered []*diag.Finding) {
	rest, byCause := splitConsequences(findings)
	for _, f := range rest {
		ordered = append(ordered, f)
		ordered = append(ordered, byCause[f]...)
	}
	return ordered
}
