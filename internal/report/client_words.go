package report

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// VerdictSpan is the verb between a client and a resource.
func VerdictSpan(v diag.VerdictKind) layout.Span {
	switch v {
	case diag.Accept:
		return layout.Span{Text: "accepts", Style: layout.Green}
	case diag.Rejected:
		return layout.Span{Text: "rejects", Style: layout.Bold | layout.Red}
	case diag.Crashes:
		return layout.Span{Text: "crashes on", Style: layout.Bold | layout.Red}
	case diag.Ignored:
		return layout.Span{Text: "ignores", Style: layout.Bold | layout.Red}
	}
	return layout.Span{Text: "may or may not accept", Style: layout.Bold | layout.Red}
}

// ClientTitle returns the name of a client as it is written in a sentence.
func ClientTitle(client string) string { return phrase.Client(client) }

// VerdictSentence says what a client does with an object such as "this assignment".
func VerdictSentence(client string, verdict diag.VerdictKind, object, message string) string {
	format := "%s accepts %s"
	switch verdict {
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
	return layout.JoinNonEmpty(": ", fmt.Sprintf(format, ClientTitle(client), object), phrase.ClientMessage(message))
}
