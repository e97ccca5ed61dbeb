package diffview

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// routineFields are those for which the report suggests a standing approval. It does not suggest one for TLS, filters or
// timeouts, where a single mistake can fail every request. A whole retry policy has a timeout too.
var routineFields = []string{
	"retry_on", "num_retries", "outlier_detection", "request_headers_to_add", "response_headers_to_add", "response_headers_to_remove",
}

// standingApproval says how a team turns off the reviews of the routine fields that block a change. It is empty if there are none.
func (b brief) standingApproval() layout.Spans {
	open := result.WithRelated(b.Reasons)
	fields := slices.DeleteFunc(slices.Clone(routineFields), func(field string) bool {
		return !slices.ContainsFunc(open, func(r result.Reason) bool { return r.Blocking && r.IsAboutField(field) })
	})
	if len(fields) == 0 {
		return nil
	}

	setting := "flags: {accept: [" + strings.Join(fields, ", ") + "]}"
	return layout.Spans{{Text: "to stop reviewing routine fields, add to .edsctl.yaml: "}, {Text: setting, Markup: layout.AsCode}}
}
