package create

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/validate"
)

// severalResponses says what Envoy does with a file of several responses, by the rule that reports it.
var severalResponses = map[string]string{"response-list": "reject", "multi-document": "read only the first document of"}

// countFinding returns the finding about the number of assignments that a file's responses would have if they were one, or nil.
func countFinding(f *eds.File) *diag.Finding {
	assignments := slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool { return r.Absent || r.Shape != eds.ShapeResponse })
	if len(assignments) < 2 {
		return nil
	}

	first := *assignments[0]
	first.Response = &eds.Response{Count: len(assignments)}
	for _, finding := range validate.Run([]*eds.Resource{&first}, validate.Options{MaxFindings: 1}).Findings {
		if finding.Rule == "eds-resource-count" {
			return &finding
		}
	}
	return nil
}

// warnOfRejections names the first finding of each rule for which Envoy would not load the result of a conversion.
func warnOfRejections(env *console.Process, c convert.Conversion, out *convert.Result) {
	options := eds.Options{Format: c.Format, APIVersion: c.Version, ShareMetadata: true}
	if c.Format == eds.Binary { // it does not state its type
		options.Shape = c.Shape
	}
	result := eds.NewLoader(options).Load(input.Stdin, out.Data, false)
	report := validate.RunFile(result, validate.Options{MaxFindings: 1})
	warned := map[string]bool{}
	for _, f := range report.Findings {
		if effect := severalResponses[f.Rule]; effect != "" {
			cause := cmp.Or(countFinding(result), &f)
			warned[cause.Rule] = true
			console.PrintLine(env.Stderr, "warning: Envoy would %s the result: %s [%s]", effect, cause.Message, cause.Rule)
		}
	}

	for _, r := range report.Resources {
		f := r.Subjects[diag.Envoy].Cause
		if f == nil || f.Clients[diag.Envoy].Effect < diag.Reject || warned[f.Rule] {
			continue
		}
		warned[f.Rule] = true
		if isReported := len(out.Broken) > 0 && lint.Lookup(f.Rule).Producer == lint.ByPGV; !isReported {
			console.PrintLine(env.Stderr, "warning: Envoy would reject the result: %s [%s]", f.Message, f.Rule)
		}
	}
}
