package validate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Update returns what a running Envoy does not apply when one version of an assignment replaces another. The findings
// have no span, because some are about endpoints that are gone. There are none if Envoy is not among the clients.
func Update(was, now *eds.Resource, before, after Options) []diag.Finding {
	if len(after.Clients) > 0 && !slices.Contains(after.Clients, diag.Envoy) {
		return nil
	}
	var findings []diag.Finding
	for _, p := range lint.UpdateProblems(Context(was, before), Context(now, after)) {
		severity, set := after.level(now.File, p.Rule)
		if !set {
			severity = updateSeverity(p)
		}
		if severity == diag.Off {
			continue
		}
		findings = append(findings, diag.Finding{
			Rule: p.Rule, Severity: severity, File: now.File, Resource: now.Name, Path: p.Path, Message: p.Message, Hint: p.Hint,
		})
	}
	return findings
}

// updateSeverity is the rule's severity, or a warning if the check found that Envoy ignores a part of the assignment.
func updateSeverity(p diag.Problem) diag.Severity {
	if effect := p.Envoy.Effect; effect != nil && *effect == diag.Ignore {
		return diag.Warning
	}
	return lint.Lookup(p.Rule).Severity
}
