package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/engine/lint"
	"github.com/edsctl/edsctl/pkg/diag"
)

// RelevantUpdateFindings removes the findings of validate.Update that cannot affect the assignment's traffic. A TCP proxy
// ignores drops, so it does not matter when they arrive.
func (a *Assignment) RelevantUpdateFindings(findings []diag.Finding) []diag.Finding {
	return slices.DeleteFunc(findings, func(f diag.Finding) bool {
		return f.Rule == lint.DropAloneRule && a.Cluster != nil && !a.Deployment.MayGetRequests(a.Cluster.Message.GetName())
	})
}
