package eds

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reportMissing records that the file referenced at a path could not be used.
func (r *Resource) reportMissing(rule string, ref xdsfile.Reference, at diag.Path, err error) {
	ref.Problem = &diag.Problem{
		Rule: rule, Path: at, Span: r.Span(at),
		Message: fmt.Sprintf("the %s file %q %v", ref.Kind, ref.Path, err),
		Hint:    "use --path-map FROM=TO to map Envoy's path to a local one",
	}
	r.Problems = append(r.Problems, *ref.Problem)
	r.References = append(r.References, ref)
}

// recordFound records the file that a reference has led to, given the entries that were read from it.
func (r *Resource) recordFound(ref xdsfile.Reference, file FollowedFile, entries []*Resource) {
	ref.File = file.Name
	for _, e := range entries {
		switch {
		case e.Cluster != nil:
			ref.Names = append(ref.Names, e.Cluster.Message.GetName())
		case e.Name != "":
			ref.Names = append(ref.Names, e.Name)
		}
	}

	ref.Problem, ref.IsTemplate = faultIn(entries, ref.Kind)
	ref.IsTemplate = ref.IsTemplate || mayBeUnfilled(file.Source, ref.Problem) || slices.ContainsFunc(ref.Names, HasPlaceholder)
	r.References = append(r.References, ref)
}

// mayBeUnfilled reports whether a problem, which may be nil, is at a word such as __PORT__ that a script could replace.
func mayBeUnfilled(text []byte, p *diag.Problem) bool {
	if p == nil {
		return false
	}
	marks := placeholder.FindInTemplate(text)
	return slices.ContainsFunc(marks, func(m placeholder.Mark) bool { return overlap(m.Span, p.Span) })
}

// recordConfigs is recordFound for an LDS or RDS file.
func (r *Resource) recordConfigs(ref xdsfile.Reference, from *reader) {
	r.recordFound(ref, FollowedFile{Name: from.name, Source: from.src}, grouping.Map(from.file.Configs, func(c *Config) *Resource { return c.Entry }))
}

// faultIn returns the first problem that makes a file unreadable or misshapen, or nil.
func faultIn(entries []*Resource, kind xdsfile.Kind) (_ *diag.Problem, isTemplate bool) {
	for _, e := range entries {
		problems := slices.Concat(e.Problems, e.Around)
		if e.Cluster != nil {
			problems = append(problems, e.Cluster.Problems...)
		}
		if i := slices.IndexFunc(problems, e.isFault); i >= 0 {
			return &problems[i], hasRule(problems, ruleTemplate)
		}

		if kind == xdsfile.EDS && e.Response != nil && e.Response.Count > 1 {
			message := fmt.Sprintf("an EDS file must contain one assignment, not %d", e.Response.Count)
			return &diag.Problem{Rule: "eds-resource-count", Message: message}, false
		}
	}
	return nil, false
}

// isFault reports whether a problem of an entry keeps every version of Envoy from using its file.
func (r *Resource) isFault(p diag.Problem) bool {
	switch p.Rule {
	case "config-file-invalid", "file-eds-wrong-shape", "file-eds-pb-garbage":
		return true
	case ruleTemplate:
		return r.Unreadable || !r.Node.IsValid()
	case "any-type-unknown": // within a resource, it may be a newer extension
		return r.Name == "" && !r.Node.IsValid()
	}
	return decode.IsFatal(p.Rule)
}
