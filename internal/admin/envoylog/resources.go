package envoylog

import (
	"regexp"
	"strings"
	"sync"
)

// Resource is a message that Envoy printed as text protobuf when it rejected it.
type Resource struct {
	Type string // the short name of the message, such as "Cluster"
	Line int    // on which Text starts
	Text string
}

const (
	constraintFailed = "Proto constraint validation failed ("
	maxResources     = 20 // of those printed in one log, only the first are kept for validation
)

type resourcePatterns struct{ constraint, marker, start *regexp.Regexp }

var printed = sync.OnceValue(func() resourcePatterns {
	return resourcePatterns{
		constraint: regexp.MustCompile(regexp.QuoteMeta(constraintFailed) + `(\w+)ValidationError\.`),
		marker:     regexp.MustCompile(`goo\.gle/\w+ *`),
		start:      regexp.MustCompile(`(?:^|: )([a-z_]+(?:: "| \{))`),
	}
})

// addResource finds the message beside a failed constraint. Envoy prints it before the constraint; older versions print it after.
func (r *reader) addResource(e *entry, detail string) {
	m := printed().constraint.FindStringSubmatchIndex(detail)
	if m == nil || len(r.Resources) == maxResources {
		return
	}
	start, end := 0, len(strings.TrimSuffix(detail[:m[0]], ": "))
	if marker := printed().marker.FindStringIndex(detail[:end]); marker != nil {
		start = marker[1]
	} else if field := printed().start.FindStringSubmatchIndex(detail[:end]); field != nil {
		start = field[2]
	} else if i := strings.Index(detail[m[1]:], "): "); i >= 0 {
		start, end = m[1]+i+len("): "), len(detail)
	} else {
		return
	}
	found := Resource{Type: detail[m[2]:m[3]], Line: e.Line, Text: untilOtherText(detail[start:end])}
	if e.escaped || e.wrapped {
		found.Text = strings.ReplaceAll(found.Text, "\n", " ")
	} else {
		found.Line += strings.Count(detail[:start], "\n")
	}
	if strings.TrimSpace(found.Text) != "" && !r.printed[found.Text] {
		r.printed[found.Text], r.Resources = true, append(r.Resources, found)
	}
}

// untilOtherText cuts a message at the first empty line after its start. Envoy may repeat the error there.
func untilOtherText(text string) string {
	body := strings.TrimLeft(text, " \n")
	if i := strings.Index(body, "\n\n"); i >= 0 {
		return text[:len(text)-len(body)+i]
	}
	return text
}
