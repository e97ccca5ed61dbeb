package render

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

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

// clientTitle returns the name of a client as it is written in a sentence.
func clientTitle(client string) string { return phrase.Client(client) }

// verdictSentence says what a client does with an object such as "this assignment".
func verdictSentence(client, verdict, object, message string) string {
	format := "%s accepts %s"
	switch diag.VerdictKind(verdict) {
	case diag.Accept:
	case diag.Rejected:
		format = "%s rejects %s"
	case diag.Ignored:
		format = "%s ignores %s"
	case diag.NotApplicable:
		format = "%s has no shares for %s"
	case diag.Unknown:
		format = "What %s does with %s is unknown"
	default:
		format = "%s crashes on %s"
	}
	return joinNonEmpty(": ", fmt.Sprintf(format, clientTitle(client), object), phrase.ClientMessage(message))
}
