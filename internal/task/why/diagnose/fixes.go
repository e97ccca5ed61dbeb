package diagnose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// fixFor returns the advice for a finding, with what else the configuration needs for that to work.
func (d *diagnosis) fixFor(f *diag.Finding) string {
	if plays(f.Rule, ofUnknownType) && f.RemovedAPI {
		return "use the v3 type of the extension"
	}

	r := d.findings.assignments[resourceKey{f.File, f.Resource}]
	if plays(f.Rule, ofEndpointWeights) && d.Client == diag.Envoy {
		return remedy.RoundRobin(envoyPolicy(r)) + ", or remove the weights"
	}
	whole := ""
	if r != nil && plays(f.Rule, ofLocalityWeights) && d.Client == diag.Envoy {
		whole = fixLocalityWeights(r)
	}
	return cmp.Or(whole, f.Hint, fittingFix(f))
}

// withoutAdvice returns the message of a finding without its last clauses, if the fix repeats them.
func withoutAdvice(message, fix string) string {
	fix = strings.ReplaceAll(fix, "`", "")
	for i := range message {
		rest, endsClause := strings.CutPrefix(message[i:], ": ")
		isSentence := endsClause && strings.Count(rest, " ") > 1 // and not only a value
		if isSentence && strings.Contains(fix, rest) {
			return message[:i]
		}
	}
	return message
}

// fittingFix returns the advice of a finding's rule, unless that may be for another of the rule's mistakes.
func fittingFix(f *diag.Finding) string {
	if !plays(f.Rule, coversSeveral) {
		return fixOf(f.Rule)
	}

	switch field := lastField(f.Path); {
	case plays(f.Rule, ofConfigSource) && field == "cluster_name":
		return "define the control plane as a static cluster of the bootstrap, or correct the name"
	case field == "domains":
		return "list the domain once, or merge the virtual hosts that share it"
	}
	return "correct the setting that the message describes; see 'edsctl rules " + f.Rule + "'"
}

func lastField(path diag.Path) string {
	for _, step := range slices.Backward(path) {
		if step.Name != "" {
			return step.Name
		}
	}
	return ""
}

// fixOf returns the advice from the explanation of a rule.
func fixOf(rule string) string {
	_, fix, _ := strings.Cut(lint.Explanation(rule), "**Fix:**")
	fix, _, _ = strings.Cut(fix, "\n\n")
	return cmp.Or(strings.TrimSuffix(strings.Join(strings.Fields(fix), " "), "."), "see 'edsctl rules "+rule+"'")
}
