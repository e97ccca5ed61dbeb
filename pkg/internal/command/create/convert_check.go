package create

import (
	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/validate"
)

// warnOfRejections names the first finding of each rule for which Envoy would reject the result of a conversion.
func warnOfRejections(env *console.Process, c convert.Conversion, out *convert.Result) {
	options := eds.Options{Format: c.Format, APIVersion: c.Version, ShareMetadata: true}
	if c.Format == eds.Binary { // it does not state its type
		options.Shape = c.Shape
	}
	report := validate.RunFile(eds.NewLoader(options).Load(input.Stdin, out.Data, false), validate.Options{MaxFindings: 1})
	warned := map[string]bool{}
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
