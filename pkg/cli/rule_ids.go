package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/lint"
)

// completeRules completes the ids of rules, with their summaries.
func completeRules(_ *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var out []cobra.Completion
	for _, rule := range lint.Rules() {
		if strings.HasPrefix(rule.ID, prefix) {
			out = append(out, cobra.CompletionWithDesc(rule.ID, rule.Summary))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// severityNames lists the levels of a rule.
func severityNames() []string {
	var out []string
	for s := diag.Off; s <= diag.Error; s++ {
		out = append(out, s.String())
	}
	return out
}

// ruleIDs lists the ids of all rules.
func ruleIDs() []string {
	var out []string
	for _, rule := range lint.Rules() {
		out = append(out, rule.ID)
	}
	return out
}

// lookupRule finds a rule, or says which it might be.
func lookupRule(id string) (*lint.Rule, error) {
	if rule := lint.Lookup(id); rule != nil {
		return rule, nil
	}
	return nil, hint.With(fmt.Errorf("unknown rule %q", id),
		append(didYouMean(id, ruleIDs(), ""), "run 'edsctl rules' for the list of rules")...)
}
