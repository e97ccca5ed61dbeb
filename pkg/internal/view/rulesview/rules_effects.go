package rulesview

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/lint"
)

// EffectInWords says what a client does with what a rule is about, such as "in a bootstrap, rejects this; otherwise logs a warning".
func EffectInWords(r *lint.Rule, client diag.Client) string {
	if r.Effects[diag.Envoy].Strongest() == diag.None && r.Effects[diag.GRPC].Strongest() == diag.None {
		return "see below"
	}
	var parts []string
	for _, c := range r.Effects[client] {
		text := lint.Consequence(r.ID, client, c.Effect)
		switch {
		case len(c.Qualifiers) > 0:
			text = conditionInWords(c.Qualifiers) + ", " + text
		case len(parts) > 0:
			text = "otherwise " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// condition is a qualifier in words. Neighbours with the same format share it, as in "in a STATIC or STRICT_DNS cluster".
type condition struct{ format, word string }

func conditionOf(qualifier string) condition {
	const ofBootstrap = "in a bootstrap cluster's %s"
	switch qualifier {
	case "bootstrap":
		return condition{"%s", "in a bootstrap"}
	case "cds":
		return condition{"%s", "in a cluster from CDS"}
	case "file":
		return condition{"%s", "in a file"}
	case "rest":
		return condition{"%s", "in a REST response"}
	case "sotw", "delta":
		return condition{"on a %s stream", strings.Replace(qualifier, "sotw", "SotW", 1)}
	case "sotw@bootstrap":
		return condition{ofBootstrap, "SotW update"}
	case "delta@bootstrap":
		return condition{ofBootstrap, "delta update"}
	case "pb@bootstrap":
		return condition{ofBootstrap, ".pb file"}
	case lint.TypeEDS, lint.TypeOriginalDst:
		return condition{"in an %s cluster", strings.ToUpper(qualifier)}
	case lint.TypeAggregate:
		return condition{"in an %s cluster", qualifier}
	case lint.TypeStatic, lint.TypeStrictDNS, lint.TypeLogicalDNS:
		return condition{"in a %s cluster", strings.ToUpper(qualifier)}
	case "locality_weighted":
		return condition{"with %s", "locality-weighted load balancing"}
	case "name", "choice_count":
		return condition{"for the field %s", qualifier}
	}

	if version, found := strings.CutPrefix(qualifier, ">="); found {
		return condition{"since %s", version}
	}
	if version, found := strings.CutPrefix(qualifier, "<"); found {
		return condition{"before %s", version}
	}
	return condition{"with %s", qualifier} // a policy or an environment variable
}

func conditionInWords(qualifiers []string) string {
	var phrases []string
	for _, same := range layout.GroupBy(qualifiers, func(q string) string { return conditionOf(q).format }) {
		var words []string
		for _, q := range same {
			words = append(words, conditionOf(q).word)
		}
		phrases = append(phrases, fmt.Sprintf(conditionOf(same[0]).format, phrase.Series(words, " or ")))
	}
	return strings.Join(phrases, ", or ")
}
