package render

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// outcomeWords says what a client does with the subject of a finding, and what it logs.
func outcomeWords(o diag.Outcome) string {
	words := o.Effect.String()
	switch o.Effect {
	case diag.Rewrite:
		words = "uses a different value"
	case diag.Ignore:
		words = "ignores this"
	case diag.Drop:
		words = "does not reject this, but endpoints go unused or requests fail"
	}
	return joinNonEmpty(": ", words, clientMessage(o.Message))
}

// clientMessage removes the placeholders for the parts of a client's message that cannot be predicted. JSON keeps them.
func clientMessage(message string) string {
	if !strings.Contains(message, "<") {
		return message
	}
	return strings.NewReplacer(", near <pos>", "", "<dump>", "...").Replace(strings.TrimSuffix(message, ": <dump>"))
}
