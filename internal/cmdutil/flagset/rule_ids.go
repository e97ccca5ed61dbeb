package flagset

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
)

// CompleteRules completes the ids of rules, with their summaries.
func CompleteRules(_ *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var out []cobra.Completion
	for _, rule := range lint.Rules() {
		if strings.HasPrefix(rule.ID, prefix) {
			out = append(out, cobra.CompletionWithDesc(rule.ID, rule.Summary))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// SeverityNames lists the levels of a rule.
func SeverityNames() []string {
	var out []string
	for s := diag.Off; s <= diag.Error; s++ {
		out = append(out, s.String())
	}
	return out
}

// RuleIDs lists the ids of all rules.
func RuleIDs() []string {
	var out []string
	for _, rule := range lint.Rules() {
		out = append(out, rule.ID)
	}
	return out
}

// LookupRule finds a rule, or says which it might be.
func LookupRule(id string) (*lint.Rule, error) {
	if rule := lint.Lookup(id); rule != nil {
		return rule, nil
	}
	return nil, hint.With(fmt.Errorf("unknown rule %q", id),
		append(DidYouMean(id, RuleIDs(), ""), "run 'edsctl rules' for the list of rules")...)
}
