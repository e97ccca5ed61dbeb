package rewrite

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// judgeAssertions refuses a version that newly breaks an assertion of the settings. One that was false before only warns, because a
// repair may take several steps.
func (f *File) judgeAssertions(after *eds.File, v *Verdict) (refusal *Refusal) {
	now, err := f.ws.BreachesIn(after, f.Profile)
	var was []assertion.Breach
	if len(now) > 0 {
		was, err = f.ws.BreachesIn(f.File.File, f.Profile)
	}
	if err != nil {
		return &Refusal{Kind: CostlyAssertions, Reason: assertion.ErrTooCostly.Error(), Advice: "simplify them"}
	}

	type identity struct {
		assertion *settings.Assertion
		name      string
	}
	identify := func(b assertion.Breach) identity { return identity{b.Assertion, b.Resource.Name} }
	wasFalse := grouping.Set(grouping.Where(was, func(b assertion.Breach) bool { return b.Unknown == nil }), identify)

	for _, b := range now {
		switch finding := f.ws.FindingOf(b); {
		case finding.Severity < diag.Warning || finding.File != f.Name:
		case finding.Severity == diag.Error && !wasFalse[identify(b)]:
			v.Errors = append(v.Errors, workspace.NamingEnvironments(finding))
			refusal = &Refusal{Kind: BreaksAssertion, Reason: "the result breaks an assertion", Advice: "if the assertion no longer applies, change it in " + b.File}
		default:
			finding.Severity = diag.Warning
			v.Warnings = append(v.Warnings, workspace.NamingEnvironments(finding))
		}
	}
	return refusal
}

// Environments returns those of the settings that list the file.
func (f *File) Environments() []settings.Environment { return f.ws.Settings().EnvironmentsOf(f.Name) }
