package rules

import (
	"cmp"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

type jsonRules struct {
	FormatVersion string     `json:"format_version"`
	Rules         []jsonRule `json:"rules"`
}

type jsonRule struct {
	ID       string                          `json:"id"`
	Summary  string                          `json:"summary"`
	Severity string                          `json:"severity"`
	Producer string                          `json:"producer"`
	Needs    string                          `json:"needs"`
	Since    string                          `json:"since,omitempty"`
	Clients  report.ByClient[jsonRuleEffect] `json:"clients"`
}

type jsonRuleEffect struct {
	// Effects are tried in order, and the first that matches applies. If none does, the client is unaffected.
	Effects []jsonClause `json:"effects"`
	// Stages sort in the order of the client's own checks, and so decide which error it reports.
	Stages []string `json:"stages"`
}

type jsonClause struct {
	Effect string   `json:"effect"`
	When   []string `json:"when,omitempty"` // sources, cluster types, policies or versions
}

// writeJSON writes the rules for machines. The effects of a client are tried in order: the first whose "when" holds one
// of the facts applies, one without "when" is the rest, and when nothing fits there is none.
func writeJSON(w io.Writer, rules []lint.Rule) error {
	doc := jsonRules{FormatVersion: report.FormatVersion, Rules: make([]jsonRule, len(rules))}
	for i := range rules {
		r := &rules[i]
		doc.Rules[i] = jsonRule{
			ID: r.ID, Summary: r.Summary, Severity: r.Severity.String(), Producer: string(r.Producer), Needs: r.Needs, Since: r.Since,
			Clients: report.ByClient[jsonRuleEffect]{Envoy: ruleEffect(r, diag.Envoy), GRPC: ruleEffect(r, diag.GRPC)},
		}
	}
	return report.WriteJSON(w, doc)
}

func ruleEffect(r *lint.Rule, client diag.Client) jsonRuleEffect {
	out := jsonRuleEffect{Effects: []jsonClause{}, Stages: []string{}}
	for _, c := range r.Effects[client] {
		out.Effects = append(out.Effects, jsonClause{c.Effect.String(), c.Qualifiers})
	}
	for _, name := range r.Stages[client] {
		if name != stage.Never {
			out.Stages = append(out.Stages, string(name))
		}
	}
	return out
}

// writeList writes one line for each rule.
func writeList(w io.Writer, rules []lint.Rule, o layout.Options) error {
	g := layout.Grid{Header: []string{"rule", "severity", "summary"}, HideHeader: true, Overflow: layout.WrapLastColumn}
	for i := range rules {
		g.Rows = append(g.Rows, layout.TextCells(rules[i].ID, rules[i].Severity.String(), rules[i].Summary))
	}
	return layout.WriteText(w, layout.Options{Width: o.Width}, g)
}

// writeExplanation writes all that the registry says about each rule, with an example that fires it and one that does
// not.
func writeExplanation(w io.Writer, rules []lint.Rule, o layout.Options) error {
	var page layout.Blocks
	for i := range rules {
		r := &rules[i]
		title := layout.Paragraph{Text: layout.Plain(r.ID + ": " + r.Summary), Hang: 2, Wrap: layout.WrapOnTerminal}
		page.Add(layout.Gap{}, title, layout.Gap{}, ruleGrid(r), explanation(r.ID), examples(r.ID))
	}
	return layout.WriteText(w, layout.Options{Width: min(cmp.Or(o.Width, explanationWidth), explanationWidth)}, page)
}

func ruleGrid(r *lint.Rule) layout.Grid {
	g := layout.Grid{Header: []string{"property", "value"}, HideHeader: true, Indent: "  ", Overflow: layout.WrapLastColumn}
	add := func(property, value string) { g.Rows = append(g.Rows, layout.TextCells(property, value)) }
	add("severity", severityInWords(r))
	add("needs", needsOf(r))
	if r.Since != "" {
		add("since", "Envoy "+r.Since)
	}
	add("page", report.RulePage(r.ID))
	return g
}

// needsOf puts the context that a rule needs into words. The value "bootstrap" stands for any configuration beyond one
// cluster, but only a bootstrap has the settings that some of those rules are about.
func needsOf(r *lint.Rule) string {
	switch r.ID {
	case "cluster-shadowed", "drop-overload-limit-invalid",
		"internal-address-needs-extension", "leds-over-sotw-ads", "local-cluster-priority", "local-cluster-unknown",
		"node-id-missing", "secret-unknown":
		return "the bootstrap"
	}

	words := map[string]string{
		"cla":       "the assignment",
		"cluster":   "the cluster around the assignment",
		"bootstrap": "the clusters, listeners or routes, from a bootstrap or another source",
		"source":    "how the assignment arrives (--source), and under which name",
		"istio":     "Kubernetes and Istio objects, with --workload",
		"update":    "two versions of the assignment (diff, edit, serve, watch, replay)",
	}
	return cmp.Or(words[r.Needs], r.Needs)
}

// severityInWords adds the severity for gRPC if that is higher than the one for Envoy.
func severityInWords(r *lint.Rule) string {
	text := r.Severity.String()
	if r.ID == "grpc-setting-ignored" { // unlike gRPC's other rules, it is not checked if Envoy is a client
		text = "not reported for Envoy"
	}

	effect := r.Effects[diag.GRPC].Strongest()
	failsCalls := effect == diag.Drop && strings.HasPrefix(r.ID, "grpc-") // the rules for both clients lose only some hosts
	switch {
	case (effect >= diag.Reject || failsCalls) && r.Severity < diag.Error:
		text += "; error with --client grpc"
	case effect > diag.None && r.Severity < diag.Warning:
		text += "; warning with --client grpc"
	}
	return text
}
