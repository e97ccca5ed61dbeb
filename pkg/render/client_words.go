package render

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// effectWords say what a client does with the subject of a finding.
var effectWords = [...]string{
	diag.Warn:    "logs a warning",
	diag.Rewrite: "accepts this, but does not use it as written",
	diag.Ignore:  "ignores this",
	diag.Drop:    "does not reject this, but endpoints go unused or requests fail",
	diag.Reject:  "rejects this",
	diag.Crash:   "crashes",
}

// outcomeWords says what a client does with the subject of a finding, and all that it logs.
func outcomeWords(o diag.Outcome) string {
	return joinNonEmpty(": ", effectWords[o.Effect], phrase.ClientMessage(o.Message))
}

// verdictSpan is the verb between a client and a resource.
func verdictSpan(v diag.VerdictKind) span {
	switch v {
	case diag.Accept:
		return span{text: "accepts", style: green}
	case diag.Rejected:
		return span{text: "rejects", style: bold | red}
	case diag.Crashes:
		return span{text: "crashes on", style: bold | red}
	case diag.Ignored:
		return span{text: "ignores", style: bold | red}
	}
	return span{text: "may or may not accept", style: bold | red}
}

// clauseStarts precede the cause in Envoy's messages. What comes before it spells out a path, which a finding already
// shows as a line of the file.
var clauseStarts = [...]string{" | caused by ", "Proto constraint validation failed (", ", near <pos>: "}

// deprecationAdvice starts the sentences that Envoy appends to every message about a deprecated field.
const deprecationAdvice = " This configuration will be removed from Envoy soon."

// lastClause cuts a message of Envoy to its cause, which can still be searched for in a log.
func lastClause(message string) string {
	if cause, _, found := strings.Cut(message, deprecationAdvice); found {
		return cause + " …"
	}
	for _, start := range clauseStarts {
		before, clause, found := cutLast(message, start)
		if !found {
			continue
		}
		if inside, _, closed := cutLast(clause, ")"); closed && strings.Contains(before+start, " (") {
			clause = inside
		}
		return "… " + clause
	}
	return message
}

func cutLast(s, separator string) (before, after string, found bool) {
	i := strings.LastIndex(s, separator)
	if i < 0 {
		return s, "", false
	}
	return s[:i], s[i+len(separator):], true
}
