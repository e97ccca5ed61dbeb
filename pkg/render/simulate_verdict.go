package render

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// verdict counts the results that have problems, and names the worst.
func (s *Simulation) verdict() paragraph {
	noun, _ := s.unit()
	troubled, fine := partition(s.rankedResults(), overviewRow.hasProblem)
	untraced, fine := partition(fine, overviewRow.isUntraced)
	text, colour := "The shares show no lost requests", unstyled
	switch {
	case len(troubled) > 0:
		colour = red
		text = describeProblems(troubled, len(s.Results), noun)
	case undetectedFailure(s, nil) != "":
		colour = yellow
		text = "Requests are lost until the failed hosts are marked down"
	case len(fine) == 0:
		text = "Whether requests are lost is not known"
	case len(s.Results) > 1:
		text += " in " + escape.Count(len(fine), noun)
	}
	if len(untraced) > 0 {
		names := mapped(untraced, func(r overviewRow) string { return r.Name })
		text += ". Not followed to an endpoint: " + phrase.List(names, phrase.Few)
	}
	return paragraph{text: painted(sentence(text), colour), hang: 2, wrap: wrapOnTerminal}
}

// describeProblems counts the results that have problems, of which the first is the worst.
func describeProblems(troubled []overviewRow, total int, noun string) string {
	worst := troubled[0]
	text := cmp.Or(worst.Name, "(no name)") + ": " + worst.details
	if total == 1 {
		return text
	}
	text = "The worst is " + text
	if len(troubled) > 1 && worst.severity == refused && troubled[1].details == worst.details { // it is not the fault of either
		text = worst.details
	}
	all := escape.Count(total, noun)
	const unnoticed = "a failure loses requests until hosts are marked down"
	switch serious, others := partition(troubled, func(r overviewRow) bool { return r.severity >= mayOverload }); {
	case len(serious) == 0:
		return fmt.Sprintf("In %d of %s, %s. %s", len(others), all, unnoticed, text)
	case len(others) > 0:
		return fmt.Sprintf("Problems in %d of %s; in %d more, %s. %s", len(serious), all, len(others), unnoticed, text)
	}
	return fmt.Sprintf("Problems in %d of %s. %s", len(troubled), all, text)
}

// sentence ends a text with a full stop, unless it ends with a client's message that has its own punctuation.
func sentence(text string) string {
	if strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?") {
		return text
	}
	return text + "."
}
